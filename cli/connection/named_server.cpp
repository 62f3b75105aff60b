#include "cli/connection/named_server.hpp"

#include <vector>

#include "base/same_word.hpp"
#include "cli/connection/first_contact.hpp"
#include "cli/connection/node_choice.hpp"

namespace valkeyxx::cli {

namespace {

// Outside of a cluster.
standing ask_role_without_hello(node_link& link, const time_limit& limit) {
    const auto info = link.run(raw("INFO", "replication").within(limit.left()));
    std::string role{info ? info_field(info->text(), "role") : ""};
    if (role.empty()) {
        const auto told = link.run(raw("ROLE").within(limit.left()));
        if (!told || told->size() == 0) return standing::unknown;
        role = told->view()[0].text();
    }
    return role == "slave" ? standing::replica : standing::primary;
}

}  // namespace

bool has_keys(std::span<const std::string_view> words, client& server, const time_limit& limit) {
    std::vector<std::string_view> asked{"COMMAND", "GETKEYS"};
    asked.insert(asked.end(), words.begin(), words.end());
    const auto keys = server.try_execute(raw(std::span{std::as_const(asked)}).within(limit.left()));
    return keys && keys->size() != 0;
}

bool named_server::keeps(std::span<const std::string_view> words) {
    if (is_keyless_script(words)) return keeps_harmful();
    if (is_destructive(words)) role_.reset();
    if (changes_users(words)) return keeps_settings();
    if (is_destructive(words)) {
        // A node without slots keeps these too: it is emptied before it joins or leaves, while the others need the
        // code.
        if (settings_.cluster && undoes_load(words) && role() == standing::replica) return false;
        return (name_.is_exact && !settings_.cluster) || keeps_harmful();
    }
    // It may be a renamed SHUTDOWN or FLUSHALL.
    if (is_unlisted(words[0]))
        return (name_.is_exact || was_left()) && keeps_harmful() &&
               !has_keys(words, link().server(), time_limit{settings_.command_timeout});
    const bool kills = words.size() == 2 && same_word(words[1], "KILL");
    if (!concerns_one_node(words) && !kills) return false;
    const command_scope scope = scope_of(words);
    if (scope == command_scope::node) role_.reset();
    if (scope != command_scope::deployment) return scope == command_scope::node;
    return sets_own_setting(words, name_.is_exact) || keeps_settings();
}

bool named_server::keeps_settings() {
    return is_alone() || (settings_.cluster && may_lack_slots(role()));
}

bool named_server::also_needs(std::span<const std::string_view> words) {
    return settings_.cluster && words.size() > 2 &&
           (same_word(words[0], "SCRIPT") || same_word(words[0], "FUNCTION")) && same_word(words[1], "LOAD") &&
           role() == standing::without_slots;
}

// The client of a single server follows it to its primary, and stays there even if the server is promoted.
bool named_server::keeps_harmful() {
    if (was_left()) return name_.is_exact || ask_role() != standing::replica;
    return (settings_.cluster || name_.is_exact) && keeps_destructive(name_, role());
}

bool named_server::is_unlisted(std::string_view name) {
    if (name == last_listed_) return false;
    if (encoded_command{std::span<const std::string_view>{&name, 1}}.facts().route == key_route::unlisted) return true;
    last_listed_ = name;
    return false;
}

std::string named_server::note_on_kept(std::span<const std::string_view> words) const {
    const auto group = implied_nodes(words);
    if (!group || is_alone() || (!settings_.cluster && group->to() != target::where::all_nodes)) return "";
    const char* why =
        role_ == standing::unknown ? ", which does not tell if it has slots" : ", which is no primary with slots";
    return encoded_command{words}.name() + " reached only " + name_.address.text() +
           (sets_own_setting(words, name_.is_exact) ? ", since a setting is its own" : why) +
           "; for the other nodes too, use " +
           (group->to() == target::where::all_nodes ? "--all-nodes" : "--all-primaries");
}

standing named_server::role() {
    if (!role_) role_ = ask_role();
    return *role_;
}

standing named_server::ask_role() try {
    const time_limit limit{settings_.command_timeout};
    const auto node = settings_.cluster ? first_contact(link(), limit, false) : std::nullopt;
    if (node && node->has_slots) return standing::primary;
    const auto hello = ask_hello(link(), limit);
    if (hello && map_field(*hello, "role").text() == "replica") return standing::replica;
    if (!settings_.cluster) return hello ? standing::primary : ask_role_without_hello(link(), limit);
    if (!node) return standing::unknown;
    if (node->id.empty()) return node->is_busy ? standing::unknown : standing::unidentified;
    return node->listed ? standing::replica : standing::without_slots;
} catch (const exception&) {  // the command then stays, and reports why the node cannot be used
    return standing::unknown;
}

// The usual connection is preferred: after a change of the password or port, only it still works.
result<value> named_server::run(std::span<const std::string_view> words, const command<value>& c,
                                kept_connection* kept) {
    // With slots it would be for the whole cluster, and without them for this node. Either guess could do harm.
    if (role_ == standing::unidentified && scope_of(words) == command_scope::deployment &&
        !sets_own_setting(words, name_.is_exact)) {
        return error{errc::invalid_argument,
                     encoded_command{words}.name() + " was not sent: " + name_.address.text() +
                         " does not tell if it has slots; give the user the right +cluster|myid, name the node as its "
                         "cluster lists it, or use exec with --node, --all-primaries or --all-nodes"};
    }
    if (settings_.cluster || was_left()) {
        auto reply = link().run(c);
        if (kept != nullptr) kept->note_command(words, reply, nullptr);
        return reply;
    }
    // With a target, it would not wait for a server that is starting. Of the commands about itself, a server redirects
    // only CLUSTER FLUSHSLOT.
    const bool is_about_itself = concerns_one_node(words) && !same_word(words[0], "CLUSTER");
    const bool stays_anyway = is_alone() && (is_about_itself || role() == standing::primary);
    if (kept != nullptr) return stays_anyway ? kept->run(usual_(), words, c) : kept->run_at(usual_(), name_.address, c);
    return stays_anyway ? usual_().try_execute(c) : usual_().try_execute(c, on(name_.address));
}

node_link& named_server::link() {
    if (!link_) link_.emplace(settings_, name_.address);
    return *link_;
}

}  // namespace valkeyxx::cli
