// More messages at once than a subscriber's queue holds.
#include <functional>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::burst_test {
namespace {

constexpr std::size_t size = 10'000;
constexpr subscriber_options small{.max_messages = 200, .events = false};

struct a_burst {
    deployment servers{one_server};
    std::size_t taken = 0;

    void send() {
        pass_until("the subscription", [this] { return servers.count_of("SUBSCRIBE") != 0; });
        for (std::size_t i = 0; i < size; ++i) servers.primary().run({"PUBLISH", "burst", "abc"});
    }
    void expect_all_taken(const basic_subscriber& from) const {
        pass_until("all messages", [this] { return taken == size; });
        EXPECT_EQ(from.statistics().dropped, 0U);
    }
    /// Returns how many messages were dropped.
    std::uint64_t take_in_thread(std::chrono::microseconds for_each) {
        client c{servers.settings()};
        auto feed = c.subscriber(small);
        feed.subscribe("burst");
        EXPECT_TRUE(feed.ready());
        send();
        while (const auto m = feed.next(1s)) {
            if (m->is_message()) ++taken;
            pass(for_each);
        }
        EXPECT_EQ(taken + feed.statistics().dropped, size);
        return feed.statistics().dropped;
    }
};

SCENARIO(a_burst, is_taken_whole_by_a_thread_that_keeps_up) {
    EXPECT_EQ(take_in_thread(40us), 0U);
}

SCENARIO(a_burst, is_dropped_in_part_for_a_thread_that_is_too_slow) {
    EXPECT_GT(take_in_thread(200us), 0U);
}

SCENARIO(a_burst, of_small_messages_waits_in_a_default_queue) {
    async_client c{servers.settings()};
    auto feed = c.subscriber();
    feed.subscribe("burst");
    for (int i = 0; i < 3; ++i) send();
    pass_until("all messages", [&] { return feed.statistics().messages == 3 * size; });
    while (feed.try_next_message()) ++taken;
    EXPECT_EQ(taken, 3 * size);
}

SCENARIO(a_burst, is_taken_whole_by_callbacks) {
    std::function<void()> next;
    async_client c{servers.settings()};
    auto feed = c.subscriber(small);
    feed.subscribe("burst");
    next = [&] {
        feed.next([&](const result<message>& m) {
            if (m && ++taken < size) next();
        });
    };
    next();
    send();
    expect_all_taken(feed);
}

SCENARIO(a_burst, is_taken_whole_by_a_handler) {
    async_client c{servers.settings()};
    auto feed = c.subscriber(small);
    feed.listen([this](const message& /*m*/) { ++taken; });
    feed.subscribe("burst");
    send();
    expect_all_taken(feed);
}

SCENARIO(a_burst, that_is_not_taken_holds_up_no_command) {
    async_client c{servers.settings()};
    auto idle = c.subscriber(small);
    auto working = c.subscriber(small);
    working.listen([this](const message& /*m*/) { ++taken; });
    idle.subscribe("burst");
    working.subscribe("burst");
    send();
    const auto read = start(c, get("k"));
    EXPECT_EQ(ending_of(read.get()), "ok");
    EXPECT_LE(read.took(), 10ms);
    expect_all_taken(working);
    EXPECT_EQ(idle.statistics().queued, small.max_messages);
    EXPECT_EQ(idle.statistics().dropped, size - small.max_messages);
}

}  // namespace
}  // namespace valkeyxx::scenarios::burst_test
