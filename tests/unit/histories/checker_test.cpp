#include "histories/checker.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

namespace valkeyxx::histories::checker_test {
namespace {

operation done(int client, std::uint64_t from, std::uint64_t to, words command, std::string reply) {
    return {.commands = {std::move(command)},
            .replies = {std::move(reply)},
            .how = ending::succeeded,
            .client = client,
            .keeps_order = true,
            .started = from,
            .ended = to};
}

operation failed(ending how, std::uint64_t from, std::uint64_t to, words command) {
    return {.commands = {std::move(command)}, .how = how, .client = 9, .started = from, .ended = to};
}

const std::string ok = R"("OK")";

TEST(history_checker, accepts_either_order_of_concurrent_writes_of_two_clients) {
    for (const char* const last : {R"("created")", R"("paid")"}) {
        EXPECT_EQ(find_violation({done(1, 1, 4, {"SET", "k", "created"}, ok), done(2, 2, 3, {"SET", "k", "paid"}, ok),
                                  done(3, 5, 6, {"GET", "k"}, last)}),
                  std::nullopt);
    }
}

TEST(history_checker, rejects_writes_of_one_client_that_have_changed_their_order) {
    history all{done(1, 1, 4, {"HSET", "k", "state", "created"}, "0"),
                done(1, 2, 3, {"HSET", "k", "state", "paid"}, "1"),
                done(3, 5, 6, {"HGETALL", "k"}, R"(["state=created"])")};
    const auto found = find_violation(all);
    ASSERT_TRUE(found);
    EXPECT_NE(found.value_or("").find("HSET k state created -> 0"), std::string::npos);
    all[0].keeps_order = false;
    EXPECT_EQ(find_violation(all), std::nullopt);
}

TEST(history_checker, rejects_an_order_against_real_time) {
    EXPECT_TRUE(find_violation({done(1, 1, 2, {"INCRBY", "k", "1"}, "3"), done(2, 3, 4, {"INCRBY", "k", "2"}, "2")}));
}

TEST(history_checker, rejects_a_set_that_has_run_twice) {
    EXPECT_TRUE(find_violation({done(1, 1, 4, {"SET", "k", "100"}, ok), done(2, 2, 3, {"INCRBY", "k", "5"}, "105"),
                                done(3, 5, 6, {"GET", "k"}, R"("100")")}));
}

TEST(history_checker, rejects_a_lost_write_and_a_reply_that_rests_on_one) {
    EXPECT_TRUE(find_violation({done(1, 1, 2, {"INCRBY", "k", "1"}, "1"), done(3, 3, 4, {"GET", "k"}, "nil")}));
    EXPECT_TRUE(find_violation({failed(ending::may_have_run, 1, 2, {"SADD", "k", "a"}),
                                done(2, 3, 4, {"SADD", "k", "a"}, "0"), done(3, 5, 6, {"SMEMBERS", "k"}, "[]")}));
}

TEST(history_checker, write_that_may_have_run_counts_at_most_once_and_perhaps_late) {
    const auto with_final = [](ending how, const char* list) {
        return find_violation({failed(how, 1, 2, {"RPUSH", "k", "a"}), done(2, 3, 4, {"RPUSH", "k", "b"}, "1"),
                               done(3, 5, 6, {"LRANGE", "k", "0", "-1"}, list)});
    };
    EXPECT_FALSE(with_final(ending::may_have_run, R"(["b"])"));
    EXPECT_FALSE(with_final(ending::may_have_run, R"(["b" "a"])"));
    EXPECT_TRUE(with_final(ending::may_have_run, R"(["b" "a" "a"])"));
    EXPECT_TRUE(with_final(ending::not_run, R"(["b" "a"])"));
}

TEST(history_checker, write_that_may_have_run_has_no_effect_before_its_start) {
    EXPECT_TRUE(find_violation(
        {done(1, 1, 2, {"SET", "k", "v", "NX"}, "nil"), failed(ending::may_have_run, 3, 4, {"SET", "k", "w"})}));
}

TEST(history_checker, nothing_comes_between_the_commands_of_a_transaction) {
    operation both = done(1, 1, 4, {"INCRBY", "k", "1"}, "1");
    both.commands.push_back({"INCRBY", "k", "1"});
    both.replies.emplace_back("12");
    EXPECT_TRUE(find_violation({both, done(2, 2, 3, {"INCRBY", "k", "10"}, "11")}));
    both.replies.back() = "2";
    EXPECT_FALSE(find_violation({both, done(2, 2, 3, {"INCRBY", "k", "10"}, "12")}));
}

TEST(history_checker, mset_counts_for_each_of_its_keys) {
    EXPECT_TRUE(find_violation({done(1, 1, 2, {"MSET", "a", "1", "b", "2"}, ok), done(2, 3, 4, {"GET", "b"}, "nil")}));
}

TEST(history_checker, finds_one_lost_write_in_a_long_history) {
    history all;
    for (std::uint64_t i = 1; i <= 50'000; ++i)
        all.push_back(done(static_cast<int>(i % 7), 2 * i, 2 * i + 9, {"INCRBY", "k", "1"}, std::to_string(i)));
    EXPECT_EQ(find_violation(all), std::nullopt);
    all.back().replies.front() = "49999";
    EXPECT_LT(find_violation(all).value_or(std::string(9999, ' ')).size(), 2000U);
}

}  // namespace
}  // namespace valkeyxx::histories::checker_test
