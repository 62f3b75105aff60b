// Sends calls on exclusive connections instead of the shared ones: those with apart(), and in a synchronous client
// those that start during a large transfer. routing/apart/apart_rule.hpp decides; see decision 035.
//
// No command overtakes a write for its keys that was given up. If that write is on a shared connection, the command
// follows it there. If it ran apart, the command waits here until the write has its reply, or its connection is gone.
//
// While is_active(), no request is plain. Requires the engine's lock.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "client/connection/connection.hpp"
#include "client/engine/exclusive/large_transfers.hpp"
#include "client/engine/order/abandoned_writes.hpp"
#include "routing/apart/apart_rule.hpp"

namespace valkeyxx::clients {

class apart_calls final : private request_holder, private timed {
  public:
    explicit apart_calls(engine& e) noexcept : engine_{e}, transfers_{e} {}

    /// Whether each request has to pass admits() and send().
    [[nodiscard]] bool is_active() const noexcept { return follows_writes_ || !transfers_.empty(); }
    /// Finds out what has ended since the last call.
    void review() noexcept;

    [[nodiscard]] large_transfers& transfers() noexcept { return transfers_; }

    // --- the way of a call ---

    /// For a call with several requests, which needs call_leases unless this is lease_reason::none.
    /// @param commands  each has `facts`
    /// @param asked     the call has apart()
    template <class Commands>
    [[nodiscard]] routing::lease_reason reason_for(const Commands& commands, bool asked) const noexcept {
        const auto meets = [this](const auto& command) { return transfers_.are_before(command.facts); };
        if (!asked && (transfers_.empty() || std::ranges::none_of(commands, meets))) return routing::lease_reason::none;
        routing::call_traits call{.asked = asked};
        for (const auto& command : commands) describe(command.facts, call);
        return way_of(call);
    }
    /// Whether send() would choose an exclusive connection because of apart().
    [[nodiscard]] bool runs_apart(const request& r) const noexcept;
    /// For a request that has been prepared. False: it waits here, and is dispatched later.
    [[nodiscard]] bool admits(request& r) noexcept;
    /// For a request that is about to be sent. False: the caller sends it as usual.
    [[nodiscard]] bool send(request& r, const routing::step& s) {
        const bool is_usual = !is_active() && r.lease_reason() == routing::lease_reason::none && !r.is_part() &&
                              r.wire_size() < routing::least_large_transfer;
        return !is_usual && send_unusual(r, s);
    }

    // --- requests that were given up ---

    /// The request was given up after it was written. True: its connection is exclusive, and must stay open.
    [[nodiscard]] bool given_up(const request& r, giving_up why) noexcept;
    /// For a connection whose call has ended. True: it must stay open, since it has such a write.
    [[nodiscard]] bool keeps_open(const connection& on) noexcept;

    /// Fails the requests that wait.
    void close(const error& why) noexcept;

  private:
    // An exclusive connection with writes that were given up.
    struct unsettled_connection : doubtful_connection {
        routing::node_id node = routing::no_node;
        std::int64_t client_id = 0;
        io::time_point ready_at{};
        io::time_point close_at{};
        std::uint32_t late_write = 0;  // its number in late_writes; 0: it has not ended
    };
    // Without a size, so that a request can be erased from whichever it is in.
    using line = boost::intrusive::list<request, boost::intrusive::constant_time_size<false>>;

    // Adds a command to what is known about its call.
    void describe(const command_facts& command, routing::call_traits& call) const noexcept;
    [[nodiscard]] routing::lease_reason way_of(const routing::call_traits& call) const noexcept;
    [[nodiscard]] bool send_unusual(request& r, const routing::step& s);
    [[nodiscard]] bool send_with_lease(request& r, const routing::step& s);

    void send_exclusively(request& r, const routing::step& s);

    [[nodiscard]] unsettled_connection* find(const connection& on) noexcept;
    [[nodiscard]] bool must_wait(const request& r) const noexcept;
    // Closes the connection if its time is over. True: its writes need not be waited for any more.
    [[nodiscard]] bool settle(unsettled_connection& d, io::time_point now);
    void release_held() noexcept;
    void remove(request& r) noexcept override;
    void give_up(engine& e, request& r, giving_up why) override;
    void on_due(io::time_point now) override;

    engine& engine_;
    large_transfers transfers_;
    std::list<unsettled_connection> on_exclusive_;
    line held_;
    line released_;                                // within release_held()
    std::optional<routing::key_marks> held_keys_;  // set while requests wait
    bool follows_writes_ = false;                  // that ran apart
};

}  // namespace valkeyxx::clients
