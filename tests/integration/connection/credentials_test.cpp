// Credentials that clients ask for: for each connection, and again when they have changed, while connections stand.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/credentials_world.hpp"
#include "integration/fixtures/sentinel/guarded_service.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::credentials_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

class refusals final : public observer {
  public:
    void authentication_failed(const endpoint& /*node*/, const error& why) override {
        const std::lock_guard lock{mutex_};
        all_.push_back(why.message());
    }
    std::vector<std::string> all() const {
        const std::lock_guard lock{mutex_};
        return all_;
    }

  private:
    mutable std::mutex mutex_;
    std::vector<std::string> all_;
};

struct asked : credentials_fixture {
    /// The users of the client's connections, with their ids, as the server has them.
    static std::vector<std::string> users() {
        std::vector<std::string> all;
        for (const std::string& line : clients_with(server(), " name=asking ")) {
            all.push_back("id=" + field_of(line, "id") + " " + field_of(line, "user"));
        }
        return all;
    }
    static std::vector<std::string> renamed(std::vector<std::string> all, const std::string& to) {
        for (auto& one : all) one.replace(one.find(' ') + 1, std::string::npos, to);
        return all;
    }
};

INSTANTIATE_TEST_SUITE_P(protocols, asked, ::testing::Values(2, 3), name_of_protocol);

TEST_P(asked, by_each_connection_that_is_made) {
    vault v{"ada", "first"};
    client waiting{with_usual_timers(settings(v.source()))};
    async_client started{with_usual_timers(settings(v.source()))};
    waiting.execute(set("k", "v"));
    EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
    EXPECT_EQ(v.asked(), 2);
    const auto known = users();
    ASSERT_EQ(known.size(), 2U);
    EXPECT_EQ(known, renamed(known, "ada"));
    server().admin()({"CLIENT", "KILL", "USER", "ada"});
    v.put("bob", "second");
    EXPECT_EQ(waiting.execute(get("k")), "v");  // After a lost write, a further connection would close the first.
    EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
    EXPECT_EQ(v.asked(), 4);
    EXPECT_EQ(users(), renamed(users(), "bob"));
}

TEST_P(asked, again_when_they_have_changed_and_connections_stand_all_the_while) {
    vault v{"ada", "first"};
    client waiting{settings(v.source())};
    async_client started{settings(v.source())};
    waiting.execute(ping());
    started.execute(ping(), asio::use_future).get();
    const auto before = users();
    v.rotate("bob", "second");
    poll_until("all to be somebody else", [&] {
        waiting.execute(ping());  // which it does in its calls
        return users() == renamed(before, "bob");
    });
    server().admin()({"ACL", "DELUSER", "ada"});  // whoever were still ada would lose its connection
    waiting.execute(set("k", "v"));
    EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
    EXPECT_EQ(users(), renamed(before, "bob"));
    EXPECT_EQ(waiting.statistics().disconnects + started.statistics().disconnects, 0U);
}

TEST_P(asked, again_by_all_that_stand_however_many_have_gone) {
    vault v{"ada", "first"};
    async_client started{with_usual_timers(settings(v.source()))};
    std::vector<std::future<result<std::optional<popped_element>>>> blocked;
    for (int i = 0; i < 5; ++i) blocked.push_back(started.try_execute(blpop({"queue"}, 0ms), asio::use_future));
    poll_until("all to be there", [] { return users().size() == 5; });
    const auto all = users();
    for (std::size_t i = 0; i < 3; ++i) {
        server().admin()({"CLIENT", "KILL", "ID", all[i].substr(3, all[i].find(' ') - 3)});
    }
    poll_until("three to be gone", [] { return users().size() == 2; });
    const auto left = users();
    server().admin()({"RPUSH", "queue", "x", "y"});
    poll_until("all to end", [&] {
        return std::all_of(blocked.begin(), blocked.end(),
                           [](const auto& b) { return b.wait_for(0s) == std::future_status::ready; });
    });
    v.rotate("bob", "second");
    poll_until("all to be somebody else", [&] { return users() == renamed(left, "bob"); });
}

TEST_P(asked, again_by_a_monitor_in_resp2_only_when_it_reconnects) {
    vault v{"ada", "first"};
    async_client started{with_usual_timers(settings(v.source()))};
    auto feed = started.command_monitor();
    const auto monitors_as = [](const std::string& user) {
        const auto lines = clients_with(server(), " flags=O ");
        return lines.size() == 1 && field_of(lines[0], "user") == user;
    };
    const auto whoami = [&] { return started.execute(raw<std::string>("ACL", "WHOAMI"), asio::use_future).get(); };
    poll_until("both connections", [&] { return whoami() == "ada" && monitors_as("ada"); });
    v.rotate("bob", "second");
    poll_until("commands to have the new user", [&] { return whoami() == "bob"; });
    if (GetParam() == 2) {
        EXPECT_EQ(server().admin()({"CLIENT", "KILL", "USER", "ada"}), "1");
    }
    poll_until("the monitor to have the new user", [&] { return monitors_as("bob"); });
}

TEST_P(asked, again_by_what_blocks_by_what_subscribes_and_by_sessions_when_they_are_over) {
    vault v{"ada", "first"};
    const config c = settings(v.source());
    async_client started{c};
    client of_session{c};
    auto blocked = started.execute(blpop({"queue"}, 0ms), asio::use_future);
    auto feed = started.subscriber();
    feed.subscribe("news");
    feed.ready(asio::use_future).get();
    {
        session busy = of_session.new_session();
        busy.execute(raw("MULTI"));
        poll_until("all to be there", [] { return users().size() >= 3; });
        v.rotate("bob", "second");
        poll_until("commands to be somebody else's", [&] {
            of_session.execute(ping());
            return started.execute(raw<std::string>("ACL", "WHOAMI"), asio::use_future).get() == "bob" &&
                   of_session.execute(raw<std::string>("ACL", "WHOAMI")) == "bob";
        });
        busy.execute(raw("ACL", "WHOAMI"));
        // AUTH would have been queued in between, and this one reply too long.
        EXPECT_EQ(busy.execute(raw<std::vector<std::string>>("EXEC")), std::vector<std::string>{"ada"});
    }
    started.execute(rpush("queue", "x"), asio::use_future).get();
    EXPECT_EQ(blocked.get()->element, "x");
    poll_until("the others to follow", [&] {
        of_session.execute(ping());
        std::size_t left = 0;
        for (const auto& u : users()) left += u.ends_with(" ada") ? 1 : 0;
        return left == (GetParam() == 2 ? 1U : 0U);  // the subscription's, where RESP2 allows nothing else
    });
    server().admin()({"PUBLISH", "news", "still"});
    for (;;) {
        const auto m = feed.next(asio::use_future).get();
        if (!m.is_message()) continue;
        EXPECT_EQ(m.payload, "still");
        break;
    }
    session next = of_session.new_session();
    EXPECT_EQ(next.execute(raw<std::string>("ACL", "WHOAMI")), "bob");
}

TEST_P(asked, answer_may_come_later_and_from_elsewhere) {
    std::mutex mutex;
    std::vector<std::thread> elsewhere;
    const auto source = std::make_shared<credential_source>([&](const endpoint& node, auto answer) {
        EXPECT_EQ(node.port, server().port());
        const std::lock_guard lock{mutex};
        elsewhere.emplace_back([answer = std::move(answer)] {
            std::this_thread::sleep_for(20ms);  // as somebody who is asked over the network
            answer(credentials{.username = "ada", .password = "first"});
            answer(error{errc::cannot_connect, "of which nobody hears"});
        });
    });
    {
        client waiting{settings(source)};
        async_client started{settings(source)};
        waiting.execute(set("k", "v"));
        EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
        for (int i = 0; i < 5; ++i) {
            source->changed();
            EXPECT_EQ(waiting.execute(get("k")), "v");
            EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
        }
    }
    for (auto& t : elsewhere) t.join();  // the last of them speak to nobody
}

TEST_P(asked, who_says_nothing_is_an_error_that_says_so) {
    const std::chrono::milliseconds patience = stretched(300ms);
    const auto failure = [&](credential_source::question ask) {
        config c = settings(std::make_shared<credential_source>(std::move(ask)));
        c.connect_timeout = patience;
        c.command_timeout = 4 * patience;
        return std::async(std::launch::async, [c = std::move(c)] {
            client waiting{c};
            const auto r = waiting.try_execute(get("k"));
            return r ? std::string{"it connected"} : r.error().message();
        });
    };
    std::vector<credential_source::answer> kept;
    // Side by side: they say it when their time is up.
    auto late = failure([&](const endpoint&, auto answer) { kept.push_back(std::move(answer)); });
    auto none = failure([](const endpoint&, const auto&) {});
    auto refused = failure([](const endpoint&, const auto& answer) {
        answer(error{errc::cannot_connect, "the vault is sealed"});
    });
    // Which may have a part of the secret in what it says.
    auto throws = failure([](const endpoint&, const auto&) { throw std::runtime_error{"hush-hush is no JSON"}; });
    auto throws_a_number = failure([](const endpoint&, const auto&) { throw 7; });
    EXPECT_NE(late.get().find("no credentials within " + std::to_string(patience.count()) + " ms"), std::string::npos);
    EXPECT_NE(none.get().find("gave no answer"), std::string::npos);
    EXPECT_NE(refused.get().find("there are no credentials: the vault is sealed"), std::string::npos);
    const auto thrown = throws.get();
    EXPECT_NE(thrown.find("the credential_source has thrown std::runtime_error"), std::string::npos) << thrown;
    EXPECT_EQ(thrown.find("hush"), std::string::npos) << thrown;
    EXPECT_NE(throws_a_number.get().find("an unknown exception"), std::string::npos);
    EXPECT_EQ(thrown_by([&] { credential_source{nullptr}; }), errc::invalid_argument);
    kept.clear();  // their clients have gone
}

TEST_P(asked, again_in_time_before_they_expire) {
    vault v{"ada", "first"};
    v.renew_after(100ms);
    async_client started{settings(v.source())};
    started.execute(ping(), asio::use_future).get();
    const auto before = users();
    v.put("bob", "second");
    poll_until("it to be somebody else", [&] { return users() == renamed(before, "bob"); });
    const int so_far = v.asked();
    poll_until("it to ask again", [&] { return v.asked() > so_far; });
}

TEST_P(asked, refused_ones_leave_things_as_they_are_and_are_tried_again) {
    vault v{"ada", "first"};
    config c = settings(v.source());
    const auto heard = std::make_shared<refusals>();
    c.watcher = heard;
    async_client started{c};
    started.execute(ping(), asio::use_future).get();
    const auto before = users();
    v.rotate("bob", "hush-hush");
    poll_until("it to be refused", [&] { return !heard->all().empty(); });
    EXPECT_NE(heard->all()[0].find("WRONGPASS"), std::string::npos) << heard->all()[0];
    EXPECT_EQ(heard->all()[0].find("hush-hush"), std::string::npos);
    EXPECT_EQ(started.execute(raw<std::string>("ACL", "WHOAMI"), asio::use_future).get(), "ada");
    v.put("bob", "second");
    poll_until("it to be tried again", [&] { return users() == renamed(before, "bob"); });
    EXPECT_EQ(started.statistics().disconnects, 0U);
}

// Servers from 7.2 to 8.1 do not answer a refused AUTH if an earlier reply still waits to be sent.
TEST_P(asked, refused_ones_shift_no_reply) {
    vault v{"ada", "first"};
    config c = with_usual_timers(settings(v.source()));
    const auto heard = std::make_shared<refusals>();
    c.watcher = heard;
    asio::io_context loop;
    async_client shared{loop, c};
    const auto count = [&shared] { return shared.try_execute(incr("count"), asio::use_future); };
    std::vector<std::future<result<std::int64_t>>> counts;
    const auto all_there = [&counts] {
        return std::all_of(counts.begin(), counts.end(),
                           [](const auto& one) { return one.wait_for(0s) == std::future_status::ready; });
    };
    counts.push_back(count());
    while (!all_there()) loop.run_one();
    server().pause();  // and will read all of what follows at once
    counts.push_back(count());
    v.rotate("ada", "hush-hush");
    while (v.asked() < 2) loop.run_one();
    loop.poll();  // AUTH is written
    for (int i = 0; i < 10; ++i) counts.push_back(count());
    loop.poll();
    server().resume();
    while (!all_there()) loop.run_one();
    for (std::int64_t expected = 1; auto& each : counts) EXPECT_EQ(each.get().value_or(-1), expected++);
    ASSERT_EQ(heard->all().size(), 1U);
    EXPECT_NE(heard->all()[0].find("refuses the credentials"), std::string::npos) << heard->all()[0];
    EXPECT_EQ(shared.statistics().disconnects, 0U);
}

TEST_P(asked, passwords_are_rotated_under_load_and_nothing_fails) {
    const auto password = [](int i) { return "password-" + std::to_string(i); };
    const auto on_each = [](const admin::request& command) {
        for (int i = 0; i < nodes().size(); ++i) nodes().node(i).admin()(command);
    };
    on_each({"ACL", "SETUSER", "ada", "reset", "on", ">" + password(0), "~*", "&*", "+@all"});
    vault v{"ada", password(0)};
    config c = config_for(nodes());
    c.credentials = v.source();
    c.protocol = GetParam();
    cluster waiting{c};
    async_cluster started{c};
    // A connection that is just being made might come with a password that is taken away meanwhile.
    waiting.execute(ping(), on_all_nodes());
    started.execute(ping(), on_all_nodes(), asio::use_future).get();
    nodes().flush_all();
    std::atomic<bool> over = false;
    std::atomic<int> done = 0;
    std::vector<std::thread> busy;
    for (int t = 0; t < 4; ++t) {
        busy.emplace_back([&, t] {
            std::vector<std::int64_t> counts(1000);
            for (std::size_t i = 0; !over; i = (i + 1) % counts.size()) {
                const std::string key = std::to_string(t) + ":" + std::to_string(i);
                const auto r = t % 2 == 0 ? waiting.try_execute(incr(key))
                                          : started.try_execute(incr(key), asio::use_future).get();
                ++counts[i];
                EXPECT_TRUE(r) << r.error().message();
                EXPECT_EQ(r ? *r : -1, counts[i]) << key;
                ++done;
            }
        });
    }
    for (int i = 1; i <= 20; ++i) {
        // As one rotates: both are right for a while.
        on_each({"ACL", "SETUSER", "ada", ">" + password(i)});
        v.rotate("ada", password(i));
        on_each({"ACL", "SETUSER", "ada", "<" + password(i - 1)});
        const int before = done;
        poll_until("commands to go on", [&] { return done > before + 100; });
    }
    over = true;
    for (auto& t : busy) t.join();
    EXPECT_EQ(waiting.statistics().disconnects + started.statistics().disconnects, 0U);
    EXPECT_GT(v.asked(), 20 * 3);
}

TEST_P(asked, by_threads_that_know_nothing_of_a_clients_end) {
    vault v{"ada", "first"};
    std::atomic<bool> over = false;
    std::thread rotates{[&] {
        while (!over) v.source()->changed();
    }};
    for (int i = 0; i < 30; ++i) {
        asio::io_context loop;
        async_client on_its_loop{loop, settings(v.source())};
        async_client started{settings(v.source())};
        client waiting{settings(v.source())};
        waiting.execute(ping());
        started.execute(ping(), asio::use_future).get();
        auto answer = on_its_loop.execute(ping(), asio::use_future);
        while (answer.wait_for(0s) != std::future_status::ready) loop.run_one();
    }
    over = true;
    rotates.join();
}

TEST(asked_of_sentinels, have_credentials_of_their_own) {
    vault servers_own{"", "secret"};
    vault sentinels_own{"", "watch"};
    config c = config_for(guarded());
    c.password = c.sentinel_password = c.username = "";
    c.credentials = servers_own.source();
    c.sentinel_credentials = sentinels_own.source();
    client waiting{c};
    waiting.execute(set("k", "v"));
    EXPECT_EQ(waiting.execute(get("k")), "v");
    EXPECT_GT(servers_own.asked(), 0);
    EXPECT_GT(sentinels_own.asked(), 0);
    const int so_far = sentinels_own.asked();
    sentinels_own.source()->changed();
    poll_until("the sentinels' connections to ask again", [&] {
        waiting.execute(ping());
        return sentinels_own.asked() > so_far;
    });
    EXPECT_EQ(waiting.execute(get("k")), "v");
}

TEST(asked_configuration, names_one_or_the_other) {
    config c{.seeds = {{"127.0.0.1", 6379}}};
    c.credentials = std::make_shared<credential_source>([](const endpoint&, const auto&) {});
    c.password = "also";
    EXPECT_EQ(thrown_by([&] { client{c}; }), errc::invalid_argument);
    c.password.clear();
    c.sentinel_credentials = c.credentials;
    c.sentinel_password = "also";
    EXPECT_EQ(thrown_by([&] { client{c}; }), errc::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::testing::credentials_test
