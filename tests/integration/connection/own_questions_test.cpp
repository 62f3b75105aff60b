// The user's commands work whether the client's own questions are refused, answered oddly, or end the connection.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/sharding_proxy.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::own_questions_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using request = fake_server::request;

enum class reaction : std::uint8_t { refuses, answers_oddly, hangs_up };

answer answer_of(reaction how) {
    if (how == reaction::hangs_up) return answer::close();
    return how == reaction::refuses ? resp::error("ERR unsupported command") : resp::status("OK");
}

bool begins_with(const request& r, const std::string& words) {
    return r[0] == words || (r.size() > 1 && r[0] + ' ' + r[1] == words);
}

/// Reacts to one question in one way, and works otherwise.
sharding_proxy::filter reacting(const std::string& question, reaction how) {
    return [=](int /*connection*/, const request& r) -> std::optional<answer> {
        if (begins_with(r, question)) return answer_of(how);
        if (is_command(r, "MODULE.GET")) return resp::integer(7);
        return answer_greeting(r);
    };
}

void fill_server() {
    sharding_proxy::server(0).admin()(
        {"EVAL", "for i = 1, 500 do redis.call('SADD', 'set', i .. 'm') redis.call('SET', 'k' .. i, 1) end", "0"});
}

template <class Scan>
std::size_t distinct(Scan&& all) {
    std::set<std::string> found;
    for (const std::string& each : std::forward<Scan>(all)) found.insert(each);
    return found.size();
}

config observed_config(sharding_proxy& proxy) {
    config settings = config_to(proxy.front().port());
    settings.client_name = "named";
    settings.watcher = {
        std::make_shared<log_observer>([](const log_record&) {})};  // so it asks for the eviction policy
    return settings;
}

class at_single_server : public ::testing::TestWithParam<std::tuple<std::string, reaction, int>> {
  protected:
    config settings() {
        config made = observed_config(proxy_);
        made.protocol = std::get<2>(GetParam());
        return made;
    }
    sharding_proxy proxy_{reacting(std::get<0>(GetParam()), std::get<1>(GetParam())), 1};
};

TEST_P(at_single_server, every_call_works) {
    fill_server();
    client c{settings()};
    c.connect();
    EXPECT_EQ(c.execute(incr("n").exactly_once()), 1);
    EXPECT_EQ(c.execute(incr("n")), 2);
    EXPECT_EQ(c.execute(raw<int>("MODULE.GET", "n")), 7);
    EXPECT_EQ(c.execute(incr("n")), 3);
    EXPECT_EQ(distinct(sscan(c, "set", {.count = 50})), 500U);
    EXPECT_EQ(distinct(scan(c, {.match = "k*", .count = 50})), 500U);
}

TEST_P(at_single_server, no_write_is_lost_with_a_question) {
    async_client c{settings()};
    c.execute(ping(), boost::asio::use_future).get();
    std::vector<std::future<result<std::int64_t>>> writes;
    for (int i = 0; i < 200; ++i) {
        const auto write = i == 20    ? incr("n").exactly_once()
                           : i == 100 ? raw<std::int64_t>("MODULE.GET", "n")
                                      : incr("n");
        writes.push_back(c.try_execute(write, boost::asio::use_future));
        if (i == 20) writes.back().wait();
    }
    for (auto& each : writes) {
        const auto done = each.get();
        ASSERT_TRUE(done) << done.error().message();
    }
    EXPECT_EQ(sharding_proxy::server(0).admin()({"GET", "n"}), "199");
}

INSTANTIATE_TEST_SUITE_P(questions, at_single_server,
                         ::testing::Combine(::testing::Values("HELLO", "CLIENT", "ROLE", "INFO", "COMMAND", "ECHO"),
                                            ::testing::Values(reaction::refuses, reaction::answers_oddly,
                                                              reaction::hangs_up),
                                            ::testing::Values(2, 3)));

class each_reaction : public ::testing::TestWithParam<reaction> {};

TEST_P(each_reaction, to_info_leaves_the_rest_of_the_handshake_and_is_remembered) {
    std::atomic<int> infos{0};
    std::atomic<int> redirects{0};
    const auto usual = reacting("INFO", GetParam());
    sharding_proxy proxy{[&](int connection, const request& r) {
                             infos += begins_with(r, "INFO SERVER") ? 1 : 0;
                             redirects += begins_with(r, "CLIENT CAPA") ? 1 : 0;
                             return usual(connection, r);
                         },
                         1};
    client c{config_to(proxy.front().port())};
    std::vector<session> all;
    const auto connect = [&] { all.emplace_back(c.new_session()).execute(incr("n")); };
    for (int i = 0; i < 2; ++i) connect();
    EXPECT_GT(infos.exchange(0), 0);
    redirects = 0;
    for (int i = 0; i < 3; ++i) connect();
    EXPECT_EQ(infos, 0);
    EXPECT_EQ(redirects, 3);
}

TEST_P(each_reaction, leaves_a_cluster_usable) {
    for (const char* const question : {"CLUSTER INFO", "CLUSTER MYID", "COMMAND"}) {
        SCOPED_TRACE(question);
        std::atomic<std::uint16_t> port{0};
        const auto usual = reacting(question, GetParam());
        sharding_proxy proxy{
            [&](int connection, const request& r) -> std::optional<answer> {
                if (auto own = usual(connection, r); own || r[0] != "CLUSTER") return own;
                std::string id = resp::bulk(std::string(40, 'a'));
                if (r[1] == "MYID") return id;
                if (r[1] == "INFO") return resp::bulk("cluster_state:ok\r\n");
                const std::string node = resp::array({resp::bulk("127.0.0.1"), resp::integer(port), id});
                return resp::array({resp::array({resp::integer(0), resp::integer(16383), node})});
            },
            1};
        port = proxy.front().port();
        cluster c{observed_config(proxy)};
        c.connect();
        EXPECT_EQ(c.execute(incr("n")), 1);
        EXPECT_EQ(c.execute(raw<int>("MODULE.GET", "n")), 7);
        EXPECT_EQ(c.execute(incr("n")), 2);
    }
}

TEST_P(each_reaction, leaves_reads_with_named_replicas_working) {
    for (const char* const question : {"ROLE", "INFO", "DBSIZE"}) {
        SCOPED_TRACE(question);
        sharding_proxy primary{reacting(question, GetParam()), 1};
        sharding_proxy replica{reacting(question, GetParam()), 1};
        config settings = observed_config(primary);
        settings.replicas = {{"127.0.0.1", replica.front().port()}};
        settings.reads = read_from::prefer_replica;
        client c{settings};
        for (int i = 1; i <= 20; ++i) {
            EXPECT_EQ(c.execute(incr("n")), i);
            EXPECT_EQ(c.execute(get("n")), std::to_string(i));
        }
    }
}

TEST_P(each_reaction, leaves_a_confirmed_blocking_write_to_wait_alone) {
    sharding_proxy proxy{reacting("INFO", GetParam()), 1};
    client c{config_to(proxy.front().port())};
    c.execute(rpush("from", "x"));
    // A first end of the connection may be an outage, so the client has to have seen the question fail before.
    EXPECT_EQ(distinct(scan(c)), 1U);
    const auto take = raw("BLMOVE", "from", "to", "LEFT", "LEFT", "1").confirmed_by(1).within(stretched(1s));
    const auto moved = c.try_execute(take);
    ASSERT_FALSE(moved);  // The server has no replica.
    EXPECT_NE(moved.error().text().find("0 of 1 replicas"), std::string::npos) << moved.error().message();
    EXPECT_EQ(c.execute(llen("to")), 1);
}

TEST_P(each_reaction, leaves_a_blocking_read_of_new_entries_working) {
    std::atomic<bool> has_blocked = false;
    const auto usual = reacting("XREVRANGE", GetParam());
    sharding_proxy proxy{[&](int connection, const request& r) -> std::optional<answer> {
                             if (!is_command(r, "XREAD")) return usual(connection, r);
                             if (r[1] != "BLOCK") return resp::nil();
                             has_blocked = true;
                             return resp::array({resp::array({resp::bulk("events"), resp::array({})})});
                         },
                         1};
    client c{config_to(proxy.front().port())};
    const auto read = c.try_execute(raw("XREAD", "BLOCK", "0", "STREAMS", "events", "$"));
    ASSERT_TRUE(read) << read.error().message();
    EXPECT_TRUE(has_blocked);
}

TEST_P(each_reaction, to_the_question_about_a_silent_connection_costs_no_call) {
    const auto usual = reacting("CLIENT LIST", GetParam());
    sharding_proxy proxy{[&](int connection, const request& r) -> std::optional<answer> {
                             if (is_command(r, "INCR")) return answer{resp::integer(1)}.after(500ms);
                             return usual(connection, r);
                         },
                         1};
    config settings = config_to(proxy.front().port());
    settings.suspect_after = 30ms;
    client c{settings};
    EXPECT_EQ(c.execute(incr("slow")), 1);
}

INSTANTIATE_TEST_SUITE_P(questions, each_reaction,
                         ::testing::Values(reaction::refuses, reaction::answers_oddly, reaction::hangs_up));

TEST(connect, throws_busy_but_accepts_what_only_ping_is_refused_for) {
    const auto code_after = [](const std::string& refusal) -> std::string {
        fake_server server{fake_server::handler{[&](const request& r) -> answer {
            return is_command(r, "PING") ? resp::error(refusal) : answer_greeting(r).value_or(resp::nil());
        }}};
        try {
            client{config_to(server.port())}.connect();
        } catch (const exception& e) {
            return std::string{e.error().server_code()};
        }
        return "none";
    };
    EXPECT_EQ(code_after("BUSY a script is running"), "BUSY");
    for (const char* const refusal : {"LOADING wait", "MASTERDOWN no link", "MISCONF cannot save", "NOPERM no ping"})
        EXPECT_EQ(code_after(refusal), "none") << refusal;
}

TEST(handshake, sends_auth_if_hello_is_refused_for_lack_of_it) {
    std::set<int> known;  // connections; only for the proxy's thread
    sharding_proxy proxy{[&](int connection, const request& r) -> std::optional<answer> {
        if (is_command(r, "AUTH") && r.back() != "secret") return resp::error("ERR invalid password");
        if (is_command(r, "AUTH")) known.insert(connection);
        if (!known.contains(connection)) return resp::error("NOAUTH Authentication required.");
        return answer_greeting(r);
    }};
    config settings = config_to(proxy.front().port());
    for (const char* const wrong : {"", "other"}) {
        settings.password = wrong;
        EXPECT_EQ(client{settings}.try_execute(incr("n")).error().which(), errc::authentication_failed);
    }
    settings.password = "secret";
    EXPECT_EQ(client{settings}.execute(incr("n")), 1);
}

TEST(handshake, names_the_likely_cause_if_a_proxy_ends_each_one) {
    sharding_proxy proxy{reacting("SELECT", reaction::hangs_up)};
    config settings = config_to(proxy.front().port());
    settings.database = 2;
    settings.max_retries = 0;
    const error why = client{settings}.try_execute(incr("n")).error();
    EXPECT_EQ(why.executed(), executed::no);
    EXPECT_NE(why.message().find("may not accept SELECT"), std::string::npos) << why.message();
}

TEST(handshake, is_the_same_after_an_outage_behind_a_load_balancer) {
    for (int closed = 1; closed <= 7; ++closed) {
        fake_server balancer{fake_server::connection_handler{[closed](int connection, const request& r) -> answer {
            if (connection < closed) return answer::close();
            return answer_greeting(r).value_or(resp::integer(1));
        }}};
        client c{config_to(balancer.port())};
        EXPECT_EQ(c.execute(incr("n")), 1);
        const auto sent = balancer.requests_on(closed);
        ASSERT_GE(sent.size(), 3U) << closed;
        EXPECT_EQ(sent[1], (request{"HELLO", "3"})) << closed;
        EXPECT_EQ(sent[2][0], "CLIENT") << closed;
    }
}

class scan_without_id : public ::testing::Test {
  protected:
    scan_without_id() { fill_server(); }

    /// How often a command has begun at the cursor 0.
    int starts_of(const std::string& command) {
        int starts = 0;
        for (const request& r : proxy_.front().requests())
            starts += r[0] == command && r[command == "SCAN" ? 1 : 2] == "0" ? 1 : 0;
        return starts;
    }

    sharding_proxy proxy_{reacting("INFO", reaction::refuses), 1};
    client client_{config_to(proxy_.front().port())};
};

TEST_F(scan_without_id, starts_again_on_a_new_connection) {
    auto keys = scan(client_, {.match = "k*", .count = 50});
    auto members = sscan(client_, "set", {.count = 50});
    ASSERT_TRUE(keys.next_page() && members.next_page());
    const int of_members = starts_of("SSCAN");
    client_.disconnect();
    EXPECT_EQ(distinct(keys), 500U);
    EXPECT_EQ(distinct(members), 500U);
    EXPECT_EQ(starts_of("SCAN"), 2);
    EXPECT_GT(starts_of("SSCAN"), of_members);
}

TEST_F(scan_without_id, fails_if_no_connection_lasts_long_enough) {
    auto keys = scan(client_, {.count = 1});
    for (int pages = 1; pages < 5000; ++pages) {
        const auto page = keys.try_next_page();
        if (!page) {
            EXPECT_EQ(page.error(), errc::timed_out);
            return;
        }
        ASSERT_TRUE(*page) << "the scan has ended";
        if (pages % 100 == 0) client_.disconnect();
    }
    ADD_FAILURE() << "the scan goes on";
}

TEST_F(scan_without_id, trusts_no_stored_cursor_and_does_not_go_on_for_ever) {
    const auto after_one_page = [this](const std::string& from) {
        auto keys = scan(client_, {.match = "k*", .count = 50, .cursor = from});
        EXPECT_TRUE(keys.next_page());
        return keys.cursor();
    };
    const std::string first = after_one_page("0");
    EXPECT_EQ(distinct(scan(client_, {.match = "k*", .count = 50, .cursor = first})), 500U);
    const std::string second = after_one_page(first);
    try {
        after_one_page(second);
        ADD_FAILURE() << "the cursor was accepted";
    } catch (const exception& e) {
        EXPECT_EQ(e.error(), errc::invalid_argument);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::own_questions_test
