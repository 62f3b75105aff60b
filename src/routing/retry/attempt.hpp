// Decides the next step of one command: where to send it, and what to do after an error or a lost connection.
//
// Uses no sockets, clocks or threads. The engine performs each `step` and reports the result. Synchronous and
// asynchronous clients share this code, so a redirect has the same effect in both. recovery.cpp has the steps that
// follow an error or a loss.
//
//   attempt a{{.route = key_route::slot, .slot = 866, .repeatable = true}};
//   step s = a.start(router, policy);                          // send to the slot's primary
//   s = a.on_error("MOVED 866 :7001", router, policy);          // send there, and refresh the topology
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string_view>

#include "routing/retry/order_key.hpp"
#include "routing/retry/redirect.hpp"
#include "routing/router.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

using duration = std::chrono::steady_clock::duration;

/// The policy for a read that the caller sends to replicas.
constexpr read_from with_replicas(read_from how) noexcept {
    return how == read_from::primary ? read_from::prefer_replica : how;
}

enum class action : std::uint8_t {
    send,    ///< send the command to `node` (after ASKING, if `asking`), then report on_error() or on_lost()
    wait,    ///< wait until `delay` has passed or the topology has changed, then call start() again
    finish,  ///< the attempt has ended; `how` gives the reason
};

enum class verdict : std::uint8_t {
    reply,               ///< the last error reply is the result
    refused,             ///< the same, and it proves that the node did not run the command
    too_many_redirects,  ///< policy.max_redirects was reached: the nodes redirect the command to each other
    lost,                ///< the connection was lost, the command may have run, and it is not safe to repeat
    nowhere,             ///< the only node for the command could not be reached, or has left the cluster
    exhausted,           ///< policy.max_retries was reached; the last error gives the reason
    cross_slot,          ///< the keys are in several slots
    of_a_cluster,        ///< the client uses a single server, which redirects to another node
    shut_out,            ///< all nodes that could run the command refuse the credentials
    ends_connections,    ///< the server closes every connection on which the command is sent
    no_target,           ///< it changes the node that runs it, and the caller has not named one
};

struct step {
    action act = action::finish;
    verdict how = verdict::reply;
    bool asking = false;
    /// also request a new topology, without waiting for it. With `send`: a node has reported a change, which the router
    /// has applied
    bool refresh = false;
    bool own_reason = false;   ///< wait: the reason concerns only this command; it does not wait for its node
    bool reading = false;      ///< send: on the connection for reads from replicas (after READONLY)
    bool apart = false;        ///< send: on an exclusive connection, since it may be the reason why connections end
    bool lost_script = false;  ///< send: to the same node again, which has lost the script of the command
    bool late = false;         ///< wait: the previous attempt may still take effect, if it was sent to the next node
    node_id node = no_node;    ///< wait: the node that a REDIRECT has named, which the client checks first
    duration delay{};

    bool operator==(const step&) const = default;
};

struct retry_policy {
    int max_redirects = 16;  ///< MOVED and ASK in a row; from the fifth on, followed only after a wait
    int max_retries = 1000;  ///< waits of one command before a retry
    duration first_delay = std::chrono::milliseconds{5};  ///< the first wait; grows by decorrelated jitter
    duration max_delay = std::chrono::milliseconds{100};  ///< the longest wait
    /// The longest wait if no other node can help: LOADING, NOREPLICAS.
    duration max_slow_delay = std::chrono::milliseconds{250};
    retry_on retries = retry_on::usual;  ///< the failures after which the command is retried
    retry_pauses pauses = retry_pauses::spread;
    /// Returns the pause before a retry, instead of the settings above; nullptr: not set.
    const std::function<time_span(int retry)>* pause_before = nullptr;
    read_from reads = read_from::primary;  ///< which nodes answer reads
    bool one_server = false;               ///< not a cluster: MOVED and ASK are not followed
    bool follow_redirect = false;          ///< follow REDIRECT: no other node can name the primary
};

/// What an attempt needs to know about its command.
struct subject {
    key_route route = key_route::any;
    std::uint16_t slot = 0;
    bool repeatable = false;        ///< a second run is harmless, so the command may be repeated after a lost reply
    bool reads = false;             ///< a read that any node of the shard may answer, according to the policy
    bool any_will_do = false;       ///< without keys: goes to a random primary, not to the default node
    bool apart = false;             ///< not on the shared connection
    bool promised : 1 = false;      ///< `reads`: it goes to a replica only by start_at(), else to the primary
    bool no_redirects : 1 = false;  ///< MOVED and ASK are returned as errors
    bool has_script : 1 = false;    ///< the whole script can be sent if the node does not know it
    bool by_reader : 1 = false;     ///< if pinned: on the connection for reads from replicas
    /// It is sent until it has a reply, even if connections keep ending with it.
    bool persistent : 1 = false;
    /// On a connection of its call, but in the same order as on the shared one.
    bool by_lease : 1 = false;
    bool spans_slots : 1 = false;           ///< it keeps its order with the commands of every slot: see order_key.hpp
    bool by_channel : 1 = false;            ///< with key_route::any: it publishes, and `slot` is that of its channel
    bool publishes : 1 = false;             ///< with key_route::any: it keeps its order with other messages
    bool for_one_shard : 1 = false;         ///< it would be routed otherwise in a cluster, as DBSIZE and `DEL a b` are
    read_from policy = read_from::primary;  ///< `reads`: which nodes answer it; `primary`: as retry_policy::reads
    node_id pinned = no_node;               ///< the only node for the command; its redirects are returned to the caller
    node_id shard = no_node;  ///< with key_route::any: go to the primary of the shard that this node is or was part of
};

/// What is known about a command whose connection has ended before the reply.
struct loss {
    bool sent = false;        ///< all its bytes had been passed to the socket
    bool overtaken = false;   ///< a later write for its keys may have run
    bool on_its_way = false;  ///< a write that may still arrive: it was not the server that closed the connection
    bool cut_off = false;     ///< the server closed the connection after it had received a part of the command
    bool served = true;       ///< the server had answered something else on that connection
    bool no_way = false;      ///< there is no connection to the node, and none can be made
    bool by_client = false;   ///< the client itself gives up the connection or node, though the node may be well
    std::size_t bytes = 0;    ///< size of the command
    std::size_t behind = 0;   ///< how many commands before it on the connection have no reply either
};

/// The lowest value of client-query-buffer-limit that a server accepts.
inline constexpr std::size_t least_request_limit = 1U << 20U;

class attempt {
  public:
    [[gnu::always_inline]] attempt() = default;
    explicit attempt(const subject& s) noexcept { reset(s); }

    /// Starts again with another command.
    void reset(const subject& s) noexcept {
        subject_ = s;
        at_ = no_node;
        so_far_ = {.straight =
                       s.route == key_route::slot && s.pinned == no_node && !s.reads && !s.apart && !s.by_lease};
    }

    /// The first step, and the one after a wait.
    step start(router& routes, const retry_policy& policy) noexcept {
        so_far_.reading = so_far_.asking = so_far_.in_loop = false;
        const node_id node = start_quickly(routes);
        return node != no_node ? step{.act = action::send, .node = node} : start_elsewhere(routes, policy);
    }
    /// The first step of a read whose node the caller has chosen.
    step start_at(node_id node, bool is_replica) noexcept {
        so_far_.asking = false;
        step s = sent_to(at_ = node);
        s.reading = so_far_.reading = is_replica;
        return s;
    }
    /// The first step again: the server knows the script, but has refused to run it for a reason that is probably gone.
    /// If it has refused it before, there is a pause.
    step start_over(router& routes, const retry_policy& policy) noexcept;
    /// Returns the primary of the slot if the first step is to send the command there, as in nearly all cases.
    /// Otherwise returns `no_node` and changes nothing; then call start().
    node_id start_quickly(const router& routes) noexcept {
        if (!so_far_.straight) return no_node;
        const node_id node = routes.primary(subject_.slot);
        if (node != no_node) was_sent_to(node);
        return node;
    }
    /// The command was sent to this node, as start_quickly() would have decided then.
    void was_sent_to(node_id node) noexcept {
        at_ = node;
        ++so_far_.sends;
    }
    /// The server has replied with an error of this meaning.
    step on_error(const redirect& said, router& routes, const retry_policy& policy);
    /// The same for the text of an error (without the leading '-') that the server itself has worded.
    step on_error(std::string_view error, router& routes, const retry_policy& policy) {
        return on_error(read_redirect(error), routes, policy);
    }
    /// The connection was lost.
    step on_lost(const loss& how, router& routes, const retry_policy& policy);
    /// There is no connection, since the node refuses the credentials. The command has not run, and another attempt at
    /// this node would fail in the same way.
    step on_shut_out(router& routes, const retry_policy& policy);

    /// The server does not know the last word of a search, so it gets the others: see all_shards_option.hpp.
    step omit_all_shards() noexcept {
        so_far_.omits_all_shards = true;
        return sent_the_same_way();
    }
    [[nodiscard]] bool omits_all_shards() const noexcept { return so_far_.omits_all_shards; }

    /// The command has blocked for a slice of its time without a result. The next slice has all retries again.
    step next_slice(router& routes, const retry_policy& policy) noexcept {
        so_far_ = {.sends = so_far_.sends - 1, .may_have_run = so_far_.may_have_run};
        return start(routes, policy);
    }
    /// The last step was not performed, since its node takes no commands at the moment.
    void not_sent() noexcept { --so_far_.sends; }
    /// It has waited for this node behind other commands, and has never had a step of its own.
    void waits_for(node_id node) noexcept { at_ = node; }
    /// So many probes have failed while it has waited for its node. Each counts as a retry.
    void count_retries(int failed) noexcept { so_far_.retries += failed; }
    /// It is the next probe: its pause grows from that of the last one.
    void has_paused(duration last) noexcept { so_far_.last_delay = last; }
    [[nodiscard]] bool is_exhausted(const retry_policy& policy) const noexcept {
        return so_far_.retries > policy.max_retries;
    }
    /// The last attempt was refused because of a condition of its node: see refusal_scope.
    [[nodiscard]] bool was_refused() const noexcept { return so_far_.refused; }
    /// A single server has refused the last attempt, since it is a replica. A read then waits as a write does.
    [[nodiscard]] bool was_refused_by_replica() const noexcept { return so_far_.needs_primary; }

    /// The read was taken from a node that does not answer, which counts as a retry.
    /// @param sent  that node may still run it
    void leaves_silent_node(bool sent) noexcept {
        so_far_.may_have_run = so_far_.may_have_run || sent;
        so_far_.left_silent = true;
        ++so_far_.retries;
    }
    [[nodiscard]] bool has_left_silent_node() const noexcept { return so_far_.left_silent; }

    /// It has turned out that a second run is harmless.
    void allow_repeat() noexcept { subject_.repeatable = true; }
    [[nodiscard]] bool is_repeatable() const noexcept { return subject_.repeatable; }
    /// This attempt waits for later events (XREAD ... $), and another one would miss some.
    void reads_from_now() noexcept { so_far_.from_now = true; }

    /// The command has run, and will run once more.
    void runs_again() noexcept { so_far_.may_have_run = true; }

    /// How often the command has been sent.
    [[nodiscard]] int sends() const noexcept { return so_far_.sends; }
    /// An earlier attempt was sent completely, and its reply was lost. So the command may have run, whatever happens to
    /// later attempts.
    [[nodiscard]] bool may_have_run() const noexcept { return so_far_.may_have_run; }
    /// The server has closed the last connections on which the command was sent.
    [[nodiscard]] bool was_cut_off() const noexcept { return so_far_.cuts != 0; }
    /// The command is sent on exclusive connections for this reason.
    [[nodiscard]] bool is_suspect() const noexcept { return so_far_.apart; }
    /// This has happened so often that the command must be the reason.
    [[nodiscard]] bool ends_connections() const noexcept { return so_far_.cuts >= cuts_of_a_culprit; }
    /// The last node that has answered has refused the credentials. If on_lost() then returns `shut_out`, this is the
    /// reason.
    [[nodiscard]] bool was_shut_out() const noexcept { return so_far_.refused_credentials; }
    /// Whether it goes to the node that serves slot(). For an unlisted command, this is only probable.
    [[nodiscard]] bool has_slot() const noexcept {
        return (subject_.route == key_route::slot || subject_.route == key_route::unlisted) &&
               subject_.pinned == no_node;
    }
    /// Whether it goes to the primary of slot(), on the shared connection.
    [[nodiscard]] bool leads_to_primary() const noexcept { return has_slot() && !subject_.reads && !subject_.apart; }
    /// With which commands it keeps its order.
    [[nodiscard]] order_key ordered_by() const noexcept {
        return subject_.spans_slots ? every_slot : has_slot() ? subject_.slot : no_slot;
    }
    /// Whether it keeps its order with the others of its caller, since they use the same connection.
    [[nodiscard]] bool is_ordered() const noexcept {
        return ordered_by() != no_slot && !subject_.reads && !subject_.apart;
    }
    /// Whether it keeps its order with other messages, and not with the commands for a slot.
    [[nodiscard]] bool publishes() const noexcept { return subject_.publishes; }
    /// Requires publishes(). Messages with the same result go to the same node. It is at most `slot_count`.
    [[nodiscard]] std::uint16_t channel_group() const noexcept {
        return subject_.by_channel ? static_cast<std::uint16_t>(subject_.slot + 1) : std::uint16_t{0};
    }
    /// It waits since nodes redirect it to each other. Another redirect for its slot is no reason to end that pause.
    [[nodiscard]] bool pauses_in_loop() const noexcept { return so_far_.in_loop; }
    /// The last attempt was refused because a migration had split the keys.
    [[nodiscard]] bool was_split() const noexcept { return so_far_.split; }
    /// This attempt sends the whole script. If the script is still missing, that is an error of the script itself.
    void sends_script(bool is_whole = true) noexcept { so_far_.whole = is_whole; }
    [[nodiscard]] bool has_sent_script() const noexcept { return so_far_.whole; }
    /// Whether another node can get the command if its connection ends before the reply.
    [[nodiscard]] bool may_go_elsewhere(const retry_policy& policy) const noexcept;
    /// See subject::for_one_shard.
    [[nodiscard]] bool is_for_one_shard() const noexcept { return subject_.for_one_shard; }
    /// Whether it is a read that replicas may answer.
    [[nodiscard]] bool reads() const noexcept { return subject_.reads; }
    /// Whether a replica must be known to have certain writes to answer it.
    [[nodiscard]] bool has_promise() const noexcept { return subject_.promised; }
    /// The slot of the keys, as far as it is known.
    [[nodiscard]] std::uint16_t slot() const noexcept { return subject_.slot; }
    /// The node to which it was last sent; `no_node`: none.
    [[nodiscard]] node_id at() const noexcept { return at_; }

  private:
    static constexpr std::uint8_t cuts_of_a_culprit = 3;

    static step finish(verdict how, bool refresh = false) noexcept {
        return {.act = action::finish, .how = how, .refresh = refresh};
    }
    step start_elsewhere(router& routes, const retry_policy& policy) noexcept;
    [[nodiscard]] read_from readers(const retry_policy& policy) const noexcept;
    step refuse_redirect(const redirect& r, router& routes) const;
    [[nodiscard]] step refuse_replica(const router& routes) const noexcept;
    step follow(bool ask, const endpoint* target, router& routes, const retry_policy& policy);
    step redirected(const redirect& said, router& routes, const retry_policy& policy);
    step back_off(bool refresh, router& routes, const retry_policy& policy, duration longest) noexcept;
    step back_off(bool refresh, router& routes, const retry_policy& policy) noexcept {
        return back_off(refresh, routes, policy, policy.max_delay);
    }
    [[nodiscard]] bool all_have_been_tried(const router& routes);
    step read_elsewhere(router& routes, const retry_policy& policy) noexcept;
    step sent_to(node_id node) noexcept {
        ++so_far_.sends;
        so_far_.whole = false;
        return {.act = action::send, .apart = so_far_.apart, .node = node};
    }
    step sent_the_same_way() noexcept {
        step s = sent_to(at_);
        s.reading = so_far_.reading || subject_.by_reader;
        s.asking = so_far_.asking;
        return s;
    }
    // Returns whether the command must be the reason why its connections end.
    bool note_cut(const loss& how) noexcept;

    struct progress {
        duration last_delay{};
        std::int32_t redirects = 0;  // since the last reply of another kind, or lost connection
        std::int32_t sends = 0;
        std::int32_t retries = 0;
        bool straight : 1 = false;  // goes to the primary of its slot, without any special treatment
        bool may_have_run : 1 = false;
        bool reading : 1 = false;              // at_ is a replica that got it as a read
        bool asking : 1 = false;               // at_ was named by an ASK
        bool whole : 1 = false;                // at_ gets the whole script, not only its digest
        bool split : 1 = false;                // the last reply was TRYAGAIN
        bool apart : 1 = false;                // the command may be the reason why connections end
        bool over : 1 = false;                 // start_over() was called
        bool from_now : 1 = false;             // reads_from_now() was called
        bool refused : 1 = false;              // see was_refused()
        bool refused_credentials : 1 = false;  // see was_shut_out()
        bool left_silent : 1 = false;          // see leaves_silent_node()
        bool in_loop : 1 = false;              // see pauses_in_loop()
        bool needs_primary : 1 = false;        // see was_refused_by_replica()
        bool needs_successor : 1 = false;      // it has no retries, and is only sent again if at_ has been replaced
        bool omits_all_shards : 1 = false;     // omit_all_shards() was called
        std::uint8_t shut_out = 0;             // nodes that refuse the credentials
        std::uint8_t spared = 0;               // cuts that did not count, since many commands were before it
        std::uint8_t cuts = 0;  // consecutive connections that a server has closed with the command on them
    };

    subject subject_;
    node_id at_ = no_node;
    progress so_far_;
};

}  // namespace valkeyxx::routing
