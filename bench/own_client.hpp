// What the drivers of our own client share. A scenario with one server uses it as a cluster of one.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>

#include <valkeyxx/config.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/log.hpp>
#include <valkeyxx/metrics.hpp>

#include "registry.hpp"

namespace valkeyxx::bench {

/// The client's observer; nullptr in most scenarios.
inline std::shared_ptr<observer> watcher;
/// config::delay_writes.
inline bool delays_writes = true;

inline config settings(const job& j) {
    config c;
    c.watcher = watcher;
    c.delay_writes = delays_writes;
    for (const std::uint16_t port : j.ports()) c.seeds.push_back({.host = "127.0.0.1", .port = port});
    c.cache.enabled = j.what.cached;
    // Instructions are counted with a tool that slows the client down. That must not look like a fault, nor put the
    // client's second look at the topology into the longer of two runs.
    c.command_timeout = c.suspect_after = c.refresh_interval = std::chrono::minutes{1};
    return c;
}

[[noreturn]] inline void die_of(const error& why) {
    die(why.message());
}

template <driver Run>
void without_delays(job& j) {
    delays_writes = false;
    Run(j);
}

// What it costs to be observed.
template <driver Run>
void with_metrics(job& j) {
    watcher = std::make_shared<metrics>();
    Run(j);
}
template <driver Run>
void with_log(job& j) {
    watcher = std::make_shared<log_observer>([](const log_record&) {});
    Run(j);
}

}  // namespace valkeyxx::bench
