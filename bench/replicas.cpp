// How many reads do replicas answer with read_own_writes or max_staleness, and how many commands does the client add
// for that? Starts its own servers, and prints a table.
//
//   valkeyxx_bench_replicas [--seconds 10]
//
// Exit code 1 if a command fails, if the client and the servers count different numbers of reads, or if replicas answer
// less than 90 % of the reads.
#include <algorithm>
#include <atomic>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <iomanip>
#include <iostream>
#include <random>
#include <span>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

namespace {

namespace vk = valkeyxx;
using namespace std::chrono_literals;
using std::chrono::seconds;
using std::chrono::steady_clock;
using vk::testing::valkey_server;

constexpr int keys = 100'000;
constexpr int commands_a_second = 2000;
constexpr double share_of_writes = 0.05;
constexpr double least_share_of_replicas = 0.9;
constexpr seconds warm_up{1};
constexpr std::string_view value = "0123456789abcdef";

struct servers {
    std::string name;
    std::string url;  // with a query
    bool is_cluster = false;
    std::vector<const valkey_server*> primaries{};
    std::vector<const valkey_server*> replicas{};
};

std::string key_of(int number) {
    return "key:" + std::to_string(number);
}

// Starts commands at a steady rate, with random keys. One that is late does not delay the following ones.
template <class Start>
void send_load(seconds length, Start start) {
    std::mt19937 random{static_cast<std::uint32_t>(length.count())};  // the same keys in each run, but not in warm-up
    std::uniform_int_distribution any_key{0, keys - 1};
    std::bernoulli_distribution writes{share_of_writes};
    const auto from = steady_clock::now();
    for (std::int64_t sent = 0; sent < length.count() * commands_a_second; ++sent) {
        std::this_thread::sleep_until(from + sent * std::chrono::nanoseconds{1s} / commands_a_second);
        const auto key = key_of(any_key(random));
        if (writes(random)) {
            start(vk::commands::set(key, value));
        } else {
            start(vk::commands::get(key));
        }
    }
}

void run_load(vk::client& client, seconds length) {
    send_load(length, [&](const auto& command) { client.execute(command); });
}

void run_load(vk::async_client& client, seconds length) {
    std::atomic<int> unfinished = 0;
    std::atomic<int> failed = 0;
    send_load(length, [&](const auto& command) {
        ++unfinished;
        client.try_execute(command, [&](const auto& outcome) {
            if (!outcome) ++failed;
            --unfinished;
        });
    });
    while (unfinished != 0) std::this_thread::sleep_for(1ms);  // each command has a deadline
    if (failed != 0) throw std::runtime_error{std::to_string(failed) + " commands have failed"};
}

struct server_counts {
    std::uint64_t reads = 0;
    std::uint64_t extra = 0;  // what the client has sent besides the load
};

// From INFO commandstats, without the commands of replication and of this program.
server_counts count_commands(std::span<const valkey_server* const> nodes, bool are_replicas) {
    constexpr std::string_view prefix = "cmdstat_";
    constexpr std::string_view separator = ":calls=";
    server_counts all;
    for (const valkey_server* node : nodes) {
        std::istringstream lines{node->admin()({"INFO", "commandstats"})};
        for (std::string line; std::getline(lines, line);) {
            const auto end = line.find(separator);
            if (!line.starts_with(prefix) || end == std::string::npos) continue;
            const auto name = line.substr(prefix.size(), end - prefix.size());
            const auto calls = std::stoull(line.substr(end + separator.size()));
            const bool of_replication = name == "replconf" || (are_replicas && (name == "ping" || name == "select"));
            if (name == "get") {
                all.reads += calls;
            } else if (name != "set" && name != "config|resetstat" && !of_replication) {
                all.extra += calls;
            }
        }
    }
    return all;
}

// Prints a row of the table. Returns whether it is as promised.
template <class Client>
bool measure(Client client, const servers& at, const std::string& row, seconds length) {
    run_load(client, warm_up);
    for (const auto* node : at.primaries) node->admin()({"CONFIG", "RESETSTAT"});
    for (const auto* node : at.replicas) node->admin()({"CONFIG", "RESETSTAT"});
    const vk::read_stats before = client.statistics().reads;
    const auto from = steady_clock::now();
    run_load(client, length);
    const std::chrono::duration<double> took = steady_clock::now() - from;
    const vk::read_stats after = client.statistics().reads;
    const server_counts primaries = count_commands(at.primaries, false);
    const server_counts replicas = count_commands(at.replicas, true);

    const auto counted = [&](std::uint64_t vk::read_stats::*member) { return after.*member - before.*member; };
    const auto own_write = counted(&vk::read_stats::own_write);
    const auto staleness = counted(&vk::read_stats::staleness);
    const auto unknown = counted(&vk::read_stats::unknown);
    const auto others =
        counted(&vk::read_stats::preference) + counted(&vk::read_stats::no_replica) + counted(&vk::read_stats::retry);
    const bool agree = counted(&vk::read_stats::replica) == replicas.reads &&
                       own_write + staleness + unknown + others == primaries.reads;
    const double share = static_cast<double>(replicas.reads) / static_cast<double>(replicas.reads + primaries.reads);
    std::cout << "| " << at.name << " | " << row << " | " << std::fixed << std::setprecision(0)
              << length / took * commands_a_second << " | " << std::setprecision(2) << 100 * share << " | "
              << std::setprecision(1) << static_cast<double>(primaries.extra + replicas.extra) / took.count() << " | "
              << own_write << " | " << staleness << " | " << unknown << " | " << others << " | "
              << (agree ? "yes" : "NO") << " |\n"
              << std::flush;
    return agree && share >= least_share_of_replicas;
}

void preload(const servers& at) {
    constexpr int at_once = 1000;
    vk::client client = at.is_cluster ? vk::client{vk::cluster{at.url}} : vk::client{at.url};
    for (int first = 0; first < keys; first += at_once) {
        vk::pipeline writes;
        for (int number = first; number < first + at_once; ++number)
            writes.add(vk::commands::set(key_of(number), value));
        client.execute(writes).throw_first_error();
    }
    vk::testing::poll_until("the replicas to have all keys", [&] {
        int copies = 0;
        for (const auto* replica : at.replicas) copies += std::stoi(replica->admin()({"DBSIZE"}));
        return copies == keys * static_cast<int>(at.replicas.size() / at.primaries.size());
    });
}

bool measure_all(const servers& at, seconds length) {
    preload(at);
    bool right = true;
    for (const std::string option : {"", "read_own_writes=yes", "max_staleness=500ms"}) {
        const auto url = at.url + "&" + option;
        const auto name = option.empty() ? "none" : option;
        right &= at.is_cluster ? measure(vk::async_cluster{url}, at, name + " | async", length)
                               : measure(vk::async_client{url}, at, name + " | async", length);
        right &= at.is_cluster ? measure(vk::cluster{url}, at, name + " | sync", length)
                               : measure(vk::client{url}, at, name + " | sync", length);
    }
    return right;
}

bool measure_cluster(int replicas, seconds length) {
    constexpr int shards = 3;
    vk::testing::valkey_cluster nodes{{.shards = shards, .replicas = replicas, .node_timeout = 15s}};
    nodes.wait();
    servers at{.name = "3 shards, " + std::to_string(replicas) + (replicas == 1 ? " replica each" : " replicas each"),
               .url = nodes.url() + "?read_from=prefer_replica",
               .is_cluster = true};
    for (int shard = 0; shard < shards; ++shard) {
        at.primaries.push_back(&nodes.primary(shard));
        for (int which = 0; which < replicas; ++which) at.replicas.push_back(&nodes.replica(shard, which));
    }
    return measure_all(at, length);
}

bool measure_single_server(seconds length) {
    valkey_server primary;
    primary.wait();
    valkey_server replica{{.extra = {"--replicaof", primary.host(), std::to_string(primary.port())}}};
    replica.wait();
    return measure_all(
        {.name = "1 server, 1 replica",
         .url = "valkey://" + primary.address() + "?read_from=prefer_replica&replicas=" + replica.address(),
         .primaries = {&primary},
         .replicas = {&replica}},
        length);
}

// 0 if the arguments are wrong.
seconds length_of_runs(std::span<char*> words) {
    if (words.size() == 1) return 10s;
    if (words.size() != 3 || std::string_view{words[1]} != "--seconds") return 0s;
    const std::string_view text = words[2];
    int number = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
    return seconds{read.ptr == text.data() + text.size() ? std::max(number, 0) : 0};
}

}  // namespace

int main(int argc, char** argv) try {
    const seconds length = length_of_runs({argv, static_cast<std::size_t>(argc)});
    if (length == 0s) {
        std::cerr << "usage: valkeyxx_bench_replicas [--seconds LENGTH_OF_EACH_RUN]\n";
        return 2;
    }
    std::cout << "| servers | option | client | commands/s | % of reads by replicas | extra commands/s "
                 "| by primaries: own_write | staleness | unknown | others | counts agree |\n"
                 "|---|---|---|--:|--:|--:|--:|--:|--:|--:|---|\n";
    bool right = measure_single_server(length);
    right &= measure_cluster(1, length);
    right &= measure_cluster(2, length);
    return right ? 0 : 1;
} catch (const std::exception& failure) {
    std::cerr << "valkeyxx_bench_replicas: " << failure.what() << '\n';
    return 1;
}
