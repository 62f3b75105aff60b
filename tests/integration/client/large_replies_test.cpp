// Values of many megabytes: how often they are in memory, and what interrupts them on their way.
#include <gtest/gtest.h>

#include <malloc.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/processes/in_child.hpp"
#include "support/memory.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/scripted/answer.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/admin.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/network.hpp"
#include "testing/tls/certificates.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::large_replies_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;

constexpr std::size_t size = sanitized ? 10'000'000 : 50'000'000;

struct servers {
    certificate_authority ca;
    certificate_files own = ca.issue("IP:127.0.0.1");
    std::uint16_t encrypted = next_port();
    valkey_server one{{.extra = ca.server_arguments(encrypted, own, "no")}};

    void wait() {
        one.wait();
        admin{one.port(), {.timeout = 30s}}({"SETRANGE", "large", std::to_string(size - 3), "end"});
        one.admin()({"SET", "small", "1"});
    }
};

const auto registered = use_world<servers>();

config settings(std::uint16_t port = world<servers>().one.port()) {
    config c = with_usual_timers(config_to(port));
    c.command_timeout = stretched(20s);
    c.connect_timeout = stretched(20s);
    c.suspect_after = stretched(20s);  // a suspicion opens another connection, and some tests count them
    return c;
}

config encrypted() {
    config c = settings(world<servers>().encrypted);
    c.tls.enabled = true;
    c.tls.ca_file = world<servers>().ca.file();
    return c;
}

void expect_whole(std::string_view value) {
    expect(value.size() == size, "a value of " + std::to_string(value.size()) + " bytes");
    expect(value.ends_with(std::string_view{"\0end", 4}), "it ends with something else");
    expect(value.find_first_not_of('\0') == size - 3, "it begins with something else");
}

/// Reads the value twice in a process of its own, which needs at most `factor` times the value's size for it.
template <class Client>
std::string problem_of(const config& c, double factor, const std::function<void(Client&)>& read) {
    // The thread sanitizer allows no new threads in a child.
    if (thread_sanitizer && std::is_same_v<Client, async_client>) return {};
    return in_child([&] {
        Client reader{c};
        if constexpr (std::is_same_v<Client, client>) {
            reader.execute(get("small"));
        } else {
            reader.execute(get("small"), use_future).get();
        }
        const memory_peak peak;
        read(reader);
        read(reader);
        const double factor_now = static_cast<double>(peak.bytes()) / size;
        expect(sanitized || factor_now <= factor, std::to_string(factor_now) + " times its size");
    });
}

TEST(large_replies, are_in_memory_once) {
    for (const config& c : {settings(), encrypted()}) {
        EXPECT_EQ(problem_of<client>(c, 1.15, [](client& r) { expect_whole(*r.execute(get("large"))); }), "");
        EXPECT_EQ(problem_of<client>(c, 1.15, [](client& r) { expect_whole(r.execute("GET", "large").text()); }), "");
        EXPECT_EQ(problem_of<client>(c, 1.15, [](client& r) { expect_whole(*r.new_session().execute(get("large"))); }),
                  "");
        EXPECT_EQ(problem_of<async_client>(
                      c, 1.15, [](async_client& r) { expect_whole(*r.execute(get("large"), use_future).get()); }),
                  "");
    }
}

TEST(large_replies, are_copied_where_results_are_joined) {
    for (const config& c : {settings(), encrypted()}) {
        EXPECT_EQ(problem_of<client>(c, 3.15,
                                     [](client& r) {
                                         pipeline batch;
                                         const auto before = batch.add(get("small"));
                                         const auto large = batch.add(get("large"));
                                         const auto behind = batch.add(get("small"));
                                         const auto done = r.execute(batch);
                                         const auto text = done.get<std::string_view>(large.index);
                                         expect_whole(text.value());
                                         expect(done[before].value() == "1" && done[behind].value() == "1", "others");
                                     }),
                  "");
        EXPECT_EQ(problem_of<client>(c, 2.15,
                                     [](client& r) {
                                         transaction both;
                                         both.add(get("large"));
                                         both.add(get("small"));
                                         const auto done = r.execute(both);
                                         expect_whole(done.reply(0).text());
                                         expect(done.reply(1).text() == "1", "the one behind it");
                                     }),
                  "");
    }
}

TEST(large_replies, that_end_in_small_pieces_are_not_copied) {
    fault_proxy proxy{world<servers>().one.port()};
    proxy.set([](toxics& t) { t.chunk = 10'000; });
    EXPECT_EQ(problem_of<client>(settings(proxy.port()), 1.15,
                                 [](client& r) {
                                     const auto seen =
                                         r.visit(mget("large"), [](reply_view all) { expect_whole(all[0].text()); });
                                     expect(seen.has_value(), "no reply");
                                 }),
              "");
}

TEST(large_replies, that_are_cut_short_are_read_again) {
    fault_proxy proxy{world<servers>().one.port()};
    config c = settings(proxy.port());
    c.command_timeout = stretched(55s);
    for (const bool reset : {true, false}) {
        client waiting{c};
        async_client started{c};
        waiting.execute(get("small"));
        started.execute(get("small"), use_future).get();
        const auto cut_next = [&] {
            proxy.set([&](toxics& t) {
                (reset ? t.reset_after : t.close_after) = size / 2;
                t.cuts = 1;
            });
        };
        const auto before = proxy.accepted();
        cut_next();
        EXPECT_EQ(waiting.execute(get("large"))->size(), size);
        cut_next();
        EXPECT_EQ(started.execute(get("large"), use_future).get()->size(), size);
        EXPECT_EQ(proxy.accepted(), before + 2);
    }
}

TEST(large_replies, that_nobody_waits_for_any_more_disturb_no_others) {
    std::atomic<std::size_t> passed = 0;
    fault_proxy proxy{world<servers>().one.port()};
    proxy.set([&](toxics& t) {
        t.mangle = [&](std::string& bytes, direction way) {
            if (way == direction::down) passed += bytes.size();
        };
    });
    boost::asio::io_context loop;
    async_client started{loop, settings(proxy.port())};
    const auto turn_until = [&](std::string_view what, const auto& done) {
        poll_until(what, [&] {
            loop.restart();
            loop.run_for(1ms);
            return done();
        });
    };
    boost::asio::cancellation_signal stop;
    std::optional<result<std::optional<std::string>>> large;
    started.try_execute(get("large"),
                        boost::asio::bind_cancellation_slot(stop.slot(), [&](auto r) { large = std::move(r); }));
    turn_until("a part of it to arrive", [&] { return passed > size / 5; });
    stop.emit(boost::asio::cancellation_type::terminal);
    turn_until("the end of the call", [&] { return large.has_value(); });
    EXPECT_EQ(large->error(), errc::cancelled);

    std::optional<result<std::optional<std::string>>> small;
    started.try_execute(get("small"), [&](auto r) { small = std::move(r); });
    turn_until("the next reply", [&] { return small.has_value(); });
    EXPECT_EQ(small->value(), "1");
    EXPECT_EQ(proxy.accepted(), 1);
}

TEST(large_replies, with_many_values_leave_no_memory_with_their_connection) {
    constexpr std::size_t values = sanitized ? 300'000 : 3'000'000;
    std::string list = "*" + std::to_string(values) + "\r\n";
    for (std::size_t i = 0; i < values; ++i) list += "_\r\n";
    fake_server server([&](const fake_server::request& words) -> answer {
        if (const auto greeting = answer_greeting(words)) return *greeting;
        return is_command(words, "GET") ? "$1\r\nv\r\n" : list;
    });
    client c{settings(server.port())};
    EXPECT_EQ(c.execute(get("k")), "v");
    const auto in_use = [] {
        ::malloc_trim(0);  // what the allocator keeps belongs to nobody
        return resident_bytes();
    };
    const std::size_t before = in_use();
    const auto seen = c.visit(lrange("k", 0, -1), [&](reply_view all) { EXPECT_EQ(all.size(), values); });
    EXPECT_TRUE(seen.has_value());
    EXPECT_EQ(c.execute(get("k")), "v");
    const std::size_t after = in_use();
    EXPECT_TRUE(sanitized || after < before + 16'000'000) << before << " bytes became " << after;
}

TEST(large_replies, without_their_line_end_are_refused) {
    const std::string value(1'000'000, 'x');
    fake_server server([&](const fake_server::request& words) -> answer {
        if (const auto greeting = answer_greeting(words)) return *greeting;
        return "$" + std::to_string(value.size()) + "\r\n" + value + "xx";
    });
    client c{settings(server.port())};
    const auto r = c.try_execute(get("k"));
    ASSERT_FALSE(r);
    EXPECT_EQ(r.error().which(), errc::protocol_error);
    EXPECT_NE(r.error().message().find("no line end after the 1000000 bytes"), std::string::npos)
        << r.error().message();
}

}  // namespace
}  // namespace valkeyxx::testing::large_replies_test
