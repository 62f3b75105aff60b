// Chapter: money moves while connections break.
#include <algorithm>
#include <array>
#include <atomic>
#include <future>
#include <thread>
#include <vector>

#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/transaction.hpp>

#include "demo/chapters.hpp"
#include "demo/interrupt.hpp"
#include "demo/require.hpp"

namespace valkeyxx::demo {

namespace {

using namespace std::chrono_literals;
using commands::decrby;
using commands::get;
using commands::incr;
using commands::incrby;
using commands::set;

constexpr std::int64_t transfers = 4000;
constexpr std::int64_t at_first = 1'000'000;

// All keys are in one slot, as a transaction requires.
constexpr auto giver = "{bank}:giver";
constexpr auto taker = "{bank}:taker";
constexpr auto books = "{bank}:transfers";

void move_money(cluster& client, std::atomic<std::int64_t>& left) {
    while (--left >= 0) {
        transaction t;
        t.add(decrby(giver, 1));
        t.add(incrby(taker, 1));
        t.add(incr(books));
        client.execute(t).throw_first_error();
    }
}

std::int64_t number_at(cluster& client, std::string_view key) {
    return client.execute(get(key).as<std::int64_t>());
}

bool is_redis_6(const std::string& node) {
    return client{node}.execute(raw<std::string>("INFO", "server")).contains("redis_version:6.");
}

}  // namespace

void move_money_once(narrator& out, testing::deployment& servers, const std::string& seed) {
    out.chapter("Transfers take effect exactly once");
    if (is_redis_6(seed)) {
        out.tell("left out: exactly-once transactions need Valkey, or Redis 7.0");
        return;
    }
    cluster client{seed + "?repeat=exactly_once&confirmed_by=1&command_timeout=30s"};
    client.execute(set(giver, std::to_string(at_first)));
    client.execute(set(taker, "0"));
    client.execute(set(books, "0"));

    std::atomic<std::int64_t> left = transfers;
    std::array<std::future<void>, 4> tellers;
    for (auto& teller : tellers) {
        teller = std::async(std::launch::async, [&] { move_money(client, left); });
    }
    int broken = 0;
    std::int64_t next = transfers;  // a transfer that was cut off several times in a row would count as the reason
    const auto from = client.statistics();
    const endpoint owner = servers.primary_of(giver);
    testing::poll_until(
        "the transfers",
        [&] {
            check_interrupt();
            if (left <= next) {
                next = left - 100;
                servers.cut_connections(owner);
                ++broken;
            }
            return left <= 0;
        },
        60s);
    for (auto& teller : tellers) teller.get();

    const auto done = client.statistics();
    out.tell(std::to_string(transfers) + " transfers by 4 threads, while all connections are cut " +
             std::to_string(broken) + " times");
    out.tell(std::to_string(done.retries - from.retries) + " attempts were retries; " +
             std::to_string(done.found_done - from.found_done) + " of them found their transfer done");
    out.table({{"", "before", "after"},
               {"giver", std::to_string(at_first), std::to_string(number_at(client, giver))},
               {"taker", "0", std::to_string(number_at(client, taker))}});
    require(number_at(client, books) == transfers, "not every transfer took effect exactly once");
    require(number_at(client, giver) == at_first - transfers && number_at(client, taker) == transfers,
            "money was lost or made");
}

}  // namespace valkeyxx::demo
