// A replicated server watched by sentinels: one primary, its replicas, and the sentinels that replace it.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>

#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"

namespace valkeyxx::testing {

struct sentinel_options {
    int sentinels = 3;  ///< the majority of them is the quorum
    int replicas = 2;
    /// Silence after which a sentinel takes the primary for dead. In tests 10 s: on a busy machine, a healthy one may
    /// be silent for a second. Those who wait_replaced() need not wait for longer than that.
    std::chrono::milliseconds down_after{1000};
    std::string name = "mymaster";
    std::string password{};           ///< of the servers, also between them
    std::string sentinel_password{};  ///< of the sentinels, also between them
    arguments extra{};                ///< for every server
    /// What has a server or sentinel listen for TLS at this port, too, and speak it to the others; these then name each
    /// other by such ports. Admins speak plainly.
    std::function<arguments(std::uint16_t port, bool sentinel)> tls{};
    std::string bind = "127.0.0.1";  ///< as server_options::bind, for all of them
    std::string host{};              ///< by which they reach the first primary; empty: the first of `bind`
    std::string sentinel_lines{};    ///< of the sentinels' configuration, before the service is named
    bool proxies = false;    ///< each server and sentinel announces the port of a fault_proxy before it; not with `tls`
    link_filters filters{};  ///< of the proxies
    std::uint16_t first_port = 0;  ///< the client_port() of sentinel 0; the others and the servers follow. 0: free ones
    std::string program{};         ///< as server_options::program, for all of them
};

/// Starts the primary when made; wait() starts the rest in the order that does not lose time (a third of a second in
/// all).
class sentinel_set {
  public:
    explicit sentinel_set(sentinel_options options = {});
    sentinel_set(const sentinel_set&) = delete;
    sentinel_set& operator=(const sentinel_set&) = delete;

    /// Until every sentinel knows all the others and all replicas, and agrees with them on the primary.
    void wait();

    const std::string& name() const { return options_.name; }

    /// The first primary is server 0.
    valkey_server& server(int index) { return servers_.at(static_cast<std::size_t>(index)); }
    valkey_server& server_at(std::uint16_t port);  ///< by its client_port()
    valkey_server& sentinel(int index) { return sentinels_.at(static_cast<std::size_t>(index)); }
    int servers() const { return static_cast<int>(servers_.size()); }
    int sentinels() const { return static_cast<int>(sentinels_.size()); }

    /// Only with options.proxies.
    fault_proxy& proxy_of(const valkey_server& node) { return proxies_.at(node.port()); }
    /// Where the others reach a server or sentinel: at its proxy or its port for TLS, if it has one.
    std::uint16_t client_port(const valkey_server& node) const;

    /// The primary's port as one sentinel names it.
    std::uint16_t primary_port(int sentinel = 0);
    /// All of what it names: "127.0.0.1 22003".
    std::string primary_as_named(int sentinel = 0);
    /// The server that all running sentinels name; throws while they differ (fit for poll_until).
    valkey_server& primary();
    /// A running replica of it, by its role.
    valkey_server& replica(int which = 0);

    /// Has this sentinel begin a failover, as soon as it has recent news of a replica: before, it refuses.
    void begin_failover(int by);
    /// SENTINEL FAILOVER; waits until all sentinels name another primary and that one is writable.
    void failover();
    /// Waits until the running sentinels all name another server than this one, and that one says it is primary. If
    /// this one does not answer, they take it for dead after a second, whatever `down_after` says.
    void wait_replaced(const valkey_server& old);
    /// Brings back dead and paused servers and sentinels and waits as wait() does. Whoever is not the primary that the
    /// sentinels name becomes its replica at once.
    void heal();

    /// "valkey+sentinel://127.0.0.1:22003,127.0.0.1:22004/mymaster"
    std::string url() const;

  private:
    std::string first_host() { return options_.host.empty() ? server(0).host() : options_.host; }
    server_options base(bool sentinel);
    void start_replicas();
    void start_sentinels();
    void set_periods(std::span<const char* const> periods);
    void take_for_dead_after(std::chrono::milliseconds silence);
    void await_agreement();
    void await_links();
    bool is_calm();
    bool all_follow(const valkey_server& primary);
    bool knows_all(valkey_server& sentinel);

    sentinel_options options_;
    std::deque<reserved_port> ports_;
    std::map<std::uint16_t, fault_proxy> proxies_;  // by the port behind them
    std::deque<valkey_server> servers_;
    std::deque<valkey_server> sentinels_;
};

}  // namespace valkeyxx::testing
