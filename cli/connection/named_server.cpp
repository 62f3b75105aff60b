#include "cli/connection/named_server.hpp"

#include "cli/common/same_word.hpp"
#include "cli/connection/first_contact.hpp"
#include "cli/connection/node_choice.hpp"

namespace valkeyxx::cli {

// The client of a single server follows it to its primary, and stays there.
bool named_server::keeps(std::span<const std::string_view> words) {
    if (is_keyless_script(words)) return name_.is_exact && keeps_destructive(name_, role());
    if (is_destructive(words)) {
        role_.reset();
        return settings_.cluster ? keeps_destructive(name_, role()) : name_.is_exact;
    }
    const bool kills = words.size() == 2 && same_word(words[1], "KILL");
    if (!concerns_one_node(words) && !kills) return false;
    role_.reset();
    const command_scope scope = scope_of(words);
    return scope == command_scope::node || (scope == command_scope::deployment && is_alone());
}

std::string named_server::note_on_kept(std::span<const std::string_view> words) const {
    const auto group = implied_nodes(words);
    if (!group || is_alone()) return "";
    return encoded_command{words}.name() + " reached only " + name_.address.text() +
           (sets_own_setting(words) ? ", since the setting is its own" : ", which is no primary with slots") +
           "; for the other nodes too, use " +
           (group->to() == target::where::all_nodes ? "--all-nodes" : "--all-primaries");
}

standing named_server::role() {
    if (!role_) role_ = ask_role();
    return *role_;
}

// Needs no more rights than the first contact.
standing named_server::ask_role() try {
    const time_limit limit{settings_.command_timeout};
    const auto node = settings_.cluster ? first_contact(link(), limit, false) : std::nullopt;
    if (node && node->has_slots) return standing::primary;
    const auto hello = ask_hello(link(), limit);
    if (hello && map_field(*hello, "role").text() == "replica") return standing::replica;
    if (!settings_.cluster && hello) return standing::primary;
    if (!node || !node->listed) return standing::without_slots;
    // It is listed as a replica, or does not tell which of the listed nodes it is.
    return standing::replica;
} catch (const exception&) {  // the command then stays, and reports why the node cannot be used
    return standing::without_slots;
}

// The usual connection is preferred: after a change of the password or port, only it still works.
result<value> named_server::run(std::span<const std::string_view> words, const command<value>& c, client* usual) {
    if (usual == nullptr) return link().run(c);
    const auto known = usual->topology();
    const bool has_moved = !known->shards().empty() && known->shards().front().primary.address != name_.address;
    if (has_moved) return link().run(c);
    // With a target, it would not wait for a server that is starting. No server redirects commands about itself.
    const bool stays_anyway = is_alone() && (concerns_one_node(words) || role() == standing::primary);
    return stays_anyway ? usual->try_execute(c) : usual->try_execute(c, on(name_.address));
}

node_link& named_server::link() {
    if (!link_) link_.emplace(settings_, name_.address);
    return *link_;
}

}  // namespace valkeyxx::cli
