// The URL decides whether a `client` is one of a single server or of a cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <string>

#include "integration/testing/deployments.hpp"

namespace valkeyxx::testing::cluster_option_test {
namespace {

using namespace commands;

// Uses keys of all three shards.
void run_program_with(const std::string& url) {
    client c{url};
    c.execute(across_slots(mset({{"a", 1}, {"b", 2}, {"c", 3}})));
    EXPECT_EQ(c.execute(dbsize()), 3);

    std::promise<std::int64_t> removed;
    async_client other{url};
    other.execute(del("a", "b", "c"), [&](const result<std::int64_t>& r) { removed.set_value(r.value_or(-1)); });
    EXPECT_EQ(removed.get_future().get(), 3);
}

TEST(cluster_option, lets_one_program_use_both) {
    run_program_with(fresh<local_server>().url(patient) + "&cluster=no");
    local_cluster& servers = fresh<local_cluster>();
    run_program_with(servers.url(patient) + "&cluster=yes");

    client c{servers.url(patient) + "&cluster=yes"};
    c.execute(set("a", 1));
    servers.move_slot("a");
    servers.fail_over("a");
    EXPECT_EQ(c.execute(get("a")), "1");
}

TEST(cluster_option, is_not_needed_with_the_scheme_for_clusters_and_several_hosts) {
    const local_cluster& servers = fresh<local_cluster>();
    const std::string hosts = servers.primary_of("a").text() + "," + servers.primary_of("b").text();
    for (const char* scheme : {"redis+cluster://", "valkey+cluster://"})
        run_program_with(scheme + hosts + "?" + patient);
}

TEST(cluster_option, scheme_for_clusters_needs_only_one_host) {
    run_program_with("valkey+cluster://" + fresh<local_cluster>().primary_of("a").text() + "?" + patient);
}

TEST(cluster_option, scheme_for_clusters_also_reaches_a_single_server) {
    run_program_with("valkey+cluster://" + fresh<local_server>().primary_of("a").text() + "?" + patient);
}

TEST(cluster_option, is_refused_for_other_servers) {
    client c{fresh<local_server>().url(patient) + "&cluster=yes"};
    EXPECT_EQ(c.try_execute(get("a")).error().which(), errc::not_a_cluster);
    EXPECT_THAT(what_is_thrown([] { const client never{"valkey+sentinel://127.0.0.1:1/service?cluster=yes"}; }),
                ::testing::HasSubstr("leave out cluster=yes"));
}

}  // namespace
}  // namespace valkeyxx::testing::cluster_option_test
