// Stories of one command: what happens to it, and what is done about each event, both in words.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "routing/retry/attempt.hpp"

namespace valkeyxx::routing {

/// The slot is served by a:1, whose replica is a:11; slots from 8000 on by b:2.
inline shard_map two_shards() {
    return shard_map{{{.primary = {"1", {"a", 1}}, .replicas = {{"11", {"a", 11}}}, .slots = {{0, 7999}}},
                      {.primary = {"2", {"b", 2}}, .replicas = {}, .slots = {{8000, 16000}}}}};
}

struct attempt_story : ::testing::Test {
    static constexpr std::uint16_t slot = 866;

    router routes{1};
    retry_policy policy;
    const subject read{.route = key_route::slot, .slot = slot, .repeatable = true};
    const subject write{.route = key_route::slot, .slot = slot, .repeatable = false};
    const subject keyless{.route = key_route::any, .slot = 0, .repeatable = false};

    void SetUp() override {
        routes.adopt(two_shards(), routes.tick());
        routes.set_default_node(node({"a", 1}));
    }

    node_id node(const endpoint& at) { return routes.intern(at); }
    subject pinned_to(const endpoint& at, bool repeatable) {
        return {.route = key_route::any, .slot = 0, .repeatable = repeatable, .pinned = node(at)};
    }
    std::string primary(std::uint16_t of) {
        const node_id id = routes.primary(of);
        return id == no_node ? "nobody" : routes.at(id).text();
    }

    step tell(attempt& a, std::string_view event) {
        if (event == "start") return a.start(routes, policy);
        if (event == "timer") return a.start(routes, policy);
        if (event == "lost unsent") return a.on_lost({.sent = false}, routes, policy);
        if (event == "shut out") return a.on_shut_out(routes, policy);
        if (event == "lost sent") return a.on_lost({.sent = true}, routes, policy);
        if (event == "cut off") return a.on_lost({.sent = true, .cut_off = true}, routes, policy);
        if (event == "cut off at once")
            return a.on_lost({.sent = true, .cut_off = true, .served = false}, routes, policy);
        if (event == "cut off half-way") return a.on_lost({.cut_off = true, .bytes = 1U << 20U}, routes, policy);
        if (event == "no way") return a.on_lost({.no_way = true}, routes, policy);
        return a.on_error(event, routes, policy);
    }
    /// "send a:1", "send b:2 asking", "wait", "finish lost"; "refresh" is added if the topology is wanted.
    std::string words(const step& s) const {
        constexpr std::string_view hows[] = {"reply",    "refused",          "too_many_redirects", "lost",
                                             "nowhere",  "exhausted",        "cross_slot",         "of_a_cluster",
                                             "shut_out", "ends_connections", "no_target"};
        std::string text;
        switch (s.act) {
            case action::send:
                text = "send " + routes.at(s.node).text() + (s.asking ? " asking" : "") +
                       (s.reading ? " reading" : "") + (s.apart ? " apart" : "");
                break;
            case action::wait:
                EXPECT_GT(s.delay, duration{0});
                text = "wait";
                break;
            case action::finish:
                text = "finish " + std::string{hows[static_cast<std::size_t>(s.how)]};
                break;
        }
        EXPECT_TRUE(s.act == action::send || s.node == no_node);
        EXPECT_TRUE(s.act == action::wait || s.delay == duration{0});
        return text + (s.refresh ? " refresh" : "");
    }
    /// What the last event is answered with, after "start" and the others.
    std::string play(const subject& s, const std::vector<std::string_view>& events) {
        attempt a{s};
        std::string last = words(a.start(routes, policy));
        for (const auto event : events) last = words(tell(a, event));
        return last;
    }
};

}  // namespace valkeyxx::routing
