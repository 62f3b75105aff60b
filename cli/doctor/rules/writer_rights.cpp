#include "cli/doctor/rules/writer_rights.hpp"

#include <algorithm>

namespace valkeyxx::cli::doctor {

namespace {

// An example of each command, as in the table "Rights" of docs/security.md.
std::vector<question> commands_of(const promise& made) {
    std::vector<question> all;
    if (made.most_confirmations() > 0) all = {{"wait", "1", "1"}, {"info", "replication"}};
    if (!made.needs_records()) return all;
    const std::string record = made.once_prefix + "{doctor}";
    all.insert(all.end(), {{"evalsha", std::string(40, '0'), "1", record},
                           {"eval", "return", "1", record},
                           {"time"},
                           {"exists", record},
                           {"get", record},
                           {"set", record, "1"},
                           {"pexpire", record, "1"}});
    return all;
}

std::string rule_for_records(const promise& made) {
    std::string rule = "~";
    for (const char c : made.once_prefix) {
        if (std::string_view{"*?[\\"}.contains(c)) rule += '\\';
        rule += c;
    }
    return rule + "*";
}

}  // namespace

bool limits_databases(const std::set<std::string>& rules) {
    return std::ranges::any_of(rules,
                               [](std::string_view rule) { return rule == "resetdbs" || rule.starts_with("db="); });
}

bool allows_everything(const std::set<std::string>& rules, std::span<const std::string_view> except) {
    const auto denies = [except](std::string_view rule) {
        return rule.starts_with('-') && !std::ranges::contains(except, rule.substr(0, rule.find('|')));
    };
    return rules.contains("+@all") && rules.contains("~*") && !limits_databases(rules) &&
           std::ranges::none_of(rules, denies);
}

std::vector<question> rights_questions(const promise& made) {
    auto all = commands_of(made);
    for (question& one : all) one.insert(one.begin(), {"ACL", "DRYRUN", made.user});
    return all;
}

writer_rights read_rights(const promise& made, std::span<const result<value>> replies, const examined_node& node) {
    const auto user = node.users.find(made.user);
    const bool is_listed = user != node.users.end();
    writer_rights rights{.lacks_user = is_listed ? user->second.contains("off") : !node.users.empty()};
    const auto commands = commands_of(made);
    for (std::size_t i = 0; i < commands.size() && !rights.lacks_user; ++i) {
        const std::string& name = commands[i].front();
        const std::string text{replies[i] ? replies[i]->text() : replies[i].error().text()};
        if (replies[i]) {
            if (text == "OK") continue;
            const bool is_about_key = text.contains("permissions to access");
            rights.missing.insert(is_about_key ? rule_for_records(made) : "+" + name);
        } else if (text.starts_with("ERR User ")) {
            rights.lacks_user = true;
        } else if (text.starts_with("ERR Command ")) {
            rights.renamed.insert(name);
        } else if (!is_listed || !allows_everything(user->second)) {
            rights.why_unknown = text;
        }
    }
    return rights;
}

}  // namespace valkeyxx::cli::doctor
