// Chapter: a primary dies under load, while its replica lags.
#include <algorithm>
#include <map>

#include "demo/audit.hpp"
#include "demo/chapters.hpp"
#include "demo/interrupt.hpp"
#include "demo/require.hpp"
#include "demo/writer.hpp"

namespace valkeyxx::demo {

namespace {

using namespace std::chrono_literals;
using testing::poll_until;

constexpr auto safe_options = "repeat=exactly_once&confirmed_by=1";

// What happened when.
struct timeline {
    clock::time_point stall;     // replication is about to stall
    clock::time_point kill;      // SIGKILL is about to be sent
    clock::time_point dead;      // the process is gone
    clock::time_point promoted;  // the nodes name another primary
    clock::time_point restart;   // the old primary is about to be started again
};

void write_more(const writer& load, std::size_t count) {
    const auto enough = load.acknowledged() + count;
    poll_until("writes to be acknowledged", [&] {
        check_interrupt();
        return load.acknowledged() >= enough;
    });
}

endpoint wait_for_successor(const testing::deployment& servers, const endpoint& old) {
    poll_until(
        "the replica to be promoted",
        [&] {
            check_interrupt();
            return servers.primary_of(key_at_seed) != old;
        },
        30s);
    return servers.primary_of(key_at_seed);
}

write wait_for_write(const writer& load, const std::function<bool(const write&)>& wanted) {
    std::optional<write> found;
    poll_until(
        "a write to the slots of the dead primary",
        [&] {
            check_interrupt();
            found = load.find(wanted);
            return found.has_value();
        },
        30s);
    return *found;
}

std::size_t count_of(const writer& load, write::outcome how) {
    return static_cast<std::size_t>(std::ranges::count(load.writes(), how, &write::how));
}

std::vector<std::string> row_of(const std::string& settings, const writer& load, const audit_result& found) {
    return {settings,
            std::to_string(found.sets),
            std::to_string(found.lost_sets),
            std::to_string(found.increments),
            std::to_string(found.lost_increments),
            std::to_string(count_of(load, write::outcome::may_have_run)),
            std::to_string(count_of(load, write::outcome::failed))};
}

void tell_problems(narrator& out, const writer& load) {
    for (const auto& one : load.writes()) {
        if (!one.is_acknowledged()) out.tell("not acknowledged: " + one.problem);
    }
}

}  // namespace

void survive_failover(narrator& out, testing::deployment& servers, const std::string& seed, cluster& client) {
    out.chapter("A primary dies under load, while its replica lags");
    const endpoint address = servers.primary_of(key_at_seed);
    const auto map = client.topology();
    const auto concerned = [&](const write& w) { return map->shard_of(w.slot())->primary.address == address; };

    writer plain{seed, "plain:"};
    writer safe{seed + '?' + safe_options, "safe:"};
    out.tell("two clients write SETs, and every 5th time an INCR: a plain one with the defaults, and a safe one with " +
             std::string{safe_options});
    write_more(plain, 300);
    write_more(safe, 100);

    timeline t;
    t.stall = clock::now();
    servers.stall_replication(key_at_seed);
    write_more(plain, 100);
    t.kill = clock::now();
    servers.kill(address);
    t.dead = clock::now();
    const endpoint successor = wait_for_successor(servers, address);
    t.promoted = clock::now();
    // What is acknowledged right after the kill was written before it: no successor is elected within a second.
    const auto old_news = t.dead + 500ms;
    const auto is_at_successor = [&](const write& w) { return concerned(w) && w.ended > old_news; };
    const auto first_plain = wait_for_write(plain, is_at_successor);
    t.restart = clock::now();
    servers.revive(address);
    const auto first_safe = wait_for_write(safe, is_at_successor);
    write_more(safe, 300);
    plain.stop();
    safe.stop();

    const std::multimap<clock::time_point, std::string> events{
        {t.kill, "SIGKILL to " + address.text() + ", a primary and the clients' only seed"},
        {t.promoted, "the nodes report that " + successor.text() + " has replaced it"},
        {first_plain.ended, "the plain client writes to its slots again"},
        {t.restart, "the old primary is started again, and becomes the replica"},
        {first_safe.ended, "the safe client writes to its slots again: it has waited for a replica"}};
    std::vector<std::vector<std::string>> rows{
        {"time", "event"}, {"+0.00 s", "the replica of " + address.text() + " gets no more writes"}};
    for (const auto& [when, what] : events) rows.push_back({"+" + to_text(when - t.stall), what});
    out.table(rows);
    tell_problems(out, plain);
    tell_problems(out, safe);

    const auto was_not_replicated = [&](const write& w) {
        return concerned(w) && w.ended > t.stall && w.ended <= old_news;
    };
    const auto of_plain = audit(client, plain.writes(), was_not_replicated);
    const auto of_safe = audit(client, safe.writes(), [](const write&) { return false; });
    out.table({{"client", "acknowledged SETs", "lost", "acknowledged INCRs", "lost", "may have run", "failed"},
               row_of("plain", plain, of_plain),
               row_of("safe", safe, of_safe)});
    require(of_plain.lost_sets > 0, "the failover lost no write of the plain client, so it proves nothing");
    require(safe.acknowledged() == safe.writes().size(), "a write of the safe client failed");
    out.stress("the safe client lost nothing, and no INCR counted twice");
    out.tell(
        "that holds if each primary has exactly one replica, which takes over when it fails, the servers evict no "
        "keys, and no primary fails while its slots move");
}

}  // namespace valkeyxx::demo
