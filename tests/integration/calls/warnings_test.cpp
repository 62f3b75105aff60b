// What does not have the effect that a program expects is logged, and the program goes on.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/warning_list.hpp"
#include "integration/testing/deployments.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::warnings_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct warnings : ::testing::Test {
    [[nodiscard]] config watched(const deployment& servers) const {
        config settings = settings_for(servers);
        settings.watcher = seen;
        return settings;
    }
    static std::vector<deployment*> all_kinds() {
        return {&fresh<local_server>(), &fresh<local_cluster>(), &fresh<local_sentinel>()};
    }

    std::shared_ptr<warning_list> seen = std::make_shared<warning_list>();
};

TEST_F(warnings, about_settings_come_once_for_each_client) {
    const auto expect_each_once = [&] {
        EXPECT_THAT(seen->take("client_name_changed"), ElementsAre(HasSubstr("client_name")));
        EXPECT_THAT(seen->take("cache_not_enabled"), ElementsAre(HasSubstr("cache=yes")));
    };
    for (const deployment* servers : all_kinds()) {
        config settings = watched(*servers);
        settings.client_name = "my app";
        client one{settings};
        pipeline reads;
        for (const char* key : {"a", "b"}) reads.add(get(key).cached(1s));
        one.execute(reads).throw_first_error();
        expect_each_once();

        async_client other{settings};
        for (int i = 0; i < 20; ++i) EXPECT_FALSE(other.execute(get(std::to_string(i)).cached(1s), use_future).get());
        expect_each_once();
    }
}

TEST_F(warnings, do_not_come_for_settings_that_work) {
    for (const deployment* servers : all_kinds()) {
        config settings = watched(*servers);
        settings.client_name = "my-app";
        settings.cache.enabled = true;
        settings.sentinel_tls.emplace();
        EXPECT_FALSE(client{settings}.execute(get("a").cached(1s)));
    }
    for (const char* event : {"client_name_changed", "cache_not_enabled"}) {
        EXPECT_THAT(seen->take(event), ElementsAre());
    }
}

TEST_F(warnings, name_that_servers_refuse_is_sent_with_underscores) {
    config settings = watched(fresh<local_server>());
    settings.client_name = "my app\n\xC3\xA4~";
    for (const int version : {2, 3}) {
        settings.protocol = version;
        EXPECT_EQ(client{settings}.execute(raw<std::string>("CLIENT", "GETNAME")), "my_app___~");
    }
}

TEST_F(warnings, client_whose_url_names_a_replica_learns_of_the_option) {
    config settings = watched(fresh<local_server>());
    settings.seeds = {fresh<local_sentinel>().replicas_of("a").front()};
    for (const read_from reads : {read_from::primary, read_from::prefer_replica}) {
        settings.reads = reads;
        client c{settings};
        c.execute(raw("PING"));
        c.new_session().execute(raw("PING"));
    }
    EXPECT_THAT(seen->take("url_names_replica"), ElementsAre(HasSubstr("read_from=prefer_replica")));
}

TEST_F(warnings, name_the_failed_replica_that_a_command_leaves_out) {
    const auto change = raw("CONFIG", "RESETSTAT");
    for (deployment* servers : std::vector<deployment*>{&fresh<local_cluster>(), &fresh<local_sentinel>()}) {
        const endpoint down = servers->replicas_of("a").front();
        servers->kill(down);
        const config settings = watched(*servers);
        client one{settings};  // which has never seen the replica at work
        async_client other{settings};
        const auto expect_warning = [&](const auto& call) {
            std::vector<std::string> reasons;
            const auto succeeds = [&] {
                const bool has_run = static_cast<bool>(call());
                reasons = seen->take("nodes_left_out");
                return has_run;
            };
            poll_until("the replica to count as failed", succeeds, 60s);
            EXPECT_THAT(reasons, ElementsAre(AllOf(HasSubstr("CONFIG RESETSTAT"), HasSubstr(down.text()))));
        };
        expect_warning([&] { return one.try_execute(change.within(2s), on_all_nodes()); });
        expect_warning([&] { return one.try_execute(change.within(2s), on_all_replicas()); });
        expect_warning([&] { return other.try_execute(change.within(2s), on_all_nodes(), use_future).get(); });
        EXPECT_EQ(one.execute(dbsize()), 0);
        EXPECT_THAT(seen->take("nodes_left_out"), ElementsAre());

        servers->revive(down);
        const auto reaches_all = [&] {
            one.execute(change, on_all_nodes());
            return seen->take("nodes_left_out").empty();
        };
        poll_until("the replica to be back", reaches_all, 60s);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::warnings_test
