// The writes with a record that have started in this turn, and may share their requests. See decision 048.
//
// They are sent at the end of the turn, when there are enough for one request, and before any other command that has to
// follow one of them. So no write waits for a later one. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <vector>

#include "features/exactly_once/once_sharing.hpp"
#include "routing/slot_set.hpp"

namespace valkeyxx::clients {

class engine;
class sharing_write;

class gathered_writes {
  public:
    explicit gathered_writes(engine& e) noexcept : engine_{e} {}

    [[nodiscard]] bool empty() const noexcept { return writes_.empty(); }
    /// Whether a command that starts now has to follow one of them. Only reads of other slots do not.
    [[nodiscard]] bool precede(const command_facts& command) const noexcept { return !empty() && must_follow(command); }

    /// Takes over the write, unless this throws.
    void add(sharing_write& write);
    /// The write is given up.
    void remove(const sharing_write& write) noexcept;
    /// Starts the requests for all of them.
    void send() noexcept;
    /// Fails all of them.
    void close(const error& why) noexcept;

    /// Whether add() has sent them, so that the server should begin with them while callbacks start more.
    [[nodiscard]] bool was_full() const noexcept { return was_full_; }
    [[nodiscard]] bool take_was_full() noexcept { return std::exchange(was_full_, false); }

  private:
    [[nodiscard]] bool must_follow(const command_facts& command) const noexcept;
    void clear() noexcept;

    engine& engine_;
    std::vector<sharing_write*> writes_;         // in the order of their calls
    std::vector<features::sharing_call> calls_;  // one for each of them
    std::vector<std::size_t> group_;
    std::vector<sharing_write*> members_;
    routing::slot_set slots_;
    std::size_t bytes_ = 0;
    bool was_full_ = false;
};

[[nodiscard]] gathered_writes& gathered_of(engine& e) noexcept;

}  // namespace valkeyxx::clients
