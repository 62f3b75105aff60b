// What a client makes of its configuration before it begins: limits of one shard, and what it refuses.
#include "config/checked.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "support/thrown.hpp"

namespace valkeyxx::checked_test {
namespace {

using namespace std::chrono_literals;
using detail::checked;
using detail::layout;
using testing::thrown_by;

config good() {
    return {.seeds = {{"a", 6379}}};
}

TEST(checked_config, refuses_options_for_tls_without_tls) {
    config c = good();
    c.sentinel_tls.emplace();
    EXPECT_NO_THROW(checked(c, layout::service));
    c.sentinel_tls->min_version = tls_version::v1_3;
    EXPECT_THROW(checked(c, layout::service), exception);
    c = good();
    c.tls.ca_file = "ca.pem";
    EXPECT_THROW(checked(c, layout::one_server), exception);
    c.tls.enabled = true;
    EXPECT_NO_THROW(checked(c, layout::one_server));
}

TEST(checked_config, refuses_values_just_outside_their_limits) {
    using change = std::function<void(config&)>;
    const change bad[] = {
        [](config& c) { c.seeds.clear(); },
        [](config& c) { c.seeds[0].host.clear(); },
        [](config& c) { c.seeds[0].port = 0; },
        [](config& c) { c.database = -1; },
        [](config& c) { c.protocol = 4; },
        [](config& c) { c.framework = "two words"; },
        [](config& c) { c.framework = "caf\xC3\xA9"; },
        [](config& c) { c.command_timeout = 0ms; },
        [](config& c) { c.command_timeout = std::chrono::hours::min(); },
        [](config& c) { c.subscription_timeout = 1ms; },
        [](config& c) { c.sentinel_connect_timeout = -1ms; },
        [](config& c) { c.sentinel_command_timeout = -1ms; },
        [](config& c) { c.max_retries = -1; },
        [](config& c) { c.confirmed_by = -1; },
        [](config& c) { c.confirmed_by = 31; },
        [](config& c) { c.min_replicas_acknowledging = -1; },
        [](config& c) { c.once_prefix = ""; },
        [](config& c) { c.once_prefix = "{app}:"; },
        [](config& c) { c.retry_delay = 0ms; },
        [](config& c) { c.max_retry_delay = 4ms; },
        [](config& c) { c.refresh_interval = -1ms; },
        [](config& c) {
            c.auto_refresh = false;
            c.refresh_every = 1s;
        },
        [](config& c) { c.max_staleness = -1ms; },
        [](config& c) { c.max_staleness = -1ns; },
        [](config& c) { c.max_redirects = -1; },
        [](config& c) { c.max_in_flight = 0; },
        [](config& c) { c.max_bytes_in_flight = 0; },
        [](config& c) { c.max_reply_bytes = 65'535; },
        [](config& c) { c.max_reply_values = 1023; },
        [](config& c) { c.max_exclusive_connections = 0; },
        [](config& c) { c.reads = read_from::same_zone; },
        [](config& c) { c.service = "mymaster"; },
    };
    for (const auto& spoil : bad) {
        config c = good();
        spoil(c);
        EXPECT_EQ(thrown_by([&] { return checked(c, layout::cluster); }), errc::invalid_argument)
            << "the change number " << &spoil - bad;
    }
}

config with_replicas(std::vector<endpoint> replicas) {
    config c = good();
    c.replicas = std::move(replicas);
    return c;
}

std::string refusal(const config& c, layout servers = layout::one_server) {
    try {
        checked(c, servers);
        return "none";
    } catch (const exception& failure) {
        EXPECT_EQ(failure.error(), errc::invalid_argument);
        return failure.error().text();
    }
}

TEST(checked_config, lets_a_single_server_read_from_replicas_only_with_their_addresses) {
    config c = good();
    c.max_staleness = 1s;
    c.read_own_writes = true;
    EXPECT_EQ(refusal(c), "none") << "the primary keeps both promises";
    c.reads = read_from::prefer_replica;
    EXPECT_NE(refusal(c).find("unless config::replicas has the addresses"), std::string::npos) << refusal(c);
    c.replicas = {{"b", 6379}, {"a", 6380}};
    EXPECT_EQ(refusal(c), "none");
    c.reads = read_from::primary;
    EXPECT_EQ(refusal(c), "none") << "single commands may read from them";
}

TEST(checked_config, lets_a_single_server_answer_as_a_replica_only_with_prefer_replica) {
    config c = good();
    c.reads = read_from::prefer_replica;
    EXPECT_EQ(refusal(c), "none");
    c.reads = read_from::round_robin;
    EXPECT_NE(refusal(c).find("unless config::replicas has the addresses"), std::string::npos) << refusal(c);
}

TEST(checked_config, refuses_replicas_where_servers_report_them) {
    const config c = with_replicas({{"b", 6379}});
    EXPECT_NE(refusal(c, layout::cluster).find("a cluster reports its replicas"), std::string::npos);
    for (const layout servers : {layout::service, layout::sentinels, layout::link}) {
        EXPECT_NE(refusal(c, servers).find("sentinels report the replicas"), std::string::npos);
    }
}

TEST(checked_config, needs_an_address_of_its_own_for_each_replica) {
    EXPECT_EQ(refusal(with_replicas({{"", 6379}})), "a replica has no host");
    EXPECT_EQ(refusal(with_replicas({{"b", 0}})), "replica b has no port");
    EXPECT_EQ(refusal(with_replicas({{"b", 1}, {"a", 6379}})),
              "config::replicas has a:6379, which is the address of the primary: leave it out");
    EXPECT_EQ(refusal(with_replicas({{"b", 1}, {"c", 1}, {"b", 1}})), "config::replicas has b:1 more than once");
}

TEST(checked_config, treats_unix_sockets_of_replicas_like_those_of_seeds) {
    config c = with_replicas({{"/run/b.sock", 6379}});
    EXPECT_EQ(checked(c, layout::one_server).replicas, (std::vector<endpoint>{{"/run/b.sock", 0}}));
    c.seeds = {{"/run/b.sock", 1}};
    EXPECT_NE(refusal(c).find("the address of the primary"), std::string::npos) << "ports do not count";
    c.seeds = good().seeds;
    c.tls.enabled = true;
    EXPECT_EQ(refusal(c), "a Unix socket cannot use TLS; leave it out: /run/b.sock");
}

TEST(checked_config, needs_no_seeds_for_a_link_to_sentinels) {
    EXPECT_EQ(thrown_by([] { return checked(config{}, layout::link); }), std::nullopt);
    EXPECT_EQ(thrown_by([] { return checked(config{}, layout::service); }), errc::invalid_argument);
}

TEST(checked_config, takes_a_year_for_a_longer_time) {
    config c = good();
    c.command_timeout = std::chrono::seconds::max();
    EXPECT_EQ(checked(c, layout::cluster).command_timeout, 24h * 365);
}

TEST(checked_config, takes_values_at_their_limits) {
    config c = good();
    c.command_timeout = c.max_staleness = 24h * 365;
    c.connect_timeout = 1ms;
    c.refresh_every = c.ping_interval = 0ms;
    c.subscription_timeout = 2ms;
    c.max_retries = c.max_redirects = 0;
    c.max_reply_bytes = 65'536;
    c.max_reply_values = 1024;
    EXPECT_EQ(thrown_by([&] { return checked(c, layout::cluster); }), std::nullopt);
}

}  // namespace
}  // namespace valkeyxx::checked_test
