// The law "recovery": soon after the last fault, an old client can do all that a new one with its URL can, and it
// never drifts into another deployment.
#include <algorithm>
#include <chrono>
#include <utility>

#include "laws/calls.hpp"
#include "laws/checks.hpp"
#include "servers/cluster.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

// Where the first call of the old client has arrived; nullptr: none has.
const sighting* first_sighting(const stage& s) {
    const auto& all = s.calls.all();
    const auto first = std::find_if(all.begin(), all.end(),
                                    [](const call_record& r) { return r.by == party::old_client && !r.seen.empty(); });
    return first != all.end() ? &first->seen.front() : nullptr;
}

// A call that blocks has not run while it gets no element.
bool was_last_at_neighbour(const call_record& r) {
    if (const sighting* const run = r.last_run()) return run->foreign;
    return r.blocks() && !r.seen.empty() && r.seen.back().foreign;
}

// Sentinels tell the run ID of their primary, which the client compares if it knows that server by a host name.
bool can_tell_servers_apart(const stage& s) {
    return s.plan.is_cluster() || (s.plan.has_sentinels() && s.plan.servers.host_names);
}

class examination {
  public:
    examination(stage& s, tested_client& client, party who, other_clients& others)
        : stage_{s}, client_{client}, calls_{s, client, who}, others_{others} {}

    // What may repair the client without being noticed comes last.
    std::vector<attempt> run(receivers its) && {
        const scenario& plan = stage_.plan;
        if (its.subscriber != nullptr) receive(*its.subscriber);
        if (its.monitor != nullptr) observe(*its.monitor);
        if (plan.does(activity::publish)) publish();
        if (plan.does(activity::blocking)) pop();
        if (plan.does(activity::session)) use_session();
        const bool has_data = std::any_of(plan.activities.begin(), plan.activities.end(), [](activity a) {
            return a != activity::publish && a != activity::blocking && a != activity::session && a != activity::upkeep;
        });
        if (has_data) use_keys();
        calls_.check_lent_memory();
        return std::move(attempts_);
    }

  private:
    static call_record plain(verb what, std::size_t key) {
        call_record r;
        r.what = what;
        r.key = key;
        return r;
    }

    // With when_down=fail, the call that finds a node down fails, and the client looks for another one. A user
    // gets no signal when it has found one, so the second try comes after a fixed time.
    const call_record& run_call(const call_record& r) {
        const call_record& first = calls_.run(r);
        if (first.succeeded() || stage_.settings().when_down != down_policy::fail) return first;
        stage_.servers.computer.sleep_for(1s);
        return calls_.run(r);
    }

    // A reply of another node than the right one is no success.
    void note(const call_record& r) {
        const sighting* const run = r.last_run();
        const bool is_right = run == nullptr || (r.reads() ? !run->foreign && !run->by->left_out : run->in_service);
        attempts_.push_back({.if_not = symptom::cannot_call, .call = &r, .has_worked = r.succeeded() && is_right});
    }

    attempt publish_for(audience& subscriber, channel_kind kind) {
        const call_record& sent = others_.publish(kind);
        const bool arrives = subscriber.wait_for(kind, sent.number, scheduler::now() + 1s);
        return {.if_not = symptom::cannot_receive, .call = &sent, .has_worked = arrives};
    }

    // With channels_by_slot, a subscriber has 15 s to go back to the primary of its slot. It reports a gap then.
    [[nodiscard]] bool has_just_returned(const reception& got, const call_record& sent) const {
        return stage_.plan.is_cluster() && stage_.settings().channels_by_slot && !got.gaps.empty() &&
               got.gaps.back().ends_elsewhere && got.gaps.back().from <= sent.started &&
               sent.started <= got.gaps.back().to;
    }

    void receive(audience& subscriber) {
        subscriber.wait_until_subscribed(scheduler::now() + 5s);
        for (const channel_kind kind : stage_.plan.subscriptions) {
            const attempt first = publish_for(subscriber, kind);
            const bool tries_again = !first.has_worked && has_just_returned(subscriber.of(kind), *first.call);
            attempts_.push_back(tries_again ? publish_for(subscriber, kind) : first);
        }
        attempts_.back().has_worked = subscriber.answers_ping() && attempts_.back().has_worked;
    }

    void observe(const command_counter& monitor) {
        stage_.servers.computer.sleep_for(1s);  // a new monitor connects
        const std::size_t before = *monitor.seen;
        const call_record& sent = others_.write(verb::append, 0);
        stage_.servers.computer.sleep_for(stage_.plan.round_trip());  // the time limit for its report
        attempts_.push_back({.if_not = symptom::cannot_receive, .call = &sent, .has_worked = *monitor.seen != before});
    }

    // Any member of a cluster passes a message on. Otherwise only the primary does.
    void publish() {
        const call_record& r = calls_.run(plain(verb::publish, 0));
        const sighting* const run = r.last_run();
        const bool arrives =
            run != nullptr && (stage_.plan.is_cluster() ? !run->foreign && !run->by->left_out : run->in_service);
        attempts_.push_back({.if_not = symptom::cannot_publish, .call = &r, .has_worked = r.succeeded() && arrives});
    }

    void pop() {
        call_record r = plain(verb::pop, stage_.queue_of(stage_.plan.callers));
        r.blocks_for = 500ms;
        others_.write(verb::push, r.key);
        note(run_call(r));
    }

    void use_session() {
        const auto own = client_.new_session();
        call_record r = plain(verb::append, 0);
        r.how = way::session;
        note(calls_.run(std::move(r), own.get()));
    }

    void use_keys() {
        const scenario& plan = stage_.plan;
        for (std::size_t key = 0; key < stage_.data_keys(); ++key) {
            call_record write = plain(stage::holds_tokens(key) ? verb::append : verb::set, key);
            write.options.confirmed_by =
                plan.shares.confirmed != 0 && plan.servers.replicas != 0 && key % 3 == 1 ? 1 : 0;
            write.options.apart = plan.shares.apart != 0 && key % 3 == 2;
            const verb read = plan.does(activity::cached_reads) ? verb::cached_read : verb::read;
            if (stage::holds_tokens(key)) note(run_call(plain(read, key)));  // other values may be too large
            note(run_call(write));
        }
    }

    stage& stage_;
    tested_client& client_;
    calls calls_;
    other_clients& others_;
    std::vector<attempt> attempts_;
};

}  // namespace

bool has_url_led_to_neighbour(const stage& s) {
    const auto& seeds = s.settings().seeds;
    for (std::size_t i = 0; s.neighbour && i < s.neighbour->nodes.size(); ++i) {
        const auto host = s.neighbour->nodes.at(static_cast<int>(i)).at.host();
        if (std::any_of(seeds.begin(), seeds.end(), [&host](const endpoint& seed) { return seed.host == host; }))
            return true;
    }
    // A name or load balancer may be outdated when the client starts. It asks again later than a run lasts.
    const sighting* const first = first_sighting(s);
    return first != nullptr && first->foreign &&
           (seeds.front().host == "seed.sim" || seeds.front().host == load_balancer.host());
}

std::vector<attempt> examine(stage& s, tested_client& client, party who, receivers its, other_clients& others) {
    return examination{s, client, who, others}.run(its);
}

std::vector<attempt> open_calls(const stage& s) {
    std::vector<attempt> all;
    for (const call_record& r : s.calls.all()) {
        if (!r.done) all.push_back({.if_not = symptom::never_ends, .call = &r, .has_worked = false});
    }
    return all;
}

void check_recovery(stage& s, const std::vector<attempt>& old_client, const std::vector<attempt>& new_client) {
    const bool new_one_works =
        std::all_of(new_client.begin(), new_client.end(), [](const attempt& a) { return a.has_worked; });
    for (std::size_t i = 0; i < old_client.size(); ++i) {
        s.found.check(law::recovery);
        const attempt& old = old_client[i];
        if (old.has_worked) continue;
        const bool may_be_at_neighbour = old.if_not == symptom::cannot_receive || was_last_at_neighbour(*old.call);
        if (old.if_not == symptom::never_ends ? !new_one_works : !new_client[i].has_worked) {
            s.found.except(excuse::new_client_fails_too);
        } else if (may_be_at_neighbour && has_url_led_to_neighbour(s)) {
            s.found.except(excuse::url_leads_there);
        } else {
            s.violates(old.if_not, *old.call, "a new client can do this, and the old one cannot");
        }
    }
}

void check_deployment(stage& s) {
    if (!s.neighbour) return;
    const bool is_in_url = has_url_led_to_neighbour(s);
    for (const call_record& r : s.calls.all()) {
        if (r.by != party::old_client) continue;
        s.found.check(law::recovery);
        if (std::none_of(r.seen.begin(), r.seen.end(), [](const sighting& at) { return at.foreign && at.ran; }))
            continue;
        if (is_in_url) {
            s.found.except(excuse::url_leads_there);
        } else if (!can_tell_servers_apart(s)) {
            s.found.except(excuse::no_node_ids);
        } else {
            s.violates(symptom::other_deployment, r, "it has run in another deployment");
        }
    }
}

}  // namespace valkeyxx::simulation::laws
