// WAIT and WAITAOF run only in a session. A paused replica has no new write, but still counts as connected.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/replicas/replication_world.hpp"
#include "support/features.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::wait_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

void expect_refusal(const error& why) {
    EXPECT_EQ(why, errc::invalid_argument) << why.message();
    EXPECT_FALSE(why.may_have_run());
    for (const char* remedy : {"confirmed_by()", "WAITAOF", "session", "transaction"})
        EXPECT_NE(why.text().find(remedy), std::string::npos) << why.message();
}

template <class T>
void expect_refusal(const result<T>& outcome) {
    ASSERT_FALSE(outcome);
    expect_refusal(outcome.error());
}

template <class Call>
void expect_thrown_refusal(Call call) {
    try {
        call();
        ADD_FAILURE() << "nothing was thrown";
    } catch (const exception& refused) {
        expect_refusal(refused.error());
    }
}

struct wait_outside_a_session : replication_test {
    void SetUp() override {
        for (const valkey_server* node : {&home, &other}) node->admin()({"CONFIG", "RESETSTAT"});
    }
    void TearDown() override {
        for (const valkey_server* node : {&home, &other})
            EXPECT_EQ(node->admin()({"INFO", "commandstats"}).find("cmdstat_wait"), std::string::npos);
    }

    const std::vector<command<value>> spellings{raw("WAIT", 0, 1),
                                                raw("wait", 0, 1),
                                                raw("WaitAof", 0, 0, 1),
                                                raw("WAIT"),
                                                raw("WAIT", 0, 1).apart(),
                                                raw("WAIT", 0, 1).repeatable(),
                                                raw("WAIT", 0, 1).within(1s),
                                                raw("WAIT", 0, 1).exactly_once(),
                                                raw("WAIT", 0, 1).exactly_once("name", 1h)};
};

TEST_F(wait_outside_a_session, is_refused_alone_and_with_each_target) {
    cluster c{settings};
    expect_refusal(c.try_execute(wait(0, 1ms)));
    expect_refusal(c.try_execute(waitaof(0, 0, 1ms)));
    for (const auto& one : spellings) {
        expect_refusal(c.try_execute(one));
        for (const target& to :
             {on_slot(key_slot(key)), on({home.host(), home.port()}), on_primary(), on_all_primaries()}) {
            expect_refusal(c.try_execute(one, to));
            expect_thrown_refusal([&] { static_cast<void>(c.execute_each(one, to)); });
        }
    }
}

TEST_F(wait_outside_a_session, is_refused_by_an_asynchronous_client) {
    async_cluster c{settings};
    for (const auto& one : spellings) expect_thrown_refusal([&] { c.execute(one, boost::asio::use_future).get(); });
}

TEST_F(wait_outside_a_session, is_refused_in_a_pipeline_whose_other_commands_run) {
    for (const auto policy : {settings.repeat, repeat_policy::exactly_once}) {
        settings.repeat = policy;
        cluster c{settings};
        for (const auto& one : spellings) {
            pipeline batch;
            const auto before = batch.add(incr(key));
            const auto alone = batch.add(one);
            const auto aimed = batch.add(one, on_slot(key_slot(key)));
            const auto after = batch.add(incr(key));
            const auto done = c.execute(batch);
            expect_refusal(done[alone]);
            expect_refusal(done[aimed]);
            EXPECT_EQ(done[after].value(), done[before].value() + 1);
        }
    }
}

TEST_F(wait_outside_a_session, is_refused_in_a_stream) {
    cluster c{settings};
    std::optional one{wait(0, 1ms)};
    int results = 0;
    execute_stream(
        c, [&] { return std::exchange(one, std::nullopt); },
        [&](std::size_t /*n*/, const auto& outcome) {
            ++results;
            expect_refusal(outcome);
        });
    EXPECT_EQ(results, 1);
}

TEST_F(wait_outside_a_session, is_refused_in_a_transaction_and_in_the_handshake) {
    transaction t;
    expect_thrown_refusal([&] { t.add(wait(0, 1ms)); });
    expect_thrown_refusal([&] { t.add(raw("waitaof", 0, 0, 1)); });
    settings.on_connect = {{"wait", "0", "1"}};
    expect_thrown_refusal([&] { const cluster refused{settings}; });
}

struct wait_in_a_session : replication_test {};

TEST_F(wait_in_a_session, counts_for_a_write_and_for_a_transaction) {
    cluster c{settings};
    session own = c.new_session();
    transaction writes;
    writes.add(set(key, "2"));
    writes.add(incr(key));
    {
        const paused_node behind{home_replica};
        own.execute(set(key, "1"));
        EXPECT_EQ(own.execute(wait(1, 50ms)), 0);
    }
    EXPECT_EQ(own.execute(wait(1, stretched(4s))), 1);
    {
        const paused_node behind{home_replica};
        EXPECT_TRUE(own.execute(writes).ok());
        EXPECT_EQ(own.execute(wait(1, 50ms)), 0);
    }
    EXPECT_EQ(own.execute(wait(1, stretched(4s))), 1);
}

TEST_F(wait_in_a_session, is_refused_between_multi_and_exec) {
    cluster c{settings};
    session own = c.new_session();
    own.execute(set(key, "1"));
    own.execute(raw("MULTI"));
    own.execute(raw("SET", key, "2"));
    const auto early = own.try_execute(raw("WAIT", 1, 0));
    ASSERT_FALSE(early);
    EXPECT_EQ(early.error(), errc::invalid_argument);
    EXPECT_NE(early.error().text().find("after EXEC"), std::string::npos);
}

TEST_F(wait_in_a_session, fails_after_the_loss_of_the_connection) {
    cluster c{settings};
    session own = c.new_session();
    const paused_node behind{home_replica};
    own.execute(set(key, "1"));
    cut_clients(home);
    EXPECT_EQ(own.try_execute(wait(1, 50ms)).error(), errc::connection_lost);
    EXPECT_EQ(own.try_execute(wait(1, 50ms)).error(), errc::connection_lost);
}

TEST_F(wait_in_a_session, leaves_its_connection_to_the_next_session) {
    cluster c{settings};
    const auto id_after_wait = [&] {
        session own = c.new_session();
        own.execute(set(key, "1"));
        own.execute(wait(0, 1ms));
        return own.execute<std::int64_t>("CLIENT", "ID");
    };
    const auto first = id_after_wait();
    EXPECT_EQ(id_after_wait(), first);
}

}  // namespace
}  // namespace valkeyxx::testing::wait_test
