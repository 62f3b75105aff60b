// A publisher changes its node only when its earlier messages have their replies, or have failed.
#include <algorithm>
#include <cstddef>
#include <deque>

#include "scenarios/support/scenario.hpp"
#include "servers/server_commands.hpp"

namespace valkeyxx::scenarios::publisher_test {
namespace {

struct publisher {
    publisher() {
        servers.world().on_run = [this](const simulation::call& run) {
            if (run.words[0] == "PUBLISH" && run.words[2] != "first")
                published.push_back(std::stoul(std::string{run.words[2]}));
        };
    }
    // Returns the node that it uses.
    server& begin_with(const std::string& options) {
        settings = servers.settings(options);
        c.emplace(settings);
        call(*c, publish("b", "first")).value();
        return *std::ranges::find_if(servers.all(), [](const server& s) { return s.count_of("PUBLISH") != 0; });
    }
    void publish_next() { sent.push_back(start(*c, publish("b", std::to_string(sent.size())))); }
    void publish_for(virtual_time time) {
        for (virtual_time done{}; done < time; done += 20ms) {
            publish_next();
            pass(20ms);
        }
    }
    // Returns how many have failed.
    std::size_t expect_order() {
        std::vector<std::size_t> successful;
        for (std::size_t i = 0; i < sent.size(); ++i) {
            if (sent[i].get()) successful.push_back(i);
        }
        std::erase_if(published, [&](std::size_t i) { return !sent[i].get(); });
        EXPECT_EQ(published, successful);
        return sent.size() - successful.size();
    }

    deployment servers{three_shards};
    config settings;
    std::vector<std::size_t> published;
    std::optional<async_cluster> c;
    std::deque<pending_number> sent;
};

SCENARIO_FOR(publisher, stays_at_a_node_that_has_only_stalled, const char* options, "", "channels_by_slot=yes",
             "protocol=2", "when_down=fail", "repeat=at_least_once", "repeat=exactly_once") {
    server& used = begin_with(options);
    used.stop();
    publish_for(1500ms);
    used.resume();
    publish_for(500ms);
    EXPECT_EQ(expect_order(), 0U);
    EXPECT_EQ(used.count_of("PUBLISH"), servers.count_of("PUBLISH"));
}

SCENARIO_FOR(publisher, leaves_a_node_that_hangs_when_its_messages_have_failed, const char* options, "",
             "channels_by_slot=yes") {
    begin_with(options).stop();
    publish_for(settings.command_timeout + 1s);
    const std::size_t failed = expect_order();
    EXPECT_GT(failed, 0U);
    EXPECT_LE(failed * 20ms, 2 * settings.suspect_after);
    EXPECT_EQ(sent.back().took(), round_trip);
}

SCENARIO_FOR(publisher, leaves_a_node_that_has_crashed_at_once, const char* options, "", "channels_by_slot=yes") {
    server& used = begin_with(options);
    used.connections.close();
    pass(round_trip);
    used.crash();
    for (int i = 0; i < 100; ++i) publish_next();
    publish_for(500ms);
    EXPECT_EQ(expect_order(), 0U);
    for (const pending_number& each : sent) EXPECT_LT(each.took(), 200ms);
}

SCENARIO(publisher, follows_set_default_node_after_the_replies) {
    server& used = begin_with("");
    server& next = &used == &servers.primary(0) ? servers.primary(1) : servers.primary(0);
    call(*c, echo("connects"), on(next.address())).value();
    used.set_round_trip(100ms);
    publish_for(100ms);
    ASSERT_TRUE(c->set_default_node(next.address()));
    publish_for(200ms);
    EXPECT_EQ(expect_order(), 0U);
    EXPECT_EQ(next.count_of("PUBLISH"), 10);
}

SCENARIO(publisher, delays_no_other_command_while_ten_thousand_messages_wait) {
    server& used = begin_with("channels_by_slot=yes");
    call(*c, set("a", 1)).value();
    used.stop();
    publish_for(1s);
    for (int i = 0; i < 10'000; ++i) publish_next();
    for (const auto& other : {raw("SET", "a", "2"), raw("PUBLISH", "a", "first")})
        EXPECT_EQ(start(*c, other).took(), round_trip);
    used.resume();
    EXPECT_EQ(expect_order(), 0U);
}

SCENARIO_FOR(publisher, leaves_room_for_other_shards, bool waits, false, true) {
    server& used =
        begin_with(std::string{"channels_by_slot=yes&max_in_flight=1000"} + (waits ? "&when_full=wait" : ""));
    call(*c, set("a", 1)).value();
    used.stop();
    publish_for(1s);
    for (int i = 0; i < 3000; ++i) publish_next();
    EXPECT_EQ(ending_of(call(*c, get("a").within(100ms))), "ok");
    used.resume();
    publish_for(100ms);
    EXPECT_EQ(expect_order() == 0, waits);
}

SCENARIO(publisher, does_not_wait_for_the_messages_of_other_threads) {
    cluster threads{servers.settings("channels_by_slot=yes")};
    call(threads, publish("b", "first")).value();
    servers.primary(0).stop();
    const auto stuck = start(threads, publish("b", "0"));
    pass(1s);
    EXPECT_LT(start(threads, publish("b", "1")).took(), 10 * round_trip);
    servers.primary(0).resume();
    EXPECT_EQ(ending_of(stuck.get()), "ok");
}

}  // namespace
}  // namespace valkeyxx::scenarios::publisher_test
