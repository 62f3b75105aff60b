// Asynchronous transactions keep their order with writes on the other kind of connection: confirmed, or not.
#include <gtest/gtest.h>

#include <string>
#include <type_traits>
#include <utility>

#include "integration/testing/deployments.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::transaction_order_test {
namespace {

// The first transaction of a connection takes two round trips. The later write starts at each step of them.
TEST(transaction_order, a_later_write_for_any_of_its_keys_runs_after_it) {
    const config settings = settings_for(fresh<local_sentinel>());
    client admin{settings};
    for (int round = 0; round < 16; ++round) {
        const int replicas = round % 2;
        const std::string key = "k" + std::to_string(round);
        boost::asio::io_context loop;
        const auto work = boost::asio::make_work_guard(loop);
        async_client c{loop, settings};
        int open = 0;
        const auto start = [&]<class Call>(Call call) {
            using reply = std::conditional_t<std::is_same_v<Call, transaction>, pipeline_result, value>;
            ++open;
            c.execute(std::move(call), [&](const result<reply>& done) {
                EXPECT_TRUE(done.has_value());
                --open;
            });
        };
        for (const int each : {0, 1}) start(raw("SET", "connect", 1).confirmed_by(each));
        while (open != 0) loop.run_one();

        transaction t;
        t.add(raw("INCR", "other"));
        t.add(raw("APPEND", key, "a"));
        t.confirmed_by(replicas);
        start(std::move(t));
        for (int step = 0; step < round / 2 && open != 0; ++step) loop.run_one();
        start(raw("APPEND", key, "b").confirmed_by(1 - replicas));
        while (open != 0) loop.run_one();
        EXPECT_EQ(admin.execute(commands::get(key)), "ab") << round;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::transaction_order_test
