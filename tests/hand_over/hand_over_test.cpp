// The class leader_follower as it is, with its threads in every order up to two preemptions: whoever reads
// a reply wakes the caller it belongs to, and nobody is left behind when the I/O changes hands.
#include <gtest/gtest.h>

#include <iostream>
#include <optional>
#include <string>

#include "client/engine/engine.hpp"
#include "client/engine/threads/leader_follower.hpp"
#include "schedule.hpp"

namespace valkeyxx::clients {
namespace {

constexpr io::time_point far_away{1'000'000};

class command final : public request, public waiter {
  public:
    command(leader_follower& of, connection& on) : request{far_away}, of_{of}, on_{on} {}
    [[nodiscard]] int replies() const { return replies_; }
    [[nodiscard]] io::time_point replied_at() const { return replied_at_; }
    [[nodiscard]] io::time_point answered_at() const { return answered_at_; }
    void submit() { on_.submit(*this); }

  private:
    void on_answered() override { answered_at_ = io::clock::now(); }
    void on_reply() override {
        ++replies_;
        replied_at_ = io::clock::now();
        of_.finish(*this);
    }
    connection* awaited() noexcept override { return replies_ == 0 ? &on_ : nullptr; }

    leader_follower& of_;
    connection& on_;
    int replies_ = 0;
    io::time_point answered_at_;
    io::time_point replied_at_;
};

constexpr std::size_t never = 1000;

// The thread starts when a caller leaves after so many calls, and stays while calls end in company.
load_limits thread_after(std::size_t calls) {
    return {.sample = calls, .samples = 1, .to_start = 0, .to_stay = 1.1, .between_calls = std::chrono::hours{1}};
}

struct world {
    world(int connections, std::size_t calls_before_thread)
        : its_engine{connections},
          hands{its_engine, thread_after(calls_before_thread)},
          may_have_thread{calls_before_thread != never} {}

    // As client::state::run().
    void call(std::size_t node) {
        command c{hands, its_engine.at(node)};
        run(c);
        if (c.replies() != 1) model::running().fail(std::to_string(c.replies()) + " replies to a command");
        // Time only passes while no thread can go on.
        if (io::clock::now() >= far_away || io::clock::now() != c.replied_at()) {
            model::running().fail("a caller has slept on although its reply had come");
        }
        if (!may_have_thread && c.replied_at() != c.answered_at()) model::running().fail("a reply has had no reader");
    }
    void run(command& c) {
        if (hands.takes_calls()) {
            struct submits : queued_call {
                command& what;
            } begins{{[](queued_call& e) { static_cast<submits&>(e).what.submit(); }}, c};
            model::running().pause("its turn to leave it to the thread", [] { return true; });
            if (hands.leave_to_thread(begins, c)) {
                ++queued_calls;
                return;
            }
        }
        std::unique_lock lock{its_engine.mutex()};
        c.submit();
        its_engine.flush_soon(lock);
        if (!hands.wait_and_leave(lock, c, far_away)) model::running().fail("a caller has waited until its deadline");
    }
    // As a subscriber that looks whether there is a message.
    void look() {
        its_engine.loop().poll();
        const std::lock_guard lock{its_engine.mutex()};
        hands.wake_driver_again();
    }

    engine its_engine;
    leader_follower hands;
    bool may_have_thread;
    int queued_calls = 0;
};

struct scenario {
    const char* name;
    int callers = 2;
    int calls = 1;
    int nodes = 1;
    std::size_t before_thread = never;  // calls
    int looks = 0;                      // of another thread
    int delay = 0;                      // of each reply
    int again = 0;                      // when the first caller calls twice more
    int preemptions = 1;
    int sample = 0;  // of all orders; 0: every one
};

/// Of too many threads for every order: some, with more preemptions.
scenario some_of(scenario s) {
    s.preemptions = 6;
    s.sample = 1000;
    return s;
}

class handing_over : public ::testing::TestWithParam<scenario> {};

INSTANTIATE_TEST_SUITE_P(
    worlds, handing_over,
    ::testing::Values(scenario{.name = "two_callers", .calls = 2},
                      scenario{.name = "slow_servers", .nodes = 2, .delay = 30},
                      scenario{.name = "slow_servers_and_who_looks", .nodes = 2, .looks = 2, .delay = 30},
                      some_of({.name = "thread_that_takes_calls", .before_thread = 1, .again = 100}),
                      scenario{.name = "thread_that_ends", .before_thread = 1, .again = 400},
                      scenario{.name = "thread_that_ends_between_calls", .before_thread = 1, .delay = 1, .again = 200},
                      some_of({.name = "many_at_each_node", .callers = 6, .calls = 2, .nodes = 2, .delay = 1}),
                      some_of({.name = "many_nodes", .callers = 22, .nodes = 11, .delay = 2}),
                      some_of({.name = "many_and_who_looks", .callers = 4, .nodes = 2, .looks = 2}),
                      some_of({.name = "many_slow_and_who_looks", .callers = 4, .nodes = 2, .looks = 2, .delay = 4}),
                      some_of({.name = "thread_of_many_and_who_looks",
                               .callers = 4,
                               .calls = 2,
                               .nodes = 2,
                               .before_thread = 2,
                               .looks = 2,
                               .again = 400}),
                      some_of({.name = "thread_of_many_slow",
                               .callers = 4,
                               .calls = 2,
                               .nodes = 2,
                               .before_thread = 1,
                               .looks = 1,
                               .delay = 60,
                               .again = 800})),
    [](const auto& s) { return s.param.name; });

TEST_P(handing_over, leaves_nobody_behind) {
    const scenario& s = GetParam();
    model::schedule all{s.preemptions, s.sample};
    model::set_running(&all);
    int queued_calls = 0;
    while (all.next()) {
        std::optional<world> w;
        w.emplace(s.nodes, s.before_thread);
        int left = s.callers + (s.looks != 0 ? 1 : 0);
        for (int i = 0; i < s.callers; ++i) {
            all.add("caller " + std::to_string(i), [&, i] {
                for (int n = 0; n < s.calls; ++n) w->call(static_cast<std::size_t>((i + n) % s.nodes));
                if (i == 0 && s.again != 0) {
                    all.pause(
                        "the end of its rest", [] { return false; }, s.again);
                    for (int n = 0; n < 2; ++n) w->call(0);
                }
                --left;
            });
        }
        if (s.looks != 0) {
            all.add("who looks", [&] {
                for (int n = 0; n < s.looks; ++n) {
                    w->look();
                    all.pause("its next look", [] { return true; });
                }
                --left;
            });
        }
        bool over = false;
        all.add("the server", [&] { w->its_engine.serve(over, s.delay); });
        all.add("who destroys the client", [&] {
            all.pause("the callers", [&] { return left == 0; });
            over = true;
            w->hands.end_thread();
        });
        all.go();
        queued_calls += w->queued_calls;
    }
    EXPECT_GT(all.runs(), 50);
    EXPECT_EQ(queued_calls != 0, s.before_thread != never);
    std::cout << all.runs() << " orders\n";
}

// The thread cannot end before that command, and closes its list if nobody else calls.
TEST(a_thread_with_a_command_that_blocks, takes_calls_again_when_callers_meet_again) {
    constexpr model::schedule::time rest = 600;  // more than the thread takes to notice it
    model::schedule all{2, 300};
    model::set_running(&all);
    while (all.next()) {
        world w{2, 1};
        w.its_engine.at(1).block(true);
        const auto takes_calls = [&] { return w.hands.takes_calls(); };
        int left = 3;
        for (int i = 0; i < 2; ++i) {
            all.add("caller " + std::to_string(i), [&] {
                w.call(0);
                all.pause(
                    "the end of its rest", [] { return false; }, rest);
                if (takes_calls()) all.fail("the list is open though nobody calls");
                w.call(0);
                if (!all.pause("an open list", takes_calls, all.now() + 100)) all.fail("the list stays closed");
                if (--left == 1) w.its_engine.at(1).block(false);
            });
        }
        all.add("who blocks", [&] {
            all.pause("an open list", takes_calls);
            w.call(1);
            --left;
        });
        bool over = false;
        all.add("the server", [&] { w.its_engine.serve(over, 1); });
        all.add("who destroys the client", [&] {
            all.pause("the callers", [&] { return left == 0; });
            over = true;
            w.hands.end_thread();
        });
        all.go();
    }
}

// It wakes half of the callers in a round. The replies arrive together, at each time at which that round can be the
// last.
TEST(a_thread_that_ends, wakes_all_whose_replies_it_has_read) {
    for (model::schedule::time replies_at = 198; replies_at < 218; ++replies_at) {
        model::schedule all{2, 15};
        model::set_running(&all);
        while (all.next()) {
            world w{1, 1};
            bool is_blocked = false;
            int left = 3;
            for (int i = left; i != 0; --i) {
                all.add("caller " + std::to_string(i), [&, i] {
                    if (i == 1) {
                        w.call(0);
                        all.pause("an open list", [&] { return w.hands.takes_calls(); });
                        // The thread then watches the connection itself, and ends since most calls had no company.
                        for (int n = 0; n < 30; ++n) w.call(0);
                        w.its_engine.at(0).block(true);
                        is_blocked = true;
                    }
                    all.pause("a server that waits", [&] { return is_blocked; });
                    w.call(0);
                    --left;
                });
            }
            bool over = false;
            all.add("the server", [&] { w.its_engine.serve(over, 0); });
            all.add("who destroys the client", [&] {
                all.pause(
                    "the time for the replies", [] { return false; }, replies_at);
                w.its_engine.at(0).block(false);
                all.pause("the callers", [&] { return left == 0; });
                over = true;
                w.hands.end_thread();
            });
            all.go();
        }
    }
}

}  // namespace
}  // namespace valkeyxx::clients
