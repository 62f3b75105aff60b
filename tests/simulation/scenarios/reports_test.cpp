// The log, the metrics and the errors of calls say what is wrong.
#include <algorithm>
#include <memory>
#include <string_view>

#include "scenarios/support/scenario.hpp"

#include <valkeyxx/credentials.hpp>
#include <valkeyxx/log.hpp>
#include <valkeyxx/metrics.hpp>

namespace valkeyxx::scenarios::reports_test {
namespace {

struct reports {
    config watched(config settings) {
        const auto log = std::make_shared<log_observer>([this](const log_record& r) { lines.push_back(to_logfmt(r)); });
        settings.watcher = std::make_shared<observers>(std::vector{settings.watcher, {counts}, {log}});
        return settings;
    }
    // The servers refuse these credentials until `password` is empty.
    config with_source(config settings) {
        settings.credentials = std::make_shared<credential_source>(
            [this](const endpoint& /*node*/, auto answer) { answer(credentials{.password = password}); });
        return watched(std::move(settings));
    }
    [[nodiscard]] auto logged(const std::string& part) const {
        return std::ranges::count_if(lines, [&](const std::string& line) { return line.contains(part); });
    }

    std::vector<std::string> lines;
    std::shared_ptr<metrics> counts = std::make_shared<metrics>();
    std::string password = "old";
};

SCENARIO_FOR(reports, refused_password_of_a_source_is_named, layout shape, one_server, three_shards, three_sentinels) {
    deployment servers{shape};
    for (const char* const options : {"", "when_down=fail", "max_retries=2"}) {
        for (const client_kind kind : {synchronous, asynchronous}) {
            config settings = with_source(servers.settings(options));
            settings.cluster = shape.shards != 0;
            either_client c{kind, settings};
            for (const error& why : {call(c, get("a")).error(), call(c, blpop({"a"}, 1s)).error()}) {
                EXPECT_EQ(ending_of(why), "authentication_failed, not run") << options << ": " << why.message();
                EXPECT_EQ(why.server_code(), "WRONGPASS") << why.message();
                EXPECT_FALSE(why.message().contains("cannot be reached")) << why.message();
            }
        }
    }
    EXPECT_GT(logged("level=error event=authentication_failed"), 0);
    EXPECT_EQ(logged("node_unreachable") + logged("kind=cannot_connect") + logged("shard_down"), 0);
}

SCENARIO(reports, refused_password_of_the_url_is_no_unreachable_node) {
    deployment servers{one_server};
    config settings = watched(servers.settings());
    settings.password = "old";
    client c{settings};
    EXPECT_EQ(ending_of(c.try_execute(get("a"))), "authentication_failed, not run");
    EXPECT_EQ(statistics_of(c, servers.primary().address()).state, node_state::refusing);
    EXPECT_EQ(logged("level=error event=authentication_failed"), 1);
    EXPECT_EQ(logged("node_unreachable"), 0);
}

SCENARIO_FOR(reports, call_waits_for_the_next_password, layout shape, one_server, three_shards, three_sentinels) {
    deployment servers{shape};
    config settings = with_source(servers.settings());
    settings.cluster = shape.shards != 0;
    async_client c{settings};
    const auto waiting = start(c, get("a"));
    pass(2s);
    password.clear();
    EXPECT_EQ(ending_of(waiting.get()), "ok");
}

SCENARIO(reports, subscriber_names_a_refused_password_and_waits_for_the_next) {
    deployment servers{one_server};
    client c{with_source(servers.settings())};
    subscriber feed = c.subscriber();
    feed.subscribe("news");
    EXPECT_EQ(feed.ready(1s).error().which(), errc::authentication_failed);
    password.clear();
    EXPECT_TRUE(feed.ready(5s));
}

SCENARIO_FOR(reports, shard_that_stays_down_is_one_error, std::string_view how, "crashed", "stopped", "loading") {
    // A node of a cluster would refuse commands for some seconds after its restart.
    deployment servers{how == "crashed" ? one_server : three_shards};
    async_client c{watched(servers.settings(how == "crashed" ? "" : "cluster=yes"))};
    server& down = servers.primary(how == "crashed" ? 0 : 2);
    const auto outage = [&](std::chrono::seconds length) {
        call(c, get("a")).value();
        if (how == "crashed") down.crash();
        if (how == "stopped") down.stop();
        if (how == "loading") down.node().loading_until = simulation::scheduler::now() + length;
        for (auto left = length; left > 0s; left -= 1s) {
            static_cast<void>(start(c, get("a")));
            pass(1s);
        }
        if (how == "crashed") down.restart();
        if (how == "stopped") down.resume();
        pass(5s);
    };
    outage(2s);
    outage(2s);
    EXPECT_EQ(logged("level=error"), 0);
    outage(10s);
    EXPECT_EQ(logged("level=error event=shard_down node=" + down.address().text()), 1);
    outage(6s);
    EXPECT_EQ(logged("event=shard_down"), 2);
}

SCENARIO_FOR(reports, one_call_that_waits_in_vain_is_enough_for_the_error, layout shape, one_server, three_sentinels) {
    deployment servers{shape};
    client c{watched(servers.settings())};
    c.execute(get("a"));
    servers.primary().crash();
    EXPECT_FALSE(c.try_execute(get("a")));
    EXPECT_EQ(logged("level=error event=shard_down"), 1);
}

SCENARIO(reports, replica_that_stays_down_is_no_error) {
    deployment servers{three_shards};
    async_cluster c{watched(servers.settings("read_from=prefer_replica"))};
    for (int i = 0; i < 10; ++i) {
        if (i == 2) servers.replica(2).crash();
        call(c, get("a")).value();
        pass(1s);
    }
    EXPECT_EQ(logged("level=error"), 0);
}

SCENARIO(reports, only_writes_count_as_may_have_run) {
    deployment servers{one_server};
    async_client c{watched(servers.settings())};
    call(c, get("a")).value();
    servers.primary().stop();
    const auto read = start(c, get("a"));
    const auto keyless = start(c, raw("PING"));
    const auto write = start(c, incr("n"));
    EXPECT_EQ(ending_of(read.get()), "timed_out, may have run");
    EXPECT_FALSE(keyless.get());
    EXPECT_FALSE(write.get());
    EXPECT_TRUE(counts->prometheus_text().contains("\nvalkeyxx_errors_may_have_run_total 1\n"));
}

SCENARIO_FOR(reports, lost_subscription_names_its_node, bool is_replaced, false, true) {
    deployment servers{three_shards};
    async_cluster c{watched(servers.settings())};
    async_subscriber feed = c.subscriber();
    feed.ssubscribe("a");
    pass(1s);
    is_replaced ? servers.replica(2).take_over() : servers.primary(2).connections.close();
    pass(10s);
    EXPECT_GT(logged("event=subscription_lost"), 0);
    EXPECT_EQ(logged("event=subscription_lost kind=shard node=" + servers.primary(2).address().text()),
              logged("event=subscription_lost"));
}

}  // namespace
}  // namespace valkeyxx::scenarios::reports_test
