// Memory for asynchronous calls. A callback that starts the next command gets the block that its own call had.
//
// None of this is inline: a compiler may keep the address of a thread's blocks throughout a function of the user, but a
// fiber can change its thread in the middle of one.
#include <array>
#include <cstddef>
#include <new>
#include <utility>

#include "io/reserve.hpp"

#include <valkeyxx/detail/call_memory.hpp>

#if defined(__SANITIZE_ADDRESS__)
#    define VALKEYXX_FREES_CALLS_AT_ONCE 1
#elif defined(__has_feature)
#    if __has_feature(address_sanitizer)
#        define VALKEYXX_FREES_CALLS_AT_ONCE 1
#    endif
#endif

namespace valkeyxx::detail {
namespace {

#ifdef VALKEYXX_FREES_CALLS_AT_ONCE
constexpr bool reuses = false;  // so that the sanitizer sees the use of calls that have ended
#else
constexpr bool reuses = true;
#endif

struct block {
    void* memory = nullptr;
    std::size_t size = 0;
};

// One freed block for each of a few sizes. Handlers of different types have calls of different sizes.
constexpr std::size_t sizes = 8;
constexpr std::size_t largest = 4096;  // a handler may contain a large object
// Has no destructor, since calls may be freed while a thread ends.
thread_local constinit std::array<block, sizes> spare{};
thread_local constinit bool keeps = false;

struct last_words {
    ~last_words() {
        keeps = false;
        for (block& b : spare) ::operator delete(std::exchange(b, {}).memory);
    }
};

block& spare_of(std::size_t size) noexcept {
    return spare[size / alignof(std::max_align_t) % sizes];
}

// The first free of a thread. Its blocks are freed when it ends.
bool begin_to_keep() noexcept {
    thread_local bool begun = false;
    if (std::exchange(begun, true)) return false;  // the thread is ending
#ifdef __clang__
#    pragma clang diagnostic push
#    pragma clang diagnostic ignored "-Wexit-time-destructors"  // the thread owns the blocks
#endif
    static thread_local const last_words at_end;
#ifdef __clang__
#    pragma clang diagnostic pop
#endif
    static_cast<void>(at_end);
    return keeps = true;
}

[[gnu::noinline]] void keep_or_free(void* memory, std::size_t size) noexcept {
    const bool kept = reuses && size <= largest && (keeps || begin_to_keep());
    ::operator delete(kept ? std::exchange(spare_of(size), block{memory, size}).memory : memory);
}

}  // namespace

void* allocate_call(std::size_t size) {
    block& b = spare_of(size);
    if (b.size == size) [[likely]] {
        b.size = 0;
        return std::exchange(b.memory, nullptr);
    }
    return ::operator new(size);
}

void free_call(void* memory, std::size_t size) noexcept {
    block& b = spare_of(size);
    if (keeps && size <= largest && b.memory == nullptr) [[likely]] {
        b = {memory, size};
    } else {
        keep_or_free(memory, size);
    }
}

void* allocate_result(std::size_t size) {
    try {
        return allocate_call(size);
    } catch (const std::bad_alloc&) {
        return io::reserve::take(size, io::reserve::for_results);
    }
}

void free_result(void* memory, std::size_t size) noexcept {
    if (io::reserve::owns(memory)) [[unlikely]] {
        io::reserve::give_back(memory);
    } else {
        free_call(memory, size);
    }
}

}  // namespace valkeyxx::detail
