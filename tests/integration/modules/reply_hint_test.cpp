// Each way of calling gives the decoder the hint of its own command. The tests need no module: on their server,
// GETRANGE has the name JSON.NUMINCRBY.
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <future>
#include <string>
#include <utility>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "support/detached_task.hpp"

#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/coroutine.hpp>
#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/session.hpp>

namespace valkeyxx::testing::reply_hint_test {
namespace {

namespace cmd = valkeyxx::commands;
using numbers = cmd::json_counts;

std::string seen(const result<numbers>& got) {
    if (got) return got->at(0) == 9007199254740996 ? "exact" : "wrong";
    const bool is_refusal = got.error().text().find("may have rounded") != std::string::npos;
    return is_refusal && got.error().executed() == executed::yes ? "refused" : got.error().text();
}

template <class Outcome, class Start>
Outcome awaited(Start start) {
    std::promise<Outcome> done;
    auto outcome = done.get_future();
    start([kept = std::move(done)](Outcome got) mutable { kept.set_value(std::move(got)); });
    return outcome.get();
}

template <class Done>
detached_task in_coroutine(async_client* c, command<numbers> sent, Done done) {
    auto got = co_await co_try_execute(*c, std::move(sent));
    done(std::move(got));
}

command<numbers> sum(const std::string& key) {
    return raw<numbers>("JSON.NUMINCRBY", key, 0, -1);
}

command<numbers> stored(const std::string& key) {
    return cmd::get(key).as<numbers>();
}

// The parameter is the number of spaces in each reply: long strings are delivered in another way.
struct reply_hints : ::testing::TestWithParam<std::size_t> {
    void SetUp() override {
        for (const auto& key : keys) c.execute(cmd::set(key, "[9007199254740996" + std::string(GetParam(), ' ') + ']'));
    }

    static std::string url() {
        static const local_server server{{.arguments = {"--rename-command", "GETRANGE", "JSON.NUMINCRBY"}}};
        return server.url(patient);
    }

    const std::vector<std::string> keys{"a", "b", "c", "d", "e", "f"};
    client c{url()};
    async_client async{url()};
};
INSTANTIATE_TEST_SUITE_P(spaces, reply_hints, ::testing::Values(0U, 1'000'000U));

TEST_P(reply_hints, reach_the_decoder_of_a_single_command) {
    for (const bool is_sum : {true, false}) {
        const auto sent = is_sum ? sum("a") : stored("a");
        const std::string expected = is_sum ? "refused" : "exact";
        EXPECT_EQ(seen(c.try_execute(sent)), expected);
        EXPECT_EQ(seen(c.try_execute(sent.apart())), expected);
        EXPECT_EQ(seen(c.try_execute(sent, on_all_primaries())), expected);
        EXPECT_EQ(seen(c.execute_each(sent, on_all_primaries()).at(0).reply), expected);
        EXPECT_EQ(seen(c.new_session().try_execute(sent)), expected);
        EXPECT_EQ(seen(awaited<result<numbers>>([&](auto done) { async.execute(sent, std::move(done)); })), expected);
        EXPECT_EQ(seen(awaited<result<numbers>>([&](auto done) { in_coroutine(&async, sent, std::move(done)); })),
                  expected);
        const auto each = awaited<result<std::vector<node_result<numbers>>>>(
            [&](auto done) { async.execute_each(sent, on_all_primaries(), std::move(done)); });
        EXPECT_EQ(seen(each.value().at(0).reply), expected);
    }
}

TEST_P(reply_hints, stay_with_their_commands_in_a_batch) {
    pipeline batch;
    transaction together;
    std::vector<command<numbers>> all;
    for (const auto& key : keys) all.insert(all.end(), {sum(key), stored(key)});
    for (const auto& one : all) {
        batch.add(one.as<void>());  // the type is chosen later
        together.add(one);
    }
    const auto check = [](std::size_t i, const result<numbers>& got) {
        EXPECT_EQ(seen(got), i % 2 == 0 ? "refused" : "exact") << i;
    };
    const auto check_all = [&](const pipeline_result& done) {
        for (std::size_t i = 0; i < all.size(); ++i) check(i, done.get<numbers>(i));
    };
    check_all(c.execute(batch));
    check_all(c.execute(together));
    check_all(awaited<pipeline_result>([&](auto done) { async.execute(batch, std::move(done)); }));
    EXPECT_EQ(execute_stream(c, all, check), all.size());
}

TEST_P(reply_hints, do_not_remain_in_a_result_that_is_used_again) {
    pipeline batch;
    batch.add(sum("a"));
    pipeline_result done = c.execute(batch);
    EXPECT_EQ(seen(done.get<numbers>(0)), "refused");
    batch.clear();
    batch.add(cmd::get("a"));
    c.execute(batch, done);
    EXPECT_EQ(seen(done.get<numbers>(0)), "exact");
}

}  // namespace
}  // namespace valkeyxx::testing::reply_hint_test
