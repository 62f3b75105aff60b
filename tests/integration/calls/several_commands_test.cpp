// execute(a, b, c) of asynchronous clients.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <coroutine>
#include <cstdint>
#include <exception>
#include <future>
#include <tuple>
#include <utility>

#include <boost/asio/use_future.hpp>

#include "integration/testing/deployments.hpp"
#include "support/detached_task.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/coroutine.hpp>

namespace valkeyxx::testing::several_commands_test {
namespace {

using namespace commands;
using boost::asio::use_future;
using two_numbers = std::tuple<std::int64_t, std::int64_t>;

struct several_commands : ::testing::Test {
    async_cluster c{fresh<local_cluster>().url(patient)};
};

TEST_F(several_commands, give_a_token_the_values_or_the_first_error) {
    const auto [none, a, b] = c.execute(mset({{"a", "text"}}), get("a"), incr("b"), use_future).get();
    EXPECT_EQ(a, "text");
    EXPECT_EQ(b, 1);
    const auto failed = c.execute(llen("a"), incr("a"), use_future).share();
    EXPECT_THAT(what_is_thrown([&] { failed.get(); }), ::testing::HasSubstr("WRONGTYPE"));
    c.close();

    const auto [first, second] = c.try_execute(incr("a"), incr("b"), use_future).get();
    EXPECT_EQ(first.error().which(), errc::client_closed);
    EXPECT_EQ(second.error().position(), 1U);
}

TEST_F(several_commands, give_a_callback_one_result) {
    std::promise<result<two_numbers>> done;
    auto outcome = done.get_future();
    c.execute(incr("a"), decr("b"),
              [kept = std::move(done)](result<two_numbers> r) mutable { kept.set_value(std::move(r)); });
    EXPECT_EQ(outcome.get().value(), two_numbers(1, -1));
}

detached_task count(async_cluster* c, std::promise<void> done) {
    const two_numbers both = co_await co_execute(*c, incr("a"), decr("b"));
    EXPECT_EQ(both, two_numbers(1, -1));
    const auto each = co_await co_try_execute(*c, llen("a"), decr("b"));
    EXPECT_FALSE(std::get<0>(each));
    EXPECT_EQ(std::get<1>(each).value_or(0), -2);
    done.set_value();
}

TEST_F(several_commands, can_be_awaited_by_any_coroutine) {
    std::promise<void> done;
    auto outcome = done.get_future();
    count(&c, std::move(done));
    outcome.get();
}

}  // namespace
}  // namespace valkeyxx::testing::several_commands_test
