#include "servers/transactions.hpp"

#include <utility>

#include "servers/notifications.hpp"
#include "servers/replies.hpp"
#include "servers/server.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::transactions {
namespace {

void end(server_session& s) {
    s.in_transaction = false;
    s.queued.clear();
    s.members.clear();
    s.spoiled.clear();
    s.watched.clear();
    s.watched_changed = false;
}

std::vector<std::string_view> views(const std::vector<std::string>& words) {
    return {words.begin(), words.end()};
}

}  // namespace

void begin(call& c) {
    c.s.in_transaction = true;
    reply::simple(c.out, "OK");
}

void run(call& c) {
    if (!c.s.in_transaction) {
        reply::error(c.out, "ERR EXEC without MULTI");
        return;
    }
    if (!c.s.spoiled.empty()) {
        for (const auto n : c.s.members) c.w.commands.refused(n, c.s.spoiled);
        end(c.s);
        reply::error(c.out, "EXECABORT Transaction discarded because of previous errors.");
        return;
    }
    if (c.s.watched_changed) {
        end(c.s);
        reply::null_array(c.out, c.s.protocol);
        return;
    }
    const auto together = c.w.commands.run_together(c.s.members);
    const auto queued = std::exchange(c.s.queued, {});
    end(c.s);
    reply::array(c.out, queued.size());
    for (const auto& each : queued) {
        const auto words = views(each);
        const known_command& k = *find_command(words[0]);
        call part{c.w, c.n, c.s, words, c.out, number_in(words.back())};
        part.in_transaction = true;
        add_keys(part, words, k.traits);
        k.run(part);
        notifications::after_run(part, k);
    }
}

void discard(call& c) {
    if (!c.s.in_transaction) {
        reply::error(c.out, "ERR DISCARD without MULTI");
        return;
    }
    end(c.s);
    reply::simple(c.out, "OK");
}

bool queues(const call& c, const known_command& k) {
    return c.s.in_transaction && k.run != run && k.run != discard && k.run != begin;
}

void queue(call& c) {
    c.s.queued.emplace_back(c.words.begin(), c.words.end());
    c.s.members.push_back(c.number);
    reply::simple(c.out, "QUEUED");
}

unsigned gather(call& c, unsigned traits) {
    for (const auto& each : c.s.queued) {
        const auto words = views(each);
        const unsigned own = find_command(words[0])->traits;
        add_keys(c, words, own);
        constexpr unsigned allowed = while_loading | while_stale;  // only if all of it is
        traits = (traits & own & allowed) | ((traits | own) & ~allowed);
    }
    return traits;
}

std::string refused(call& c, const known_command& k, std::string why) {
    if (!c.s.in_transaction) return why;
    if (k.run != run) {
        if (c.s.spoiled.empty()) c.s.spoiled = why;
        c.s.members.push_back(c.number);
        return why;
    }
    const bool by_cluster = why.starts_with("MOVED ") || why.starts_with("ASK ") || why.starts_with("TRYAGAIN ") ||
                            why.starts_with("CLUSTERDOWN ") || why.starts_with("REDIRECT ");
    if (!by_cluster) why = "EXECABORT Transaction discarded because of: " + why;
    for (const auto n : c.s.members) c.w.commands.refused(n, c.s.spoiled.empty() ? why : c.s.spoiled);
    end(c.s);
    return why;
}

}  // namespace valkeyxx::simulation::transactions
