// How many connections, descriptors and bytes of heap does a client need for each shard, with each feature? Starts a
// small and a larger cluster of real servers, and prints a table.
//
//   valkeyxx_bench_footprint
//
// Each measurement has a process of its own, which this program starts with the arguments FEATURE URL.
#include <malloc.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <exception>
#include <filesystem>
#include <fstream>
#include <future>
#include <iomanip>
#include <iostream>
#include <memory>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/testing/deployment.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

namespace {

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;
using keys = std::vector<std::string>;

constexpr int few_shards = 2;
constexpr int more_shards = 12;

struct usage {
    double connections = 0;
    double descriptors = 0;
    double heap = 0;  // bytes
};

usage usage_now() {
    const auto heap = ::mallinfo2();
    usage now{.heap = static_cast<double>(heap.uordblks + heap.hblkhd)};
    for (const auto& entry : std::filesystem::directory_iterator{"/proc/self/fd"}) {
        sockaddr_storage peer{};
        socklen_t size = sizeof peer;
        const int fd = std::stoi(entry.path().filename());
        const bool is_connected = ::getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &size) == 0;
        now.connections += is_connected && peer.ss_family == AF_INET ? 1 : 0;
        ++now.descriptors;
    }
    return now;
}

void require(bool holds, const char* what) {
    if (!holds) throw std::runtime_error{what};
}

keys key_of_each_shard(const vk::shard_map& map) {
    keys found;
    for (const vk::shard_info& shard : map.shards()) {
        const auto is_served = [&shard](const std::string& key) {
            const auto slot = vk::key_slot(key);
            return std::ranges::any_of(shard.slots, [slot](auto r) { return r.first <= slot && slot <= r.last; });
        };
        int number = 0;
        while (!is_served(std::to_string(number))) ++number;
        found.push_back("{" + std::to_string(number) + "}");
    }
    return found;
}

// Each of the following uses a feature at all shards, and returns the usage while its objects exist.

usage nothing_more(vk::cluster& /*client*/, const keys& /*all*/) {
    return usage_now();
}

usage replica_reads(vk::cluster& client, const keys& all) {
    for (const std::string& key : all) {
        const auto before = client.statistics().reads.replica;
        vk::testing::poll_until("a read from a replica", [&] {
            return client.execute(cmd::get(key)) == key && client.statistics().reads.replica > before;
        });
    }
    return usage_now();
}

usage blocking_commands(vk::cluster& client, const keys& all) {
    for (const std::string& key : all)
        require(!client.execute(cmd::blpop(key + "list", 1ms)), "BLPOP found an element");
    return usage_now();
}

usage sessions(vk::cluster& client, const keys& all) {
    std::vector<vk::session> open;
    for (const std::string& key : all) {
        require(open.emplace_back(client.new_session()).execute(cmd::get(key)) == key, "a wrong value in a session");
    }
    return usage_now();
}

usage shard_channels(vk::cluster& client, const keys& all) {
    vk::subscriber feed = client.subscriber();
    for (const std::string& key : all) feed.ssubscribe(key);
    feed.ready(30s).value();
    for (const std::string& key : all) {
        client.execute(cmd::spublish(key, key));
        const auto got = feed.next_message(30s);
        require(got && got->payload == key, "a message is missing or wrong");
    }
    return usage_now();
}

usage cached_reads(vk::cluster& client, const keys& all) {
    for (const std::string& key : all) require(client.execute(cmd::get(key).cached(1h)) == key, "a wrong cached value");
    return usage_now();
}

// Buffers keep some of the size that they have needed.
template <std::size_t Bytes>
usage large_values(vk::cluster& client, const keys& all) {
    for (const std::string& key : all) {
        const std::string value(Bytes, 'x');
        client.execute(cmd::set(key + "large", value));
        require(client.execute(cmd::get(key + "large")) == value, "a wrong large value");
    }
    return usage_now();
}

struct feature {
    std::string_view name;
    std::string_view options;
    usage (*use)(vk::cluster&, const keys&);  // nullptr: an asynchronous client
    bool has_tls = false;
};

constexpr std::array features{
    feature{"ordinary commands", "", nothing_more},
    feature{"the same, asynchronous", "", nullptr},
    feature{"reads from replicas", "read_from=prefer_replica", replica_reads},
    feature{"confirmed writes", "confirmed_by=1", nothing_more},
    feature{"a blocking command", "", blocking_commands},
    feature{"a session", "", sessions},
    feature{"a shard channel", "", shard_channels},
    feature{"a cached read", "cache=yes", cached_reads},
    feature{"values of 100 kB", "", large_values<100'000>},
    feature{"values of 1 MB", "", large_values<1'000'000>},
    feature{"TLS", "", nothing_more, true},
};

usage of_synchronous(const feature& f, const std::string& url) {
    vk::cluster client{url};
    client.connect();
    const keys all = key_of_each_shard(*client.topology());
    for (const std::string& key : all) {
        client.execute(cmd::set(key, key));
        vk::testing::poll_until("the written value", [&] { return client.execute(cmd::get(key)) == key; });
    }
    return f.use(client, all);
}

usage of_asynchronous(const std::string& url) {
    vk::async_cluster client{url};
    for (int number = 0; number < 2000; ++number) {
        const auto is_missing = std::make_shared<std::promise<bool>>();
        auto answered = is_missing->get_future();
        client.execute(
            cmd::get("missing:" + std::to_string(number)),
            [is_missing](const vk::result<std::optional<std::string>>& got) { is_missing->set_value(got && !*got); });
        require(answered.get(), "a GET has failed, or found a value");
    }
    return usage_now();
}

void measure_here(std::string_view name, const std::string& url) {
    const auto f = std::ranges::find(features, name, &feature::name);
    require(f != features.end(), "no such feature");
    const usage before = usage_now();
    const usage after = f->use != nullptr ? of_synchronous(*f, url) : of_asynchronous(url);
    std::cout << std::fixed << after.connections - before.connections << ' ' << after.descriptors - before.descriptors
              << ' ' << after.heap - before.heap << '\n';
}

// Names one primary. The client would also stay connected to a replica that it happens to ask first.
std::string url_for(const feature& f, const vk::testing::deployment& servers) {
    const std::string of_all = servers.url(f.options);
    const std::size_t query = std::min(of_all.find('?'), of_all.size());
    return of_all.substr(0, of_all.find("://")) + "://127.0.0.1:" + std::to_string(servers.primary_of("0").port) +
           of_all.substr(query);
}

usage measure_in_child(const feature& f, const vk::testing::deployment& servers) {
    const vk::testing::temp_dir folder;
    vk::testing::process child;
    child.start({.argv = {std::filesystem::read_symlink("/proc/self/exe"), std::string{f.name}, url_for(f, servers)},
                 .output = folder.file("output"),
                 .folder = folder.path()});
    vk::testing::poll_until(
        "the measurement", [&] { return !child.running(); }, 120s);
    std::stringstream output;
    output << std::ifstream{folder.file("output")}.rdbuf();
    usage found;
    if (!(output >> found.connections >> found.descriptors >> found.heap)) {
        throw std::runtime_error{std::string{f.name} + ": " + child.end_text() + ": " + output.str()};
    }
    return found;
}

void print_row(const feature& f, const usage& few, const usage& more) {
    const auto each = [&](double usage::*part) { return (more.*part - few.*part) / (more_shards - few_shards); };
    const auto once = [&](double usage::*part) { return few.*part - few_shards * each(part); };
    std::cout << std::left << std::setw(28) << f.name << std::right << std::fixed << std::setprecision(1);
    for (const double cell : {each(&usage::connections), each(&usage::descriptors), each(&usage::heap) / 1024,
                              once(&usage::connections), once(&usage::descriptors), once(&usage::heap) / 1024}) {
        std::cout << std::setw(13) << cell;
    }
    std::cout << '\n' << std::flush;
}

void print_table() {
    std::cout << "                              for each shard, which has one replica  besides, for the client\n"
                 "                              connections  descriptors          KiB  connections  descriptors"
                 "          KiB\n";
    for (const bool tls : {false, true}) {
        const vk::testing::local_cluster few{{.shards = few_shards, .tls = tls, .automatic_failover = false}};
        const vk::testing::local_cluster more{{.shards = more_shards, .tls = tls, .automatic_failover = false}};
        for (const feature& f : features) {
            if (f.has_tls == tls) print_row(f, measure_in_child(f, few), measure_in_child(f, more));
        }
    }
}

}  // namespace

int main(int argc, char** argv) try {
    require(argc == 1 || argc == 3, "it takes no arguments");
    argc == 1 ? print_table() : measure_here(argv[1], argv[2]);
} catch (const std::exception& error) {
    std::cerr << "valkeyxx_bench_footprint: " << error.what() << '\n';
    return 1;
}
