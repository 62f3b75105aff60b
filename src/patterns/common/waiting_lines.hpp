// The tasks of a client that wait for the same thing. Only the first one listens, so a message wakes only one.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "patterns/common/runner.hpp"

namespace valkeyxx::patterns {

/// Thread-safe.
class waiting_lines {
    struct line {
        std::list<event> turns;  // the first one is set
        // Only the first place uses these.
        std::unique_ptr<channel_watch> messages;
        bool owes_attempt = false;
    };
    using by_name = std::map<std::string, line>;

  public:
    /// A place at the end of a line, for one task.
    class place {
      public:
        place(waiting_lines& all, const std::string& name);
        place(const place&) = delete;
        place& operator=(const place&) = delete;
        ~place();

        /// Is set when it has become the first.
        [[nodiscard]] const event& turn() const noexcept { return turn_; }
        /// As channel_watch::wait(). Ends at once if the one before has left without success, since that may have used
        /// up a message. Requires turn().
        task<result<void>> listen(runner& run, std::string channel, time_point until, event stop);
        void succeed() noexcept { has_succeeded_ = true; }

      private:
        waiting_lines& all_;
        event turn_;
        by_name::iterator line_;
        std::list<event>::iterator position_;
        bool has_succeeded_ = false;
    };

  private:
    std::mutex mutex_;
    by_name lines_;
};

}  // namespace valkeyxx::patterns
