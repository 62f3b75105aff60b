// All that a client knows about how one node is doing, and what follows from it for a command.
//
//                       its queue is too long, or silence
//        +---------+ -----------------------------------------> +------+
//        | healthy |                                            | slow |
//        +---------+ <----------------------------------------- +------+
//          |  ^   ^       it answers, and the limit is not reached  | |
//          |  |   |                                                 | |
//          |  |   +--- a connection is ready ---- +-------------+   | |
//          |  |                                   | unreachable | <-+ |    from any state: a connection attempt fails,
//          |  +------- the probe is served ---+   +-------------+     |    and no shared connection is open
//          |                                  |                       |
//          +-- LOADING, NOREPLICAS ... --> +----------+ <-------------+
//                                          | refusing |
//                                          +----------+
//
// While the node is unreachable or refusing, one command at a time is sent as the probe, and the others wait. When it
// is healthy again, they leave under an in_flight_limit that grows. Uses no sockets, clocks or threads.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "routing/nodes/in_flight_limit.hpp"
#include "routing/nodes/node_dialling.hpp"
#include "routing/nodes/outage_alarm.hpp"
#include "routing/nodes/refusal.hpp"

#include <valkeyxx/error.hpp>
#include <valkeyxx/stats.hpp>

namespace valkeyxx::routing {

/// Whether a node may answer reads that have a choice of nodes.
enum class health : std::uint8_t {
    well,
    unchecked,  ///< a replica that has not been checked on its current connection
    cut_off,    ///< a replica that answers and has data, but no link to its primary
    silent,     ///< it does not answer, is not ready yet, or may not have the data of its shard
};

/// What keeps a command from being sent to a node without further checks.
enum class obstacle : std::uint8_t { none, unreachable, refusal, limit };

class node_status {
  public:
    using duration = std::chrono::steady_clock::duration;
    using time_point = std::chrono::steady_clock::time_point;

    /// A refusal that no command has met for this long says nothing any more.
    static constexpr std::chrono::seconds refusal_lasts{5};

    /// What the connections to the node show.
    struct connections {
        bool shared = false;  ///< a shared one is ready
        bool any = false;     ///< one of any kind is ready
        bool silent = false;  ///< a shared one is suspected
    };

    [[nodiscard]] node_state state() const noexcept;
    /// Why the node is unreachable or refusing; otherwise nullptr.
    [[nodiscard]] const error* why() const noexcept;
    /// Whether every command may be sent. This is the only question for a node without problems.
    [[nodiscard]] bool is_open() const noexcept {
        return !is_probed() && !limit_.applies() && !open_.silent && !leaving_;
    }
    [[nodiscard]] obstacle obstacle_for(const command_traits& command) const noexcept;
    /// Whether the node is known to serve no keys.
    [[nodiscard]] bool is_down() const noexcept;
    [[nodiscard]] refusal_scope refuses() const noexcept { return scope_; }
    [[nodiscard]] bool refuses_only_writes() const noexcept {
        return scope_ == refusal_scope::writes || scope_ == refusal_scope::some_writes;
    }
    /// Whether it is a primary that is about to be replaced: see successor_rule.hpp. This is independent of state().
    [[nodiscard]] bool is_leaving() const noexcept { return leaving_; }
    void set_leaving(bool leaving) noexcept { leaving_ = leaving; }

    // --- connections ---

    [[nodiscard]] node_dialling& dialling() noexcept { return dialling_; }
    [[nodiscard]] const node_dialling& dialling() const noexcept { return dialling_; }
    /// Called after each event. Returns whether state() has changed since the last call.
    /// @param awaited  commands wait for the node
    bool review(connections open, bool awaited) noexcept;

    // --- refusals, and the probe ---

    /// Returns true if commands that have waited so far may go on now.
    /// @param retried_by  what a command's retry_on needs, to wait for the end of it
    bool refused(refusal_scope scope, retry_on retried_by, const error& why, time_point now);
    [[nodiscard]] bool has_refused_for_long(time_point now) const noexcept {
        return refusals_.age(now) > topology::short_outage;
    }
    /// Whether only probes are sent of the commands that wait.
    [[nodiscard]] bool is_probed() const noexcept { return may_return() || scope_ != refusal_scope::none; }
    /// @param at_once  the command has not waited yet, and no other one waits: there is no pause to keep
    [[nodiscard]] bool may_probe(time_point now, bool at_once = false) const noexcept;
    /// When to ask may_probe() again.
    [[nodiscard]] time_point next_probe() const noexcept { return probe_at_; }
    /// The pause before the last probe.
    [[nodiscard]] duration last_pause() const noexcept { return pause_; }
    [[nodiscard]] bool has_probe() const noexcept { return probe_ != probe::none; }
    /// @param until  if it has no result by then, another one may follow
    void probe_sent(const command_traits& command, time_point until) noexcept;
    /// The probe has failed, or has shown nothing; or the first command has failed. The next one follows the pause.
    void pause_probes(duration pause, time_point now) noexcept;
    /// The node has run the probe. @param awaited  other commands wait for the node
    void probe_served(bool awaited) noexcept;
    /// Ends what has ended by the passing of time.
    void advance(time_point now, bool awaited, std::size_t in_flight) noexcept;

    // --- latency ---

    [[nodiscard]] in_flight_limit& limit() noexcept { return limit_; }
    [[nodiscard]] const in_flight_limit& limit() const noexcept { return limit_; }
    /// See in_flight_limit::too_late().
    bool too_late(duration allowed, time_point now) noexcept { return !is_probed() && limit_.too_late(allowed, now); }
    /// @param in_flight  users' commands when the measured one was sent; 0: it was one of the client's own
    void answered(duration latency, std::size_t in_flight) noexcept;
    /// Smoothed. 0: not measured yet.
    [[nodiscard]] duration latency() const noexcept { return latency_; }

    // --- for the choice of readers, and for the watches ---

    [[nodiscard]] health for_reads() const noexcept { return for_reads_; }
    void set_for_reads(health how) noexcept { for_reads_ = how; }
    /// Users need the node. This is only noted when it matters: when something is wrong with the node.
    void used(time_point now) noexcept { used_at_ = now; }
    [[nodiscard]] bool is_used_since(time_point since) const noexcept { return used_at_ >= since; }
    [[nodiscard]] outage_alarm& alarm() noexcept { return alarm_; }

  private:
    // `exclusive`: it may block at the server, so that the lack of a refusal is the only result.
    enum class probe : std::uint8_t { none, shared, exclusive };

    [[nodiscard]] bool is_unreachable() const noexcept { return dialling_.failing() && !open_.shared; }
    // Commands do not wait for a node that refuses the credentials: they fail at once.
    [[nodiscard]] bool may_return() const noexcept {
        return is_unreachable() && dialling_.why().which() != errc::authentication_failed;
    }

    node_dialling dialling_;
    in_flight_limit limit_;
    outage_alarm alarm_;
    std::optional<error> refusal_;  // the last one
    topology::outage_clock refusals_;
    time_point refused_at_{};
    time_point probe_at_{};
    time_point used_at_ = time_point::min();
    duration pause_{};
    duration latency_{};
    connections open_;
    bool leaving_ = false;
    retry_on retried_by_ = retry_on::nothing;
    refusal_scope scope_ = refusal_scope::none;
    probe probe_ = probe::none;
    node_state reviewed_ = node_state::healthy;
    health for_reads_ = health::well;
};

}  // namespace valkeyxx::routing
