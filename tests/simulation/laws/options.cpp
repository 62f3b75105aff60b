// The law "options": an option is honoured, or the call is refused before any of its bytes are sent.
#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "laws/checks.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

class option_check {
  public:
    explicit option_check(stage& s) : stage_{s}, appends_(s.servers.keys.keys().size()) {
        for (const call_record& r : s.calls.all()) {
            if (r.what == verb::append && r.succeeded() && r.how != way::queued) appends_[r.key].push_back(&r);
            const bool is_ordinary = r.by != party::other_client && r.how == way::alone && !r.options.apart &&
                                     r.options.confirmed_by == 0 && s.most_confirmations_for(r) == 0 && !r.blocks() &&
                                     r.what != verb::cached_read && !is_beside_large_transfer(r);
            for (const sighting& at : r.seen) {
                if (is_ordinary) ordinary_[at.on.get()].insert(r.number);
                if (r.blocks() || r.how == way::session) exclusive_.insert(at.on.get());
                has_drifted_ = has_drifted_ || at.foreign;
            }
        }
    }

    void check(const call_record& r) {
        stage_.found.check(law::options);
        if (r.failed_with(errc::invalid_argument)) check_refusal(r);
        check_executed(r);
        check_deadline(r);
        check_repeats(r);
        if (r.reads()) check_node(r);
        if (r.reads()) check_service(r);
        if (r.options.apart && r.how < way::session) check_apart(r);
        if (!r.succeeded()) return;
        if (has_contradiction(r)) report(symptom::not_refused, r, "its options contradict each other");
        check_reply(r);
        if (r.reads() && stage::holds_tokens(r.key) && !has_drifted_) check_freshness(r);
    }

  private:
    void report(symptom what, const call_record& r, const std::string& text) { stage_.violates(what, r, text); }

    // Ordinary calls pass it on exclusive connections. One that was given up goes on until its reply.
    [[nodiscard]] bool is_beside_large_transfer(const call_record& r) const {
        if (stage_.plan.large_percent == 0) return false;
        return std::ranges::any_of(stage_.calls.all(), [&](const call_record& other) {
            const bool may_be_large = (other.reads() || other.what == verb::set) && !stage::holds_tokens(other.key);
            if (!may_be_large || &other == &r || other.by != r.by || r.ended_before(other)) return false;
            return !other.ended_before(r) ||
                   (other.failure && other.late_reply().value_or(time_point::max()) >= r.started - stage_.plan.think);
        });
    }

    [[nodiscard]] static bool has_contradiction(const call_record& r) {
        const call_options& o = r.options;
        if (o.exactly_once && o.repeatable) return true;
        return r.reads() && o.read && o.target != aim::none &&
               (o.read == read_from::primary) == (o.target == aim::replica);
    }

    // The combinations that the manual rules out.
    [[nodiscard]] bool may_be_refused(const call_record& r) const {
        const call_options& o = r.options;
        const bool has_no_record = r.how >= way::session || r.module_command != nullptr || r.blocks() || r.is_keyless();
        if (o.exactly_once && (has_no_record || o.target >= aim::slot)) return true;
        if (o.confirmed_by != 0 && !r.writes() && !r.reads() && r.what != verb::exec) return true;
        if (o.confirmed_by != 0 && r.how == way::queued) return true;
        if (o.target == aim::replica && !r.reads()) return true;
        if (r.reads() && o.read == read_from::primary && r.how >= way::session) return true;  // its node was demoted
        return o.at_most_stale && (o.target >= aim::default_node || r.how >= way::session);
    }

    void check_refusal(const call_record& r) {
        if (has_contradiction(r)) return;
        if (may_be_refused(r)) return stage_.found.except(excuse::may_be_refused);
        report(symptom::refused, r, "nothing rules out its options");
    }

    // What is known by its key may have been run for another call.
    void check_executed(const call_record& r) {
        if (!r.failure || r.what == verb::cached_read) return;
        if (r.failed_with(errc::invalid_argument) && !r.seen.empty()) {
            report(symptom::wrong_executed, r, "it was refused, but sent");
        }
        if (!r.writes()) return;
        if (r.failure->executed() == executed::no && r.runs() != 0) {
            report(symptom::wrong_executed, r, "it is said not to have run");
        }
        // An exactly-once write may have run with an error as its result.
        const bool is_servers_error = !r.failure->server_code().empty() ||
                                      (stage_.history.during(stage_.nodes_for(r), r.started, *r.done) & refusing) != 0;
        if (r.failure->executed() == executed::yes && r.runs() == 0 && !is_servers_error && !r.blocks()) {
            report(symptom::wrong_executed, r, "it is said to have run");
        }
    }

    // When the client had the result of the command, at the latest.
    [[nodiscard]] time_point result_due(const call_record& r) const {
        // A command of a pipeline may share the record of another one.
        if (stage_.settings().min_replicas_acknowledging != 0) return r.deadline;
        const bool is_one_request =
            r.succeeded() && r.seen.size() == 1 && !r.is_keyless() && r.what != verb::cached_read;
        const auto arrived =
            is_one_request && stage_.most_confirmations_for(r) == 0 ? r.seen[0].reply_arrived() : std::nullopt;
        return std::min(r.deadline, arrived.value_or(r.deadline));
    }

    // A pipeline ends with the last of its commands.
    void check_deadline(const call_record& r) {
        time_point due = r.deadline;
        if (r.how == way::pipeline) {
            if (r.number != r.batch) return;
            due = r.started;
            for (call_number n = r.number; stage_.calls.knows(n) && stage_.calls.of(n).batch == r.batch; ++n) {
                due = std::max(due, result_due(stage_.calls.of(n)));
            }
        }
        constexpr duration slack = 11ms;  // a synchronous caller looks at the clock every 10 ms
        if (*r.done - slack <= due || (stage_.history.during(0, due, *r.done) & client_frozen) != 0) return;
        // The time to block starts when the command has room.
        const bool waits_for_room = stage_.settings().when_full == full_policy::wait && !r.options.within;
        if (r.blocks() && waits_for_room) return stage_.found.except(excuse::other_rule);
        report(symptom::late, r, "its result was due at " + in_ms(due));
    }

    // A slot that moves during a failover can lose the record of a write and keep its effect.
    [[nodiscard]] bool is_in_torn_slot(const call_record& r) const {
        return stage_.servers.nodes.torn(stage_.servers.keys.chunk_with(r.key));
    }

    // The request had the writes of other calls, too.
    [[nodiscard]] bool is_shared(const call_record& r, const sighting& at) const {
        const auto is_same = [&at](const sighting& other) { return other.on == at.on && other.replied == at.replied; };
        return std::ranges::any_of(stage_.calls.all(), [&](const call_record& other) {
            return other.batch != r.batch && std::ranges::any_of(other.seen, is_same);
        });
    }

    void check_repeats(const call_record& r) {
        const bool is_traceable = r.what == verb::set || r.what == verb::append || r.what == verb::push;
        if (is_traceable && r.runs() > 1 && !stage_.may_run_twice(r)) {
            const bool is_recorded =
                std::ranges::all_of(r.seen, [](const sighting& at) { return !at.ran || at.recorded; });
            if (is_recorded && (std::ranges::none_of(r.seen, &sighting::doubled) || is_in_torn_slot(r))) {
                stage_.found.except(excuse::write_lost);
            } else {
                report(symptom::ran_twice, r, "it has run twice");
            }
        }
        if (!r.options.no_retry || r.is_keyless() || r.what == verb::cached_read) return;
        const auto refused = std::find_if(r.seen.begin(), r.seen.end(), [&](const sighting& at) {
            // For a shared script, TRYAGAIN may be about the keys of the others.
            if (at.refusal.starts_with("TRYAGAIN")) return !is_shared(r, at);
            return at.refusal.starts_with("LOADING") || at.refusal.starts_with("CLUSTERDOWN") ||
                   at.refusal.starts_with("NOREPLICAS");
        });
        if (refused != r.seen.end() && refused + 1 != r.seen.end() && refused->as_primary) {
            report(symptom::retried, r, "it was tried again after " + refused->refusal);
        }
    }

    void check_node(const call_record& r) {
        if (stage_.replicas_may_answer(r)) return;
        const bool other_gets_may = !stage_.settings().cache.enabled || stage_.plan.shares.target != 0;
        if (r.what == verb::cached_read && other_gets_may) return;  // a GET at a replica may be another call's
        const auto at_replica = std::find_if(r.seen.begin(), r.seen.end(), [this](const sighting& at) {
            return at.ran && !at.ambiguous && !at.as_primary &&
                   (stage_.plan.is_cluster() || at.on->state().began_at_replica);
        });
        if (at_replica == r.seen.end()) return;
        // In RESP2, only ROLE shows that a new connection is at a replica.
        const auto& session = at_replica->on->state();
        const bool is_untold = !stage_.plan.is_cluster() && session.protocol == 2 && session.was_refused_role;
        if (is_untold) return stage_.found.except(excuse::other_rule);
        report(symptom::read_at_replica, r, "a replica has answered it");
    }

    // A client checks its replicas each second, or after a pause of three. Other faults can keep it from that, and a
    // target or session chooses the node.
    void check_service(const call_record& r) {
        const bool has_choice = r.options.target < aim::default_node && r.how < way::session && !r.is_keyless();
        if (!has_choice || r.what == verb::cached_read || stage_.plan.servers.faults.size() != 1) return;
        const auto is_late = [&](const sighting& at) {
            const replication& of_node = at.by->stream;
            return at.ran && !at.ambiguous && at.when < of_node.lent_until && r.started > of_node.lent_from + 4s;
        };
        if (std::any_of(r.seen.begin(), r.seen.end(), is_late))
            report(symptom::read_at_replica, r, "a replica of another service has answered it");
    }

    void check_apart(const call_record& r) {
        const auto on_shared = [this](const sighting& at) {  // An ordinary command that may have ended a connection is
                                                             // sent again on an exclusive one.
            const auto found = ordinary_.find(at.on.get());
            return at.ran && found != ordinary_.end() && found->second.size() > 2 && !exclusive_.contains(at.on.get());
        };
        if (r.what == verb::cached_read) return;  // its GET may be another call's
        if (std::ranges::any_of(r.seen, on_shared))
            report(symptom::not_apart, r, "it has run on the shared connection");
    }

    // Whether these are numbers of commands that have written to the key.
    [[nodiscard]] bool were_written(const call_record& r) const {
        const auto numbers = numbers_in(r.reply);
        return std::all_of(numbers.begin(), numbers.end(), [&](call_number n) {
            return stage_.calls.knows(n) && stage_.calls.of(n).key == r.key && stage_.calls.of(n).runs() != 0;
        });
    }

    void check_reply(const call_record& r) {
        bool is_right = true;
        if (r.how == way::queued) {
            is_right = r.reply == "QUEUED";
        } else if (r.reads() || r.blocks()) {
            is_right = were_written(r);
        } else if (r.what == verb::echo || r.what == verb::ping) {
            is_right = r.reply == "@" + std::to_string(r.number);
        } else if (r.what == verb::exec) {
            is_right = r.reply_size <= 1;
        } else if (r.writes() || r.publishes()) {
            is_right = r.runs() != 0 && (r.what != verb::set || r.reply == "OK");
        }
        if (!is_right) report(symptom::wrong_reply, r, "this is not the reply to it");
    }

    // The read must see the writes whose callers had their replies by this time.
    [[nodiscard]] time_point must_see_until(const call_record& read, const call_record& write) const {
        const config& c = stage_.settings();
        const bool is_own = write.by == read.by;
        if (read.options.target == aim::replica) return time_point::min();
        if (read.what == verb::cached_read && c.cache.enabled) {
            return is_own ? read.started
                          : read.started - c.cache.max_silence - c.cache.check_interval - stage_.plan.round_trip();
        }
        if (!stage_.replicas_may_answer(read) || (is_own && c.read_own_writes)) return read.started;
        if (read.how == way::transaction) return time_point::min();
        const auto bound = read.options.at_most_stale.value_or(c.max_staleness);
        return bound.count() != 0 ? read.started - bound : time_point::min();
    }

    // The write has run at a new primary, and the read may rest on the former one, which did not know of that yet.
    [[nodiscard]] bool is_read_at_replaced_node(const call_record& write, const call_record& read) const {
        const time_point from = read.started - stage_.settings().cache.max_silence;
        const bool follows_takeover =
            std::ranges::any_of(stage_.servers.nodes.takeovers(), [&](const cluster::takeover& t) {
                return t.when <= *write.done && ((write.shard | read.shard) & set_of(t.by)) != 0;
            });
        const sighting* const run = read.last_run();
        if (!follows_takeover || (run != nullptr && run->in_service && read.what != verb::cached_read)) return false;
        return (stage_.history.during(stage_.nodes_for(read), from, *read.done) & changing) != 0;
    }

    // For a cache hit, the last read that has fetched the same reply.
    [[nodiscard]] call_number source_of(const call_record& read) const {
        if (read.what != verb::cached_read || read.runs() != 0) return read.number;
        for (call_number n = read.last_started; n != 0; --n) {
            const call_record& r = stage_.calls.of(n);
            if (r.what == read.what && r.by == read.by && r.key == read.key && r.reply == read.reply && r.succeeded() &&
                r.done <= read.done && r.runs() != 0)
                return n;
        }
        return read.number;
    }

    // A node without the write has taken over, and has answered the read. A later failover may bring the write back.
    [[nodiscard]] bool is_read_at_successor(const call_record& write, const call_record& read) const {
        const sighting* const written = write.last_run();
        const sighting* const run = read.last_run();
        if (written == nullptr || run == nullptr || !run->in_service || run->by == written->by) return false;
        const auto has_run_elsewhere = [run](const sighting& at) { return at.ran && at.by != run->by; };
        if (run->ambiguous && std::ranges::any_of(read.seen, has_run_elsewhere)) return false;
        return std::ranges::any_of(stage_.servers.nodes.takeovers(), [&](const cluster::takeover& t) {
            return t.by == run->by->index() && written->when <= t.when && t.when <= run->when;
        });
    }

    void check_freshness(const call_record& r) {
        const auto seen = numbers_in(r.reply);
        bool misses_lost_write = false;
        for (const call_record* const write : appends_[r.key]) {
            if (*write->done >= must_see_until(r, *write)) continue;
            if (std::find(seen.begin(), seen.end(), write->number) != seen.end()) continue;
            if (r.last_run() != nullptr && r.last_run()->has_data_of_other_shard && stage_.replicas_may_answer(r))
                return stage_.found.except(excuse::other_rule);
            misses_lost_write = true;
            if (stage_.is_lost(*write) || is_read_at_replaced_node(*write, r) ||
                is_read_at_successor(*write, stage_.calls.of(source_of(r))))
                continue;
            return report(symptom::stale, r, "it has not seen @" + std::to_string(write->number));
        }
        if (misses_lost_write) stage_.found.except(excuse::write_lost);
    }

    stage& stage_;
    std::vector<std::vector<const call_record*>> appends_;   // by key
    std::map<const link*, std::set<call_number>> ordinary_;  // the ordinary commands that each connection has had
    std::set<const link*> exclusive_;                        // those that have had a blocking command or a session
    bool has_drifted_ = false;
};

}  // namespace

void check_options(stage& s) {
    option_check options{s};
    for (const call_record& r : s.calls.all()) {
        if (r.by != party::other_client && r.done) options.check(r);
    }
}

}  // namespace valkeyxx::simulation::laws
