// What tests ask of URLs.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/config.hpp>

namespace valkeyxx::testing {

/// What a URL means that must be understood.
inline config good(std::string_view url) {
    auto c = parse_url(url);
    EXPECT_TRUE(c) << url << ": " << (c ? "" : c.error().message());
    return c ? *std::move(c) : config{};
}

/// What is said of a URL that must be refused.
inline std::string refusal(std::string_view url) {
    const auto c = parse_url(url);
    if (c) return "none";
    EXPECT_TRUE(c.error() == errc::invalid_url) << url;
    return c.error().text();
}

/// Several texts as one.
inline std::string joined(std::initializer_list<std::string_view> parts) {
    std::string all;
    for (const auto part : parts) all += part;
    return all;
}

/// All that a URL can say, to be compared.
inline std::map<std::string, std::string> fields_of(const config& c) {
    const auto text = [](const auto& value) {
        using type = std::remove_cvref_t<decltype(value)>;
        if constexpr (std::is_same_v<type, std::string>) {
            return value;
        } else if constexpr (std::is_enum_v<type>) {
            return std::to_string(static_cast<int>(value));
        } else if constexpr (std::is_same_v<type, time_span>) {
            return std::to_string(value.count()) + " ms";
        } else {
            return std::to_string(value);
        }
    };
    const auto list = [](const std::vector<std::string>& words) {
        std::string all;
        for (const auto& word : words) all += word + ",";
        return all;
    };
    const auto addresses = [](const std::vector<endpoint>& nodes) {
        std::string all;
        for (const auto& node : nodes) all += node.text() + " ";
        return all;
    };
    std::string commands;
    for (const auto& words : c.on_connect) {
        commands += list(words) + ";";
    }
    return {{"a user", c.username + ":" + c.password},
            {"database", text(c.database)},
            {"seeds", addresses(c.seeds)},
            {"service", c.service},
            {"tls", text(c.tls.enabled)},
            {"availability_zone", text(c.availability_zone)},
            {"cache", text(c.cache.enabled)},
            {"cache_commands", list(c.cache.commands)},
            {"cache_eviction", text(c.cache.eviction)},
            {"cache_excluded_commands", list(c.cache.excluded_commands)},
            {"cache_excluded_key_prefixes", list(c.cache.excluded_key_prefixes)},
            {"cache_key_prefixes", list(c.cache.key_prefixes)},
            {"cache_longest_ttl", text(c.cache.longest_ttl)},
            {"cache_max_bytes", text(c.cache.max_bytes)},
            {"cache_max_entry_bytes", text(c.cache.max_entry_bytes)},
            {"cache_max_silence", text(c.cache.max_silence)},
            {"cache_check_interval", text(c.cache.check_interval)},
            {"auto_refresh", text(c.auto_refresh)},
            {"client_name", text(c.client_name)},
            {"command_timeout", text(c.command_timeout)},
            {"cluster", text(c.cluster)},
            {"may_be_cluster", text(c.may_be_cluster)},
            {"never_cluster", text(c.never_cluster)},
            {"connect_timeout", text(c.connect_timeout)},
            {"dynamic_seeds", text(c.dynamic_seeds)},
            {"framework", text(c.framework)},
            {"limit_blocking", text(c.limit_blocking)},
            {"limit_by_latency", text(c.limit_by_latency)},
            {"blocking_check_interval", text(c.blocking_check_interval)},
            {"exclusive_idle_timeout", text(c.exclusive_idle_timeout)},
            {"max_bytes_in_flight", text(c.max_bytes_in_flight)},
            {"max_bytes_in_flight_per_shard", text(c.max_bytes_in_flight_per_shard)},
            {"max_exclusive_connections", text(c.max_exclusive_connections)},
            {"max_in_flight", text(c.max_in_flight)},
            {"max_in_flight_per_shard", text(c.max_in_flight_per_shard)},
            {"max_redirects", text(c.max_redirects)},
            {"max_reply_bytes", text(c.max_reply_bytes)},
            {"max_reply_values", text(c.max_reply_values)},
            {"max_retries", text(c.max_retries)},
            {"channels_by_slot", text(c.channels_by_slot)},
            {"confirmed_by", text(c.confirmed_by)},
            {"min_replicas_acknowledging", text(c.min_replicas_acknowledging)},
            {"once_prefix", c.once_prefix},
            {"max_retry_delay", text(c.max_retry_delay)},
            {"max_staleness", text(c.max_staleness)},
            {"min_other_sentinels", text(c.min_other_sentinels)},
            {"no_evict", text(c.no_evict)},
            {"no_touch", text(c.no_touch)},
            {"io_thread", text(c.io_thread)},
            {"delay_writes", text(c.delay_writes)},
            {"on_connect", commands},
            {"ping_interval", text(c.ping_interval)},
            {"protocol", text(c.protocol)},
            {"proxy", c.proxy.text() + " " + c.proxy.username + ":" + c.proxy.password},
            {"read_from", text(c.reads)},
            {"read_own_writes", text(c.read_own_writes)},
            {"refresh_every", text(c.refresh_every)},
            {"refresh_interval", text(c.refresh_interval)},
            {"remap_seeds", text(c.remap_seeds)},
            {"repeat", text(c.repeat)},
            {"replicas", addresses(c.replicas)},
            {"require_full_coverage", text(c.require_full_coverage)},
            {"retry_delay", text(c.retry_delay)},
            {"retry_on", text(c.retries)},
            {"retry_pauses", text(c.pauses)},
            {"sentinel_command_timeout", text(c.sentinel_command_timeout)},
            {"sentinel_connect_timeout", text(c.sentinel_connect_timeout)},
            {"sentinel_events", text(c.sentinel_events)},
            {"sentinel_password", text(c.sentinel_password)},
            {"sentinel_tls", c.sentinel_tls ? text(c.sentinel_tls->enabled) : std::string{"as the servers'"}},
            {"sentinel_username", text(c.sentinel_username)},
            {"subscription_timeout", text(c.subscription_timeout)},
            {"suspect_after", text(c.suspect_after)},
            {"tcp_keepalive", text(c.tcp_keepalive)},
            {"tcp_user_timeout", text(c.tcp_user_timeout)},
            {"tls_ca", text(c.tls.ca_file)},
            {"tls_ca_directory", text(c.tls.ca_directory)},
            {"tls_certificate", text(c.tls.certificate_file)},
            {"tls_cipher_suites", text(c.tls.cipher_suites)},
            {"tls_ciphers", text(c.tls.ciphers)},
            {"tls_key", text(c.tls.private_key_file)},
            {"tls_key_password", text(c.tls.private_key_password)},
            {"tls_min_version", text(c.tls.min_version)},
            {"tls_ocsp", text(c.tls.ocsp)},
            {"tls_server_name", text(c.tls.server_name)},
            {"tls_verify", text(c.tls.verify)},
            {"when_down", text(c.when_down)},
            {"when_full", text(c.when_full)}};
}

}  // namespace valkeyxx::testing
