#include "servers/notifications.hpp"

#include <array>
#include <optional>
#include <vector>

#include "servers/replies.hpp"
#include "servers/server_commands.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::notifications {
namespace {

subscription_kind kind_of(std::string_view command) {
    if (command.starts_with("PS") || command.starts_with("PUN")) return to_pattern;
    return command.starts_with("SS") || command.starts_with("SUN") || command == "SPUBLISH" ? to_shard_channel
                                                                                            : to_channel;
}

void confirm(const server_session& s, subscription_kind kind, std::string_view verb,
             std::optional<std::string_view> name, std::string& out) {
    static constexpr std::array<const char*, 3> prefixes{"", "p", "s"};
    reply::push(out, 3, s.protocol);
    reply::bulk(out, prefixes[kind] + std::string{verb});
    if (name) {
        reply::bulk(out, *name);
    } else {
        reply::null(out, s.protocol);
    }
    const std::size_t count = kind == to_shard_channel
                                  ? s.subscriptions[kind].size()
                                  : s.subscriptions[to_channel].size() + s.subscriptions[to_pattern].size();
    reply::integer(out, static_cast<std::int64_t>(count));
}

// The bus of a cluster takes a message to all nodes, or to those of the shard.
bool is_passed_on(const call& c, subscription_kind kind, const node& to) {
    if (&to == &c.n || to.group != c.n.group) return false;
    return kind == to_channel || to.shard == c.n.shard;
}

}  // namespace

void add_subscription(server_session& s, subscription_kind kind, std::string_view name, std::string& out) {
    s.subscriptions[kind].emplace(name);
    confirm(s, kind, "subscribe", name, out);
}

void answer_subscribed_ping(std::string_view word, std::string& out) {
    reply::array(out, 2);
    reply::bulk(out, "pong");
    reply::bulk(out, word);
}

void subscribe(call& c) {
    c.n.listeners.add(*c.s.connection);
    if (c.slot) c.n.listeners.note_owner(c.w.keys.chunk_of(*c.slot));
    for (std::size_t i = 1; i < c.words.size(); ++i) add_subscription(c.s, kind_of(c.word(0)), c.words[i], c.out);
}

void unsubscribe(call& c) {
    const subscription_kind kind = kind_of(c.word(0));
    auto& all = c.s.subscriptions[kind];
    std::vector<std::string> names{c.words.begin() + 1, c.words.end()};
    if (names.empty()) names.assign(all.begin(), all.end());
    if (names.empty()) confirm(c.s, kind, "unsubscribe", std::nullopt, c.out);
    for (const std::string& name : names) {
        all.erase(name);
        confirm(c.s, kind, "unsubscribe", name, c.out);
    }
}

void publish(call& c) {
    const publication message{
        .kind = kind_of(c.word(0)), .channel = std::string{c.word(1)}, .payload = std::string{c.word(2)}};
    executed(c, 0);
    reply::integer(c.out, c.n.listeners.deliver(message));
    const bool replicates = c.w.settings.single && c.n.is_primary();
    if (replicates) c.n.pass_to_replicas(message);
    for (std::size_t i = 0; i < c.w.nodes.size(); ++i) {
        node& other = c.w.nodes.at(static_cast<int>(i));
        if (replicates && other.primary == c.n.index()) {
            c.w.time.after(c.w.settings.near + other.lag, [&w = c.w, &other] { w.nodes.replicate(other); });
        } else if (!c.w.settings.single && is_passed_on(c, message.kind, other)) {
            c.w.time.after(c.w.settings.near, [&other, message] { other.listeners.deliver(message); });
        }
    }
}

void watch(call& c) {
    c.n.listeners.add(*c.s.connection);
    c.s.watched.insert(c.keys.begin(), c.keys.end());
    reply::simple(c.out, "OK");
}

void unwatch(call& c) {
    c.s.watched.clear();
    c.s.watched_changed = false;
    reply::simple(c.out, "OK");
}

void monitor(call& c) {
    c.n.listeners.add(*c.s.connection);
    c.s.monitors = true;
    reply::simple(c.out, "OK");
}

void tracking(call& c) {
    c.n.listeners.add(*c.s.connection);
    c.s.tracks = c.word(2) == "ON";
    if (!c.s.tracks) c.s.tracked.clear();
    reply::simple(c.out, "OK");
}

void caching(call& c) {
    if (!c.s.tracks) {
        return reply::error(c.out,
                            "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or "
                            "OPTOUT mode enabled");
    }
    c.s.tracks_next = true;
    reply::simple(c.out, "OK");
}

void after_run(call& c, const known_command& k) {
    // In RESP2, invalidations would need a second connection.
    if ((k.traits & reads) != 0 && c.s.tracks_next && c.s.protocol == 3)
        c.s.tracked.insert(c.keys.begin(), c.keys.end());
    const std::string_view what = c.word(1);
    const bool manages_clients = k.name == "CLIENT" && (what == "LIST" || what == "KILL" || what.ends_with("PAUSE"));
    // Valkey 8.0.1 takes a command that was paused for one that it has shown already.
    if ((k.traits & admin) == 0 && !manages_clients && !c.s.was_blocked) c.n.listeners.show_to_monitors(c);
}

}  // namespace valkeyxx::simulation::notifications
