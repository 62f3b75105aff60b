// What the features of a client mean for its plain requests: a cache, reads from replicas, a policy for repeats,
// confirmed writes, and an observer that wants starts. It also chooses the connection of each command that is not for
// one slot, and of script calls. request_preparer does the same for tracked requests. Requires the engine's lock.
//
// The owner of a plain request may be a part of a pipeline, which has no command yet. Sinks may be open, so nothing
// but choose_publisher() writes to a connection or ends a request.
#pragma once

#include <cstddef>
#include <string_view>

#include "client/connection/plain_io.hpp"
#include "client/engine/hooks.hpp"
#include "client/engine/nodes/node_connections.hpp"
#include "client/engine/reads/replica_reads.hpp"
#include "routing/replication/replication.hpp"
#include "routing/retry/program_error.hpp"

namespace valkeyxx::clients {

class plain_features {
  public:
    explicit plain_features(engine& e) noexcept;

    /// Whether the client has one.
    [[nodiscard]] bool any() const noexcept { return any_; }
    /// Whether the client has config::confirmed_by, or has had a confirmed write.
    [[nodiscard]] bool has_confirmed_writes() const noexcept { return confirms_; }
    void note_confirmed_write() noexcept { confirms_ = any_ = true; }
    /// False: an observer, a shared cache or config::read_own_writes learns of each command within its call.
    [[nodiscard]] bool allows_staging() const noexcept { return !traces_ && !tracks_writes_; }

    /// The connection for a command, as node_connections::place_of(); that of `no_node`: the command must be tracked.
    /// Either written() or not_written() follows.
    [[nodiscard, gnu::always_inline]] std::size_t choose(request& owner, const command_facts& facts,
                                                         const detail::caller_memory* memory) noexcept {
        owner.route.read = routing::read_reason::none;  // a part of a pipeline may have that of an earlier command
        return detail::is_plain(facts, {}) ? choose_by_slot(owner, facts) : choose_for_other(owner, facts, memory);
    }
    /// Precedes choose() for the first message of a run. Requires that no sink is open.
    void choose_publisher() noexcept;
    [[gnu::always_inline]] void written(request& owner, const command_facts& facts, std::string_view bytes,
                                        const connection& on) noexcept {
        if (caches_ && !facts.info->has(command_flags::readonly)) hooks::plain_written(engine_, facts, bytes);
        if (traces_) tell_start(owner, facts, on);
        if (has_promises_) reads_.sent_plain(facts, owner.route.read);
    }
    void not_written(request& owner, const command_facts& facts, std::size_t place) noexcept;

    /// The first `count` requests have their replies.
    void answered(const unread_replies& offered, std::size_t count) noexcept {
        if (reads_replicas_) [[unlikely]]
            reads_.answered_plain(offered, count);
    }

  private:
    static constexpr std::size_t none = node_connections::place_of(routing::no_node, false);

    [[nodiscard, gnu::always_inline]] std::size_t choose_by_slot(request& owner, const command_facts& facts) noexcept {
        if (context_.closed() || (traces_ && routing::runs_program(facts))) return none;
        if (!facts.info->has(command_flags::readonly)) {
            if (tracks_writes_ || runs_once_) return none;
            if ((confirms_ || caches_) && !hooks::allows_plain(engine_, facts)) return none;
        } else if (confirms_ && !hooks::allows_plain(engine_, facts)) {
            return none;
        } else if (reads_replicas_ && !facts.info->reads_at_primary()) {
            const routing::reader chosen = reads_.choose_plain(facts);
            owner.route.read = chosen.reason;
            return node_connections::place_of(chosen.node, chosen.reason == routing::read_reason::replica);
        }
        return node_connections::place_of(router_.primary(facts.slot), false);
    }
    [[nodiscard]] std::size_t choose_for_other(request& owner, const command_facts& facts,
                                               const detail::caller_memory* memory) noexcept;
    void tell_start(request& owner, const command_facts& facts, const connection& on) noexcept;

    engine& engine_;
    const connection_context& context_;
    const routing::router& router_;
    replica_reads& reads_;
    const bool caches_;
    const bool reads_replicas_;
    const bool has_promises_;
    const bool runs_once_;
    const bool traces_;
    // Reads on other connections depend on the end of a write. Those for a cache of the client's own follow it on its
    // connection.
    const bool tracks_writes_;
    bool confirms_;
    bool any_;
    routing::node_id publisher_ = routing::no_node;  // of the current run
};

}  // namespace valkeyxx::clients
