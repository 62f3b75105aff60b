// What docs/threads.md says of ends: whatever is closed or destroyed, and when, each call ends once and none
// later.
#include <gtest/gtest.h>

#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/bind_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"
#include "support/latch.hpp"
#include "support/program.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/network.hpp"
#include "testing/system/socket.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::ends_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;
using text = std::optional<std::string>;

config settings() {
    config c{.seeds = {{"127.0.0.1", server().port()}}};
    c.command_timeout = stretched(10s);
    return c;
}

/// An io_context of the user's, run by threads of his.
class users_loop {
  public:
    explicit users_loop(int threads) {
        for (int i = 0; i < threads; ++i) threads_.emplace_back([this] { context.run(); });
    }
    ~users_loop() { finish(); }
    void finish() {
        busy_.reset();
        for (std::thread& t : std::exchange(threads_, {})) t.join();
    }
    asio::io_context context;

  private:
    asio::executor_work_guard<asio::io_context::executor_type> busy_{context.get_executor()};
    std::vector<std::thread> threads_;
};

/// Publishes to "news" without end.
class publisher {
  public:
    publisher()
        : thread_{[this] {
              client to{settings()};
              pipeline batch;
              for (int i = 0; i < 50; ++i) batch.add(publish("news", "hello"));
              while (!over_) to.execute(batch).throw_first_error();
          }} {}
    ~publisher() {
        over_ = true;
        thread_.join();
    }

  private:
    std::atomic<bool> over_ = false;
    std::thread thread_;
};

/// Moves what follows to another moment of what goes on beside it. Not asleep, which takes longer than that.
void let_pass(std::chrono::microseconds time) {
    const auto end = std::chrono::steady_clock::now() + time;
    while (std::chrono::steady_clock::now() < end) continue;
}

class an_asynchronous_client : public ::testing::TestWithParam<bool> {
  protected:
    std::unique_ptr<async_client> made() {
        if (!GetParam()) return std::make_unique<async_client>(settings());
        if (!loop_) loop_.emplace(2);
        return std::make_unique<async_client>(loop_->context, settings());
    }
    std::optional<users_loop> loop_;
};

INSTANTIATE_TEST_SUITE_P(loops, an_asynchronous_client, ::testing::Bool(),
                         [](const auto& p) { return p.param ? "of_the_user" : "of_its_own"; });

TEST_P(an_asynchronous_client, that_goes_ends_what_its_subscriber_waits_for) {
    const publisher somebody;
    for (int round = 0; round < 100; ++round) {
        auto going = made();
        auto feed = going->subscriber();
        feed.subscribe("news");
        std::atomic<int> taken = 0;
        std::thread consumer{[&] {
            for (;;) {
                auto told = std::make_shared<std::promise<bool>>();
                auto more = told->get_future();
                feed.next([told](const result<message>& m) { told->set_value(m.has_value()); });
                if (more.wait_for(stretched(10s)) != std::future_status::ready) {
                    ADD_FAILURE() << "round " << round << ": next() does not call back";
                    std::abort();  // the thread could never be joined
                }
                if (!more.get()) return;
                ++taken;
            }
        }};
        while (taken < 3) std::this_thread::yield();
        let_pass(std::chrono::microseconds{round * 37 % 100});
        going.reset();
        consumer.join();
    }
}

TEST_P(an_asynchronous_client, calls_nobody_when_its_end_has_returned) {
    for (const bool destroyed : {false, true}) {
        auto going = made();
        std::atomic<int> called = 0;
        for (int i = 0; i < 200; ++i) {
            going->execute(get("k"), [&](const result<text>&) {
                std::this_thread::yield();
                ++called;
            });
        }
        while (called < 10) std::this_thread::yield();
        if (destroyed) {
            going.reset();
        } else {
            going->close();
        }
        EXPECT_EQ(called, 200) << (destroyed ? "destroyed" : "closed");
    }
}

TEST_P(an_asynchronous_client, may_be_closed_by_several_callbacks_at_once) {
    const auto going = made();
    constexpr int count = 50;
    std::atomic<int> called = 0;
    std::promise<void> all;
    for (int i = 0; i < count; ++i) {
        going->execute(get("k"), [&](const result<text>&) {
            going->close();
            if (++called == count) all.set_value();
        });
    }
    EXPECT_EQ(all.get_future().wait_for(stretched(10s)), std::future_status::ready);
}

// If each waited for the other one, neither would ever end.
TEST_P(an_asynchronous_client, may_be_closed_by_a_callback_of_another_client_which_it_closes) {
    const std::array both{made(), made()};
    latch within{2};
    std::vector<std::future<void>> ended;
    for (const auto& each : both) {
        const auto done = std::make_shared<std::promise<void>>();
        ended.push_back(done->get_future());
        each->execute(get("k"), [&, done](const result<text>&) {
            within.arrive_and_wait();
            for (const auto& c : both) c->close();
            done->set_value();
        });
    }
    for (auto& e : ended) {
        if (e.wait_for(stretched(10s)) == std::future_status::ready) continue;
        ADD_FAILURE() << "the callbacks wait for each other";
        std::abort();  // their threads could never be joined
    }
}

TEST_P(an_asynchronous_client, that_has_gone_leaves_subscribers_that_say_so) {
    auto gone = made();
    auto feed = gone->subscriber();
    auto other = gone->subscriber();
    gone.reset();
    if (loop_) {  // the user's may have gone as well
        loop_->finish();
        loop_.reset();
    }
    const auto here = std::this_thread::get_id();
    int called = 0;
    const auto ended = [&](const auto& r) {
        EXPECT_EQ(r.error(), errc::client_closed);
        EXPECT_EQ(std::this_thread::get_id(), here);
        ++called;
    };
    feed.next(ended);
    EXPECT_EQ(called, 1);
    feed.ready(ended);
    EXPECT_EQ(called, 2);
    // One that asks again and again does so in a row, not within itself.
    int times = 0;
    std::function<void()> again = [&] {
        feed.next([&](const result<message>&) {
            if (++times < 100'000) again();
        });
    };
    again();
    EXPECT_EQ(times, 100'000);
    std::string last;
    other.listen([&](message& m) { last += to_string(m.what); });
    EXPECT_EQ(last, "ended");
    EXPECT_EQ(thrown_by([&] { return feed.try_next(); }), errc::client_closed);
    EXPECT_FALSE(feed.subscribed());
}

TEST_P(an_asynchronous_client, never_runs_an_asio_handler_within_the_call) {
    auto going = made();
    auto feed = going->subscriber();
    asio::io_context here;
    bool within = false;
    int begun = 0;
    int called = 0;
    const auto handler = [&] {
        ++begun;
        return asio::bind_executor(here, [&](const std::exception_ptr&, const auto&...) {
            EXPECT_FALSE(within);
            ++called;
        });
    };
    for (const bool there : {true, false}) {
        if (!there) going.reset();
        asio::post(here, [&] {
            within = true;
            if (there) going->execute(get("k"), handler());
            feed.next(handler());
            feed.ready(handler());
            within = false;
            if (there) going->close();
        });
        const stopwatch since;
        while ((begun == 0 || called < begun) && since.elapsed() < stretched(10s)) here.run_one_for(1s);
        here.restart();
        here.poll();
        EXPECT_EQ(called, there ? 3 : 5);
    }
}

TEST(a_session_that_ends, leaves_callbacks_to_the_loop) {
    asio::io_context loop;
    async_client c{loop, settings()};
    const std::vector<std::string> none;
    bool called = false;
    c.execute(del(none), [&](const result<std::int64_t>& r) { called = r.has_value(); });  // needs no server
    { const async_session brief = c.new_session(); }
    EXPECT_FALSE(called) << "the thread that ends a session may hold a mutex that the callback needs";
    loop.poll();
    EXPECT_TRUE(called);
}

/// A scan of three members, one of which was taken. The others are there, so that the next call needs no server.
struct a_scan_in_the_middle_of_a_page : ::testing::Test {
    using member = std::optional<std::string>;

    a_scan_in_the_middle_of_a_page() {
        client{settings()}.execute(sadd("members", {"1", "2", "3"}));
        members.emplace(sscan(*c, "members"));
        bool taken = false;
        members->next([&](const result<member>& m) { taken = m && *m; });
        poll_until("the first member", [&] {
            loop.restart();
            loop.run_for(1ms);
            return taken;
        });
    }

    asio::io_context loop;
    std::optional<async_client> c{std::in_place, loop, settings()};
    std::optional<async_member_scan<std::string>> members;
};

TEST_F(a_scan_in_the_middle_of_a_page, calls_back_before_the_end_of_its_client_returns) {
    int called = 0;
    members->next([&](const result<member>&) { ++called; });
    EXPECT_EQ(called, 0);
    members.reset();
    c.reset();
    EXPECT_EQ(called, 1);
    loop.restart();
    loop.poll();
    EXPECT_EQ(called, 1);
}

TEST_F(a_scan_in_the_middle_of_a_page, is_not_nested_if_callbacks_continue_it_after_the_end) {
    int times = 0;
    bool within = false;
    std::function<void()> again = [&] {
        members->next([&](const result<member>&) {
            EXPECT_FALSE(within);
            within = true;
            if (++times < 1000) again();
            within = false;
        });
    };
    again();
    c->close();
    loop.restart();
    loop.poll();
    EXPECT_EQ(times, 1000);
}

TEST_F(a_scan_in_the_middle_of_a_page, refuses_a_second_call_when_that_has_returned) {
    bool within = false;
    std::vector<errc> refused;
    asio::post(loop, [&] {
        within = true;
        members->next([](const result<member>& m) { EXPECT_TRUE(m); });
        members->next([&](const result<member>& m) {
            EXPECT_FALSE(within);
            refused.push_back(m.error().which());
        });
        members->try_next(asio::bind_executor(loop, [&](const result<member>& m) {
            EXPECT_FALSE(within);
            refused.push_back(m.error().which());
        }));
        within = false;
    });
    loop.restart();
    loop.poll();
    EXPECT_EQ(refused, (std::vector{errc::invalid_argument, errc::invalid_argument}));
}

TEST(a_client_with_a_thread, leaves_its_loop_to_the_handlers_of_its_subscribers) {
    std::optional<async_client> gone{settings()};
    auto feed = std::make_optional(gone->subscriber());
    auto waiting = feed->next(asio::use_future);
    gone.reset();
    EXPECT_TRUE(brings(std::move(waiting), errc::client_closed));
    EXPECT_TRUE(brings(feed->next(asio::use_future), errc::client_closed));
    auto last = feed->ready(asio::use_future);
    feed.reset();
    EXPECT_TRUE(brings(std::move(last), errc::client_closed));
}

TEST(a_client_with_a_thread, runs_what_was_posted_to_it_and_waits_for_no_timer) {
    const auto time = stretched(20s);
    std::optional<async_client> gone{settings()};
    auto feed = std::make_optional(gone->subscriber());
    std::atomic<int> rung = 0;
    {
        const auto timer = std::make_shared<asio::steady_timer>(gone->context(), time);
        timer->async_wait([timer, &rung](const auto& /*ec*/) { ++rung; });
    }
    std::atomic<bool> posted = false;
    asio::post(gone->context(), [&] { posted = true; });
    const stopwatch since;
    gone.reset();
    EXPECT_TRUE(posted);
    feed.reset();  // it shares the loop
    EXPECT_LT(since.elapsed(), time / 2);
    EXPECT_EQ(rung, 0);
}

TEST(a_client_with_a_thread, leaves_signals_to_the_program) {
    async_client c{settings()};
    std::promise<sigset_t> found;
    c.execute(get("k"), [&](const result<text>&) {
        sigset_t blocked;
        pthread_sigmask(SIG_BLOCK, nullptr, &blocked);
        found.set_value(blocked);
    });
    const sigset_t blocked = found.get_future().get();
    for (const int s : {SIGINT, SIGTERM, SIGHUP, SIGUSR1, SIGCHLD, SIGALRM, SIGPIPE, SIGABRT, SIGRTMIN}) {
        EXPECT_TRUE(sigismember(&blocked, s)) << s;
    }
    for (const int s : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS}) EXPECT_FALSE(sigismember(&blocked, s)) << s;
    sigset_t here;
    pthread_sigmask(SIG_BLOCK, nullptr, &here);
    EXPECT_FALSE(sigismember(&here, SIGTERM));
}

// Messages that have come and are not taken when the client goes: each goes to one of the threads that ask for it.
TEST(a_subscriber_whose_client_has_gone, still_gives_each_message_once) {
    constexpr int count = 5000;
    constexpr int takers = 4;
    for (int round = 0; round < 5; ++round) {
        std::optional<async_client> gone{settings()};
        auto feed = gone->subscriber({.events = false});
        feed.subscribe("c");
        feed.ready(asio::use_future).get();
        client sending{settings()};
        pipeline batch;
        for (int i = 0; i < count; ++i) batch.add(publish("c", std::to_string(i)));
        sending.execute(batch).throw_first_error();
        poll_until("the messages", [&] { return feed.statistics().queued == count; });
        std::vector<std::atomic<int>> seen(count);
        latch begin{takers + 1};
        std::vector<std::thread> all;
        for (int i = 0; i < takers; ++i) {
            all.emplace_back([&] {
                begin.arrive_and_wait();
                try {
                    while (const auto m = feed.try_next()) ++seen.at(std::stoul(m->payload));
                } catch (const exception& e) {
                    EXPECT_EQ(e.error(), errc::client_closed);
                }
            });
        }
        begin.arrive_and_wait();
        gone.reset();
        for (std::thread& t : all) t.join();
        EXPECT_TRUE(std::all_of(seen.begin(), seen.end(), [](const auto& times) { return times == 1; }));
    }
}

TEST(a_synchronous_client, that_goes_wakes_who_waits_for_messages) {
    for (int round = 0; round < 100; ++round) {
        std::optional<client> gone{settings()};
        auto feed = gone->subscriber();
        auto other = gone->subscriber();
        feed.subscribe("c");
        std::vector<std::future<void>> waiting;
        for (auto* from : {&feed, &feed, &other}) {
            waiting.push_back(std::async(std::launch::async, [from] {
                for (;;) from->next();
            }));
        }
        let_pass(std::chrono::microseconds{round * 7 % 100});
        gone.reset();
        for (auto& w : waiting) EXPECT_EQ(thrown_by([&] { w.get(); }), errc::client_closed);
    }
}

TEST(a_synchronous_subscriber, that_goes_wakes_who_waits_for_its_messages) {
    for (int round = 0; round < 20; ++round) {
        client c{settings()};
        auto going = std::make_optional(c.subscriber({.events = false}));
        const std::string channel = "going:" + std::to_string(round);
        going->subscribe(channel);
        subscriber* const from = &*going;
        auto waiting = std::async(std::launch::async, [from] { return thrown_by([from] { return from->next(); }); });
        // Only a thread that is in next() brings it to the server.
        poll_until("the subscription", [&] {
            return server().admin().call({"PUBSUB", "NUMSUB", channel}).items.at(1).text == "1";
        });
        going.reset();
        EXPECT_EQ(waiting.get(), errc::client_closed);
    }
}

TEST(a_synchronous_subscriber, that_goes_wakes_who_waits_for_a_confirmation) {
    std::atomic<bool> asked = false;
    fake_server never_confirms{[&](const auto& words) -> answer {
        if (is_command(words, "SUBSCRIBE")) asked = true;
        return answer_greeting(words).value_or(answer::silence());
    }};
    client c{config{.seeds = {{"127.0.0.1", never_confirms.port()}}}};
    auto going = std::make_optional(c.subscriber());
    going->subscribe("c");
    subscriber* const from = &*going;
    auto waiting = std::async(std::launch::async, [from] { return from->ready(60s).error().which(); });
    poll_until("the subscription", [&] { return asked.load(); });
    going.reset();
    EXPECT_EQ(waiting.get(), errc::client_closed);
}

TEST(a_synchronous_subscriber, that_is_closed_waits_for_its_handler) {
    client c{settings()};
    subscriber feed = c.subscriber({.events = false});
    latch begun{1};
    latch may_end{1};
    std::atomic<bool> ended = false;
    feed.subscribe("handled", [&](message&) {
        begun.count_down();
        may_end.wait();
        ended = true;
    });
    ASSERT_TRUE(feed.ready(stretched(10s)));
    client{settings()}.execute(publish("handled", "1"));
    auto taking = std::async(std::launch::async, [&] { return thrown_by([&] { return feed.next(); }); });
    begun.wait();
    auto closing = std::async(std::launch::async, [&] {
        feed.close();
        return ended.load();
    });
    EXPECT_EQ(closing.wait_for(50ms), std::future_status::timeout);
    may_end.count_down();
    EXPECT_TRUE(closing.get());
    EXPECT_EQ(taking.get(), errc::client_closed);
}

// If each waited for the other one, neither would ever end.
TEST(a_synchronous_subscriber, can_be_closed_by_handlers_of_several_threads) {
    client c{settings()};
    std::array feeds{c.subscriber({.events = false}), c.subscriber({.events = false})};
    latch both{2};
    for (subscriber& feed : feeds) {
        feed.subscribe("end", [&](message&) {
            both.arrive_and_wait();
            for (subscriber& each : feeds) each.close();
        });
        ASSERT_TRUE(feed.ready(stretched(10s)));
    }
    client{settings()}.execute(publish("end", "1"));
    std::vector<std::future<std::optional<errc>>> taking;
    for (subscriber& feed : feeds) {
        taking.push_back(
            std::async(std::launch::async, [&feed] { return thrown_by([&feed] { return feed.next(); }); }));
    }
    for (auto& t : taking) EXPECT_EQ(t.get(), errc::client_closed);
}

TEST(a_synchronous_subscriber, can_be_destroyed_by_its_handler) {
    client c{settings()};
    auto feed = std::make_optional(c.subscriber({.events = false}));
    feed->subscribe("last", [&](message&) { feed.reset(); });
    ASSERT_TRUE(feed->ready(stretched(10s)));
    client{settings()}.execute(publish("last", "1"));
    EXPECT_EQ(thrown_by([&] { return feed->next(); }), errc::client_closed);
    EXPECT_FALSE(feed);
}

TEST(a_synchronous_subscriber, that_is_closed_after_its_client_calls_no_handler) {
    auto gone = std::make_optional<client>(settings());
    subscriber feed = gone->subscriber({.events = false});
    int called = 0;
    feed.subscribe("late", [&](message&) { ++called; });
    ASSERT_TRUE(feed.ready(stretched(10s)));
    client{settings()}.execute(publish("late", "1"));
    poll_until("the message to wait", [&] { return feed.ping() && feed.statistics().queued == 1U; });
    gone.reset();
    feed.close();
    EXPECT_EQ(thrown_by([&] { return feed.try_next(); }), errc::client_closed);
    EXPECT_EQ(called, 0);
}

// This program once more, up to its end: what it says comes from the destructor of its client.
TEST(the_end_of_the_program, closes_clients_of_static_storage) {
    if (std::getenv("VALKEYXX_TEST_CHILD") == nullptr) {  // NOLINT(concurrency-mt-unsafe): nothing sets a variable
        const std::string program = std::filesystem::read_symlink("/proc/self/exe");
        const auto ended = run_program({program, "--gtest_filter=the_end_of_the_program.*"}, stdout_is::pipe,
                                       {"VALKEYXX_TEST_CHILD=1"});
        EXPECT_EQ(ended.exit_code, 0) << ended;
        EXPECT_TRUE(ended.out.ends_with("ended: the client was closed\n")) << ended;
        return;
    }
    const std::uint16_t port = next_port();
    static const unique_fd silent = listen_on("127.0.0.1", port);
    static async_client c{config{.seeds = {{"127.0.0.1", port}}}};
    c.execute(get("k"), [](const result<text>& r) {
        const std::string said =
            r.error() == errc::client_closed ? "ended: the client was closed\n" : "ended otherwise\n";
        EXPECT_EQ(::write(STDOUT_FILENO, said.data(), said.size()), static_cast<ssize_t>(said.size()));
    });
}

TEST(a_synchronous_client, goes_on_when_a_signal_has_interrupted_it) {
    struct sigaction before {};
    struct sigaction counting {};
    static std::atomic<int> heard;
    counting.sa_handler = [](int) { ++heard; };  // without SA_RESTART
    ASSERT_EQ(sigaction(SIGUSR1, &counting, &before), 0);
    client c{settings()};
    std::atomic<bool> over = false;
    std::thread waiting{[&] {
        const auto popped = c.try_execute(blpop({"nothing"}, 300ms));
        EXPECT_TRUE(popped && !*popped);
        over = true;
    }};
    while (!over) {
        pthread_kill(waiting.native_handle(), SIGUSR1);
        std::this_thread::yield();
    }
    waiting.join();
    EXPECT_GT(heard, 0);
    sigaction(SIGUSR1, &before, nullptr);
}

TEST(a_synchronous_client, that_is_closed_ends_its_calls_at_once) {
    client c{settings()};
    std::vector<std::future<errc>> waiting;
    for (const std::string list : {"l1", "l2", "l3"}) {
        waiting.push_back(
            std::async(std::launch::async, [&c, list] { return c.try_execute(blpop({list}, 0s)).error().which(); }));
    }
    wait_for_blocked(server(), 3);
    const stopwatch since;
    c.close();
    for (auto& w : waiting) EXPECT_EQ(w.get(), errc::client_closed);
    EXPECT_LT(since.elapsed(), stretched(10s));
}

TEST(a_synchronous_client, that_is_closed_ends_the_wait_for_a_lock_at_once) {
    client other{settings()};
    lock theirs{other, "locked"};
    ASSERT_TRUE(theirs.try_acquire());
    client c{settings()};
    auto waiting = std::async(std::launch::async, [&c] {
        lock ours{c, "locked", {.retry_every = stretched(20s)}};
        return thrown_by([&ours] { return ours.acquire(stretched(60s)); });
    });
    poll_until("the first attempt to have failed", [&c] {
        const stats now = c.statistics();
        return now.commands == 1 && now.under_way == 0;
    });
    const stopwatch since;
    c.close();
    EXPECT_EQ(waiting.get(), errc::client_closed);
    EXPECT_LT(since.elapsed(), stretched(10s));
}

}  // namespace
}  // namespace valkeyxx::testing::ends_test
