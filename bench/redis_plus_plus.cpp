// redis-plus-plus: its sync clients and pipelines. Its async client needs libuv and a build of its own, and has no
// driver.
#include <sw/redis++/redis++.h>

#include <iterator>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "everyday.hpp"
#include "registry.hpp"
#include "threads.hpp"

namespace valkeyxx::bench {
namespace {

namespace sw = ::sw::redis;

sw::ConnectionOptions to_port(std::uint16_t port) {
    sw::ConnectionOptions options;
    options.host = "127.0.0.1";
    options.port = port;
    return options;
}

template <class Client>
void call_one_by_one(job& j, Client& client) {
    j.clock.start();
    while (j.clock.running()) {
        const std::uint32_t key = j.pick();
        if (j.what.writes) {
            if (!client.set(j.keys.key(key), j.keys.value(key))) j.wrong_reply(key);
        } else {
            const auto value = client.get(j.keys.key(key));
            if (!value || !j.keys.holds(key, *value)) j.wrong_reply(key);
        }
        j.clock.completed(1);
    }
    j.clock.stop();
}

template <class Client>
void run_sync(job& j) {
    Client client(to_port(j.ports().front()));
    call_one_by_one(j, client);
}

/// One client for all threads.
/// @param connections  to each node; a thread that finds none free waits
template <class Client>
void share(job& j, std::size_t connections) {
    sw::ConnectionPoolOptions pool;
    pool.size = connections;
    Client client(to_port(j.ports().front()), pool);
    const auto call = [&client](job& part) { call_one_by_one(part, client); };

    // The pool grows when a thread finds no free connection. That is no part of the measurement.
    measurement unused({.operations = 100 * j.what.width});
    job growth{j.what, j.servers, j.keys, unused};
    in_threads(growth, call);
    in_threads(j, call);
}

void run_threads(job& j, std::size_t connections) {
    j.what.cluster ? share<sw::RedisCluster>(j, connections) : share<sw::Redis>(j, connections);
}

/// A pipeline belongs to one node, so over a cluster the user groups by hand and waits for one node after the other:
/// exec() both sends and receives.
void run_pipelines(job& j) {
    std::vector<sw::Redis> clients;
    for (const std::uint16_t port : j.ports()) clients.emplace_back(to_port(port));
    std::vector<sw::Pipeline> pipelines;
    for (sw::Redis& client : clients) pipelines.push_back(client.pipeline());
    std::vector<std::vector<std::uint32_t>> keys(pipelines.size());

    j.clock.start();
    while (j.clock.running()) {
        for (auto& list : keys) list.clear();
        for (std::size_t i = 0; i < j.what.width; ++i) {
            const std::uint32_t key = j.pick();
            const std::size_t node = j.node_of(key);
            pipelines[node].get(j.keys.key(key));
            keys[node].push_back(key);
        }
        for (std::size_t node = 0; node < pipelines.size(); ++node) {
            if (keys[node].empty()) continue;
            auto replies = pipelines[node].exec();
            for (std::size_t i = 0; i < keys[node].size(); ++i) {
                const auto value = replies.get<sw::OptionalString>(i);
                if (!value || !j.keys.holds(keys[node][i], *value)) j.wrong_reply(keys[node][i]);
            }
        }
        j.clock.completed(j.what.width);
    }
    j.clock.stop();
}

/// Reads the reply into the type that valkeyxx returns, too.
bool is_right(const job& j, const everyday& load, std::uint32_t key, sw::QueuedReplies& all, std::size_t at) {
    using two_numbers = std::pair<long long, long long>;
    switch (j.what.everyday) {
        case everyday_command::none:
        case everyday_command::get:
            return j.keys.holds(key, all.get<std::string>(at));
        case everyday_command::script:
        case everyday_command::long_script: {
            const auto got = all.get<two_numbers>(at);
            return everyday::is_script_reply(got.first, got.second);
        }
        case everyday_command::set:
            return all.get<std::string>(at) == "OK";
        case everyday_command::publish:
            return all.get<long long>(at) == 0;
        case everyday_command::hmget: {
            std::vector<sw::OptionalString> got;
            all.get(at, std::back_inserter(got));
            return got.size() == 2 && got[0] && got[1] && load.is_hmget_reply(key, *got[0], *got[1]);
        }
        case everyday_command::hgetall: {
            std::unordered_map<std::string, std::string> got;
            all.get(at, std::inserter(got, got.end()));
            return load.is_hgetall_reply(key, got);
        }
        case everyday_command::transaction: {
            const auto got = all.get<two_numbers>(at);
            return everyday::is_transaction_reply(got.first, got.second == 1);
        }
    }
    return false;
}

/// Its class for transactions waits for each, so MULTI and EXEC are commands of the pipeline here.
void run_everyday(job& j) {
    const everyday load{j};
    sw::Redis client{to_port(j.ports().front())};
    const std::string digest = client.script_load(load.script_text());
    sw::Pipeline batch = client.pipeline();
    const auto add = [&batch](everyday::words command) { batch.command(command.begin(), command.end()); };
    std::vector<std::uint32_t> keys(j.what.width);

    j.repeat([&] {
        for (std::uint32_t& key : keys) load.commands(key = j.pick(), digest, add);
        sw::QueuedReplies replies = batch.exec();
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (!is_right(j, load, keys[i], replies, (i + 1) * load.replies() - 1)) j.wrong_reply(keys[i]);
        }
    });
}

const registration everyday_commands{"redis++", everyday_scenarios, run_everyday};
const peer_version version{"redis++", VALKEYXX_BENCH_REDISPP_VERSION};
const registration sync_scenarios{"redis++", {"get16", "set16", "get1k"}, run_sync<sw::Redis>};
const registration cluster_sync{"redis++", {"cget16"}, run_sync<sw::RedisCluster>};
const registration shared{"redis++", thread_scenarios, [](job& j) { run_threads(j, j.what.width); }};
const registration shared_few{"redis++-pool8",
                              {"threads32", "threads128", "threads32_1node", "threads128_1node"},
                              [](job& j) { run_threads(j, 8); }};
const registration pipelines{"redis++", {"pipe100", "pipe1000", "pipe1000_1k", "cpipe1000"}, run_pipelines};

}  // namespace
}  // namespace valkeyxx::bench
