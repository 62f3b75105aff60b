// One real valkey-server (or sentinel) process on the loopback.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "testing/servers/admin.hpp"
#include "testing/system/network.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::testing {

struct server_options {
    arguments extra{};           ///< appended to the command line, so they win: {"--maxmemory", "1mb"}
    std::uint16_t port = 0;      ///< 0: a free one
    std::uint16_t tls_port = 0;  ///< where it also listens, for those who speak TLS, as `extra` tells it; 0: nowhere
    std::string bind = "127.0.0.1";  ///< numeric addresses with spaces between; admin() uses the first
    std::string password{};          ///< sets requirepass and primaryauth; admin() uses it
    std::string sentinel_config{};   ///< not empty: runs as a sentinel with these lines as its configuration file
    std::string cluster_state{};     ///< what it finds in nodes.conf, its file about the cluster, at its first start
    std::string program{};           ///< empty: server_binary()
};

/// From INFO.
struct replication_state {
    bool is_primary = false;
    bool is_linked = false;  ///< a replica whose link is up
    int primary_port = 0;    ///< of a replica
    long long offset = 0;    ///< what it has written or applied
};

/// Starts when made, without waiting: start all servers a program needs, then wait() for each.
/// Debug commands are allowed, nothing is saved to disk, replication starts without delays.
/// Example: `valkey_server server; server.wait(); server.admin()({"SET", "k", "v"});`
class valkey_server {
  public:
    explicit valkey_server(server_options options = {});
    valkey_server(const valkey_server&) = delete;
    valkey_server& operator=(const valkey_server&) = delete;
    ~valkey_server();

    /// Until it answers PING. Throws at once, with the end of its log, when the process has ended.
    void wait();

    /// SIGKILL: connections are reset, memory is lost; on disk stay the cluster's state and what was last copied to or
    /// from a replica as a whole.
    void kill9();
    void pause();    ///< SIGSTOP: connections open and no answers
    void resume();   ///< SIGCONT
    void restart();  ///< killed if it runs; then started with the same command line and waited for
    void start();    ///< like restart() without waiting

    bool is_running() { return process_.running(); }
    /// Running and not paused by us.
    bool is_answering() { return process_.running() && !process_.stopped(); }

    testing::admin admin() const;
    testing::admin admin(std::chrono::milliseconds timeout) const;

    /// The reply to a command that is safe to repeat. It is sent until it succeeds, since a server may be loading, and
    /// sentinels close connections in a failover.
    admin_reply insist(const testing::admin::request& words) const;
    replication_state replication() const;

    /// "primary", "replica" or "sentinel", from ROLE.
    std::string role() const;

    std::uint16_t port() const { return options_.port; }
    /// By which other servers, and clients, reach it if all of them speak TLS where they can.
    std::uint16_t secure_port() const { return options_.tls_port != 0 ? options_.tls_port : port(); }
    const std::string& host() const { return host_; }
    /// "127.0.0.1:22000", with brackets around an IPv6 address.
    std::string address() const;
    pid_t pid() { return process_.pid(); }
    const std::string& folder() const { return folder_.path(); }
    std::string log_tail(std::size_t lines = 25) const;
    /// Otherwise, it shows the end of its log if an exception destroys it.
    void show_no_log_on_exceptions() { log_on_exceptions_ = false; }

  private:
    arguments command_line() const;

    server_options options_;
    std::string host_;
    std::optional<reserved_port> own_port_;
    bool log_on_exceptions_ = true;
    temp_dir folder_;
    process process_;
};

}  // namespace valkeyxx::testing
