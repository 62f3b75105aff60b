// Stories of subscriptions: what happens, and what is done and told about it, both in words.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "features/pubsub/subscriptions.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::features {

inline constexpr std::uint16_t half = slot_count / 2;

inline std::string channel_of(bool second_half, int number = 0) {
    for (int i = 0;; ++i) {
        std::string name = "c" + std::to_string(number) + "." + std::to_string(i);
        if ((key_slot(name) >= half) == second_half) return name;
    }
}

/// Two shards, a at port 1 and b at port 2, with a replica of a at port 3; steps and notices as text.
class subscribing : public ::testing::Test {
  protected:
    using act = subscriptions::step::act;
    using scope = subscriptions::scope;
    using verdict = subscription_dialogue::verdict;
    using lines = std::vector<std::string>;

    subscribing() {
        routes_.adopt(map(1, 2, {3}), routes_.tick());
        routes_.set_default_node(node(2));
    }

    static shard_map map(std::uint16_t first, std::uint16_t second, const std::vector<std::uint16_t>& replicas_of_first,
                         std::uint16_t border = half) {
        shard_info a{.primary = {.address = {"h", first}}, .slots = {{0, static_cast<std::uint16_t>(border - 1)}}};
        for (const auto port : replicas_of_first) a.replicas.push_back({.address = {"h", port}});
        shard_info b{.primary = {.address = {"h", second}}, .slots = {{border, slot_count - 1}}};
        return shard_map{{a, b}};
    }
    /// One shard with one replica, as of a Sentinel service.
    static shard_map service(std::uint16_t primary, std::uint16_t replica) {
        return shard_map{
            {{.primary = {.address = {"h", primary}}, .replicas = {{{"h", replica}}}, .slots = {{0, slot_count - 1}}}}};
    }
    routing::node_id node(std::uint16_t port) { return routes_.intern({"h", port}); }

    void settle() {
        s_.settle(routes_, now_);
        for (const auto& step : s_.take_steps()) did_.push_back(text_of(step));
        for (const auto& n : s_.take_notices()) told_.push_back(text_of(n));
    }
    void pass(std::chrono::milliseconds time) {
        now_ += time;
        settle();
    }
    std::vector<std::string> done() { return std::exchange(did_, {}); }
    std::vector<std::string> told() { return std::exchange(told_, {}); }

    subscriptions::item_id want(channel_kind kind, const std::string& name, scope where = scope::one) {
        const auto id = s_.want(kind, name, where);
        settle();
        return id;
    }
    void unwant(subscriptions::item_id id, scope where = scope::one) {
        s_.unwant(id, where);
        settle();
    }
    void ready(std::uint16_t port) {
        s_.link_ready(node(port), now_);
        settle();
    }
    void lost(std::uint16_t port, bool alive) {
        s_.link_lost(node(port), alive, now_);
        settle();
    }
    bool push(std::uint16_t port, bool subscribed, channel_kind kind, const std::string& name) {
        const bool sense = s_.pushed(node(port), subscribed, kind, name);
        settle();
        return sense;
    }
    verdict pong(std::uint16_t port) { return reply(port, std::nullopt); }
    verdict reply(std::uint16_t port, std::optional<std::string_view> error) {
        const auto v = s_.replied(node(port), error, routes_, now_);
        settle();
        return v;
    }
    void confirm(std::uint16_t port, channel_kind kind, const std::string& name) {
        EXPECT_TRUE(push(port, true, kind, name));
        EXPECT_EQ(pong(port), verdict::over);
    }
    /// Subscribed to, and nothing left to do.
    subscriptions::item_id live(std::uint16_t port, channel_kind kind, const std::string& name) {
        const auto id = want(kind, name);
        if (!contains(done(), "open h:" + std::to_string(port)).empty()) ready(port);
        confirm(port, kind, name);
        EXPECT_TRUE(s_.live(id));
        done();
        told();
        return id;
    }
    /// The same for a pattern that is wanted from both primaries.
    void live_everywhere(const std::string& pattern) {
        want(channel_kind::pattern, pattern, scope::everywhere);
        confirm_everywhere(pattern);
        done();
        told();
    }
    /// Both primaries can be reached, and confirm the pattern.
    void confirm_everywhere(const std::string& pattern) {
        for (const auto port : {std::uint16_t{1}, std::uint16_t{2}}) {
            ready(port);
            confirm(port, channel_kind::pattern, pattern);
        }
    }
    /// The first primary is lost at once after a PING, and the second one has answered its last 900 ms before.
    void lose_first_primary() {
        now_ += std::chrono::seconds{20};
        answer_ping(2);
        now_ += std::chrono::milliseconds{900};
        answer_ping(1);
        lost(1, true);
    }
    /// The node answers a PING that is sent now.
    void answer_ping(std::uint16_t port) {
        s_.pinged(node(port), now_);
        EXPECT_EQ(pong(port), verdict::over);
    }
    static std::string contains(const lines& all, const std::string& line) {
        return std::find(all.begin(), all.end(), line) != all.end() ? line : std::string{};
    }

    subscriptions s_;
    routing::router routes_{1};
    subscriptions::time_point now_{std::chrono::hours{1}};

  private:
    std::string text_of(const subscriptions::step& step) {
        static constexpr const char* words[] = {"open", "close", "", "un", "refresh", "check", "suspect"};
        std::string text = words[static_cast<std::size_t>(step.what)];
        if (step.what == act::subscribe || step.what == act::unsubscribe) {
            static constexpr const char* verbs[] = {"subscribe", "psubscribe", "ssubscribe"};
            text += verbs[static_cast<std::size_t>(step.kind)];
            for (const auto id : step.items) text += " " + s_.name(id);
            text += " at";
        }
        return step.node == routing::no_node ? text : text + " " + routes_.at(step.node).text();
    }
    std::string text_of(const subscriptions::notice& n) {
        std::string text = std::string{to_string(n.what)} + " " + n.name;
        const auto ago = [this](auto t) {
            return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(now_ - t).count());
        };
        if (n.what == message_kind::gap_began) text += " " + ago(n.from) + " ms ago";
        if (n.what == message_kind::gap) text += " " + ago(n.from) + " to " + ago(n.to) + " ms ago";
        return n.text.empty() ? text : text + ": " + n.text;
    }

    lines did_;
    lines told_;
};

}  // namespace valkeyxx::features
