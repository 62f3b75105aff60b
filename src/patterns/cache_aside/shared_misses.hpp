// Lets the callers of one process that miss the same key share the work, also while Valkey is down. Without I/O.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "patterns/common/user_call.hpp"

#include <valkeyxx/patterns/detail/text_cache.hpp>

namespace valkeyxx::patterns::caching {

struct answer {
    user_outcome<detail::cached_text> outcome;
    /// It is newer than each invalidation that ended before this time. A call that began later must not use it.
    time_point valid_at;
};

/// Thread-safe.
class shared_misses {
    struct miss {
        int callers = 0;
        const void* leader = nullptr;
        time_point leader_until = {};
        std::shared_ptr<const answer> latest = {};
        std::uint64_t arrivals = 0;
        std::map<std::uint64_t, event> waiting = {};  // by the number of the caller
    };

  public:
    /// Use `ready` if it is set. Otherwise lead, or wait and ask again.
    struct step {
        std::shared_ptr<const answer> ready = {};
        bool leads = false;
        time_point until = {};
        event changed = event::never();
    };

    /// One call. If it ends as the leader without an answer, only the oldest one that waits is woken to lead.
    class caller {
      public:
        caller(shared_misses& all, const std::string& key, time_point began);
        caller(const caller&) = delete;
        caller& operator=(const caller&) = delete;
        ~caller();

        [[nodiscard]] step next(time_point time, std::chrono::milliseconds lease);
        /// The others get it when this object is destroyed.
        void share(const answer& found);

      private:
        shared_misses& all_;
        std::map<std::string, miss>::iterator miss_;
        time_point began_;
        std::uint64_t number_ = 0;
        bool has_shared_ = false;
    };

  private:
    std::mutex mutex_;
    std::map<std::string, miss> misses_;
};

}  // namespace valkeyxx::patterns::caching
