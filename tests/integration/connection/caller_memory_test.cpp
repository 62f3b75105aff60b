// Values that are sent from the caller's memory, and replies that are read into it.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <future>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/lent_memory.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/proxied_cluster.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/script.hpp>

namespace valkeyxx::testing::caller_memory_test {
namespace {

using namespace std::chrono_literals;
namespace asio = boost::asio;
namespace cmd = commands;

config patient(config c) {
    c.command_timeout = c.suspect_after = 120s;
    return c;
}

config to_server(const std::string& options = "") {
    return patient(parse_url("valkey://127.0.0.1:" + std::to_string(server().port()) + options).value());
}

template <class Test>
void with_both_clients(const config& settings, Test test) {
    client waiting{settings};
    test(waiting);
    async_client calling_back{settings};
    test(calling_back);
}

template <class Client>
void expect_round_trip(Client& c, const std::string& key, std::size_t size) {
    const std::string wanted = patterned_value(size);
    lent_memory from{wanted};
    lent_memory to{size + 2};
    EXPECT_TRUE(execute(c, cmd::set(key, borrowed{from.bytes()}, 1h)));
    from.take_back();
    EXPECT_EQ(execute(c, cmd::get(key).into(to.bytes())), size);
    EXPECT_TRUE(to.bytes() == wanted + std::string(2, '\0')) << size;
    to.take_back();
    EXPECT_GT(execute(c, raw<std::int64_t>("TTL", key)), 0);
}

TEST(caller_memory, has_values_of_any_size) {
    for (const char* const options : {"", "?protocol=2", "?cache=yes", "?repeat=exactly_once"}) {
        with_both_clients(to_server(options), [](auto& c) {
            for (const std::size_t size :
                 {0U, 1U, 16'384U, 16'385U, 33'783U, 33'784U, 65'536U, 81'920U, 300'000U, 9'000'000U})
                expect_round_trip(c, "sized", size);
        });
    }
}

TEST(caller_memory, that_is_too_small_gives_the_needed_size) {
    with_both_clients(to_server(), [](auto& c) {
        for (const std::size_t size : {1U, 1'000'000U}) {
            execute(c, cmd::set("long", patterned_value(size)));
            std::vector<std::byte> buffer(size - 1);
            const auto alone = try_execute(c, cmd::get("long").into(buffer));
            ASSERT_FALSE(alone);
            EXPECT_EQ(alone.error(), errc::unexpected_reply);
            EXPECT_EQ(alone.error().needed_size(), size);
            EXPECT_EQ(alone.error().command(), "GET");
            EXPECT_EQ(alone.error().executed(), executed::yes);
            EXPECT_EQ(try_execute(c, raw("GETEX", "long").into(buffer)).error().needed_size(), size);
            pipeline batch;
            const auto inside = batch.add(cmd::get("long").into(buffer));
            const pipeline_result done = execute(c, batch);
            ASSERT_FALSE(done.ok());
            EXPECT_EQ(done[inside].error().needed_size(), size);
        }
    });
}

TEST(caller_memory, is_refused_for_a_reply_that_cannot_be_read_again) {
    std::string buffer(8, '.');
    const script pop{"return redis.call('LPOP', KEYS[1])"};
    for (const command<value>& write :
         {cmd::getdel("k").as<value>(), cmd::lpop("k").as<value>(), cmd::spop("k").as<value>(), pop.call({"k"}),
          raw("getset", "k", "v"), raw("SET", "k", "v", "GET").repeatable(), raw("BLPOP", "k", 0),
          raw("JSON.ARRPOP", "k"), raw("FCALL", "pop", 0), raw("UNKNOWN.POP", "k")}) {
        EXPECT_THROW(static_cast<void>(write.into(buffer)), exception) << write.encoded().name();
    }
    client c{to_server()};
    c.execute(cmd::set("kept", "abc"));
    const script read{"return redis.call('GET', KEYS[1])"};
    for (const command<value>& harmless : {raw("GETEX", "kept", "EX", 1000), raw("ECHO", "abc")})
        EXPECT_EQ(c.execute(harmless.into(buffer)), 3U) << harmless.encoded().name();
    SKIP_WITHOUT("EVAL_RO");
    EXPECT_EQ(c.execute(read.call_ro({"kept"}).into(buffer)), 3U);
}

TEST(caller_memory, takes_only_strings) {
    std::string buffer(8, '.');
    with_both_clients(to_server(), [&](auto& c) {
        EXPECT_EQ(execute(c, cmd::get("missing").into(buffer)), std::nullopt);
        EXPECT_EQ(try_execute(c, raw("EXISTS", "a", "b", "c").into(buffer)).error(), errc::unexpected_reply);
        execute(c, cmd::hset("hash", "field", borrowed{buffer}));
        EXPECT_EQ(try_execute(c, cmd::get("hash").into(buffer)).error().server_code(), "WRONGTYPE");
    });
    client c{to_server()};
    EXPECT_THROW(static_cast<void>(c.execute_each(raw("PING").into(buffer), on_all_nodes())), exception);
    session own = c.new_session();
    own.execute(raw("MULTI"));
    EXPECT_EQ(own.try_execute(cmd::get("hash").into(buffer)).error(), errc::invalid_argument);
    EXPECT_EQ(buffer, "........");
}

// Appends to three keys, and reads each after each write.
template <class Batch, class Run>
void expect_batch(Run run) {
    const std::string piece = patterned_value(200'000);
    std::deque<std::string> buffers;
    std::vector<pipeline::handle<std::optional<std::size_t>>> sizes;
    Batch batch;
    for (std::size_t i = 0; i < 9; ++i) {
        const std::string key = "batch:" + std::to_string(i / 3);
        if (i % 3 == 0) batch.add(cmd::del(key));
        batch.add(raw<std::int64_t>("APPEND", key, borrowed{piece}));
        sizes.push_back(batch.add(cmd::get(key).into(buffers.emplace_back(((i % 3) + 1) * piece.size(), '.'))));
    }
    const pipeline_result done = run(batch);
    done.throw_first_error();
    const std::string all = piece + piece + piece;
    for (std::size_t i = 0; i < sizes.size(); ++i) {
        EXPECT_EQ(done[sizes[i]].value(), buffers[i].size());
        EXPECT_TRUE(all.starts_with(buffers[i])) << i;
    }
}

TEST(caller_memory, works_in_pipelines_and_transactions) {
    for (const char* const options : {"", "?repeat=exactly_once", "?max_bytes_in_flight=300000"}) {
        with_both_clients(to_server(options), [](auto& c) {
            expect_batch<pipeline>([&](const pipeline& batch) { return execute(c, batch); });
        });
    }
    client c{to_server()};
    expect_batch<transaction>([&](const transaction& batch) { return c.execute(batch); });
}

TEST(caller_memory, works_with_options_targets_and_sessions) {
    const std::string wanted = patterned_value(400'000);
    client c{to_server("?cache=yes")};
    async_client other{to_server("?cache=yes")};
    const auto expect_with = [&](auto write, auto read) {
        c.execute(cmd::del("with"));
        EXPECT_EQ(write(raw<std::int64_t>("APPEND", "with", borrowed{wanted})), wanted.size());
        for (int i = 0; i < 3; ++i) {
            std::string buffer(wanted.size(), '.');
            EXPECT_EQ(read(cmd::get("with").into(buffer)), wanted.size());
            EXPECT_TRUE(buffer == wanted);
        }
    };
    const auto expect_both = [&](auto run) { expect_with(run, run); };
    expect_both([&](const auto& what) { return c.execute(what.apart()); });
    expect_both([&](const auto& what) { return c.execute(what, on_default_node()); });
    expect_both([&](const auto& what) { return c.new_session().execute(what); });
    expect_both([&](const auto& what) { return execute(other, what.within(100s)); });
    expect_with([&](const auto& what) { return c.execute(what.exactly_once()); },
                [&](const auto& what) { return c.execute(what.cached(1h)); });
    expect_with([&](const auto& what) { return execute(other, what.exactly_once("name", 1h)); },
                [&](const auto& what) { return execute(other, what.cached(1h)); });
    EXPECT_EQ(c.cache_statistics().hits > 0, server_has("client-side caching"));
}

struct by_cancellation {
    template <class R>
    error operator()(client& c, const command<R>& what, std::chrono::milliseconds after) const {
        cancel_source stop;
        auto call = std::async(std::launch::async, [&] {
            const cancel_scope scope{stop};
            return c.try_execute(what);
        });
        return cancelled(call, after, [&] { stop.cancel(); });
    }
    template <class R>
    error operator()(async_client& c, const command<R>& what, std::chrono::milliseconds after) const {
        asio::io_context loop;  // a signal belongs to the thread of its handler
        asio::cancellation_signal stop;
        std::promise<result<R>> outcome;
        auto call = outcome.get_future();
        const auto done = [&](result<R> r) { outcome.set_value(std::move(r)); };
        c.try_execute(what, asio::bind_executor(loop, asio::bind_cancellation_slot(stop.slot(), done)));
        return cancelled(call, after, [&] {
            stop.emit(asio::cancellation_type::terminal);
            loop.run();
        });
    }

    static error cancelled(auto& call, std::chrono::milliseconds after, auto cancel) {
        EXPECT_EQ(call.wait_for(after), std::future_status::timeout);
        cancel();
        const auto outcome = call.get();
        if (outcome || outcome.error() != errc::cancelled) throw std::logic_error{"the call was not cancelled"};
        return outcome.error();
    }
};

struct by_deadline_in_pipeline {
    template <class Client, class R>
    error operator()(Client& c, const command<R>& what, std::chrono::milliseconds after) const {
        pipeline batch;
        batch.add(what.within(after));
        const pipeline_result done = execute(c, batch);
        if (done.ok()) throw std::logic_error{"the call has not timed out"};
        return done.failure(0);
    }
};

TEST(caller_memory, is_not_read_after_a_call_that_ends_half_sent) {
    with_both_clients(to_server(), [](auto& c) {
        expect_safe_end_of_half_sent(c, server(), "sent", by_deadline{});
        expect_safe_end_of_half_sent(c, server(), "sent", by_cancellation{});
        expect_safe_end_of_half_sent(c, server(), "sent", by_deadline_in_pipeline{});
    });
}

TEST(caller_memory, is_not_written_after_a_call_that_ends_half_received) {
    fault_proxy proxy{server().port()};
    with_both_clients(patient(config_to(proxy.port())), [&](auto& c) {
        expect_safe_end_of_half_received(c, proxy, "received", by_deadline{});
        expect_safe_end_of_half_received(c, proxy, "received", by_cancellation{});
        expect_safe_end_of_half_received(c, proxy, "received", by_deadline_in_pipeline{});
    });
}

TEST(caller_memory, of_calls_that_end_unsent_is_taken_out_from_between_the_others) {
    async_client c{to_server()};
    execute(c, cmd::del("list"));
    const std::string first = patterned_value(24'000'000);
    std::deque<lent_memory> values;
    std::vector<std::future<result<std::int64_t>>> calls;
    std::vector<std::string> kept;
    std::optional<paused_node> paused{server()};
    auto blocking = c.execute(cmd::set("first", borrowed{first}), asio::use_future);
    for (std::size_t i = 0; i < 60; ++i) {
        const std::string& bytes = values.emplace_back(patterned_value(400'000 + i)).bytes();
        if (i % 3 == 0) kept.push_back(bytes);
        const auto push = raw<std::int64_t>("RPUSH", "list", borrowed{bytes});
        calls.push_back(c.try_execute(i % 3 == 0 ? push : push.within(100ms), asio::use_future));
    }
    for (std::size_t i = 0; i < calls.size(); ++i) {
        if (i % 3 == 0) continue;
        EXPECT_EQ(calls[i].get().error().executed(), executed::no);
        values[i].take_back();
    }
    paused.reset();
    EXPECT_TRUE(blocking.get());
    for (std::size_t i = 0; i < calls.size(); i += 3) EXPECT_TRUE(calls[i].get());
    EXPECT_TRUE(execute(c, cmd::lrange("list", 0, -1)) == kept);
}

TEST(caller_memory, is_not_written_by_another_thread_that_waits_behind_it) {
    fault_proxy proxy{server().port()};
    client c{patient(config_to(proxy.port()))};
    std::atomic<bool> is_over = false;
    auto other = std::async(std::launch::async, [&] {
        while (!is_over) c.execute(raw("TIME"));
    });
    EXPECT_NO_THROW(expect_safe_end_of_half_received(c, proxy, "received", by_deadline{}));
    is_over = true;
    other.get();
}

TEST(caller_memory, is_given_back_when_the_client_is_closed) {
    lent_memory from{24'000'000};
    async_client c{to_server()};
    execute(c, cmd::ping());
    const paused_node paused{server()};
    auto call = c.try_execute(cmd::set("closed", borrowed{from.bytes()}), asio::use_future);
    poll_until("the transfer", [&] { return c.node_statistics().at(0).queued_bytes != 0; });
    c.close();
    EXPECT_EQ(call.get().error(), errc::client_closed);
    from.take_back();
}

TEST(caller_memory, is_given_back_when_the_server_refuses_it_half_sent) {
    valkey_server strict{{.extra = {"--proto-max-bulk-len", "1mb"}}};
    strict.wait();
    with_both_clients(patient(config_to(strict.port())), [](auto& c) {
        lent_memory from{24'000'000};
        EXPECT_FALSE(try_execute(c, cmd::set("refused", borrowed{from.bytes()})).has_value());
        from.take_back();
        EXPECT_EQ(execute(c, cmd::get("refused")), std::nullopt);
    });
}

TEST(caller_memory, is_filled_again_after_a_lost_connection) {
    fault_proxy proxy{server().port()};
    with_both_clients(patient(with_usual_timers(config_to(proxy.port()))), [&](auto& c) {
        proxy.set([](toxics& t) {
            t.close_after = 1'000'000;
            t.cuts = 1;
        });
        expect_round_trip(c, "cut", 3'000'000);
        EXPECT_GE(c.statistics().retries, 1U);
    });
}

struct caller_memory_in_cluster : proxied_node_test {};

TEST_F(caller_memory_in_cluster, follows_redirects) {
    settings.cluster = true;
    with_both_clients(patient(settings), [&](auto& c) {
        const std::uint16_t slot = key_slot(key);
        valkey_server& target = other_primary(nodes(), slot);
        execute(c, cmd::del(key));
        const std::size_t before = seen->redirects().size();
        nodes().begin_migration(slot, target);
        expect_round_trip(c, key, 3'000'000);
        EXPECT_GE(seen->redirects().size(), before + 2);
        nodes().finish_migration(slot, target);
        expect_round_trip(c, key, 3'000'001);
    });
}

TEST(caller_memory, gets_only_one_reply_of_a_read_that_is_sent_to_two_nodes) {
    valkey_cluster nodes{{.shards = 1, .replicas = 1, .node_timeout = 120s, .proxies = true}};
    nodes.wait();
    config settings = patient(with_usual_timers(config_for(nodes)));
    settings.cluster = true;
    settings.suspect_after = 500ms;
    const std::string wanted = patterned_value(8'000'000);
    client{patient(settings)}.execute(cmd::set("k", borrowed{wanted}).confirmed_by(1));
    with_both_clients(settings, [&](auto& c) {
        valkey_server& replica = nodes.replica(0);
        const auto reads_at_replica = [&](const auto& read, const std::string& name) {
            const int before = calls_of(replica, name);
            EXPECT_EQ(execute(c, read.read(read_from::prefer_replica)), wanted.size());
            return calls_of(replica, name) != before;
        };
        const auto await_replica = [&] {
            poll_until(
                "a read at the replica", [&] { return reads_at_replica(cmd::strlen("k"), "strlen"); }, 60s);
        };
        await_replica();
        const auto reads_at_both = [&] {
            lent_memory buffer{wanted.size()};
            hold_replies_after(nodes.proxy_of(replica), wanted.size() / 2);
            const bool at_replica = reads_at_replica(cmd::get("k").into(buffer.bytes()), "get");
            EXPECT_TRUE(buffer.bytes() == wanted);
            buffer.take_back();
            nodes.proxy_of(replica).clear();
            await_replica();
            return at_replica;
        };
        poll_until("a read at both nodes", reads_at_both, 120s);
    });
}

}  // namespace
}  // namespace valkeyxx::testing::caller_memory_test
