// valkeyxx sample.
#include <string>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "testing/servers/cluster.hpp"

namespace valkeyxx::testing::cli_sample_test {

namespace {

using namespace doctoring;

program_result sampled(const valkey_server& node, arguments options) {
    options.insert(options.begin(), {"sample", "--deadline", "60s", "--url", url_at(node)});
    return cli(options);
}

TEST(cli_sample, ranks_the_keys_of_all_primaries_and_names_those_that_it_leaves_out) {
    valkey_cluster nodes{{.replicas = 0, .node_timeout = std::chrono::minutes{2}}};
    nodes.wait();
    nodes.node(0).admin()({"SET", "b", "small"});
    nodes.node(1).admin()({"RPUSH", "c", "1"});
    nodes.node(2).admin()({"SET", "a", std::string(50'000, 'x')});
    auto all = parsed(sampled(nodes.node(0), {"--json"}).out);
    EXPECT_EQ(all["complete"], true);
    EXPECT_EQ(all["types"]["string"]["keys"], 2);
    EXPECT_EQ(all["types"]["string"]["biggest"][0]["key"], "a");
    EXPECT_EQ(all["types"]["list"]["biggest"][0]["node"], nodes.node(1).address());

    nodes.node(2).kill9();
    const auto part = sampled(nodes.node(0), {"--match", "[ab]"});
    EXPECT_EQ(part.exit_code, 1);
    EXPECT_TRUE(mentions(part.out, nodes.node(0).address() + "  \"b\"\n"));
    EXPECT_FALSE(mentions(part.out, "list"));
    EXPECT_TRUE(mentions(part.err, "keys of " + nodes.node(2).address() + " are left out"));
}

TEST(cli_sample, reads_lfu_counters_without_changing_them_and_keeps_its_rate) {
    valkey_server server{
        {.extra = {"--maxmemory-policy", "allkeys-lfu", "--lfu-log-factor", "0", "--lfu-decay-time", "0"}}};
    server.wait();
    auto link = server.admin();
    link({"DEBUG", "POPULATE", "500"});
    for (int i = 0; i < 20; ++i) link({"GET", "key:7"});
    const auto counter = link({"OBJECT", "FREQ", "key:7"});
    auto all = parsed(sampled(server, {"--json", "--hot-keys", "--big-keys"}).out);
    EXPECT_EQ(all["most_frequent"][0]["key"], "key:7");
    EXPECT_EQ(all["most_frequent"][0]["counter"].dump(), counter);
    EXPECT_EQ(all["types"]["string"]["keys"], 500);

    auto part = parsed(sampled(server, {"--json", "--rate", "2", "--sample-time", "500ms"}).out);
    EXPECT_EQ(part["complete"], false);
    EXPECT_LT(part["types"]["string"]["keys"], 100);
    expect_failure(sampled(server, {"--rate", "0"}), "--rate", "--help)");
}

}  // namespace

}  // namespace valkeyxx::testing::cli_sample_test
