// Hosts with several addresses, names that lead elsewhere after a while, and names that nobody answers for.
#include <gtest/gtest.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <future>
#include <optional>
#include <string>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/private_hosts.hpp"
#include "support/sanitizer.hpp"
#include "support/thread_count.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"
#include "testing/servers/slot_requests.hpp"
#include "testing/system/socket.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::host_names_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct servers {
    valkey_server second{{.bind = "127.0.0.2"}};  // of a host with two addresses the system names this one last
    void wait() { second.wait(); }
};
const auto registered = use_world<servers>();

// On a thread of its own, which alone sees the names.
template <class Test>
void with_private_hosts(Test test) {
    bool done = false;
    std::thread alone{[&] {
        const private_hosts hosts;
        if (!hosts.possible()) return;
        test(hosts);
        done = true;
    }};
    alone.join();
    if (!done) GTEST_SKIP() << "this user may not mount a file over /etc/hosts";
}

/// An address that answers nothing to those who want to connect: its queue is full, and nobody takes from it.
class black_hole {
  public:
    black_hole(const std::string& host, std::uint16_t port) : listener_{listen_on(host, port)} {
        ::listen(listener_.get(), 0);
        for (auto& each : queue_) each = start_connect(host, port);
        poll_until("the queue to be full", [&] {
            const auto one_more = start_connect(host, port);
            pollfd ready{.fd = one_more.get(), .events = POLLOUT, .revents = 0};
            return ::poll(&ready, 1, 100) == 0;
        });
    }

  private:
    unique_fd listener_;
    std::array<unique_fd, 4> queue_;
};

TEST(addresses, one_that_swallows_everything_costs_a_share_and_only_once) {
    with_private_hosts([](const private_hosts& hosts) {
        valkey_server& second = world<servers>().second;
        const black_hole hole{"127.0.0.1", second.port()};
        hosts.set("127.0.0.1 two.test\n127.0.0.2 two.test\n");
        config settings = with_usual_timers(config_to(second.port(), "two.test"));
        settings.connect_timeout = stretched(4s);
        client waiting{settings};
        async_client started{settings};
        stopwatch clock;
        auto first = started.execute(set("k", "v"), asio::use_future);
        waiting.execute(set("k", "v"));
        first.get();
        EXPECT_GE(clock.elapsed(), settings.connect_timeout / 2 - 1ms);
        EXPECT_LT(clock.elapsed(), settings.connect_timeout);
        for (const bool async : {false, true}) {
            const auto run = [&](const auto& command) {
                return async ? started.execute(command, asio::use_future).get() : waiting.execute(command);
            };
            second.admin()({"CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes"});
            clock = {};
            EXPECT_EQ(run(get("k")), "v");
            EXPECT_LT(clock.elapsed(), settings.connect_timeout / 2) << "it begins with the one that worked";
            clock = {};
            EXPECT_FALSE(run(blpop({"none"}, 1ms)).has_value());
            EXPECT_LT(clock.elapsed(), settings.connect_timeout / 2) << "so do other connections to the node";
        }
    });
}

TEST(addresses, one_that_takes_connections_and_says_nothing_is_tried_last_from_then_on) {
    with_private_hosts([](const private_hosts& hosts) {
        hosts.set("127.0.0.1 two.test\n127.0.0.2 two.test\n");
        const auto port = world<servers>().second.port();
        const auto mute = listen_on("127.0.0.1", port);
        config settings = with_usual_timers(config_to(port, "two.test"));
        settings.connect_timeout = stretched(2s);
        client c{settings};
        const stopwatch clock;
        c.execute(set("k", "v"));
        EXPECT_GE(clock.elapsed(), settings.connect_timeout);
        EXPECT_LT(clock.elapsed(), 2 * settings.connect_timeout);
    });
}

TEST(addresses, one_that_leads_to_a_node_outside_of_the_cluster_is_left) {
    with_private_hosts([](const private_hosts& hosts) {
        const arguments as_node{"--cluster-enabled", "yes"};
        valkey_server outside{{.extra = as_node}};
        valkey_server member{{.extra = as_node, .port = outside.port(), .bind = "127.0.0.2"}};
        outside.wait();
        member.wait();
        member.admin()(slots_request("ADDSLOTS", 0, 16383));
        poll_until("the cluster to work", [&] {
            return member.admin()({"CLUSTER", "INFO"}).find("cluster_state:ok") != std::string::npos;
        });
        hosts.set("127.0.0.1 nodes.test\n127.0.0.2 nodes.test\n");
        const config settings = with_usual_timers(config_to(outside.port(), "nodes.test"));
        cluster waiting{settings};
        async_cluster started{settings};
        waiting.execute(set("k", "v"));
        EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
    });
}

TEST(addresses, one_that_leads_to_a_sentinel_without_the_service_is_left) {
    with_private_hosts([](const private_hosts& hosts) {
        valkey_server primary;
        valkey_server without{{.sentinel_config = "sentinel deny-scripts-reconfig yes\n"}};
        valkey_server watching{
            {.port = without.port(),
             .bind = "127.0.0.2",
             .sentinel_config = "sentinel monitor it 127.0.0.1 " + std::to_string(primary.port()) + " 1\n"}};
        for (valkey_server* const each : {&primary, &without, &watching}) each->wait();
        hosts.set("127.0.0.1 sentinels.test\n127.0.0.2 sentinels.test\n");
        config settings = with_usual_timers(config_to(without.port(), "sentinels.test"));
        settings.service = "it";
        client waiting{settings};
        async_client started{settings};
        poll_until("the other sentinel to be asked", [&] { return waiting.try_execute(set("k", "v")).has_value(); });
        poll_until("the same by an asynchronous client",
                   [&] { return started.try_execute(get("k"), asio::use_future).get().has_value(); });
    });
}

TEST(names, are_looked_up_again_for_each_connection) {
    with_private_hosts([](const private_hosts& hosts) {
        valkey_server old;
        valkey_server next{{.port = old.port(), .bind = "127.0.0.2"}};
        old.wait();
        next.wait();
        config c{.seeds = {{"moving.test", old.port()}}};
        c.command_timeout = stretched(5s);
        hosts.set("127.0.0.1 moving.test\n");
        client waiting{c};
        async_client started{c};
        waiting.execute(set("waiting", "old"));
        started.execute(set("started", "old"), asio::use_future).get();
        EXPECT_EQ(old.admin()({"DBSIZE"}), "2");
        // The name moves, as names of managed services do in a failover; then the old server goes.
        hosts.set("127.0.0.2 moving.test\n");
        waiting.execute(set("waiting", "old"));
        EXPECT_EQ(next.admin()({"DBSIZE"}), "0") << "a connection that stands is kept";
        old.kill9();
        waiting.execute(set("waiting", "next").repeatable());
        started.execute(set("started", "next").repeatable(), asio::use_future).get();
        EXPECT_EQ(next.admin()({"GET", "waiting"}), "next");
        EXPECT_EQ(next.admin()({"GET", "started"}), "next");
    });
}

TEST(names, stand_for_several_addresses_and_each_is_tried) {
    with_private_hosts([](const private_hosts& hosts) {
        valkey_server only{{.bind = "127.0.0.3"}};
        only.wait();
        config c{.seeds = {{"several.test", only.port()}}};
        c.command_timeout = stretched(5s);
        hosts.set("127.0.0.1 several.test\n127.0.0.2 several.test\n127.0.0.3 several.test\n");
        client waiting{c};
        async_client started{c};
        waiting.execute(set("k", "v"));
        EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
    });
}

TEST(names, that_are_unknown_at_first_are_asked_for_until_the_deadline) {
    with_private_hosts([](const private_hosts& hosts) {
        config c{.seeds = {{"late.test", server().port()}}};
        c.command_timeout = stretched(300ms);
        client waiting{c};
        const auto r = waiting.try_execute(get("k"));
        ASSERT_FALSE(r);
        EXPECT_NE(r.error().message().find("late.test"), std::string::npos) << r.error().message();
        hosts.set("127.0.0.1 late.test\n");
        c.command_timeout = stretched(5s);
        client later{c};
        later.execute(set("k", "v"));
        EXPECT_EQ(waiting.execute(get("k").within(stretched(20s))), "v");
    });
}

/// Gets questions, and answers none until it is told to: then that there is no such name.
class name_server {
  public:
    name_server() : fd_{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)} {
        sockaddr_in at{};
        at.sin_family = AF_INET;
        at.sin_port = htons(53);
        at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        bound_ = ::bind(fd_.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0;
    }
    [[nodiscard]] bool bound() const { return bound_; }

    void wait_for_question() const {
        poll_until("a question", [this] {
            pollfd ready{.fd = fd_.get(), .events = POLLIN, .revents = 0};
            return ::poll(&ready, 1, 0) == 1;
        });
    }
    /// Says so to all that have come, and come for a while.
    void know_nothing(const std::atomic<bool>& enough) const {
        while (!enough) {
            pollfd ready{.fd = fd_.get(), .events = POLLIN, .revents = 0};
            if (::poll(&ready, 1, 20) != 1) continue;
            std::array<char, 512> question;
            sockaddr_in from{};
            socklen_t size = sizeof from;
            const auto n =
                ::recvfrom(fd_.get(), question.data(), question.size(), 0, reinterpret_cast<sockaddr*>(&from), &size);
            if (n < 12) continue;
            question[2] = static_cast<char>(question[2] | 0x80);  // an answer
            question[3] = static_cast<char>(0x83);                // there is no such name
            ::sendto(fd_.get(), question.data(), static_cast<std::size_t>(n), 0,
                     reinterpret_cast<const sockaddr*>(&from), size);
        }
    }

  private:
    unique_fd fd_;
    bool bound_ = false;
};

/// Looks at the threads of the library, which block SIGTERM: they must not block the signals of a crash.
void expect_only_crashes_unblocked() {
    if (thread_sanitizer) return;  // it has a thread of its own, which blocks all signals
    int found = 0;
    for (const auto& thread : std::filesystem::directory_iterator{"/proc/self/task"}) {
        std::ifstream status{thread.path() / "status"};
        for (std::string word; status >> word;) {
            if (word != "SigBlk:") continue;
            std::uint64_t blocked = 0;
            status >> std::hex >> blocked;
            const auto blocks = [blocked](int signal) { return (blocked >> (signal - 1) & 1) != 0; };
            if (!blocks(SIGTERM)) break;
            ++found;
            for (const int s : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS}) EXPECT_FALSE(blocks(s)) << s;
            break;
        }
    }
    EXPECT_GT(found, 0);
}

TEST(names, that_nobody_answers_for_hold_up_neither_the_end_nor_other_names) {
    with_private_hosts([](const private_hosts& hosts) {
        const name_server silent;
        ASSERT_TRUE(silent.bound());
        ASSERT_TRUE(hosts.ask("127.0.0.1"));
        hosts.set("127.0.0.1 fine.test\n");
        const auto before = thread_count();
        config settings = with_usual_timers(config_to(server().port(), "hung.test"));
        settings.command_timeout = stretched(200ms);
        stopwatch clock;
        {
            client waiting{settings};
            const auto failed = waiting.try_execute(get("k"));
            ASSERT_FALSE(failed);
            EXPECT_EQ(failed.error(), errc::timed_out);
            silent.wait_for_question();
            expect_only_crashes_unblocked();

            config impatient = with_usual_timers(config_to(server().port(), "hung.test"));
            impatient.connect_timeout = 100ms;
            impatient.max_retries = 0;
            const auto unresolved = client{impatient}.try_execute(get("k"));
            ASSERT_FALSE(unresolved);
            EXPECT_EQ(unresolved.error().text(), "the host name was not resolved within 100 ms");

            config fine = with_usual_timers(config_to(server().port(), "fine.test"));
            client other{fine};
            EXPECT_EQ(other.execute(echo("x")), "x");
            async_client another{fine};
            EXPECT_EQ(another.execute(echo("y"), asio::use_future).get(), "y");
            clock = {};
        }
        EXPECT_LT(clock.elapsed(), stretched(4s)) << "the end of a synchronous client";

        std::future<result<std::optional<std::string>>> pending;
        {
            async_client started{settings};
            pending = started.try_execute(get("k"), asio::use_future);
            std::this_thread::yield();
            clock = {};
        }
        EXPECT_LT(clock.elapsed(), stretched(4s)) << "the end of an asynchronous client";
        EXPECT_FALSE(pending.get());

        // Its host has no other thread, and the loop is the user's: it runs until the command is over, and no longer.
        clock = {};
        {
            asio::io_context loop;
            async_client on_loop{loop, settings};
            std::optional<errc> end;
            on_loop.try_execute(get("k"), [&](const auto& r) {
                end = r.error().which();
                on_loop.close();
            });
            loop.run();
            EXPECT_EQ(end, errc::timed_out);
        }
        EXPECT_LT(clock.elapsed(), settings.command_timeout + stretched(2s));

        // The answer comes when all of them are gone, and a client that is there gets it, too.
        std::atomic<bool> enough = false;
        std::thread answering{[&] { silent.know_nothing(enough); }};
        settings.command_timeout = stretched(3s);
        client last{settings};
        const auto unknown = last.try_execute(get("k"));
        EXPECT_FALSE(unknown);
        EXPECT_NE(unknown.error().text().find("not found"), std::string::npos) << unknown.error().text();
        EXPECT_NO_THROW(poll_until("those who look up to be gone", [&] { return thread_count() <= before + 1; }));
        enough = true;
        answering.join();
    });
}

}  // namespace
}  // namespace valkeyxx::testing::host_names_test
