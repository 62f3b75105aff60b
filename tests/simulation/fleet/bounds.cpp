#include "fleet/bounds.hpp"

#include <algorithm>
#include <chrono>

namespace valkeyxx::simulation::fleet {
namespace {

using namespace std::chrono_literals;

constexpr auto counted_after = 5s;
constexpr int most_own = 3;  // per client and second
constexpr int most_connects = 1;
constexpr std::size_t working_percent = 99;

struct period {
    std::size_t from;
    std::size_t to;
};

std::size_t whole_seconds(duration d) {
    return static_cast<std::size_t>(d / 1s);
}

double per_second(const measurements& m, std::size_t node, period p, std::uint32_t count::*what) {
    double sum = 0;
    for (std::size_t second = p.from; second < p.to; ++second) sum += m.counts[second][node].*what;
    return sum / static_cast<double>(p.to - p.from);
}

void raise_peak(peak& highest, const measurements& m, period p, std::uint32_t count::*what) {
    for (std::size_t node = 0; node < m.counts.front().size(); ++node) {
        const double rate = per_second(m, node, p, what) / static_cast<double>(m.clients);
        if (rate > highest.rate) highest = {.rate = rate, .node = node, .from = p.from, .to = p.to};
    }
}

duration time_of_most(std::vector<duration> clients) {
    std::sort(clients.begin(), clients.end());
    return clients[(clients.size() * working_percent + 99) / 100 - 1];
}

std::string too_many(const peak& p, int most, const char* what) {
    return "node " + std::to_string(p.node) + " gets more than " + std::to_string(most) + " " + what +
           " per client and second from " + std::to_string(p.from) + " s to " + std::to_string(p.to) + " s";
}

}  // namespace

summary summarize(const measurements& m) {
    summary s;
    s.unfinished = m.unfinished;
    for (const recovery_times& r : m.incidents) {
        if (!r.servers_work || *r.servers_work < r.begin + counted_after + 1s || r.later == 0) {
            s.servers_return = false;
            continue;
        }
        const period fault{whole_seconds(r.begin + counted_after), whole_seconds(*r.servers_work)};
        for (const period p : {fault, period{fault.to, whole_seconds(r.end)}}) {
            raise_peak(s.own, m, p, &count::own);
            raise_peak(s.connects, m, p, &count::connects);
            raise_peak(s.refused, m, p, &count::refused);
        }
        s.recovery = std::max(s.recovery, time_of_most(r.clients));
        s.later_failed = std::max(s.later_failed, static_cast<double>(r.later_failed) / static_cast<double>(r.later));
        if (m.capacity == 0) continue;
        const auto node = static_cast<std::size_t>(m.affected);
        s.useful = per_second(m, node, fault, &count::useful) / static_cast<double>(m.capacity);
    }
    return s;
}

std::vector<std::string> broken_bounds(const summary& s) {
    std::vector<std::string> broken;
    const std::string limit = std::to_string(time_to_recover.count()) + " s";
    const std::string few = "more than " + std::to_string(100 - working_percent) + " % of the ";
    if (!s.servers_return) broken.emplace_back("the servers do not return as planned (a fault of the simulator)");
    if (s.own.rate > most_own) broken.push_back(too_many(s.own, most_own, "own commands"));
    if (s.connects.rate > most_connects) broken.push_back(too_many(s.connects, most_connects, "connect"));
    if (s.recovery > time_to_recover) broken.push_back(few + "clients do not work " + limit + " after the servers do");
    if (100 * s.later_failed > 100 - working_percent) {
        broken.push_back(few + "commands fail that start " + limit + " or more after the servers work");
    }
    if (s.useful && *s.useful < 0.8) broken.emplace_back("the useful replies are less than 80 % of the capacity");
    if (s.unfinished != 0) broken.push_back(std::to_string(s.unfinished) + " commands are never completed");
    return broken;
}

}  // namespace valkeyxx::simulation::fleet
