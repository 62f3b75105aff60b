// Memory for asynchronous calls. A callback that starts the next command gets the block that its own call had.
// Internal.
#pragma once

#include <cstddef>
#include <new>
#include <utility>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::detail {

/// Each thread keeps one freed block for each of a few sizes: handlers of different types have calls of different
/// sizes.
struct spare_block {
    static constexpr std::size_t closed = 0;      ///< the thread has not freed a call yet, or is ending
    static constexpr std::size_t vacant = 1;      ///< no call is that small
    static constexpr std::size_t largest = 4096;  ///< a handler may contain a large object
    /// Smaller blocks, such as a cancel_ticket, have their own places, so that they do not displace that of their call.
    static constexpr std::size_t least_call = 256;
    static constexpr std::size_t places = 8;  ///< for small blocks, and as many for calls
    static constexpr std::size_t per_thread = 2 * places;

    void* memory = nullptr;
    std::size_t size = closed;
};

/// The first one of this thread. Not inline: a compiler may keep the address of a thread's variables throughout a
/// function of the user, but a fiber can change its thread in the middle of one.
[[nodiscard]] spare_block* spare_blocks() noexcept;
[[nodiscard]] inline spare_block& spare_block_for(std::size_t size) noexcept {
    const std::size_t first = size < spare_block::least_call ? spare_block::places : 0;
    return spare_blocks()[first + size / alignof(std::max_align_t) % spare_block::places];
}
/// For free_call(), if the place of the block is not vacant.
void replace_spare_block(void* memory, std::size_t size) noexcept;

/// Throws std::bad_alloc. The memory is aligned for any object without an alignment of its own.
[[nodiscard]] inline void* allocate_call(std::size_t size) {
    spare_block& spare = spare_block_for(size);
    if (spare.size != size) [[unlikely]]
        return ::operator new(size);
    return std::exchange(spare, {.size = spare_block::vacant}).memory;
}

inline void free_call(void* memory, std::size_t size) noexcept {
    spare_block& spare = spare_block_for(size);
    if (spare.size != spare_block::vacant || size > spare_block::largest) [[unlikely]]
        return replace_spare_block(memory, size);
    spare = {.memory = memory, .size = size};
}

/// A base class for calls.
struct in_call_memory {
    static void* operator new(std::size_t size) { return allocate_call(size); }  // NOLINT: the next line frees it
    static void operator delete(void* memory, std::size_t size) noexcept { free_call(memory, size); }
    // For handlers with an alignment of their own.
    static void* operator new(std::size_t size, std::align_val_t alignment) { return ::operator new(size, alignment); }
    static void operator delete(void* memory, std::align_val_t alignment) noexcept {
        ::operator delete(memory, alignment);
    }
};

/// For a result that an executor keeps until a thread takes it. If there is no memory, this uses a small reserve, since
/// the result would be lost. Throws std::bad_alloc if that does not suffice.
[[nodiscard]] void* allocate_result(std::size_t size);
void free_result(void* memory, std::size_t size) noexcept;

/// That reserve, for a result whose handler has an allocator that has failed. Throws std::bad_alloc.
[[nodiscard]] void* take_reserve(std::size_t size);
/// False: the memory is not from the reserve.
[[nodiscard]] bool return_to_reserve(void* memory) noexcept;

}  // namespace valkeyxx::detail
