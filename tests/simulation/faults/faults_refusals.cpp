// Servers that run, are reached, and refuse.
#include "faults/faults.hpp"

namespace valkeyxx::simulation {

bool faults::refuse(fault why, duration length) {
    const auto place = static_cast<std::size_t>(why);
    std::vector<node*> ill;
    const std::size_t most = world_.random.percent(15) ? world_.nodes.size() : 1;
    while (ill.size() < most) {
        node& n = most == 1 ? any_node() : world_.nodes.at(static_cast<int>(ill.size()));
        // All the time, or on and off: a server may run short between any two commands.
        const bool steady = why == fault::locked_out || world_.random.percent(60);
        n.trouble[place] = steady ? 100 : world_.random.between(5, 95);
        world_.log([&] { return n.name() + " refuses: " + std::string{to_string(why)}; });
        ill.push_back(&n);
    }
    later(length, [ill = std::move(ill), place] {
        for (node* n : ill) n->trouble[place] = 0;
    });
    return true;
}

bool faults::take_rights(duration length) {
    static const std::vector<std::string> names{
        "GET",  "SET",    "INCRBY",      "GETRANGE",    "APPEND",        "MGET",         "DEL",
        "PING", "DBSIZE", "ASKING",      "READONLY",    "CLUSTER|SLOTS", "CLUSTER|INFO", "CLIENT|SETINFO",
        "ROLE", "INFO",   "CLIENT|LIST", "CLIENT|KILL", "MSET"};
    node& n = any_node();
    for (const std::string& name : names) {
        if (!world_.random.percent(25)) continue;
        n.forbidden.insert(name);
        world_.log([&] { return n.name() + " forbids " + name; });
    }
    later(length, [&n] { n.forbidden.clear(); });
    return true;
}

}  // namespace valkeyxx::simulation
