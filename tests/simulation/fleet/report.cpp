#include "fleet/report.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>

namespace valkeyxx::simulation::fleet {
namespace {

bool in_fault(const measurements& m, std::size_t second) {
    const duration middle = std::chrono::seconds{second} + std::chrono::milliseconds{500};
    return std::any_of(m.incidents.begin(), m.incidents.end(), [middle](const recovery_times& r) {
        return middle >= r.begin && middle < r.servers_work.value_or(r.end);
    });
}

const char* part_of(const measurements& m, int node) {
    if (node == m.affected) return "affected";
    return node == m.replica ? "replica" : "other";
}

}  // namespace

void print_head(const fleet_size& size, std::uint64_t seed) {
    std::printf("%zu clients, %zu nodes, seed %s\n", size.clients, 2 * size.shards, std::to_string(seed).c_str());
    std::puts("                 busiest node, per client and second   99 % of clients   commands that");
    std::puts("scenario         own commands    connects     refused       work after      fail later");
    static_cast<void>(std::fflush(stdout));  // the rows may take minutes
}

void print_row(std::string_view scenario_name, const summary& s) {
    std::printf("%-16s %12.2f %11.2f %11.2f", std::string{scenario_name}.c_str(), s.own.rate, s.connects.rate,
                s.refused.rate);
    if (s.recovery == recovery_times::never) {
        std::printf(" %16s", "never");
    } else {
        std::printf(" %14.2f s", std::chrono::duration<double>(s.recovery).count());
    }
    std::printf(" %13.2f %%", 100 * s.later_failed);
    if (s.useful) std::printf("   useful replies: %.0f %% of the capacity", 100 * *s.useful);
    std::puts("");
}

void write_csv_head(std::ostream& out) {
    out << "scenario,clients,second,fault,node,part,own_commands,connects,useful_replies,refused\n";
}

void write_csv(std::ostream& out, std::string_view scenario_name, const measurements& m) {
    for (std::size_t second = 0; second < m.counts.size(); ++second) {
        const bool fault = in_fault(m, second);
        for (std::size_t node = 0; node < m.counts[second].size(); ++node) {
            const count& c = m.counts[second][node];
            out << scenario_name << ',' << m.clients << ',' << second << ',' << fault << ',' << node << ','
                << part_of(m, static_cast<int>(node)) << ',' << c.own << ',' << c.connects << ',' << c.useful << ','
                << c.refused << '\n';
        }
    }
}

}  // namespace valkeyxx::simulation::fleet
