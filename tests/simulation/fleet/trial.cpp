#include "fleet/trial.hpp"

#include <algorithm>
#include <deque>

#include "fleet/load.hpp"
#include "fleet/member.hpp"

namespace valkeyxx::simulation::fleet {
namespace {

using namespace std::chrono_literals;

void close_all(world& w, std::vector<member>& clients) {
    for (member& m : clients) m.close();
    const auto end = scheduler::now() + 30s;  // nothing that a closed client has asked of the network takes longer
    for (const member& m : clients) {
        while (!m.is_gone() && w.time.step(end)) {
        }
    }
    w.time.clear();
}

}  // namespace

measurements run_trial(const fleet_size& size, const scenario& which, std::uint64_t seed) {
    world w{make_fleet_plan(size, seed), trace::mode::off};
    measurements found;
    found.clients = size.clients;
    found.affected = w.nodes.primary_of_shard(first_shard);
    for (int i = 0; i < static_cast<int>(w.nodes.size()); ++i) {
        if (w.nodes.at(i).primary == found.affected) found.replica = i;
    }

    const course faults = which.arrange(w, size);
    counter counts{w, static_cast<std::size_t>(faults.length.count())};
    std::deque<recovery> recoveries;
    for (std::size_t i = 0; i < faults.incidents.size(); ++i) {
        const auto end = i + 1 < faults.incidents.size() ? faults.incidents[i + 1].begin : faults.length;
        recoveries.emplace_back(w, faults.incidents[i], end, size.clients);
    }
    io::context loop{event_loop::run_by::scheduler};
    std::vector<member> clients;
    clients.reserve(size.clients);
    for (std::size_t i = 0; i < size.clients; ++i) clients.emplace_back(w, loop);
    load callers{w, size, faults, clients, counts, recoveries};

    w.nodes.start();
    callers.start();
    const auto load_ends = scheduler::start + faults.length;
    while (w.time.step(load_ends)) {
    }
    while (callers.under_way() != 0 && w.time.step(load_ends + w.settings.client.command_timeout + 1s)) {
    }

    found.counts = counts.table();
    for (const recovery& r : recoveries) found.incidents.push_back(r.times());
    found.capacity = faults.overload ? size.capacity() : 0;
    found.unfinished = callers.under_way();
    close_all(w, clients);
    return found;
}

}  // namespace valkeyxx::simulation::fleet
