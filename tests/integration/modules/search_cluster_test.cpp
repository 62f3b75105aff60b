// valkey-search in a cluster, with its coordinator.
#include <gtest/gtest.h>

#include <deque>
#include <future>
#include <optional>

#include "module_servers.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/modules/search.hpp>

namespace valkeyxx::testing::search_cluster_test {
namespace {

using namespace commands;

// The parameter is the protocol.
struct search_cluster : ::testing::TestWithParam<int> {
    void SetUp() override {
        VALKEYXX_NEEDS_COMMAND("FT._LIST");
        if (on_kvrocks()) GTEST_SKIP() << "the tests start no cluster of Kvrocks";
        std::vector<std::string> extra;
        for (const auto& loaded : admin{module_port()}.call({"MODULE", "LIST"}).items) {
            if (loaded.items.at(1).text != "search") continue;
            // One argument, since the server would take separate ones for its own options.
            extra.push_back("--loadmodule \"" + loaded.items.at(5).text + "\" --debug-mode yes --use-coordinator");
        }
        // Without proxies, since coordinators find each other by the ports that the nodes announce.
        servers.emplace(cluster_options{
            .replicas = 0, .node_timeout = std::chrono::minutes{1}, .extra = extra, .first_port = first_port()});
        servers->wait();
        c.emplace(servers->url() + "?" + patient + "&protocol=" + std::to_string(GetParam()));
        const search::vector_field place{.name = "place", .dimensions = 1, .distance = search::metric::euclidean};
        c->execute(ft_create("films", {.prefixes = {"f"}}, {place, search::numeric_field{"year"}}));
        for (int i = 0; i < films; ++i) {
            c->execute(hset("f" + std::to_string(i), "year", i, "place",
                            search::vector_bytes(std::array{static_cast<float>(i)})));
        }
    }

    // A coordinator listens 20294 ports above its node. For the usual ports, a client socket may be there.
    std::uint16_t first_port() {
        while (ports.size() < 3) {
            ports.emplace_back();
            while (ports.back().number() - ports.front().number() + 1 != std::ssize(ports)) ports.pop_front();
        }
        return static_cast<std::uint16_t>(ports.front().number() - 20294);
    }

    std::string found(const search::query& what, const search::options& how) {
        std::string keys;
        for (const auto& hit : c->execute(ft_search("films", what, how)).hits) keys += hit.key;
        return keys;
    }

    static constexpr int films = 30;
    search::filter all = search::at_least("year", 0);
    std::deque<reserved_port> ports;  // of the coordinators
    std::optional<valkey_cluster> servers;
    std::optional<cluster> c;
};
INSTANTIATE_TEST_SUITE_P(resp, search_cluster, ::testing::Values(2, 3));

TEST_P(search_cluster, hits_of_all_shards_are_merged) {
    EXPECT_EQ(c->execute(ft_search_keys("films", all)).total, films);
    EXPECT_EQ(found(all, {.sort_by = "year", .offset = 8, .limit = 4}), "f8f9f10f11");
    const auto near = search::nearest("place", std::array{3.25F}, 4);
    EXPECT_EQ(found(near, {}), "f3f4f2f5");
    EXPECT_EQ(found(near, {.sort_by = "year"}), "f2f3f4f5");
    EXPECT_LT(c->execute(ft_info("films")).documents.value(), films);
    c->execute(ft_dropindex("films"));
    EXPECT_TRUE(c->execute(ft_list()).empty());
}

TEST_P(search_cluster, an_index_with_a_hash_tag_is_for_its_slot) {
    c->execute(ft_create("plays{eu}", {.prefixes = {"p{eu}"}}, {search::numeric_field{"year"}}));
    c->execute(hset("p{eu}1", "year", 1600));
    EXPECT_EQ(c->execute(ft_search_keys("plays{eu}", all)).keys, std::vector<std::string>{"p{eu}1"});
}

TEST_P(search_cluster, a_dead_shard_is_an_error_unless_some_shards_will_do) {
    valkey_server& asked = servers->node_serving(key_slot("films"));
    servers->primary((servers->shard_of(asked) + 1) % servers->shards()).kill9();
    EXPECT_EQ(c->try_execute(ft_search_keys("films", all, {.timeout = std::chrono::milliseconds{100}})).error(),
              errc::server_error);
    asked.admin()({"CONFIG", "SET", "search.coordinator-query-timeout-secs", "1"});
    EXPECT_LT(c->execute(ft_search_keys("films", all, {.all_shards = false})).total, films);
    EXPECT_EQ(c->try_execute(ft_search_keys("films", all)).error(), errc::server_error);
}

TEST_P(search_cluster, a_slow_search_holds_up_other_calls_unless_it_is_apart) {
    auto node = servers->node_serving(key_slot("films")).admin();
    const auto pause = [&](const char* action) {
        return node({"FT._DEBUG", "PAUSEPOINT", action, "background_search_completing"});
    };
    const auto slow = ft_search_keys("films", all);
    for (const bool is_apart : {true, false}) {
        pause("SET");
        auto searching =
            std::async(std::launch::async, [&] { return c->execute(is_apart ? slow.apart() : slow).total; });
        poll_until("the search to pause", [&] { return pause("TEST") == "1"; });
        const auto other = get("{films}other");
        EXPECT_EQ(c->try_execute(is_apart ? other : other.within(std::chrono::milliseconds{100})).has_value(),
                  is_apart);
        pause("RESET");
        EXPECT_EQ(searching.get(), films);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::search_cluster_test
