#include <atomic>

#include <valkeyxx/detail/command_origins.hpp>

namespace valkeyxx::detail {

void command_origins::begin_at(std::size_t index) {
    static constinit std::atomic<std::uint64_t> used{0};
    if (index == 0) {
        copied_.clear();
    } else {
        copied_.push_back({.end = index, .origin = last_});
    }
    last_ = used.fetch_add(1, std::memory_order_relaxed) + 1;
    adds_.is_set = true;
}

}  // namespace valkeyxx::detail
