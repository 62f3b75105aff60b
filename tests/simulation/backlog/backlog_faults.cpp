#include "backlog/backlog_faults.hpp"

#include <chrono>
#include <cstdint>

#include "backlog/open_calls.hpp"

namespace valkeyxx::simulation::backlog {

using namespace std::chrono_literals;

node& backlog_faults::owner() const {
    return world_.nodes.at(world_.nodes.owner(busy_chunk));
}

// The node answers all that it has received before this returns. That is no work of a thread of the client.
void backlog_faults::resume(node& n) const {
    n.paused_until = {};
    world_.time.after({}, [&n] { n.review(); });
    let_time_pass({});
}

void backlog_faults::let_time_pass(duration length) const {
    world_.computer.sleep_for(length);  // in virtual time: how long a step of the fault lasts
}

void backlog_faults::wait_until_settled() const {
    while (!world_.nodes.settled() || world_.nodes.changing() || !world_.sentinels.agreed() ||
           world_.sentinels.has_leader())
        let_time_pass(10ms);
}

void backlog_faults::strike() {
    node& n = owner();
    world_.log([&] { return "the fault meets " + n.name(); });
    switch (plan_.fault) {
        case trouble::reset:
            n.drop_clients();
            break;
        case trouble::silence:
            silence(n);
            break;
        case trouble::restart:
            restart(n);
            break;
        case trouble::loading:
        case trouble::few_replicas:
        case trouble::read_only:
            refuse(n);
            break;
        case trouble::lost_scripts:
            n.scripts.clear();
            resume(n);
            break;
        case trouble::no_records:
            n.forbidden = {"EVAL", "EVALSHA"};
            resume(n);
            break;
        case trouble::failover:
            fail_over(n);
            break;
        case trouble::migration:
        case trouble::slow_migration:
            migrate(n);
            break;
    }
    hold();
}

void backlog_faults::release() {
    world_.log([] { return std::string{"the pause ends"}; });
    resume(owner());
}

void backlog_faults::silence(node& n) const {
    for (const auto& each : world_.net.usable_links()) {
        if (&each->server() == &n) each->go_dead();
    }
    let_time_pass(1500ms);  // for the client to give them up
}

void backlog_faults::restart(node& n) const {
    n.become(process::down);
    let_time_pass(plan_.gap);
    world_.nodes.restart(n, false);
    n.loading_until = n.ready_again = scheduler::now() + plan_.gap;
    pause(n);
    wait_until_settled();
}

void backlog_faults::refuse(node& n) const {
    if (plan_.fault == trouble::loading) {
        n.loading_until = time_point::max();
    } else {
        const fault why = plan_.fault == trouble::read_only ? fault::read_only : fault::few_replicas;
        n.trouble.at(static_cast<std::size_t>(why)) = 100;
    }
    resume(n);
    let_time_pass(plan_.gap);
    // Without a cluster, all calls wait behind a command with keys of several slots.
    const bool delays_all = plan_.servers.single && (plan_.has(kind::mget) || plan_.has(kind::transaction));
    if (plan_.fault == trouble::few_replicas && !delays_all) read_spare_();
    n.loading_until = {};
    n.trouble = {};
}

void backlog_faults::fail_over(node& n) const {
    node& next = world_.nodes.at(n.index() == 0 ? static_cast<int>(plan_.servers.shards) : 0);
    pause(next);
    const bool has_begun =
        plan_.servers.sentinels != 0 ? world_.sentinels.fail_over() : world_.nodes.promote(next, true);
    if (!has_begun) world_.judgement.fail("no failover begins (a fault of the simulator)");
    world_.nodes.publish_names();
    while (n.is_primary()) let_time_pass(10ms);
    resume(n);
    wait_until_settled();
}

void backlog_faults::migrate(node& from) const {
    node& to = world_.nodes.at(from.index() == 0 ? 1 : 0);
    const bool is_slow = plan_.fault == trouble::slow_migration;
    const chunk& moving = world_.keys.chunks()[busy_chunk];
    const auto steps = static_cast<std::int64_t>(moving.keys.size() + moving.records.size() + 1);
    if (!world_.nodes.migrate(busy_chunk, to.index(), (is_slow ? length_of_slow_migration : plan_.gap) / steps))
        world_.judgement.fail("no migration begins (a fault of the simulator)");
    from.hand_over(world_.keys.find(spare_key_), to);
    if (!is_slow) pause(to);
    resume(from);
    for (int left = is_slow ? 5 : 0; left != 0; --left) {
        let_time_pass(50ms);
        read_spare_();
    }
    wait_until_settled();
}

}  // namespace valkeyxx::simulation::backlog
