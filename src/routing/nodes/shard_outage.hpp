// Which calls of a synchronous client wait for a shard that is down. While the outage is shorter than its timeout, each
// call waits. After that, only one does, so that the other threads are free for the other shards.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "topology/outage_pace.hpp"

namespace valkeyxx::routing {

class shard_outage {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// What the requests of one call have in common: their number, or, in a pipeline, their caller.
    struct call {
        std::uint64_t number = 0;
        const void* caller = nullptr;
        std::chrono::steady_clock::duration timeout{};
        time_point deadline{};
    };

    /// A call has found the shard down. After a break without such calls, nothing shows that it was down meanwhile.
    void met(time_point now) noexcept {
        if (now >= ends_at_) *this = {};
        since_ = std::min(since_, now);
        ends_at_ = std::max(ends_at_, now + topology::short_outage);
    }
    /// A call has timed out while the shard is down. It may have begun before the client noticed the outage.
    void outlasted(time_point called, time_point now) noexcept {
        met(now);
        since_ = std::min(since_, called);
    }
    /// The shard seems to be back. A server that has restarted may show in a moment that it is still loading.
    void seems_over(time_point now) noexcept { ends_at_ = std::min(ends_at_, now + std::chrono::milliseconds{100}); }
    /// The call with this number has failed. If it was the one that waits, the next one may.
    void failed(std::uint64_t number) noexcept {
        if (number == waiting_.number) waiting_ = {};
    }

    /// False: the call fails at once. Otherwise it may become the one that waits. Requires met().
    [[nodiscard]] bool lets_wait(const call& c, time_point now) noexcept {
        if (now - since_ < c.timeout) return true;
        if (now >= waiting_.deadline) {
            waiting_ = c;
            ends_at_ = std::max(ends_at_, c.deadline);
        }
        return c.number == waiting_.number || (c.caller != nullptr && c.caller == waiting_.caller);
    }

  private:
    time_point since_ = time_point::max();
    time_point ends_at_ = time_point::min();
    call waiting_;
};

}  // namespace valkeyxx::routing
