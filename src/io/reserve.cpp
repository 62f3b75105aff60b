#include "io/reserve.hpp"

#include <array>
#include <atomic>
#include <functional>

#include "base/annotated_atomic.hpp"

namespace valkeyxx::io {
namespace {

struct alignas(std::max_align_t) block {
    std::array<std::byte, reserve::block_size> bytes;
};

// These types have no destructors: clients with static storage duration use the memory until the process ends.
std::array<block, reserve::count> blocks;
std::array<base::annotated_atomic<bool>, blocks.size()> taken;

}  // namespace

void* reserve::take(std::size_t size, std::size_t most) {
    for (std::size_t i = 0; size <= block_size && i < most; ++i) {
        if (!taken[i].exchange(true, std::memory_order_acquire)) return &blocks[i];
    }
    throw std::bad_alloc{};
}

void reserve::give_back(void* block) noexcept {
    const auto place = static_cast<struct block*>(block) - blocks.data();
    taken[static_cast<std::size_t>(place)].store(false, std::memory_order_release);
}

bool reserve::owns(const void* memory) noexcept {
    const std::less_equal<const void*> is_before;
    return is_before(blocks.data(), memory) && !is_before(blocks.data() + blocks.size(), memory);
}

}  // namespace valkeyxx::io
