// What becomes of exceptions that the user's own functions throw: the table of docs/threads.md.
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/processes/in_child.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/log.hpp>

namespace valkeyxx::testing::exceptions_test {

namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct mine final : std::runtime_error {
    mine() : std::runtime_error{"mine"} {}
};

struct never_read {};
struct never_accepted {};

}  // namespace
}  // namespace valkeyxx::testing::exceptions_test

template <>
struct valkeyxx::reply_to<valkeyxx::testing::exceptions_test::never_read> {
    static result<valkeyxx::testing::exceptions_test::never_read> from(reply_view /*reply*/) {
        throw valkeyxx::testing::exceptions_test::mine{};
    }
};
template <>
struct valkeyxx::reply_to<valkeyxx::testing::exceptions_test::never_accepted> {
    static result<valkeyxx::testing::exceptions_test::never_accepted> from(reply_view /*reply*/) {
        return error{errc::unexpected_reply, "not accepted"};
    }
};

namespace valkeyxx::testing::exceptions_test {

namespace {

struct servers {
    valkey_server one{};
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = 5s}};
    void wait() {
        one.wait();
        nodes.wait();
    }
};

const auto registered = use_world<servers>();

config settings() {
    config c{.seeds = {{"127.0.0.1", world<servers>().one.port()}}};
    c.command_timeout = stretched(5s);
    return c;
}

TEST(exceptions, of_a_visit_come_out_of_it) {
    client c{settings()};
    for (int i = 0; i < 3; ++i) {
        EXPECT_THROW(static_cast<void>(c.visit(ping(), [](reply_view) { throw mine{}; })), mine);
        EXPECT_EQ(c.execute(echo("x")), "x");
    }
    EXPECT_EQ(c.statistics().connects, 1U) << "the connection is as good as before";
}

TEST(exceptions, of_a_decoder_are_errors_of_its_command) {
    client c{settings()};
    const auto read = c.try_execute(raw<never_read>("PING"));
    ASSERT_FALSE(read);
    EXPECT_EQ(read.error().which(), errc::unexpected_reply);
    EXPECT_EQ(read.error().executed(), executed::yes);
    EXPECT_EQ(read.error().command(), "PING");
    EXPECT_EQ(read.error().node(), settings().seeds[0].text());
    EXPECT_EQ(read.error().attempts(), 1);
    EXPECT_EQ(c.execute(echo("x")), "x");

    const auto [text, unread] = c.try_execute(echo("x"), raw<never_read>("PING"));
    EXPECT_TRUE(text);
    ASSERT_FALSE(unread);
    EXPECT_EQ(unread.error().which(), errc::unexpected_reply);
    EXPECT_EQ(unread.error().executed(), executed::yes);
    EXPECT_EQ(unread.error().position(), 1U);
}

TEST(decoders, errors_say_that_the_command_has_run) {
    client c{settings()};
    const auto refused = raw<never_accepted>("PING");
    const auto check = [](const auto& r) {
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error().text(), "not accepted");
        EXPECT_EQ(r.error().executed(), executed::yes);
    };
    check(c.try_execute(refused));
    check(std::get<1>(c.try_execute(echo("x"), refused)));
    for (const auto& each : c.execute_each(refused, on_all_nodes())) check(each.reply);
}

TEST(exceptions, of_a_stream_come_out_of_it) {
    client c{settings()};
    const std::vector<command<std::string>> all(10, echo("x"));
    EXPECT_THROW(execute_stream(c, all, [](std::size_t, const result<std::string>&) { throw mine{}; }), mine);
    EXPECT_THROW(execute_stream(
                     c, []() -> std::optional<command<std::string>> { throw mine{}; },
                     [](std::size_t, const result<std::string>&) {}),
                 mine);
    EXPECT_EQ(c.execute(echo("x")), "x");
}

// Runs the loop until `done(n)`, n being how many exceptions have come out of it.
void run_until(asio::io_context& loop, const std::function<bool(int)>& done) {
    int thrown = 0;
    poll_until("the loop to do it", [&] {
        try {
            loop.run_for(1ms);
        } catch (const mine&) {
            ++thrown;
        }
        loop.restart();
        return done(thrown);
    });
}

TEST(exceptions, of_callbacks_come_out_of_the_loop) {
    asio::io_context loop;
    async_client c{loop, settings()};
    int told = 0;
    const auto then_throw = [&](const auto& /*outcome*/) {
        ++told;
        throw mine{};
    };
    c.execute(echo("x"), then_throw);
    c.execute(echo("x"), [&](const result<std::string>&) { ++told; });
    pipeline batch;
    batch.add(echo("x"));
    c.execute(batch, [&](const pipeline_result& all) { then_throw(all); });
    transaction t;
    t.add(ping());
    c.execute(t, then_throw);
    c.execute_each(ping(), on_all_nodes(), then_throw);
    run_until(loop, [&](int thrown) { return told == 5 && thrown == 4; });
    c.execute(echo("x"), [&](const result<std::string>& r) { told = r ? 0 : -1; });
    run_until(loop, [&](int thrown) {
        EXPECT_EQ(thrown, 0);
        return told <= 0;
    });
    EXPECT_EQ(told, 0) << "the client works as before";
}

TEST(exceptions, of_a_subscriber_come_out_of_the_loop_and_others_are_told) {
    asio::io_context loop;
    async_client c{loop, settings()};
    auto news = c.subscriber({.events = false});
    news.subscribe("news");
    std::vector<std::string> heard;
    news.listen([&](const message& m) {
        heard.push_back(m.payload);
        throw mine{};
    });
    bool ready = false;
    news.ready([&](const result<void>& r) { ready = r.has_value(); });
    run_until(loop, [&](int /*thrown*/) { return ready; });
    c.execute(publish("news", "1"), [](const result<std::int64_t>&) {});
    c.execute(publish("news", "2"), [](const result<std::int64_t>&) {});
    run_until(loop, [&](int thrown) { return heard.size() == 2 && thrown == 2; });
    EXPECT_EQ(heard, (std::vector<std::string>{"1", "2"}));
}

TEST(exceptions, of_callbacks_that_wait_for_a_subscriber_come_out_of_the_loop) {
    asio::io_context loop;
    async_client c{loop, settings()};
    auto news = c.subscriber({.events = false});
    news.subscribe("news");
    auto all = c.command_monitor(on_all_nodes(), {.events = false});
    int told = 0;
    const auto then_throw = [&](const auto& outcome) {
        EXPECT_TRUE(outcome.has_value());
        ++told;
        throw mine{};
    };
    news.ready(then_throw);
    all.ready(then_throw);
    run_until(loop, [&](int thrown) { return told == 2 && thrown == 2; });
    news.ping(then_throw);
    news.next(then_throw);
    news.next([&](const result<message>& m) { told += m ? 10 : 0; });
    all.next(then_throw);
    for (const char* text : {"1", "2"}) c.execute(publish("news", text), [](const result<std::int64_t>&) {});
    run_until(loop, [&](int thrown) { return told == 15 && thrown == 3; });
}

TEST(exceptions, of_callbacks_that_have_destroyed_the_client_come_out_of_the_loop) {
    asio::io_context loop;
    for (const bool of_a_subscriber : {false, true}) {
        std::optional<async_client> c{std::in_place, loop, settings()};
        auto news = c->subscriber({.events = false});
        const auto destroy_and_throw = [&](const auto& /*outcome*/) {
            c.reset();
            throw mine{};
        };
        if (of_a_subscriber) {
            news.subscribe("news");
            news.ready(destroy_and_throw);
        } else {
            c->execute(echo("x"), destroy_and_throw);
        }
        run_until(loop, [&](int thrown) { return thrown == 1; });
        EXPECT_FALSE(c);
    }
}

TEST(exceptions, of_a_callback_that_runs_beside_the_destructor_come_out_of_the_loop) {
    asio::io_context loop;
    std::optional<async_client> c{std::in_place, loop, settings()};
    std::promise<void> begun;
    std::promise<void> ending;
    c->execute(blpop({"nothing"}, 0s), [&](const auto& /*outcome*/) { ending.set_value(); });  // by the destructor
    c->execute(echo("x"), [&](const auto& /*outcome*/) {
        begun.set_value();
        ending.get_future().wait();
        throw mine{};
    });
    auto thrown = std::async(std::launch::async, [&] {
        try {
            loop.run();
        } catch (const mine&) {
            return true;
        }
        return false;
    });
    begun.get_future().wait();
    c.reset();
    EXPECT_TRUE(thrown.get());
}

TEST(exceptions, of_a_callback_on_the_clients_own_thread_end_the_program) {
    if (sanitized) GTEST_SKIP() << "a child that is ended so would be reported";
    const auto seen = in_child([] {
        std::set_terminate([] { ::_exit(42); });
        async_client c{settings()};
        c.execute(echo("x"), [](const result<std::string>&) { throw mine{}; });
        std::promise<void> never;
        never.get_future().wait_for(10s);
    });
    EXPECT_EQ(seen, " (exit 42)");
}

TEST(exceptions, of_a_callback_that_has_destroyed_a_client_with_a_thread_end_the_program) {
    if (sanitized) GTEST_SKIP() << "a child that is ended so would be reported";
    for (const bool closed : {false, true}) {  // then the callback runs on the thread that calls close()
        const auto seen = in_child([&] {
            std::set_terminate([] { ::_exit(42); });
            auto c = std::make_optional<async_client>(settings());
            std::promise<void> never;
            c->execute(blpop({"nothing"}, closed ? 0s : 1ms), [&](const auto& /*outcome*/) {
                c.reset();
                throw mine{};
            });
            if (closed) c->close();
            never.get_future().wait_for(10s);
        });
        EXPECT_EQ(seen, " (exit 42)") << closed;
    }
}

TEST(exceptions, of_a_handler_that_gets_the_end_when_the_loop_has_gone_end_the_program) {
    if (sanitized) GTEST_SKIP() << "a child that is ended so would be reported";
    const auto seen = in_child([] {
        std::set_terminate([] { ::_exit(42); });
        auto loop = std::make_optional<asio::io_context>();
        auto c = std::make_optional<async_client>(*loop, settings());
        async_subscriber news = c->subscriber();
        c.reset();
        loop.reset();
        news.listen([](const message&) { throw mine{}; });
    });
    EXPECT_EQ(seen, " (exit 42)");
}

class throwing_observer final : public observer {
  public:
    void attached(const monitor& /*client*/) override { throw mine{}; }
    void connected(const endpoint& /*node*/, int /*protocol*/) override { throw mine{}; }
    void disconnected(const endpoint& /*node*/, const error& /*why*/) override { throw mine{}; }
    void closed(const endpoint& /*node*/) override { throw mine{}; }
    [[nodiscard]] bool wants_commands() const override { return true; }
    void command_ended(const ended_command& /*what*/) override { throw mine{}; }
    void refresh_started() override { throw mine{}; }
    void topology_changed(const shard_map& /*now*/) override { throw mine{}; }
    void topology_replaced(const shard_map& /*before*/, const shard_map& /*now*/) override { throw mine{}; }
    void subscription_changed(const subscription_event& /*what*/) override { throw mine{}; }
};

TEST(exceptions, of_observers_are_counted_and_disturb_nobody) {
    auto c = config_for(world<servers>().nodes);
    c.watcher = std::make_shared<throwing_observer>();
    cluster waiting{c};
    async_cluster started{c};
    for (int i = 0; i < 20; ++i) {
        const auto key = std::to_string(i);
        waiting.execute(set(key, key));
        EXPECT_EQ(started.execute(get(key), asio::use_future).get(), key);
    }
    auto news = waiting.subscriber();
    news.subscribe("news");
    EXPECT_TRUE(news.ready(stretched(5s)));
    EXPECT_GT(waiting.statistics().exceptions, 20U);
    EXPECT_GT(started.statistics().exceptions, 20U);
}

TEST(exceptions, of_a_log_lose_the_record) {
    auto c = settings();
    int records = 0;
    c.watcher = std::make_shared<log_observer>(
        [&](const log_record&) {
            ++records;
            throw mine{};
        },
        log_options{.burst = 1});
    {
        client waiting{c};
        EXPECT_EQ(waiting.execute(echo("x")), "x");
        EXPECT_EQ(waiting.statistics().exceptions, static_cast<std::uint64_t>(records));
    }
    c.watcher.reset();
    EXPECT_GT(records, 0);
}

TEST(exceptions, of_address_remap_leave_the_address_as_it_is) {
    auto c = config_for(world<servers>().nodes);
    c.address_remap = [](const endpoint& /*at*/) -> endpoint { throw mine{}; };
    c.remap_seeds = true;
    cluster waiting{c};
    for (int i = 0; i < 20; ++i) waiting.execute(set(std::to_string(i), "v"));
    EXPECT_GT(waiting.statistics().exceptions, 0U);
}

}  // namespace
}  // namespace valkeyxx::testing::exceptions_test
