// Chapter: a replica stalls, and still answers reads.
#include <chrono>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/testing/poll.hpp>

#include "demo/chapters.hpp"
#include "demo/interrupt.hpp"
#include "demo/require.hpp"

namespace valkeyxx::demo {

namespace {

using namespace std::chrono_literals;

struct read_outcome {
    std::string value;
    bool by_replica = false;
};

template <class Read>
read_outcome read_once(cluster& client, const Read& read) {
    const auto before = client.statistics().reads.replica;
    auto value = client.execute(read).value_or("nothing");
    return {.value = std::move(value), .by_replica = client.statistics().reads.replica > before};
}

template <class Read>
void wait_for_replica(cluster& client, const Read& read, const std::string& value) {
    testing::poll_until("the replica to answer " + value, [&] {
        const auto got = read_once(client, read);
        return got.by_replica && got.value == value;
    });
}

}  // namespace

void read_fresh_values(narrator& out, testing::deployment& servers, const std::string& seed) {
    out.chapter("Reads from replicas see your own writes");
    constexpr auto bound = 200ms;
    const std::string key = "order:1";
    const auto read = commands::get(key);
    const auto bounded = read.at_most_stale(bound);
    const auto bounded_name = "at_most_stale(" + std::to_string(bound.count()) + "ms)";
    cluster plain{seed + "?read_from=prefer_replica"};
    cluster careful{seed + "?read_from=prefer_replica&read_own_writes=yes"};

    careful.execute(commands::set(key, "open"));
    wait_for_replica(plain, read, "open");
    wait_for_replica(plain, bounded, "open");
    wait_for_replica(careful, read, "open");
    const endpoint replica = servers.replicas_of(key).front();
    out.tell(key + " is \"open\". The replica " + replica.text() + " answers, also with read_own_writes");
    check_interrupt();

    servers.stall_replication(key);
    out.tell("the replica stalls: it gets no more writes, but still answers reads");
    std::vector<std::vector<std::string>> rows{{"SET " + key + " paid, then GET", "value", "answered by"}};
    const auto note = [&rows](const std::string& how, const read_outcome& got) {
        rows.push_back({how, got.value == "paid" ? got.value : got.value + " (stale)",
                        got.by_replica ? "the replica" : "the primary"});
        return got.value == "paid";
    };
    plain.execute(commands::set(key, "paid"));
    const bool plain_is_fresh = note("prefer_replica", read_once(plain, read));
    careful.execute(commands::set(key, "paid"));
    const bool own_is_fresh = note("with read_own_writes", read_once(careful, read));
    std::this_thread::sleep_for(bound);
    const bool bounded_is_fresh = note("with " + bounded_name + ", that much later", read_once(plain, bounded));
    out.table(rows);
    require(!plain_is_fresh, "the read from the stalled replica was not stale");
    require(own_is_fresh, "a read with read_own_writes missed a write of its client");
    require(bounded_is_fresh, "a read with " + bounded_name + " missed an older write");

    servers.resume_replication(key);
    const auto resumed = std::chrono::steady_clock::now();
    wait_for_replica(careful, read, "paid");
    out.tell("the replica catches up; after " + to_text(std::chrono::steady_clock::now() - resumed) +
             ", it answers the client with read_own_writes again");
}

}  // namespace valkeyxx::demo
