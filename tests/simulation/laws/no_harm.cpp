// The law "no harm": what a plain connection with the same deadline would have completed, the client completes.
#include <algorithm>
#include <chrono>
#include <map>
#include <optional>

#include "laws/checks.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

constexpr conditions delays = stalled | unreachable | client_frozen;
constexpr duration longest_memory = 6s;  // no trouble that ended earlier counts as the circumstances of a call

// Until when an announced failover may have kept this command in the client; nullopt: none has.
std::optional<time_point> held_until(const stage& s, const call_record& r) {
    const config& c = s.settings();
    if (!c.sentinel_events || c.protocol == 2 || c.when_down == down_policy::fail) return std::nullopt;
    if (r.how == way::alone && !r.writes() && !r.publishes()) return std::nullopt;
    std::optional<time_point> until;
    for (const election& e : s.servers.sentinels.elections()) {
        if (e.announced > *r.done) break;
        const duration to_hear = s.plan.round_trip() + 50ms;
        // A synchronous client hears nothing between its calls.
        const auto& all = s.calls.all();
        const auto next = std::find_if(all.begin(), all.end(), [&](const call_record& other) {
            return other.by == r.by && other.done >= e.announced + to_hear;
        });
        time_point heard = std::max(e.announced, next != all.end() ? next->started : e.announced);
        for (const period& p : s.history.periods_of(0)) {
            if ((p.what & client_frozen) != 0 && p.from <= heard + to_hear)
                heard = std::max(heard, std::min(p.to, *r.done));
        }
        const bool hears_end =
            e.ended && (s.history.during(0, e.announced, *e.ended + to_hear) & sentinels_unwell) == 0;
        const time_point end = (hears_end ? *e.ended : heard + 3s) + to_hear;
        if (r.started <= end) until = std::max(until.value_or(end), end);
    }
    return until;
}

// Judges one call that has failed.
class comparison {
  public:
    comparison(stage& s, const call_record& r) : stage_{s}, call_{r}, failure_{*r.failure}, nodes_{s.nodes_for(r)} {
        for (const sighting& at : r.seen) {
            if (!at.foreign && !at.refusal.empty()) nodes_ |= 1U << static_cast<unsigned>(at.by->index());
        }
        // Commands of a pipeline or session keep their order, and share its connections.
        if (r.how == way::alone) return;
        for (call_number n = r.batch; s.calls.knows(n) && s.calls.of(n).started <= r.started; ++n) {
            const call_record& other = s.calls.of(n);
            if (other.batch != r.batch) continue;
            began_ = std::min(began_, other.started);
            confirmations_ = std::max(confirmations_, s.most_confirmations_for(other));
            if (r.how != way::pipeline || other.key == r.key || !s.plan.is_cluster()) nodes_ |= s.nodes_for(other);
        }
    }

    void judge() {
        if (reply_was_there()) return report(symptom::reply_dropped, "its whole reply was in the socket");
        if (const auto why = excuse_by_result()) return stage_.found.except(*why);
        if (const auto why = excuse_by_servers()) return stage_.found.except(*why);
        if (has_waited_for_failover()) return stage_.found.except(excuse::announced_failover);
        report(symptom::failed, "a plain connection would have had the reply at " + in_ms(plain_done_));
    }

  private:
    void report(symptom what, const std::string& text) { stage_.violates(what, call_, text); }

    // Compares it with a plain connection that sends it when the wait is over.
    [[nodiscard]] bool has_waited_for_failover() {
        const auto until = held_until(stage_, call_);
        if (!until) return false;
        plain_sent_ = *until;
        return excuse_by_servers().has_value();
    }

    [[nodiscard]] bool reply_was_there() const {
        const bool gave_up = failure_ == errc::timed_out || failure_ == errc::connection_lost;
        const bool is_one_request = call_.how == way::alone && !call_.is_keyless() && call_.what != verb::cached_read;
        const sighting* const run = call_.last_run();
        if (!gave_up || !is_one_request || confirmations_ != 0 || run == nullptr || !run->in_service) return false;
        const auto arrived = run->reply_arrived();
        return arrived && *arrived < *call_.done && run->refusal.empty() && run == &call_.seen.back();
    }

    // The user's WAIT holds up the commands behind it, on any connection.
    [[nodiscard]] bool is_behind_wait() const {
        if (!stage_.plan.does(activity::write_and_wait)) return false;
        const auto& all = stage_.calls.all();
        return std::any_of(all.begin(), all.end(), [this](const call_record& r) {
            return r.what == verb::wait && &r != &call_ && r.started <= *call_.done && r.done >= call_.started;
        });
    }

    // Of other callers, or on other connections than the shared ones.
    [[nodiscard]] bool has_writes_elsewhere() const {
        const auto& all = stage_.calls.all();
        return stage_.plan.callers > 1 ||
               std::any_of(all.begin(), all.begin() + call_.number, [this](const call_record& r) {
                   return r.how >= way::session || r.blocks() || r.options.apart || r.options.confirmed_by != 0 ||
                          stage_.most_confirmations_for(r) != 0;
               });
    }

    // Writes may be at a former primary, or at its former address. WAIT asks there, too, until it has failed once and
    // the client has written again.
    [[nodiscard]] bool has_unreported_change() const {
        time_point written = time_point::min();
        time_point reported = scheduler::start;
        for (call_number n = call_.number - 1; n != 0 && reported == scheduler::start; --n) {
            const call_record& r = stage_.calls.of(n);
            if (r.by != call_.by || !r.done || *r.done > call_.started) continue;
            if (r.writes() && r.succeeded()) written = std::max(written, r.started);
            if (r.what == verb::wait && r.failed_with(errc::partly_failed) && *r.done <= written) reported = r.started;
        }
        return (stage_.history.during(0, reported, *call_.done) & changing) != 0;
    }

    // One script may stand for several commands of a pipeline.
    [[nodiscard]] bool is_slot_of_script(std::uint16_t slot) const {
        const auto& keys = stage_.servers.keys.keys();
        const sighting& refusal = call_.seen.back();
        return std::ranges::any_of(stage_.calls.all(), [&](const call_record& r) {
            if (r.seen.empty() || r.seen.back().on != refusal.on || r.seen.back().replied != refusal.replied)
                return false;
            return keys[r.key].slot == slot ||
                   (r.what == verb::read_many && keys[stage_.key_beside(r.key)].slot == slot);
        });
    }

    // The server had lost its script, and a later write for its slot was already on the same connection.
    [[nodiscard]] bool was_overtaken_without_script() const {
        if (failure_.server_code() != "NOSCRIPT" || call_.seen.empty() || call_.runs() != 0) return false;
        const sighting& refusal = call_.seen.back();
        const auto& keys = stage_.servers.keys.keys();
        const auto follows = [&](const sighting& at) { return at.on == refusal.on && at.when >= refusal.when; };
        return std::ranges::any_of(stage_.calls.all(), [&](const call_record& r) {
            const bool may_share_keys =
                is_slot_of_script(keys[r.key].slot) || (!stage_.plan.is_cluster() && r.module_command != nullptr);
            return r.batch != call_.batch && (!r.reads() || r.how == way::transaction) && may_share_keys &&
                   r.started <= *call_.done && std::ranges::any_of(r.seen, follows);
        });
    }

    [[nodiscard]] std::optional<excuse> excuse_by_result() const {
        if (was_overtaken_without_script()) return excuse::lost_script;
        const bool was_cancelled = call_.options.cancelled_after && call_.failed_with(errc::cancelled);
        if (was_cancelled || (*call_.done >= stage_.closed && call_.by == party::old_client)) return excuse::cancelled;
        if (call_.failed_with(errc::queue_full) && stage_.settings().max_in_flight != config{}.max_in_flight)
            return excuse::configured_limit;
        if (stage_.has_reply_above_limit(call_.started, *call_.done)) {
            return excuse::configured_limit;
        }
        if (failure_ == errc::unknown_node && call_.options.target != aim::none) return excuse::plain_fails_too;
        if (call_.what == verb::wait && has_writes_elsewhere() &&
            failure_.message().find("use confirmed_by()") != std::string::npos) {
            return excuse::wait_cannot_count;
        }
        if (call_.what == verb::wait && failure_ == errc::partly_failed && has_unreported_change())
            return excuse::wait_cannot_count;
        if (failure_ == errc::transaction_conflict || (call_.failed_with(errc::timed_out) && is_behind_wait()))
            return excuse::plain_fails_too;
        if (!stage_.plan.servers.forbidden.empty() && failure_.message().find("NOPERM") != std::string::npos) {
            return excuse::plain_fails_too;
        }
        if (confirmations_ > static_cast<int>(stage_.plan.servers.replicas)) return excuse::plain_fails_too;
        return std::nullopt;
    }

    // The last call for this key that has worked before this one started; null: none.
    [[nodiscard]] const call_record* last_success() const {
        for (call_number n = call_.number - 1; n != 0; --n) {
            const call_record& r = stage_.calls.of(n);
            const bool alike = r.by == call_.by && r.key == call_.key && r.is_keyless() == call_.is_keyless();
            if (!alike || !r.succeeded() || *r.done > call_.started || r.how != way::alone) continue;
            const sighting* const run = r.last_run();
            if (run != nullptr && run->in_service) return &r;
        }
        return nullptr;
    }

    // The user's WAIT goes behind the client's own, which is repeated until the replicas have the write.
    [[nodiscard]] bool follows_open_confirmation() const {
        const auto& all = stage_.calls.all();
        return std::any_of(all.begin(), all.begin() + call_.number, [this](const call_record& r) {
            return r.by == call_.by && r.writes() && stage_.most_confirmations_for(r) != 0 && r.runs() != 0 &&
                   (r.done >= call_.started || (r.failure && r.done >= call_.started - longest_memory));
        });
    }

    // It takes the connection of that write, so that it cannot overtake it.
    [[nodiscard]] bool follows_confirmed_write(const call_record& r) const {
        const auto& all = stage_.calls.all();
        return std::any_of(all.begin(), all.begin() + r.number, [&](const call_record& earlier) {
            return &earlier != &r && earlier.by == r.by && earlier.key == r.key && earlier.done >= r.started &&
                   stage_.most_confirmations_for(earlier) != 0;
        });
    }

    [[nodiscard]] bool needs_own_connection(const call_record& r) const {
        const bool may_follow_confirmed =
            (r.burst != 0 || r.what == verb::cached_read) &&
            (stage_.settings().confirmed_by != 0 || stage_.settings().min_replicas_acknowledging != 0 ||
             stage_.plan.shares.confirmed != 0);
        return may_follow_confirmed || follows_confirmed_write(r) || r.how != way::alone || r.options.apart ||
               r.options.confirmed_by != 0 || r.blocks() || stage_.most_confirmations_for(r) != 0 ||
               stage_.replicas_may_answer(r) || r.is_keyless();
    }

    // The round trips of the command itself, and those of one new connection.
    [[nodiscard]] duration time_needed(bool is_first, bool is_far) const {
        const plan& p = stage_.plan.servers;
        const duration trip = stage_.plan.round_trip() + (is_far ? 2 * duration{longest_detour} : duration{});
        const duration setup = p.wire.name_lookup + 4 * trip;
        duration time = setup + 3 * trip + 10ms;
        if (is_first || stage_.plan.has_sentinels() || stage_.replicas_may_answer(call_)) time += 2 * setup;
        if (is_first) time += 250ms;  // for all sentinels
        const bool is_not_redirected = call_.what == verb::ping || call_.what == verb::wait ||
                                       (call_.module_command != nullptr && call_.options.target == aim::slot);
        if (is_not_redirected) time += 1s + setup;  // for a recent topology
        if (confirmations_ != 0) time += setup + 2 * (p.replication_lag + 50ms) + p.gossip;
        if (call_.what == verb::wait && follows_open_confirmation()) time += stage_.settings().command_timeout / 2;
        if (stage_.plan.large_percent != 0) time += 20 * static_cast<int>(stage_.plan.callers) * trip;
        return time;
    }

    // Until when the client may still wait for its next attempt after a period of trouble (outages.md).
    [[nodiscard]] time_point end_of(const period& p) const {
        if (p.to == time_point::max() || (p.what & (refusing | broken | changing | no_new_connections | delays)) == 0)
            return p.to;
        const bool is_long = stage_.history.during(all_nodes, p.to - 3s, p.to - 2500ms) != 0;
        duration pause = is_long || (p.what & no_new_connections) != 0 ? 1500ms : 550ms;
        if ((p.what & (unreachable | broken)) != 0) {
            pause += stage_.settings().connect_timeout + stage_.plan.servers.wire.retransmission;
        }
        return p.to + pause;
    }

    // Sets plain_done_, and returns all that was wrong until then and until the call ended.
    conditions follow_plain_connection(node_set nodes, duration needed) {
        constexpr conditions holds_up = delays | writes_paused;  // a read may be behind a write
        const duration blocks = call_.blocks() || call_.what == verb::wait ? call_.blocks_for : duration{};
        const bool is_endless = call_.blocks() && blocks == duration{};
        time_point from = plain_sent_;
        const auto periods = stage_.history.periods_of(nodes);
        for (const period& p : periods) {
            if ((p.what & holds_up) == 0 || p.from > from + needed + blocks) continue;
            if (p.to != time_point::max()) from = std::max(from, end_of(p));
        }
        plain_done_ = is_endless ? time_point::max() : from + needed + blocks;
        const time_point until = is_endless ? *call_.done : std::max(plain_done_, *call_.done);
        conditions met = 0;
        for (const period& p : periods) {
            if (p.from <= until && end_of(p) >= began_) met |= p.what;
        }
        return met;
    }

    std::optional<excuse> excuse_by_servers() {
        const config& c = stage_.settings();
        const call_record* const before = last_success();
        const time_point known_since = before != nullptr ? before->started : time_point::min();
        const node_set nodes = before != nullptr ? nodes_ : all_nodes;
        const bool is_far = (stage_.history.during(nodes, began_ - longest_memory, *call_.done) & far_away) != 0;
        const duration needed = time_needed(before == nullptr, is_far);
        const conditions met = follow_plain_connection(nodes, needed);
        const conditions since = stage_.history.during(nodes, known_since, *call_.done);
        const bool may_have_closed = (since & (broken | delays | writes_paused)) != 0 ||
                                     (before != nullptr && stage_.has_reply_above_limit(known_since, *call_.done));

        if ((met & refusing) != 0 || plain_done_ > call_.deadline) return excuse::plain_fails_too;
        // In Valkey 8.0.1, a blocking command that a pause has held up loses its time limit.
        if (call_.blocks() && (met & writes_paused) != 0 && failure_ == errc::timed_out) return excuse::plain_fails_too;
        if (confirmations_ != 0 && (replicas_were_behind() || has_too_few_replicas())) return excuse::plain_fails_too;
        if (((met | since) & changing) != 0 || has_left_former_primary()) return excuse::replaced_node;
        // WAIT counts only the writes of its own connection.
        if ((met & broken) != 0 ||
            (call_.what == verb::wait && failure_.message().find("has ended") != std::string::npos &&
             stage_.history.during(all_nodes, scheduler::start, *call_.done) != 0))
            return excuse::broken_connection;
        if (before == nullptr && (met & sentinels_unwell) != 0) return excuse::plain_fails_too;
        const bool has_connection =
            before != nullptr && !needs_own_connection(call_) && !needs_own_connection(*before) && !may_have_closed;
        if ((met & no_new_connections) != 0 && !has_connection) return excuse::plain_fails_too;
        if ((met & no_new_connections) != 0 && has_left_after_read_only(known_since))
            return excuse::left_after_read_only;

        const config usual;
        const bool is_limited =
            c.max_in_flight != usual.max_in_flight ||
            (c.max_exclusive_connections != usual.max_exclusive_connections && needs_own_connection(call_));
        if ((is_limited && call_.failed_with(errc::timed_out)) ||
            ((call_.options.no_retry || call_.options.target >= aim::default_node) && met != 0)) {
            return excuse::configured_limit;
        }
        if (c.when_down == down_policy::fail && failure_.message().find("the node is down") != std::string::npos &&
            !has_answered_since_trouble()) {
            return excuse::node_is_down;
        }
        if (c.when_down == down_policy::fail && call_.failed_with(errc::no_topology) &&
            ((met | stage_.history.during(nodes, call_.started - 1500ms, *call_.done)) != 0 ||
             (stage_.plan.has_sentinels() && stage_.has_fault(fault::forget))))
            return excuse::node_is_down;
        const bool is_given_up =
            failure_ == errc::connection_lost ||
            (call_.what == verb::wait && failure_.message().find("has stopped answering") != std::string::npos);
        if (c.protocol == 2 && (met & (delays | writes_paused)) != 0 && is_given_up) {
            return excuse::server_does_not_tell;
        }
        return std::nullopt;
    }

    // Whether the client had a reply from the node of the key, and nothing has been wrong with any node since. Each
    // lane keeps its own state of a node, which is that of its shared connection.
    [[nodiscard]] bool has_answered_since_trouble() const {
        // It needs other nodes or connections, too.
        if (call_.what == verb::wait || (call_.is_keyless() && stage_.plan.is_cluster())) return false;
        const auto& all = stage_.calls.all();
        return std::any_of(all.begin(), all.begin() + call_.number, [this](const call_record& r) {
            const sighting* const run = r.last_run();
            const bool by_same_key = r.key == call_.key && !call_.is_keyless() && call_.how < way::session;
            const bool is_same_lane = !needs_own_connection(r) && (stage_.settings().lanes == 1 || by_same_key);
            // PUBLISH works while the cluster is down.
            return r.by == call_.by && is_same_lane && !r.publishes() && r.succeeded() && *r.done <= call_.started &&
                   run != nullptr && run->when <= *r.done && run->by->index() == call_.primary &&
                   stage_.history.during(all_nodes, run->when + 1us, *call_.done) == 0;
        });
    }

    // Its silent connection, or that of an earlier write, was at a server that has been replaced, and the address leads
    // to the new one.
    [[nodiscard]] bool has_left_former_primary() const {
        const auto& takeovers = stage_.servers.nodes.takeovers();
        const auto says = [this](const char* words) { return failure_.message().find(words) != std::string::npos; };
        if (stage_.plan.is_cluster() || stage_.plan.has_sentinels() || takeovers.empty() ||
            takeovers.front().when >= call_.started)
            return false;
        // Each lane learns of the change by itself, and a replica accepts WATCH and PING.
        const bool has_no_slot =
            call_.is_keyless() || (call_.how == way::transaction && call_.what == verb::remove_nothing);
        if (stage_.settings().lanes > 1 && (call_.how == way::session ? says("REDIRECT") : has_no_slot)) return true;
        if ((says("closed by the server") || says("did not answer earlier commands")) &&
            (stage_.history.during(all_nodes, call_.started, *call_.done) & broken) != 0)
            return true;
        // A REDIRECT may name an address that cannot be used.
        if ((says("no connection within") || says("not connected within")) &&
            !says(stage_.settings().seeds.front().host.c_str()) && is_after_redirect())
            return true;
        return call_.seen.empty() &&
               (says("although the node works") || says("an earlier write for its slot was given up"));
    }

    // Whether any call has got this error between that time and the end of this one.
    [[nodiscard]] bool was_any_refused(std::string_view code, time_point since) const {
        const auto fits = [&](const sighting& at) {
            return at.refusal.starts_with(code) && at.when > since && at.when < *call_.done;
        };
        return std::ranges::any_of(stage_.calls.all(),
                                   [&](const call_record& r) { return std::ranges::any_of(r.seen, fits); });
    }

    [[nodiscard]] bool is_after_redirect() const {
        return was_any_refused("REDIRECT", call_.started - stage_.settings().connect_timeout);
    }

    [[nodiscard]] bool has_left_after_read_only(time_point since) const {
        return !stage_.plan.is_cluster() && !stage_.plan.has_sentinels() && was_any_refused("READONLY", since);
    }

    // A former primary may have joined another shard.
    [[nodiscard]] bool has_too_few_replicas() const {
        const auto& nodes = stage_.servers.nodes;
        if (!nodes.at(call_.primary).is_primary()) return false;
        int followers = 0;
        for (int i = 0; i < static_cast<int>(nodes.size()); ++i)
            followers += nodes.at(i).primary == call_.primary ? 1 : 0;
        return followers < confirmations_;
    }

    [[nodiscard]] bool replicas_were_behind() const {
        const node_set replicas = stage_.shard_of(call_) & ~(1U << static_cast<unsigned>(call_.primary));
        const time_point until = std::max(*call_.done, std::min(plain_done_, call_.deadline));
        return (stage_.history.during(replicas, call_.started, until) &
                (behind | stalled | unreachable | broken | refusing)) != 0;
    }

    stage& stage_;
    const call_record& call_;
    const error& failure_;
    node_set nodes_;
    time_point began_ = call_.started;
    int confirmations_ = stage_.most_confirmations_for(call_);
    time_point plain_sent_ = call_.started;
    time_point plain_done_{};
};

// A plain connection runs the commands of a burst in their order. apart() asks for another one.
void check_order_of_bursts(stage& s) {
    std::map<call_number, const call_record*> last;  // by burst
    for (const call_record& r : s.calls.all()) {
        const bool has_order = r.what == verb::append || (r.what == verb::read && !s.replicas_may_answer(r));
        if (r.burst == 0 || !has_order || r.options.apart || !r.succeeded() || r.runs() != 1) continue;
        const call_record* const before = std::exchange(last[r.burst], &r);
        if (before == nullptr || (r.reads() && before->reads()) || r.last_run()->when >= before->last_run()->when)
            continue;
        const conditions around = s.history.during(s.nodes_for(r), before->started - longest_memory, *before->done);
        if ((around & (changing | broken | refusing)) != 0) {
            s.found.except((around & changing) != 0 ? excuse::replaced_node : excuse::broken_connection);
        } else if (r.reads() && held_until(s, *before)) {
            s.found.except(excuse::announced_failover);
        } else {
            s.violates(symptom::out_of_order, r, "it has run before @" + std::to_string(before->number));
        }
    }
}

}  // namespace

void check_no_harm(stage& s) {
    for (const call_record& r : s.calls.all()) {
        // What is refused before it is sent is a matter of the law "options".
        if (r.by == party::other_client || !r.done || r.failed_with(errc::invalid_argument)) continue;
        s.found.check(law::no_harm);
        if (r.failure) comparison{s, r}.judge();
    }
    check_order_of_bursts(s);
}

}  // namespace valkeyxx::simulation::laws
