// The scenarios by name, and what each one asks of a driver.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace valkeyxx::bench {

enum class shape {
    sync,      // one command, wait for its reply
    pipeline,  // `width` commands, wait for all their replies
    async,     // always `width` commands in flight: each reply makes room for the next command
    threads,   // `width` threads, each of which sends one command and waits for its reply
    connect,   // as sync, but each command needs a new connection
};

/// What a scenario of increments.hpp writes.
enum class small_write { incr, hset, set };

/// What a scenario of everyday.hpp sends.
enum class everyday_command { none, get, script, long_script, set, publish, hmget, hgetall, transaction };

struct scenario {
    std::string_view name;
    bench::shape shape;
    std::size_t width;  // commands; 1 for sync
    bool cluster;       // random keys over three primaries instead of one server
    bool writes;        // SET key value instead of GET key
    std::size_t value_size;
    bool cached = false;            // replies may come from the client's own cache, if it has one
    std::string_view command = {};  // for the title, if it is not a plain GET or SET
    bool tls = false;
    bool replica = false;    // each primary has a replica
    bool half_gets = false;  // in a scenario of INCRs: every other key gets a GET instead
    bool distant = false;    // client and replica reach the primary with a round trip of 1 ms
    bool single = false;     // the primary and its replica have no cluster mode
    bool one_tag = false;    // all keys have the same hash tag
    unsigned updates = 0;    // in a workload of YCSB: percent of the operations
    small_write write = small_write::incr;
    std::size_t large_size = 0;  // bytes of its large value, or their average; 0: it uses the keyspace
    everyday_command everyday = everyday_command::none;
    std::size_t rate = 0;   // calls a second of all threads, at random times; 0: full load
    std::size_t store = 0;  // not 0: the primary has so many replicas, and all servers sync each write to their disk
};

std::span<const scenario> all_scenarios();
std::string_view name_of(shape s);
/// Which servers it needs, as the runner names them.
std::string_view servers_of(const scenario& s);
/// What the scenario does, for tables and plots: "64 GET in flight, 3 nodes".
std::string title_of(const scenario& s);

/// The scenario of that name; ends the program if there is none.
const scenario& find_scenario(std::string_view name);

}  // namespace valkeyxx::bench
