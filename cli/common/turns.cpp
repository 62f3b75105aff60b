#include "cli/common/turns.hpp"

#include <algorithm>

namespace valkeyxx::cli {

turns::turns(std::chrono::milliseconds counted_for)
    : counted_for_{std::min<std::chrono::milliseconds>(counted_for, std::chrono::years{1})} {}  // more could overflow

turns::turn turns::take(std::size_t most) {
    std::unique_lock lock{mutex_};
    ++waiting_;
    while (!counted_until_.empty() && counted_until_.size() >= most) {
        if (const auto until = counted_until_.begin()->second; until > clock::now()) {
            has_ended_.wait_until(lock, until);
        } else {
            counted_until_.erase(counted_until_.begin());
        }
    }
    --waiting_;
    has_begun_.notify_all();
    counted_until_.emplace(++taken_, clock::now() + counted_for_);
    return turn{this, ender{taken_}};
}

void turns::wait_for_queue_below(std::size_t most) {
    std::unique_lock lock{mutex_};
    has_begun_.wait(lock, [&] { return waiting_ < most; });
}

void turns::end(std::uint64_t number) {
    const std::scoped_lock lock{mutex_};
    counted_until_.erase(number);
    has_ended_.notify_one();
}

}  // namespace valkeyxx::cli
