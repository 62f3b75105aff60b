// Questions to a server, and what is in its answers.
#include "support/server_report.hpp"

#include <sstream>

#include "support/features.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {

std::string info_of(const valkey_server& node, const std::string& field) {
    const std::string all = node.admin()({"INFO"});
    const auto at = all.find("\n" + field + ":");
    if (at == std::string::npos) return {};
    const auto begin = at + field.size() + 2;
    return all.substr(begin, all.find('\r', begin) - begin);
}

int blocked_clients(const valkey_server& node) {
    return std::stoi(info_of(node, "blocked_clients"));
}

void wait_for_blocked(const valkey_server& node, int count) {
    poll_until(std::to_string(count) + " clients to wait at the server",
               [&] { return blocked_clients(node) == count; });
}

std::vector<std::string> clients_with(const valkey_server& node, const std::string& text) {
    std::istringstream list{node.admin()({"CLIENT", "LIST"})};
    std::vector<std::string> found;
    for (std::string line; std::getline(list, line);) {
        if (line.find(text) != std::string::npos) found.push_back(line);
    }
    return found;
}

std::string field_of(const std::string& client, const std::string& name) {
    const auto at = (" " + client).find(" " + name + "=");
    if (at == std::string::npos) return {};
    const auto begin = at + name.size() + 1;
    return client.substr(begin, client.find(' ', begin) - begin);
}

command_count count_of(const valkey_server& node, const std::string& command) {
    const std::string all = node.admin()({"INFO", "commandstats"});
    const auto name_end =
        server_has("subcommands in COMMAND and in statistics") ? std::string::npos : command.find('|');
    const auto line = all.find("cmdstat_" + command.substr(0, name_end) + ":");
    if (line == std::string::npos) return {};
    const auto number = [&](const std::string& name) {
        return std::stoi(all.substr(all.find(name + "=", line) + name.size() + 1));
    };
    return {.run = number("calls"), .refused = number("rejected_calls")};
}

int calls_of(const valkey_server& node, const std::string& command) {
    return count_of(node, command).run;
}

int gets(const valkey_server& node) {
    return calls_of(node, "get");
}

void forget_counts(valkey_cluster& nodes) {
    for (int i = 0; i < nodes.size(); ++i) {
        if (nodes.node(i).is_answering()) nodes.node(i).admin()({"CONFIG", "RESETSTAT"});
    }
}

}  // namespace valkeyxx::testing
