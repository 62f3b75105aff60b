// The law "calm": a call succeeds if its shard has had no fault for a while, and its deadline leaves it enough time.
#include <algorithm>
#include <chrono>
#include <optional>
#include <vector>

#include "laws/checks.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

constexpr duration after_fault = 6s;  // a fault that has ended so long before a call has no bearing on it
constexpr duration after_delay = 2s;  // and `connect_timeout`: a delay that ends so long before its deadline has none
constexpr conditions waits = delays | writes_paused;

class failed_call {
  public:
    failed_call(const stage& s, const call_record& r)
        : stage_{s}, call_{r}, failure_{*r.failure}, began_{s.calls.of(r.batch).started}, ended_{*r.done} {
        for (call_number n = r.batch; s.calls.knows(n) && s.calls.of(n).started <= r.started; ++n) {
            const call_record& other = s.calls.of(n);
            if (other.batch != r.batch) continue;
            confirmations_ = std::max(confirmations_, s.most_confirmations_for(other));
            if (r.how != way::pipeline || may_have_order(other)) siblings_.push_back(&other);
        }
        for (const call_record& other : s.calls.all()) {
            if (other.by == r.by && other.started <= ended_ && !other.ended_before(r) && may_have_order(other))
                beside_.push_back(&other);
        }
    }

    [[nodiscard]] bool reply_was_there() const {
        const bool gave_up = call_.failed_with(errc::timed_out) || call_.failed_with(errc::connection_lost);
        const bool is_one_request = call_.how == way::alone && !call_.is_keyless() && call_.what != verb::cached_read;
        const sighting* const run = call_.last_run();
        if (!gave_up || !is_one_request || confirmations_ != 0 || run == nullptr || !run->in_service) return false;
        const auto arrived = run->reply_arrived();
        if (!arrived || *arrived >= ended_ || !run->refusal.empty() || run != &call_.seen.back()) return false;
        // The user has closed the connection at the moment in which the client could first have read it.
        if (stage_.history.was_disconnected_at(ended_) && stage_.history.readable_from(*arrived) == ended_)
            return false;
        return !has_run_too_early(*run);
    }

    /// It was cancelled or closed on a healthy connection, and the server has given it an element all the same.
    [[nodiscard]] bool has_lost_element() const {
        const bool was_ended = call_.failed_with(errc::cancelled) || call_.failed_with(errc::client_closed);
        const sighting* const run = call_.last_run();
        if (!call_.blocks() || !was_ended || confirmations_ != 0 || run == nullptr) return false;
        if (stage_.plan.round_trip() >= settings().suspect_after) return false;
        return stage_.history.during(set_of(run->by->index()), began_, std::max(ended_, run->when)) == 0;
    }

    /// Why it would have failed without a fault, too.
    [[nodiscard]] std::optional<excuse> own_reason() const {
        const bool was_cancelled = call_.options.cancelled_after && call_.failed_with(errc::cancelled);
        if (was_cancelled || (ended_ >= stage_.closed && call_.by == party::old_client)) return excuse::cancelled;
        if (has_met_limit()) return excuse::configured_limit;
        const bool lacks_rights = !stage_.plan.servers.forbidden.empty() && call_.failed_with(errc::access_denied);
        const bool lacks_replicas = call_.followers < confirmations_;
        if ((failure_ == errc::unknown_node && call_.options.target != aim::none) || lacks_rights || lacks_replicas ||
            failure_ == errc::transaction_conflict || (has_timed_out() && !has_enough_time()))
            return excuse::cannot_succeed;
        return std::nullopt;
    }

    [[nodiscard]] bool has_met_fault() const {
        if (std::ranges::any_of(call_.seen, &sighting::foreign) || has_url_led_to_neighbour(stage_)) return true;
        const node_set nodes = nodes_that_matter();
        const conditions met = stage_.history.during(nodes, std::min(began_ - after_fault, last_reached()), ended_);
        if (!is_patient()) return met != 0;
        if ((met & ~(waits | harmless_refusals(met))) != 0) return true;
        // In Valkey 8.0.1, a blocking command that a pause has held up loses its time limit.
        if (call_.blocks() && (met & writes_paused) != 0) return true;
        if (has_left_wait_to_other_thread(nodes)) return true;
        const time_point last_chance = call_.deadline - time_needed() - after_delay - settings().connect_timeout;
        return has_timed_out() && (stage_.history.during(nodes, last_chance, ended_) & waits) != 0;
    }

    /// A server had lost a script, and a later write was already on that connection.
    [[nodiscard]] bool has_met_lost_script() const {
        if (call_.seen.empty() || call_.seen.back().ran) return false;
        const sighting& refusal = call_.seen.back();
        if (!refusal.refusal.starts_with("NOSCRIPT") && !refusal.refusal.starts_with("ONCEORDER")) return false;
        const auto follows = [&](const sighting& at) { return at.on == refusal.on && at.turn > refusal.turn; };
        // The client cannot tell a read from a write if it was sent in an exactly-once script and has failed.
        return std::ranges::any_of(beside_, [&](const call_record* r) {
            return r != &call_ && (!r->reads() || r->how == way::transaction || r->failure) &&
                   std::ranges::any_of(r->seen, follows);
        });
    }

  private:
    [[nodiscard]] const config& settings() const noexcept { return stage_.settings(); }
    [[nodiscard]] bool has_timed_out() const { return ended_ >= call_.deadline || call_.failed_with(errc::timed_out); }
    [[nodiscard]] bool may_have_order(const call_record& other) const {
        return !stage_.plan.is_cluster() || stage_.share_a_slot(call_, other);
    }
    template <class Condition>
    [[nodiscard]] std::size_t earlier_writes(Condition holds) const {
        return static_cast<std::size_t>(std::ranges::count_if(beside_, [&](const call_record* r) {
            return r->number < call_.number && (r->writes() || r->how == way::transaction) && holds(*r);
        }));
    }

    // An earlier write had still to run, or to run again, so the read had to run again, too.
    [[nodiscard]] bool has_run_too_early(const sighting& run) const {
        return call_.reads() && earlier_writes([&run](const call_record& write) {
                                    const sighting* const last = write.last_run();
                                    return last == nullptr || last->turn > run.turn || last->on != run.on;
                                }) != 0;
    }

    // When the last successful call for its key has started. The client need not know of changes since then.
    [[nodiscard]] time_point last_reached() const {
        for (call_number n = call_.number - 1; n != 0; --n) {
            const call_record& r = stage_.calls.of(n);
            const bool alike = r.by == call_.by && r.key == call_.key && r.is_keyless() == call_.is_keyless();
            // A new connection can reach a successor first. The shared one is left when it is suspected.
            if (!alike || !r.succeeded() || *r.done + settings().suspect_after > began_) continue;
            if (const sighting* const run = r.last_run(); run != nullptr && run->in_service) return r.started;
        }
        return scheduler::start;
    }

    // Its shard, and the nodes that had its key or have seen it. Any node may be asked for the first topology, and
    // the calls for any node count for the client's limit.
    [[nodiscard]] node_set nodes_that_matter() const {
        if (!stage_.plan.is_cluster() || last_reached() == scheduler::start || has_limit()) return all_nodes;
        node_set nodes = 0;
        for (const call_record* const r : beside_) {
            if (r->what == verb::read_many || r->module_command != nullptr) return all_nodes;
            if (r->is_keyless() && r != &call_) continue;
            nodes |= stage_.nodes_for(*r) | r->shard | stage_.history.owners_of(r->key, scheduler::start, ended_);
            for (const sighting& at : r->seen) nodes |= set_of(at.by->index()) | at.sent_to;
        }
        return nodes;
    }

    // It waits through stalls, pauses, lost packets and a frozen client. In RESP2, the client cannot ask whether a
    // silent connection is dead.
    [[nodiscard]] bool is_patient() const {
        const bool has_retries = call_.how < way::session && !call_.options.no_retry &&
                                 call_.options.target < aim::default_node && call_.what != verb::ping;
        return has_retries && settings().when_down != down_policy::fail && settings().protocol == 3 && !has_limit();
    }

    // It has failed unsent in place of a timeout: the delay had begun a whole timeout earlier, and had hardly ended.
    [[nodiscard]] bool has_left_wait_to_other_thread(node_set nodes) const {
        const plan& p = stage_.plan.servers;
        if (!stage_.plan.synchronous || stage_.plan.callers < 2 || p.shards < 2) return false;
        if (!call_.failed_with(errc::cannot_connect)) return false;
        const auto was_delayed_until = [&](time_point when) {
            return (stage_.history.during(nodes, when - after_delay - settings().connect_timeout, when) & waits) != 0;
        };
        return was_delayed_until(ended_ - (call_.deadline - call_.started)) && was_delayed_until(ended_);
    }

    // A refusal ends no connection, and one of writes does not concern a read that follows no write.
    [[nodiscard]] conditions harmless_refusals(conditions met) const {
        const bool is_free_read =
            call_.reads() && call_.how == way::alone && earlier_writes([](const call_record&) { return true; }) == 0;
        const bool is_harmless = is_free_read || failure_ == errc::connection_lost;
        return is_harmless && (met & (refusing_reads | waits)) == 0 ? conditions{refusing} : 0;
    }

    // For new connections, a topology, the command and its confirmation.
    [[nodiscard]] duration time_needed() const {
        const plan& p = stage_.plan.servers;
        const duration trip = stage_.plan.round_trip();
        const duration setup = p.wire.name_lookup + 4 * trip;
        duration time = 3 * setup + 3 * trip + 10ms + call_.blocks_for;
        if (last_reached() == scheduler::start) time += 250ms;  // for all sentinels
        // No node would redirect these, so they wait for a recent topology.
        const auto names_node = [this](const call_record* r) {
            return r->number <= call_.number &&
                   (r->what == verb::ping || (r->module_command != nullptr && r->options.target == aim::slot));
        };
        if (std::ranges::any_of(beside_, names_node)) time += 1s + setup;
        // A call may wait for the replies to earlier writes that have a record or a confirmation.
        const auto held_for = earlier_writes([this](const call_record& r) { return stage_.takes_effect_once(r); });
        const auto confirmed =
            earlier_writes([this](const call_record& r) { return stage_.most_confirmations_for(r) != 0; }) +
            (confirmations_ != 0 ? 1 : 0);
        time += static_cast<int>(held_for) * trip +
                static_cast<int>(confirmed) * (setup + 2 * (p.replication_lag + 50ms) + p.gossip);
        if (stage_.plan.large_percent != 0) time += 20 * static_cast<int>(stage_.plan.callers) * trip;
        return time;
    }

    [[nodiscard]] bool has_enough_time() const {
        const bool is_endless = call_.blocks() && call_.blocks_for == duration{};
        return !is_endless && call_.started + time_needed() <= call_.deadline;
    }

    [[nodiscard]] bool has_limit() const {
        return settings().max_in_flight != config{}.max_in_flight ||
               settings().max_exclusive_connections != config{}.max_exclusive_connections;
    }

    // How many requests of its client were in progress during the call. One that was given up counts until its reply.
    [[nodiscard]] std::size_t requests_beside() const {
        std::size_t sum = 0;
        for (const call_record& r : stage_.calls.all()) {
            if (r.by != call_.by || r.started > ended_) continue;
            time_point end = r.done.value_or(ended_);
            if (r.failure && r.failure->may_have_run())
                end = std::max(end, r.late_reply().value_or(end + settings().command_timeout)) + stage_.plan.think;
            if (end < began_) continue;
            sum += 1 + (r.is_keyless() ? stage_.servers.nodes.size() : r.options.target != aim::none ? 1 : 0);
        }
        return sum;
    }

    [[nodiscard]] bool has_met_limit() const {
        const config& c = settings();
        const auto reads_large_value = [](const call_record* r) { return r->reads() && !stage::holds_tokens(r->key); };
        if (call_.failed_with(errc::protocol_error))
            return c.max_reply_bytes < large_value && std::ranges::any_of(siblings_, reads_large_value);
        if (!has_limit() || (!has_timed_out() && !call_.failed_with(errc::queue_full))) return false;
        // A shard of a cluster has half of the limit.
        const std::size_t room = c.max_in_flight / (stage_.plan.is_cluster() ? 2 : 1);
        return requests_beside() > (has_timed_out() ? std::min(room, c.max_exclusive_connections) : room);
    }

    const stage& stage_;
    const call_record& call_;
    const error& failure_;
    time_point began_;  // of its session
    time_point ended_;
    int confirmations_ = 0;
    std::vector<const call_record*> siblings_;  // of its pipeline, transaction or session, and itself
    std::vector<const call_record*> beside_;    // in progress at the same time, for its slot, and itself
};

// False: it would have failed without a fault, too, and does not count for the share of failed calls.
bool judge_failure(stage& s, const call_record& r) {
    const failed_call failed{s, r};
    if (failed.reply_was_there()) {
        s.violates(symptom::reply_dropped, r, "its whole reply was in the socket");
    } else if (failed.has_lost_element()) {
        s.violates(symptom::element_lost, r, "it was given up, and has lost its element");
    } else if (const auto why = failed.own_reason()) {
        s.found.except(*why);
        return false;
    } else if (failed.has_met_fault()) {
        s.found.except(excuse::fault);
    } else if (failed.has_met_lost_script()) {
        s.found.except(excuse::lost_script);
    } else {
        s.violates(symptom::failed, r, "it has failed without a fault");
    }
    return true;
}

}  // namespace

void check_calm(stage& s) {
    for (const call_record& r : s.calls.all()) {
        // What is refused before it is sent is a matter of the law "options".
        if (r.by == party::other_client || !r.done || r.failed_with(errc::invalid_argument)) continue;
        s.found.check(law::calm);
        if (r.failure && !judge_failure(s, r)) continue;
        ++s.found.calls.all;
        if (r.failure) ++s.found.calls.failed;
    }
}

}  // namespace valkeyxx::simulation::laws
