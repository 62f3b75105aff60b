#include "config/checked.hpp"

#include <algorithm>
#include <chrono>
#include <string>

#include "base/unix_socket.hpp"
#include "config/proxy_url.hpp"

#include <valkeyxx/detail/call_options.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::detail {
namespace {

[[noreturn]] void refuse(const std::string& what) {
    throw exception{error{errc::invalid_argument, what}};
}

// Settings that only some kinds of clients support.
void check_layout(const config& settings, layout servers) {
    if (settings.cluster && (servers != layout::cluster || !settings.service.empty())) {
        refuse(
            "config::cluster cannot be combined with sentinels: leave out cluster=yes, or name nodes of the cluster");
    }
    if (servers == layout::cluster) {
        if (!settings.service.empty()) {
            refuse("config::service needs sentinels, which valkeyxx::cluster does not use: use valkeyxx::client");
        }
        return;
    }
    if (servers != layout::one_server) return;
    if (settings.seeds.size() > 1) {
        refuse(
            "config::seeds has " + std::to_string(settings.seeds.size()) +
            " addresses, but a single server has one: use valkeyxx::cluster for a cluster, or cluster=yes in the URL");
    }
    if (settings.reads == read_from::primary || !settings.replicas.empty()) return;
    const char* const way =
        "config::replicas has the addresses of its replicas (in a URL: replicas=host:port,host:port)";
    if (settings.reads != read_from::prefer_replica) {
        refuse(std::string{"config::reads must be primary or prefer_replica for a client of a single server, unless "} +
               way);
    }
    if (settings.max_staleness.count() != 0 || settings.read_own_writes) {
        refuse(std::string{"with read_from::prefer_replica, a single server answers reads whatever its role, so "
                           "max_staleness and read_own_writes cannot be kept unless "} +
               way);
    }
}

void check_socket(const config& settings, const std::string& path, layout servers) {
    if (servers != layout::one_server) {
        refuse("only a single server can be reached by a Unix socket, with valkeyxx::client; " +
               std::string{servers == layout::cluster ? "the nodes of a cluster" : "sentinels"} +
               " need a host and a port: " + path);
    }
    if (settings.tls.enabled) refuse("a Unix socket cannot use TLS; leave it out: " + path);
    if (settings.proxy) refuse("no proxy can connect to a Unix socket; leave config::proxy out: " + path);
    if (const auto problem = base::problem_of_socket_path(path); !problem.empty()) refuse(problem);
}

// @param what  "seed" or "replica"
void check_address(const config& settings, endpoint& address, const std::string& what, layout servers) {
    if (address.host.starts_with('/')) {
        check_socket(settings, address.host, servers);
        address.port = 0;
        return;
    }
    if (address.host.empty()) refuse("a " + what + " has no host");
    if (address.port == 0) refuse(what + " " + address.host + " has no port");
}

// The seeds have been checked.
void check_replicas(config& settings, layout servers) {
    auto& replicas = settings.replicas;
    if (!replicas.empty() && servers != layout::one_server) {
        refuse(std::string{"config::replicas is only for a single server: "} +
               (servers == layout::cluster ? "a cluster reports its replicas" : "sentinels report the replicas") +
               ", so leave it out; config::reads is enough to read from them");
    }
    for (auto replica = replicas.begin(); replica != replicas.end(); ++replica) {
        check_address(settings, *replica, "replica", servers);
        if (*replica == settings.seeds.front()) {
            refuse("config::replicas has " + replica->text() + ", which is the address of the primary: leave it out");
        }
        if (std::find(replicas.begin(), replica, *replica) != replica) {
            refuse("config::replicas has " + replica->text() + " more than once");
        }
    }
}

bool is_set_but_disabled(const tls_options& tls) {
    // A new member does not compile until it is listed here.
    const auto& [enabled, ca_file, ca_directory, ca_certificates, certificate_file, certificate, key_file, key,
                 key_password, server_name, verify, ocsp, min_version, ciphers, cipher_suites] = tls;
    if (enabled) return false;
    const auto texts = {&ca_file, &ca_directory, &ca_certificates, &certificate_file, &certificate,  &key_file,
                        &key,     &key_password, &server_name,     &ciphers,          &cipher_suites};
    const tls_options usual;
    return verify != usual.verify || ocsp != usual.ocsp || min_version != usual.min_version ||
           std::ranges::any_of(texts, [](const std::string* text) { return !text->empty(); });
}

// Otherwise the password would cross the network in clear text.
void check_tls(const tls_options& tls, const std::string& member) {
    if (is_set_but_disabled(tls)) {
        refuse("config::" + member + " has options, but its connections would not be encrypted: set " + member +
               ".enabled, or leave the options out");
    }
}

// Stands for "for ever". A longer duration could overflow when it is added to a time.
constexpr std::chrono::hours longest_duration{24 * 365};

void limit_duration(const std::string& name, time_span& value, std::chrono::milliseconds least) {
    if (value < least) refuse("config::" + name + " is less than " + std::to_string(least.count()) + " ms");
    value = std::min<time_span>(value, longest_duration);
}

}  // namespace

config checked(config settings, layout servers) {
    using namespace std::chrono_literals;
    // The clients of a link name its sentinels.
    if (settings.seeds.empty() && servers != layout::link) refuse("config::seeds is empty: name at least one node");
    if (settings.database < 0) refuse("config::database is negative");
    check_layout(settings, servers);
    for (endpoint& seed : settings.seeds) check_address(settings, seed, "seed", servers);
    check_replicas(settings, servers);
    if (const auto problem = urls::problem_of(settings.proxy); !problem.empty()) refuse("config::proxy: " + problem);
    check_tls(settings.tls, "tls");
    if (settings.sentinel_tls) check_tls(*settings.sentinel_tls, "sentinel_tls");
    if (settings.protocol != 2 && settings.protocol != 3) refuse("config::protocol is neither 2 nor 3");
    if (settings.credentials && !(settings.username.empty() && settings.password.empty())) {
        refuse("config::credentials cannot be combined with a user or password");
    }
    if (settings.sentinel_credentials && !(settings.sentinel_username.empty() && settings.sentinel_password.empty())) {
        refuse("config::sentinel_credentials cannot be combined with a user or password of the sentinels");
    }
    // What servers accept for CLIENT SETINFO.
    const auto printable = [](char c) { return c >= '!' && c <= '~'; };
    if (!std::all_of(settings.framework.begin(), settings.framework.end(), printable)) {
        refuse("config::framework has a character that is not printable ASCII, or a blank");
    }
    limit_duration("connect_timeout", settings.connect_timeout, 1ms);
    limit_duration("command_timeout", settings.command_timeout, 1ms);
    limit_duration("refresh_interval", settings.refresh_interval, 0ms);
    limit_duration("retry_delay", settings.retry_delay, 1ms);
    limit_duration("max_retry_delay", settings.max_retry_delay, 1ms);
    if (settings.max_retry_delay < settings.retry_delay) refuse("config::max_retry_delay is less than retry_delay");
    if (!settings.auto_refresh && settings.refresh_every != 0ms) {
        refuse("config::refresh_every has no effect without auto_refresh");
    }
    if (!settings.auto_refresh && servers == layout::service) {
        refuse("config::auto_refresh is off: without asking sentinels, a client cannot follow their service");
    }
    limit_duration("sentinel_connect_timeout", settings.sentinel_connect_timeout, 0ms);
    limit_duration("sentinel_command_timeout", settings.sentinel_command_timeout, 0ms);
    limit_duration("refresh_every", settings.refresh_every, 0ms);
    limit_duration("suspect_after", settings.suspect_after, 1ms);
    limit_duration("ping_interval", settings.ping_interval, 0ms);
    limit_duration("max_staleness", settings.max_staleness, 0ms);
    limit_duration("blocking_check_interval", settings.blocking_check_interval, 0ms);
    limit_duration("exclusive_idle_timeout", settings.exclusive_idle_timeout, 0ms);
    limit_duration("subscription_timeout", settings.subscription_timeout, 2ms);
    // Limits of the kernel: TCP_KEEPIDLE is at most 32767 s.
    if (settings.tcp_keepalive < 0ms) refuse("config::tcp_keepalive is negative");
    if (settings.tcp_keepalive > 32767s) refuse("config::tcp_keepalive is more than 32767 s");
    if (settings.tcp_user_timeout < 0ms) refuse("config::tcp_user_timeout is negative");
    if (settings.tcp_user_timeout > 24h) refuse("config::tcp_user_timeout is more than 24 h");
    if (settings.confirmed_by < 0 || settings.confirmed_by > call_options::most_replicas) {
        refuse("config::confirmed_by is not between 0 and " + std::to_string(call_options::most_replicas));
    }
    if (settings.min_replicas_acknowledging < 0) refuse("config::min_replicas_acknowledging is negative");
    if (settings.once_prefix.empty()) refuse("config::once_prefix is empty");
    if (settings.once_prefix.contains('{')) {
        refuse("config::once_prefix contains '{', but records need the hash tag that follows it");
    }
    if (settings.max_retries < 0) refuse("config::max_retries is negative");
    if (settings.reads == read_from::same_zone && settings.availability_zone.empty()) {
        refuse("read_from::same_zone needs config::availability_zone");
    }
    if (settings.min_other_sentinels < 0) refuse("config::min_other_sentinels is negative");
    if (settings.max_redirects < 0) refuse("config::max_redirects is negative");
    if (settings.max_in_flight == 0) refuse("config::max_in_flight is 0");
    if (settings.max_bytes_in_flight == 0) refuse("config::max_bytes_in_flight is 0");
    if (settings.max_reply_bytes < 65'536 || settings.max_reply_bytes > 4'294'967'295) {
        refuse("config::max_reply_bytes is not between 64 KiB and 4 GiB - 1");
    }
    if (settings.max_reply_values < 1024 || settings.max_reply_values > (1U << 30U)) {
        refuse("config::max_reply_values is not between 1024 and 2^30");
    }
    if (settings.max_exclusive_connections == 0) refuse("config::max_exclusive_connections is 0");
    if (settings.cache.longest_ttl < 1ms) refuse("cache_options::longest_ttl is less than 1 ms");
    limit_duration("cache.max_silence", settings.cache.max_silence, 2ms);
    limit_duration("cache.check_interval", settings.cache.check_interval, 0ms);
    settings.cache.enabled = settings.cache.enabled || settings.cache.shared;
    return settings;
}

}  // namespace valkeyxx::detail
