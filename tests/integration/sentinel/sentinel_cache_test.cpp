// Client-side caching of a service that sentinels watch, over a failover.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/cache_world.hpp"
#include "integration/fixtures/sentinel/three_sentinels.hpp"
#include "support/features.hpp"

namespace valkeyxx::testing::sentinel_cache_test {
namespace {

template <class Client>
struct cache_of_a_service : ::testing::Test {
    void SetUp() override { SKIP_WITHOUT("client-side caching"); }

    Client c{caching(with_usual_timers(config_for(three())))};
};
using clients = ::testing::Types<client, async_client>;
TYPED_TEST_SUITE(cache_of_a_service, clients);

TYPED_TEST(cache_of_a_service, follows_the_primary) {
    auto& old = three().primary();
    old.admin()({"SET", "k", "before"});
    EXPECT_EQ(read_cached(this->c, "k"), "before");
    settle(this->c, "k");
    three().failover();
    auto& now = three().primary();
    ASSERT_NE(&now, &old);
    now.admin()({"SET", "k", "after"});
    // The old primary may be believed for as long as one that is silent.
    poll_until("the new value", [&] { return read_cached(this->c, "k") == "after"; });
    settle(this->c, "k");
    now.admin()({"SET", "k", "later"});
    poll_until("news of the new primary", [&] { return read_cached(this->c, "k") == "later"; });
    EXPECT_EQ(read_cached(this->c, "k"), "later");
}

TEST(sentinel_cache, can_be_shared_by_the_clients_that_a_sentinel_creates) {
    SKIP_WITHOUT("client-side caching");
    for (const bool client_first : {false, true}) {
        config c = config_for(three());
        c.cache.shared = std::make_shared<shared_cache>();
        std::optional<client> before;
        if (client_first) before.emplace(c);
        sentinel watch{c};
        async_sentinel started{c};
        client primary = watch.primary();
        EXPECT_EQ(watch.find_primary().text(), three().primary().address());
        EXPECT_EQ(started.find_primary({}, boost::asio::use_future).get().text(), three().primary().address());
        primary.execute(commands::set("shared", "v"));
        EXPECT_EQ(read_cached(primary, "shared"), "v");
    }
}

TYPED_TEST(cache_of_a_service, gives_nothing_of_a_primary_that_has_died) {
    auto& old = three().primary();
    old.admin()({"SET", "k", "before"});
    settle(this->c, "k");
    old.kill9();
    three().wait_replaced(old);
    three().primary().admin()({"SET", "k", "after"});
    for (int i = 0; i < 3; ++i) EXPECT_EQ(read_cached(this->c, "k"), "after");
    settle(this->c, "k");
    three().heal();
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_cache_test
