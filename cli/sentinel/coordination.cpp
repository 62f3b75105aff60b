#include "cli/sentinel/coordination.hpp"

#include <charconv>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "cli/connection/server_replies.hpp"

namespace valkeyxx::cli::sentinel {

namespace {

std::string failure_of(std::string_view question, const error& why) {
    return std::string{question} + " has failed: " + why.text();
}

// The value of "name=value" in a line of CLIENT LIST.
std::string_view client_field(std::string_view line, std::string_view start) {
    for (const auto word : std::views::split(line, ' ')) {
        if (const std::string_view field{word}; field.starts_with(start)) return field.substr(start.size());
    }
    return {};
}

std::set<std::string> users_of_sentinels(std::string_view clients) {
    std::set<std::string> users;
    for (const auto part : std::views::split(clients, '\n')) {
        const std::string_view line{part};
        const std::string_view name = client_field(line, "name=");
        if (name.starts_with("sentinel-") && name.ends_with("-cmd")) users.emplace(client_field(line, "user="));
    }
    return users;
}

// A replica reports each second. One that hangs stays `online` for a minute.
bool is_online(std::string_view info, const std::string& address) {
    const auto at = info.find(address + ",state=online");
    if (at == std::string_view::npos) return false;
    const std::string_view line = info.substr(at, info.find('\r', at) - at);
    const auto lag = line.find(",lag=");
    int seconds = 0;
    if (lag != std::string_view::npos) std::from_chars(line.data() + lag + 5, line.data() + line.size(), seconds);
    return seconds < 2;
}

// FAILOVER TO needs a replica that is online, and that the primary knows by exactly that address.
std::string obstacle_in_replicas(const std::string& service, const asker& sentinel, const asker& primary) {
    const auto replicas = sentinel({"SENTINEL", "REPLICAS", service});
    if (!replicas) return failure_of("SENTINEL REPLICAS", replicas.error());
    const auto info = primary({"INFO", "replication"});
    if (!info) return failure_of("INFO at the primary", info.error());
    if (info_field(info->text(), "master_failover_state").empty()) return "the primary has no FAILOVER command";
    for (const reply_view entry : replicas->view()) {
        const auto text = [entry](std::string_view name) { return std::string{map_field(entry, name).text()}; };
        const std::string flags = text("flags");
        if (flags.contains("s_down") || flags.contains("disconnected") || text("slave-priority") == "0") continue;
        if (!is_online(info->text(), "ip=" + text("ip") + ",port=" + text("port")))
            return "the primary does not list the replica " + text("ip") + ":" + text("port") + " as online";
    }
    return {};
}

std::string obstacle_in_rights(const asker& primary) {
    const auto clients = primary({"CLIENT", "LIST", "TYPE", "normal"});
    if (!clients) return failure_of("CLIENT LIST at the primary", clients.error());
    const auto users = users_of_sentinels(clients->text());
    if (users.empty()) return "the primary lists no connection of a sentinel";
    const std::vector<std::vector<std::string>> needed{{"FAILOVER"}, {"CLIENT", "PAUSE", "0"}, {"CLIENT", "UNPAUSE"}};
    for (const std::string& user : users) {
        for (const auto& command : needed) {
            std::vector<std::string> words{"ACL", "DRYRUN", user};
            words.insert(words.end(), command.begin(), command.end());
            const auto verdict = primary(words);
            if (!verdict) return failure_of("ACL DRYRUN at the primary", verdict.error());
            if (verdict->text() != "OK") return "the sentinels lack a right: " + std::string{verdict->text()};
        }
    }
    return {};
}

}  // namespace

coordination find_coordination(const std::string& service, const asker& sentinel, const asker& primary) {
    const auto help = sentinel({"SENTINEL", "HELP"});
    if (!help) return {.obstacle = failure_of("SENTINEL HELP", help.error())};
    bool is_offered = false;
    for (const reply_view line : help->view()) is_offered = is_offered || line.text().contains("COORDINATED");
    if (!is_offered) return {};
    // Other than a forced failover, it needs an election.
    if (const auto quorum = sentinel({"SENTINEL", "CKQUORUM", service}); !quorum)
        return {.obstacle = failure_of("SENTINEL CKQUORUM", quorum.error())};
    std::string obstacle = obstacle_in_replicas(service, sentinel, primary);
    if (obstacle.empty()) obstacle = obstacle_in_rights(primary);
    return {.is_possible = obstacle.empty(), .obstacle = std::move(obstacle)};
}

}  // namespace valkeyxx::cli::sentinel
