// Pipelines and asynchronous calls read short arrays on another path than longer ones. Both give the same results.
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "testing/servers/server.hpp"

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/lists.hpp>

namespace valkeyxx::testing::short_arrays_test {
namespace {

struct short_arrays : ::testing::TestWithParam<int> {
    // Scalars, and arrays with 0 to 12 elements: texts of many lengths, nulls, integers, errors and arrays.
    short_arrays() {
        server.wait();
        settings.seeds = {{.host = "127.0.0.1", .port = server.port()}};
        settings.protocol = GetParam();
        client one_by_one{settings};
        std::vector<std::string> fields;
        for (std::size_t size = 0; size <= 12; ++size) {
            const std::string text(size * size * size * size, static_cast<char>('a' + size));
            sent.push_back(commands::lrange("list", 0, static_cast<int>(size) - 1).as<value>());
            one_by_one.execute(commands::rpush("list", text));
            fields.push_back(std::to_string(size));
            if (size % 3 != 0) one_by_one.execute(commands::hset("hash", fields.back(), text));
            sent.push_back(commands::hmget("hash", fields).as<value>());
            sent.push_back(raw("HGET", "hash", fields.back()));
            sent.push_back(raw("LRANGE", "none", 0, -1));
        }
        for (const char* const code : {"return {1, 'a'}", "return {1, {2}}", "return {1, {err = 'NO'}}"})
            sent.push_back(raw("EVAL", code, 1, "k"));
        for (const command<value>& each : sent) expected.push_back(one_by_one.execute(each));
    }

    valkey_server server;
    config settings;
    std::vector<command<value>> sent;
    std::vector<value> expected;
};

INSTANTIATE_TEST_SUITE_P(resp, short_arrays, ::testing::Values(2, 3));

TEST_P(short_arrays, are_right_in_a_pipeline_whose_result_is_used_again) {
    client c{settings};
    pipeline batch;
    for (const command<value>& each : sent) batch.add(each);
    pipeline_result results;
    for (int round = 0; round < 3; ++round) {  // the first one waits for the connection
        c.execute(batch, results);
        for (std::size_t i = 0; i < sent.size(); ++i) EXPECT_EQ(results.get<value>(i).value(), expected[i]) << i;
    }
}

TEST_P(short_arrays, are_right_in_callbacks_and_visits) {
    boost::asio::io_context loop;
    async_client c{loop, settings};
    for (int round = 0; round < 3; ++round) {
        std::size_t ended = 0;
        for (std::size_t i = 0; i < sent.size(); ++i) {
            c.execute(sent[i], [&, i](const result<value>& got) {
                EXPECT_EQ(got.value(), expected[i]) << i;
                ++ended;
            });
            c.visit(sent[i], [&, i](const result<reply_view>& got) {
                EXPECT_EQ(value{got.value()}, expected[i]) << i;
                ++ended;
            });
        }
        c.execute(commands::hmget("hash", "1", "2").as<int>(), [&](const result<int>& got) {
            EXPECT_TRUE(!got && got.error() == errc::unexpected_reply && got.error().executed() == executed::yes);
            ++ended;
        });
        while (ended != 2 * sent.size() + 1) loop.run_one();
    }
}

}  // namespace
}  // namespace valkeyxx::testing::short_arrays_test
