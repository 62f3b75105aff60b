// Our synchronous client.
#include <chrono>
#include <string>
#include <vector>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/version.hpp>

#include "own_client.hpp"
#include "threads.hpp"

namespace valkeyxx::bench {
namespace {

auto cached_get(const job& j, std::uint32_t key) {
    return commands::get(j.keys.key(key)).cached(std::chrono::hours{1});
}

void call_one_by_one(job& j, cluster& client) {
    j.clock.start();
    while (j.clock.running()) {
        const std::uint32_t key = j.pick();
        const auto check = [&](reply_view reply) {
            const bool right = j.what.writes ? reply.text() == "OK" : j.keys.holds(key, reply.text());
            if (!right) j.wrong_reply(key);
        };
        const auto done = j.what.writes   ? client.visit(commands::set(j.keys.key(key), j.keys.value(key)), check)
                          : j.what.cached ? client.visit(cached_get(j, key), check)
                                          : client.visit(commands::get(j.keys.key(key)), check);
        if (!done) die_of(done.error());
        j.clock.completed(1);
    }
    j.clock.stop();
}

void run_sync(job& j) {
    cluster client{settings(j)};
    client.connect();
    for (std::uint32_t key = 0; j.what.cached && key < key_count; ++key) {
        client.execute(cached_get(j, key));  // what is measured is what a full cache costs
    }
    call_one_by_one(j, client);
}

// A reply that is no scalar takes the general path through the client. It is visited, so that the costs are those of
// the client and not those of a container.
void run_hashes(job& j) {
    constexpr std::uint32_t hash_count = 100;
    constexpr std::size_t field_count = 4;
    cluster client{settings(j)};
    client.connect();
    std::vector<std::string> names;
    for (std::uint32_t key = 0; key < hash_count; ++key) {
        names.push_back("h" + std::string{j.keys.key(key).substr(1)});
        for (std::size_t field = 0; field < field_count; ++field) {
            client.execute(raw("HSET", names.back(), "field" + std::to_string(field), j.keys.value(key)));
        }
    }

    j.clock.start();
    while (j.clock.running()) {
        const std::uint32_t key = j.pick() % hash_count;
        const auto done = client.visit(commands::hgetall(names[key]), [&](reply_view reply) {
            if (reply.size() != 2 * field_count || !j.keys.holds(key, reply[1].text())) j.wrong_reply(key);
        });
        if (!done) die_of(done.error());
        j.clock.completed(1);
    }
    j.clock.stop();
}

// One client for all threads.
void run_threads(job& j) {
    cluster client{settings(j)};
    client.connect();
    in_threads(j, [&](job& part) { call_one_by_one(part, client); });
}

void run_pipeline(job& j) {
    cluster client{settings(j)};
    client.connect();
    pipeline batch;
    pipeline_result result;
    std::vector<std::uint32_t> keys(j.what.width);

    j.clock.start();
    while (j.clock.running()) {
        batch.clear();
        for (std::uint32_t& key : keys) {
            key = j.pick();
            batch.add(commands::get(j.keys.key(key)));
        }
        client.execute(batch, result);
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (result.failed(i)) die_of(result.failure(i));
            if (!j.keys.holds(keys[i], result.reply(i).text())) j.wrong_reply(keys[i]);
        }
        j.clock.completed(j.what.width);
    }
    j.clock.stop();
}

const peer_version this_version{"valkeyxx", version};
const registration sync_scenarios{"valkeyxx", {"get16", "set16", "get1k", "cached16", "cget16"}, run_sync};
const registration hashes{"valkeyxx", {"hgetall4"}, run_hashes};
const registration pipelines{"valkeyxx", {"pipe100", "pipe1000", "pipe1000_1k", "cpipe1000"}, run_pipeline};
const registration one_for_all{"valkeyxx", thread_scenarios, run_threads};
const registration sync_metrics{"valkeyxx+metrics", {"get16", "cget16"}, with_metrics<run_sync>};
const registration pipeline_metrics{"valkeyxx+metrics", {"cpipe1000"}, with_metrics<run_pipeline>};
const registration sync_log{"valkeyxx+log", {"get16", "cget16"}, with_log<run_sync>};
const registration pipeline_log{"valkeyxx+log", {"cpipe1000"}, with_log<run_pipeline>};

}  // namespace
}  // namespace valkeyxx::bench
