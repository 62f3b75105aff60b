// Asks a server or sentinel whether it would accept what sentinels send it in a failover.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "cli/doctor/examine.hpp"
#include "cli/doctor/replies.hpp"
#include "cli/doctor/rules/writer_rights.hpp"

namespace valkeyxx::cli::doctor {

namespace {

struct needed_command {
    std::string right;
    question example;
};

// A promotion is one transaction, which a server discards if it refuses any part.
std::vector<needed_command> needed_at(const examined_node& node) {
    if (node.is_sentinel)
        return {{"sentinel|is-master-down-by-addr", {"sentinel", "is-master-down-by-addr", "host", "1", "0", "*"}}};
    return {{"multi", {"multi"}},
            {"slaveof", {"slaveof", "no", "one"}},
            {"config|rewrite", {"config", "rewrite"}},
            {"client|kill", {"client", "kill", "type", "normal"}},
            {"exec", {"exec"}}};
}

std::set<std::string> users_of_sentinels(const examined_node& node) {
    std::set<std::string> users;
    for (const connected_client& client : node.clients) {
        if (client.name.starts_with("sentinel-") && client.name.ends_with("-cmd")) users.insert(client.user);
    }
    if (users.empty() && node.users.size() == 1) users.insert(node.users.begin()->first);
    return users;
}

// An empty `user` may be any user of the node.
void note_unchecked_rights(examined_node& node, const std::string& user, const std::string& why) {
    if (node.info.text("redis_version").starts_with("6.")) return;        // no right would help: it has no ACL DRYRUN
    if (node.watched.primary.text("num-other-sentinels") == "0") return;  // nobody asks for its vote
    const auto may_lack_rights = [&user](const auto& one) {
        return (user.empty() || one.first == user) && !allows_everything(one.second);
    };
    if (node.users.empty() || std::ranges::any_of(node.users, may_lack_rights))
        node.unanswered[subject_of_sentinel_rights] = why;
}

}  // namespace

void probe_failover(examined_node& node, const config& settings, std::chrono::milliseconds limit) {
    node_link link{node.is_sentinel ? with_sentinel_access(settings) : settings, node.address};
    auto users = users_of_sentinels(node);
    bool lists_clients = !node.clients.empty();
    if (node.is_sentinel) {
        const auto answers = link.ask(std::vector<question>{{"CLIENT", "LIST"}, {"SENTINEL", "MYID"}}, limit);
        if (const auto& id = answers.replies.back()) node.watched.own_id = id->text();
        examined_node callers;  // apart, since the rules for clients are for servers
        read_clients(answers, callers);
        users = users_of_sentinels(callers);
        lists_clients = !callers.clients.empty();
    }
    if (users.empty() && !lists_clients)
        note_unchecked_rights(node, "", "without CLIENT LIST, their user is not known");
    std::vector<question> questions;
    std::vector<refused_command> meanings;
    for (const auto& [right, example] : needed_at(node)) {
        questions.push_back({"COMMAND", "INFO", example.front()});
        meanings.push_back({.name = example.front()});
        for (const std::string& user : users) {
            question& trial = questions.emplace_back(question{"ACL", "DRYRUN", user});
            trial.insert(trial.end(), example.begin(), example.end());
            meanings.push_back({.name = right, .user = user});
        }
    }
    const auto replies = link.ask(questions, limit).replies;
    for (std::size_t i = 0; i < replies.size(); ++i) {
        if (!replies[i]) {
            const std::string& why = replies[i].error().text();
            const bool is_renamed = why.starts_with("ERR Command ");  // COMMAND INFO tells of that
            if (!meanings[i].user.empty() && !is_renamed) note_unchecked_rights(node, meanings[i].user, why);
            continue;
        }
        const reply_view reply = replies[i]->view();
        if (meanings[i].user.empty() ? reply.size() == 1 && reply[0].is_null() : reply.text() != "OK")
            node.refused_to_sentinels.push_back(meanings[i]);
    }
}

}  // namespace valkeyxx::cli::doctor
