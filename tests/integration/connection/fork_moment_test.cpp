// A process may fork at any moment: while a thread holds the lock of a client, while commands wait, and under load.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/bind_executor.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/processes/fork_world.hpp"
#include "integration/fixtures/processes/in_child.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/credentials.hpp>
#include <valkeyxx/metrics.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::fork_moment_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

// Started before the first fork.
struct servers {
    valkey_server one;
    valkey_cluster nodes{{.shards = 2, .replicas = 1, .node_timeout = 5s}};
    void wait() {
        one.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

valkey_server& server() {
    return world<servers>().one;
}

config of_server() {
    config c = config_to(world<servers>().one.port());
    c.command_timeout = stretched(10s);
    return c;
}

TEST(a_forked_child, runs_asio_handlers_by_their_executor) {
    asio::io_context loop;
    async_client c{loop, of_server()};
    auto feed = c.subscriber();
    EXPECT_EQ(in_child([&] {
                  loop.notify_fork(asio::execution_context::fork_child);
                  bool within = false;
                  int called = 0;
                  const auto handler = [&](const std::exception_ptr& why, const auto&...) {
                      expect(!within, "a handler runs within the call that it was given to");
                      expect(why != nullptr, "a call was not refused");
                      ++called;
                  };
                  asio::post(loop, [&] {
                      within = true;
                      c.execute(get("k"), asio::bind_executor(loop.get_executor(), handler));
                      c.execute(dbsize(), on_all_primaries(), asio::bind_executor(loop.get_executor(), handler));
                      feed.next(asio::bind_executor(loop.get_executor(), handler));
                      feed.ready(asio::bind_executor(loop.get_executor(), handler));
                      within = false;
                  });
                  while (called < 4) loop.run_one();
                  std::string last;
                  feed.listen([&](const message& m) { last = m.payload; });
                  expect(last.find("made after fork()") != std::string::npos, "a listener is not told: " + last);
              }),
              "");
}

// A thread of the parent holds the client's lock, and is in the midst of a call, when the process forks.
TEST(a_forked_child, does_not_wait_for_a_lock_that_nobody_gives_back) {
    client c{of_server()};
    c.execute(set("k", "v"));
    std::promise<void> inside;
    std::promise<void> leave;
    std::thread other{[&] {
        c.visit(get("k"), [&](reply_view) {
             inside.set_value();
             leave.get_future().wait();
         }).value();
    }};
    inside.get_future().wait();
    EXPECT_EQ(in_child([&] {
                  expect_refused(c.try_execute(get("k")), "GET");
                  static_cast<void>(c.statistics());
                  c.close();
              }),
              "");
    leave.set_value();
    other.join();
    EXPECT_EQ(c.execute(get("k")), "v");
}

// It waits for room when the process forks: the child must not send it as well.
TEST(a_forked_child, does_not_start_what_waits_in_its_parent) {
    config c = with_usual_timers(of_server());
    c.max_in_flight = 1;
    c.when_full = full_policy::wait;
    client shared{c};
    shared.execute(set("waits", "0"));
    server().pause();
    std::thread first{[&] { shared.execute(get("waits")); }};
    poll_until("the first one to be under way", [&] { return shared.statistics().under_way == 1; });
    std::thread second{[&] { shared.execute(incr("waits")); }};
    poll_until("the second one to wait", [&] { return shared.statistics().waiting_for_room == 1; });
    const std::string complaint = in_child([&] {
        for (int i = 0; i < 3; ++i) expect_refused(shared.try_execute(get("waits")), "GET");
    });
    server().resume();
    first.join();
    second.join();
    EXPECT_EQ(complaint, "");
    EXPECT_EQ(shared.execute(get("waits")), "1");
}

// The thread that forks has a pipeline under way, as within execute_stream(), and most of it waits for room.
TEST(a_forked_child, ends_a_pipeline_of_its_parent) {
    config c = with_usual_timers(of_server());
    c.max_in_flight = 1;
    client shared{c};
    shared.execute(set("n", "0"));
    pipeline batch;
    for (int i = 0; i < 3; ++i) batch.add(incr("n"));
    pipeline_result done;
    detail::pipeline_sequence all;
    std::optional<detail::running_pipeline> running;
    server().pause();
    running.emplace(shared, batch, done, all);
    const std::size_t waiting = shared.statistics().waiting_for_room;
    const std::string complaint = in_child([&] {
        running.reset();
        for (std::size_t i = 0; i < batch.size(); ++i) {
            const auto outcome = done.get<std::int64_t>(i);
            expect(!outcome && outcome.error() == errc::after_fork, "a command was not refused");
            expect(outcome.error().may_have_run(), "the parent runs a command that the child may repeat");
        }
        expect(shared.statistics().waiting_for_room == 0, "there are commands that wait for room");
        expect(shared.statistics().under_way == 0, "there are commands under way");
    });
    server().resume();
    running.reset();
    EXPECT_EQ(waiting, 2U);
    EXPECT_EQ(complaint, "");
    EXPECT_EQ(shared.execute(get("n")), "3");
}

TEST(a_forked_child, does_not_wait_for_what_its_parent_has_begun) {
    asio::io_context loop;
    async_client c{loop, of_server()};
    bool over = false;
    c.execute(blpop({"nothing"}, 0s), [&](const auto&) { over = true; });
    loop.run_for(stretched(50ms));
    EXPECT_EQ(in_child([&] {
                  c.close();
                  expect(!over, "it has ended here");
              }),
              "");
    c.close();
    EXPECT_TRUE(over);
}

TEST(a_forked_child, does_not_ask_the_credential_source_of_its_parent) {
    int asked = 0;
    config settings = of_server();
    settings.connect_timeout = settings.command_timeout = stretched(60s);
    settings.credentials = std::make_shared<credential_source>([&](const endpoint&, const auto& answer) {
        ++asked;
        answer(credentials{});
    });
    asio::io_context loop;
    async_client c{loop, settings};
    c.execute(get("k"), [](const auto&) {});  // only to make it connect
    while (asked == 0) {                      // forks before each handler
        loop.notify_fork(asio::execution_context::fork_prepare);
        EXPECT_EQ(in_child([&] {
                      loop.notify_fork(asio::execution_context::fork_child);
                      loop.poll();
                      expect(asked == 0, "it has asked");
                  }),
                  "");
        loop.notify_fork(asio::execution_context::fork_parent);
        ASSERT_EQ(loop.run_one(), 1U);
    }
}

// Whoever forks with an io_context of his own may go on with it in the child, as Asio allows: the client's part of it
// must not read what the parent waits for.
TEST(a_forked_child, reads_no_replies_of_its_parent) {
    asio::io_context loop;
    async_client c{loop, with_usual_timers(of_server())};
    int right = 0;
    c.execute(set("k", "v"), [&](const result<bool>& r) { right += r ? 1 : 0; });
    while (right == 0) loop.run_one();
    right = 0;
    server().pause();
    for (int i = 0; i < 1000; ++i) {
        c.execute(get("k"), [&](const auto& r) { right += r && *r == "v" ? 1 : 0; });
    }
    while (loop.poll() != 0) {
    }
    loop.notify_fork(asio::execution_context::fork_prepare);
    EXPECT_EQ(
        in_child([&] {
            loop.notify_fork(asio::execution_context::fork_child);
            ::kill(server().pid(), SIGCONT);
            client own{of_server()};
            own.execute(get("k"));  // the server has answered all that came before
            loop.run_for(3 *
                         with_usual_timers(of_server()).suspect_after);  // until the check of the connection is overdue
            expect(right == 0, "it has read the parent's replies");
        }),
        "");
    loop.notify_fork(asio::execution_context::fork_parent);
    server().resume();
    const auto until = std::chrono::steady_clock::now() + stretched(10s);
    while (right < 1000 && std::chrono::steady_clock::now() < until) loop.run_one_for(100ms);
    EXPECT_EQ(right, 1000);
}

// Forked at any moment, with threads in the midst of everything.
TEST(a_process_under_load, forks_children_that_are_refused_and_notices_nothing) {
    if (!threads_may_allocate) GTEST_SKIP() << "children cannot allocate memory";
    cluster waiting{config_for(world<servers>().nodes)};
    async_cluster started{config_for(world<servers>().nodes)};
    config watched = of_server();
    watched.watcher = std::make_shared<metrics>();
    client single{watched};
    std::atomic<bool> stop = false;
    std::atomic<int> wrong = 0;
    std::atomic<int> right = 0;
    const auto user = [&](int who) {
        const std::string key = "user" + std::to_string(who);
        for (int i = 0; !stop; ++i) {
            const std::string value = std::to_string(i);
            const auto round = [&](auto& c) {
                c.execute(set(key, value));
                pipeline batch;
                const auto one = batch.add(get(key));
                const auto other = batch.add(get("{" + key + "}:none"));
                const auto done = c.execute(batch);
                ++(done[one].value() == value && !done[other].value() ? right : wrong);
            };
            if (who % 2 == 0) {
                round(waiting);
            } else {
                round(single);
            }
            started.execute(incr("{" + key + "}:n"), asio::use_future).get();
        }
    };
    std::vector<std::thread> users;
    for (int i = 0; i < 4; ++i) users.emplace_back(user, i);
    poll_until("the users to be at work", [&] { return right > 100; });
    std::string complaints;
    for (int i = 0; i < 50 && complaints.empty(); ++i) {
        const int before = right;
        complaints = in_child([&] {
            expect_refused(waiting.try_execute(get("k")), "a cluster");
            expect_refused(single.try_execute(get("k")), "a server");
            bool refused = false;
            started.execute(get("k"), [&](const auto& r) { refused = !r && r.error() == errc::after_fork; });
            expect(refused, "an async cluster has not refused");
            const auto destroyed = std::make_unique<cluster>(std::move(waiting));
            const auto gone = std::make_unique<async_cluster>(std::move(started));
            cluster own{config_for(world<servers>().nodes)};
            own.execute(set("of the child", "1"));
            expect(own.execute(get("of the child")) == "1", "its own client reads something else");
        });
        poll_until("the users to go on", [&] { return right > before; });
    }
    stop = true;
    for (std::thread& u : users) u.join();
    EXPECT_EQ(complaints, "");
    EXPECT_EQ(wrong, 0);
    EXPECT_EQ(waiting.statistics().disconnects + single.statistics().disconnects + started.statistics().disconnects,
              0U);
}

}  // namespace
}  // namespace valkeyxx::testing::fork_moment_test
