#include "servers/notifier.hpp"

#include <fnmatch.h>
#include <algorithm>
#include <utility>

#include "servers/replies.hpp"
#include "servers/server_commands.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {

void notifier::add(link& who) {
    std::erase_if(links_, [](const auto& l) { return !l->open_at_server(); });
    const auto known = std::any_of(links_.begin(), links_.end(), [&who](const auto& l) { return l.get() == &who; });
    if (!known) links_.push_back(who.shared_from_this());
}

bool notifier::has_subscriber(subscription_kind kind) const {
    return std::ranges::any_of(
        links_, [kind](const auto& l) { return l->open_at_client() && !l->state().subscriptions[kind].empty(); });
}

std::int64_t notifier::deliver(const publication& message) {
    if (node_.state() == process::stopped || node_.state() == process::frozen) {
        held_.push_back(message);
        return 0;
    }
    const auto& [kind, channel, payload] = message;
    std::int64_t receivers = 0;
    for (const auto& l : links_) {
        if (!l->open_at_server()) continue;
        const server_session& s = l->state();
        const auto send = [&](std::initializer_list<std::string_view> words) {
            std::string bytes;
            reply::push(bytes, words.size(), s.protocol);
            for (const std::string_view word : words) reply::bulk(bytes, word);
            node_.push(*l, bytes);
            ++receivers;
        };
        if (s.subscriptions[kind].contains(channel))
            send({kind == to_channel ? "message" : "smessage", channel, payload});
        if (kind != to_channel) continue;
        for (const std::string& pattern : s.subscriptions[to_pattern]) {
            if (::fnmatch(pattern.c_str(), channel.c_str(), 0) == 0) send({"pmessage", pattern, channel, payload});
        }
    }
    return receivers;
}

void notifier::deliver_held() {
    for (const publication& message : std::exchange(held_, {})) deliver(message);
}

void notifier::note_owner(chunk_index c) {
    owners_.try_emplace(c, node_.sees.owner(c));
}

void notifier::end_foreign_subscriptions(const world& w) {
    std::erase_if(owners_, [this](const auto& known) {
        const int owner = node_.sees.owner(known.first);
        return node_.reset || owner != known.second || (owner != node_.index() && owner != node_.primary);
    });
    for (const auto& l : links_) {
        auto& channels = l->state().subscriptions[to_shard_channel];
        for (auto each = channels.begin(); each != channels.end();) {
            if (owners_.contains(w.keys.chunk_of(key_slot(*each)))) {
                ++each;
                continue;
            }
            std::string bytes;
            reply::push(bytes, 3, l->state().protocol);
            reply::bulk(bytes, "sunsubscribe");
            reply::bulk(bytes, *each);
            each = channels.erase(each);
            reply::integer(bytes, static_cast<std::int64_t>(channels.size()));
            node_.push(*l, bytes);
        }
    }
}

void notifier::changed(const world& w, std::size_t key) {
    for (const auto& l : links_) {
        server_session& s = l->state();
        s.watched_changed = s.watched_changed || s.watched.contains(key);
        if (s.tracked.erase(key) == 0) continue;
        std::string bytes = ">2\r\n$10\r\ninvalidate\r\n*1\r\n";
        reply::bulk(bytes, w.keys.keys()[key].name);
        node_.push(*l, bytes);
    }
}

void notifier::all_changed() {
    for (const auto& l : links_) {
        server_session& s = l->state();
        s.watched_changed = s.watched_changed || !s.watched.empty();
        s.tracked.clear();
        if (s.tracks) node_.push(*l, ">2\r\n$10\r\ninvalidate\r\n_\r\n");
    }
}

void notifier::show_to_monitors(const call& c) {
    for (const auto& l : links_) {
        if (!l->state().monitors) continue;
        const auto ms = node_.date().count();
        std::string line = std::to_string(ms / 1000) + "." + std::to_string(1000 + ms % 1000).substr(1) + "000";
        line += " [0 10.0.200.1:" + std::to_string(30'000 + c.s.id % 30'000) + "]";
        for (const std::string_view word : c.words) {
            line += " \"";
            for (const char letter : word) {
                if (letter == '"' || letter == '\\') line += '\\';
                line += letter == '\n' ? "\\n" : letter == '\r' ? "\\r" : std::string{letter};
            }
            line += '"';
        }
        std::string bytes;
        reply::simple(bytes, line);
        node_.push(*l, bytes);
    }
}

}  // namespace valkeyxx::simulation
