// The table of scenarios.
#include "scenarios.hpp"

#include <array>
#include <string>

#include "harness.hpp"
#include "service.hpp"
#include "slots.hpp"

namespace valkeyxx::bench {
namespace {

constexpr scenario over_tls(scenario s) {
    s.tls = true;
    return s;
}

constexpr scenario with_replica(scenario s) {
    s.replica = true;
    return s;
}

constexpr scenario increments(std::string_view name, std::size_t width, shape how = shape::async) {
    return with_replica({name, how, width, false, true, 16, false, "INCR"});
}

constexpr scenario in_shards(scenario s) {
    s.cluster = true;
    return s;
}

constexpr scenario with_half_gets(scenario s) {
    s.half_gets = true;
    s.command = "INCR or GET";
    return s;
}

constexpr scenario distant(scenario s) {
    s.distant = true;
    return s;
}

constexpr scenario single(scenario s) {
    s.single = true;
    return s;
}

constexpr scenario with_one_tag(scenario s) {
    s.one_tag = true;
    return s;
}

constexpr scenario as_hset(scenario s) {
    s.write = small_write::hset;
    s.command = "HSET";
    return s;
}

constexpr scenario as_set(scenario s) {
    s.write = small_write::set;
    s.command = "SET";
    return s;
}

constexpr scenario large(std::string_view name, bool writes, std::size_t kibibytes, std::string_view command) {
    scenario s{name, shape::sync, 1, false, writes, 16, false, command};
    s.large_size = 1024 * kibibytes;
    return s;
}

constexpr scenario large_at_once(std::string_view name, std::size_t width, std::size_t average,
                                 std::string_view command) {
    scenario s{name, shape::pipeline, width, true, false, 16, false, command};
    s.large_size = average;
    return s;
}

constexpr scenario everyday(std::string_view name, everyday_command kind, std::string_view command) {
    scenario s{name, shape::pipeline, 100, false, false, service::value_size, false, command};
    s.everyday = kind;
    return s;
}

constexpr scenario ycsb(std::string_view name, std::size_t threads, unsigned updates, std::string_view command) {
    scenario s{name, shape::threads, threads, true, false, 1024, false, command};
    s.updates = updates;
    return s;
}

constexpr scenario at_random(std::string_view name, std::size_t threads, std::size_t rate, std::string_view command) {
    scenario s{name, shape::threads, threads, true, false, 96, false, command};
    s.rate = rate;
    return s;
}

constexpr scenario in_store(std::size_t replicas, scenario s) {
    s.single = true;
    s.store = replicas;
    return s;
}

constexpr std::array table{
    scenario{"get16", shape::sync, 1, false, false, 16},
    scenario{"set16", shape::sync, 1, false, true, 16},
    scenario{"get1k", shape::sync, 1, false, false, 1024},
    scenario{"cached16", shape::sync, 1, false, false, 16, true},
    scenario{"cget16", shape::sync, 1, true, false, 16},
    scenario{"hgetall4", shape::sync, 1, false, false, 16, false, "HGETALL of 4 fields"},
    scenario{"hash8_map", shape::sync, 1, false, false, 16, false, "HGETALL of 8 fields into a map"},
    scenario{"hash8_struct", shape::sync, 1, false, false, 16, false, "HGETALL of 8 fields into a structure"},
    everyday("everyday_get", everyday_command::get, "GET of 1 KiB"),
    everyday("everyday_script", everyday_command::script, "a script call"),
    everyday("everyday_long_script", everyday_command::long_script, "a call of a script of 16 KiB"),
    everyday("everyday_set", everyday_command::set, "SET of 1 KiB with an expiry"),
    everyday("everyday_publish", everyday_command::publish, "PUBLISH of 100 bytes"),
    everyday("everyday_hmget", everyday_command::hmget, "HMGET of 2 fields"),
    everyday("everyday_hgetall", everyday_command::hgetall, "HGETALL of 10 fields"),
    everyday("everyday_transaction", everyday_command::transaction, "a transaction of INCR and EXPIRE"),
    scenario{"pipe100", shape::pipeline, 100, false, false, 16},
    scenario{"pipe1000", shape::pipeline, 1000, false, false, 16},
    scenario{"pipe1000_1k", shape::pipeline, 1000, false, false, 1024},
    scenario{"cpipe1000", shape::pipeline, 1000, true, false, 16},
    scenario{"async64", shape::async, 64, false, false, 16},
    scenario{"async1024", shape::async, 1024, false, false, 16},
    scenario{"casync64", shape::async, 64, true, false, 16},
    scenario{"casync1024", shape::async, 1024, true, false, 16},
    scenario{"casync1024_within", shape::async, 1024, true, false, 16, false, "GET with within()"},
    scenario{"casync1024_deadlines", shape::async, 1024, true, false, 16, false, "GET with random within()"},
    scenario{"casync1024_cancellable", shape::async, 1024, true, false, 16, false, "cancellable GET"},
    scenario{"threads8", shape::threads, 8, true, false, 16},
    scenario{"threads32", shape::threads, 32, true, false, 16},
    scenario{"threads128", shape::threads, 128, true, false, 16},
    scenario{"threads8_1node", shape::threads, 8, false, false, 16},
    scenario{"threads32_1node", shape::threads, 32, false, false, 16},
    scenario{"threads128_1node", shape::threads, 128, false, false, 16},
    at_random("random1_1k", 1, 1'000, "a synchronous GET"),
    at_random("random8_1k", 8, 1'000, "a synchronous GET"),
    at_random("random8_10k", 8, 10'000, "a synchronous GET"),
    at_random("random32_20k", 32, 20'000, "a synchronous GET"),
    at_random("random8_full", 8, 0, "a synchronous GET"),
    at_random("random32_full", 32, 0, "a synchronous GET"),
    at_random("random_loop_1k", 1, 1'000, "a GET from the event loop"),
    at_random("random_loop_10k", 1, 10'000, "a GET from the event loop"),
    at_random("random_async8_1k", 8, 1'000, "an asynchronous GET"),
    at_random("random_async8_10k", 8, 10'000, "an asynchronous GET"),
    at_random("random_async32_20k", 32, 20'000, "an asynchronous GET"),
    ycsb("ycsb_a8", 8, 50, "YCSB A"),
    ycsb("ycsb_a32", 32, 50, "YCSB A"),
    ycsb("ycsb_b8", 8, 5, "YCSB B"),
    ycsb("ycsb_b32", 32, 5, "YCSB B"),
    scenario{"cached_async1", shape::async, 1, false, false, 16, true},
    scenario{"cached_async64", shape::async, 64, false, false, 16, true},
    scenario{"cached_threads8_1node", shape::threads, 8, false, false, 16, true},
    scenario{"cmget100", shape::pipeline, 100, true, false, 16, false, "MGET of 100 keys, for each key"},
    scenario{"moved_of_1k", shape::sync, 1, false, false, 16, false, "a moved shard channel of 1,000, without I/O"},
    scenario{"moved_of_100k", shape::sync, 1, false, false, 16, false, "a moved shard channel of 100,000, without I/O"},
    large("large_get64k", false, 64, "GET of 64 KiB"),
    large("large_get1m", false, 1024, "GET of 1 MiB"),
    large("large_get8m", false, 8192, "GET of 8 MiB"),
    large("large_get64m", false, 65536, "GET of 64 MiB"),
    large("large_set8m", true, 8192, "SET of 8 MiB"),
    large("large_set64m", true, 65536, "SET of 64 MiB"),
    large_at_once("large_many", 64, 2'500'000, "64 GETs of 1 to 4 MB"),
    with_replica({"replica_get16", shape::sync, 1, false, false, 16}),
    with_replica({"replica_set16", shape::sync, 1, false, true, 16}),
    with_replica({"replica_async1024", shape::async, 1024, false, false, 16}),
    increments("incr1", 1),
    increments("incr32", 32),
    increments("incr256", 256),
    increments("incr_threads32", 32, shape::threads),
    in_shards(increments("incr32_shards", 32)),
    in_shards(increments("incr256_shards", 256)),
    with_half_gets(increments("incr32_gets", 32)),
    with_half_gets(increments("incr256_gets", 256)),
    single(increments("incr1_single", 1)),
    single(increments("incr32_single", 32)),
    single(increments("incr256_single", 256)),
    single(increments("incr_threads32_single", 32, shape::threads)),
    with_one_tag(increments("incr32_tag", 32)),
    with_one_tag(increments("incr256_tag", 256)),
    as_hset(single(increments("hset1_single", 1))),
    as_hset(single(increments("hset32_single", 32))),
    as_hset(single(increments("hset256_single", 256))),
    as_set(single(increments("set1_single", 1))),
    as_set(single(increments("set32_single", 32))),
    as_set(single(increments("set256_single", 256))),
    as_set(increments("set256_scattered", 256)),
    in_store(1, increments("incr32_no_loss", 32)),
    in_store(2, increments("incr32_no_stop", 32)),
    distant(increments("incr1_1ms", 1)),
    distant(increments("incr32_1ms", 32)),
    distant(increments("incr256_1ms", 256)),
    over_tls({"tls_get16", shape::sync, 1, false, false, 16}),
    over_tls({"tls_async1", shape::async, 1, false, false, 16}),
    over_tls({"tls_async64", shape::async, 64, false, false, 16}),
    over_tls({"tls_reconnect", shape::connect, 1, false, false, 16, false, "GET on a new connection"}),
    over_tls({"tls_new_client", shape::connect, 1, false, false, 16, false, "GET by a new client"}),
    over_tls({"service", shape::async, 64, true, false, service::value_size, false, "mixed commands"}),
};

}  // namespace

std::span<const scenario> all_scenarios() {
    return table;
}

std::string_view name_of(shape s) {
    switch (s) {
        case shape::sync:
            return "sync";
        case shape::pipeline:
            return "pipeline";
        case shape::async:
            return "async";
        case shape::threads:
            return "threads";
        case shape::connect:
            return "connect";
    }
    die("a shape without a name");
}

std::string_view servers_of(const scenario& s) {
    if (s.distant) return "distant";
    if (s.store != 0) return "stores";
    if (s.single) return "single";
    if (s.replica) return s.cluster ? "shards" : "replicated";
    return s.cluster ? "cluster" : "standalone";
}

std::string title_of(const scenario& s) {
    const std::string command{!s.command.empty() ? s.command : s.writes ? "SET" : "GET"};
    const std::string many = std::to_string(s.width) + " ";
    std::string title;
    switch (s.shape) {
        case shape::sync:
            title = command + (s.cached ? "" : ", one at a time");
            break;
        case shape::pipeline:
            title = s.command.empty() ? "pipeline of " + many + command : command;
            break;
        case shape::async:
            title = many + command + " in flight";
            break;
        case shape::threads:
            title = many + "threads" + (s.command.empty() ? "" : " with " + command);
            break;
        case shape::connect:
            title = command;
            break;
    }
    if (s.everyday != everyday_command::none) return title;
    if (s.cached) title += " from the client's cache";
    if (s.value_size >= 1024) title += ", " + std::to_string(s.value_size / 1024) + " KiB values";
    if (s.cluster) title += ", " + std::to_string(cluster_nodes) + " nodes";
    if (s.rate != 0) title += ", " + std::to_string(s.rate) + " a second";
    if (s.store != 0) title += ", appendfsync always";
    if (s.store > 1) title += ", " + std::to_string(s.store) + " replicas";
    if (s.replica && s.store <= 1) title += s.cluster ? ", a replica each" : ", a replica";
    if (s.single) title += ", no cluster mode";
    if (s.one_tag) title += ", one hash tag";
    if (s.distant) title += ", round trips of 1 ms";
    if (s.tls) title += ", TLS";
    return title;
}

const scenario& find_scenario(std::string_view name) {
    for (const scenario& s : table)
        if (s.name == name) return s;
    die("no such scenario: " + std::string(name));
}

}  // namespace valkeyxx::bench
