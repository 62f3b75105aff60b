// Which separate calls share a request, and how one of them is left out of it.
#include "features/exactly_once/once_sharing.hpp"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <string>
#include <vector>

#include "features/exactly_once/once_request.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::features::once_sharing_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

once_member member(const encoded_command& c) {
    return {c.bytes(), &c.facts()};
}

// Such as "02 1": the first and the third call share a request.
std::string groups_of(const std::vector<command<value>>& calls, const sharing_scope& scope,
                      bool waits_for_memory = false) {
    std::vector<sharing_call> all;
    all.reserve(calls.size());
    routing::slot_set slots;
    for (const auto& c : calls) gather_call({member(c.encoded()), c.encoded().options(), waits_for_memory}, all, slots);
    std::array<bool, most_sharing_calls> is_taken{};
    std::vector<std::size_t> group;
    std::string text;
    for (std::size_t first = 0; first < all.size(); ++first) {
        if (is_taken[first]) continue;
        take_group(all, first, scope, is_taken, group);
        if (!text.empty()) text += ' ';
        for (const std::size_t index : group) text += std::to_string(index);
    }
    return text;
}

constexpr sharing_scope one_server{.spans_slots = true};
constexpr sharing_scope in_cluster{.is_cluster = true};

TEST(once_sharing, depends_on_what_is_known_about_the_servers) {
    const std::vector calls{raw("INCR", "{a}1"), raw("INCR", "{a}1"), raw("SET", "{a}2", "x"), raw("INCR", "b"),
                            raw("INCR", "{a}1")};
    EXPECT_EQ(groups_of(calls, one_server), "01234");
    EXPECT_EQ(groups_of(calls, in_cluster), "0124 3");
    EXPECT_EQ(groups_of(calls, {.places = key_places::unknown}), "012 3 4");
    EXPECT_EQ(groups_of(calls, {.places = key_places::by_proxy}), "01 2 3 4");
}

TEST(once_sharing, only_refusals_that_keep_the_order_fail_an_overtaken_request) {
    for (const auto* error : {"NOSCRIPT No matching script.", "ONCEORDER an earlier request has not run"})
        EXPECT_TRUE(fails_if_overtaken(error)) << error;
    for (const auto* error : {"LOADING x", "READONLY x", "BUSY x", "ONCECLOCK 1"})
        EXPECT_FALSE(fails_if_overtaken(error)) << error;
}

TEST(once_sharing, a_request_that_came_too_early_is_split_only_while_its_slot_moves) {
    for (const bool slot_moves : {false, true}) {
        EXPECT_EQ(ends_sharing("ONCEORDER an earlier request has not run", slot_moves), slot_moves);
        EXPECT_TRUE(ends_sharing("TRYAGAIN the slot is moving", slot_moves));
        EXPECT_FALSE(ends_sharing("LOADING x", slot_moves));
    }
}

TEST(once_sharing, no_call_passes_one_with_other_options) {
    const auto usual = raw("INCR", "a");
    for (const auto& other : {usual.within(1s), usual.confirmed_by(2), usual.retry(retry_on::nothing)}) {
        EXPECT_EQ(groups_of({usual, other, other, usual}, one_server), "0 12 3");
        EXPECT_EQ(groups_of({usual, other, other, usual}, in_cluster), "0 12 3");
    }
    EXPECT_EQ(groups_of({usual, raw("INCR", "b").within(1s), usual}, in_cluster), "02 1");
}

TEST(once_sharing, write_that_needs_no_memory_does_not_wait_for_it_with_others) {
    const std::vector calls{raw("INCR", "a"), raw("SET", "b", "x"), raw("DEL", "c")};
    EXPECT_EQ(groups_of(calls, one_server), "012");
    EXPECT_EQ(groups_of(calls, one_server, true), "01 2");
}

TEST(once_sharing, is_for_small_writes_of_one_slot) {
    const auto may_share = [](const command<value>& c) {
        return may_share_call(member(c.encoded()), c.encoded().options());
    };
    EXPECT_TRUE(may_share(raw("SET", "k", std::string(4000, 'x'))));
    EXPECT_FALSE(may_share(raw("SET", "k", std::string(4100, 'x'))));
    EXPECT_FALSE(may_share(raw("INCR", "k").apart()));
    EXPECT_FALSE(may_share(raw("MSET", "a", "1", "b", "2")));
    EXPECT_FALSE(may_share(raw("EVAL", "return 1", "1", "k")));
    EXPECT_FALSE(may_share(raw("SPUBLISH", "k", "x")));
    EXPECT_FALSE(may_share(raw("JSON.SET", "k", "$", "1")));
}

TEST(once_sharing, command_that_is_left_out_keeps_its_place) {
    const std::vector calls{raw("SET", "a", "$1\r\n0\r\n"), raw("SPOP", "b"), raw("INCR", "c")};
    const std::vector all{member(calls[0].encoded()), member(calls[1].encoded()), member(calls[2].encoded())};
    once_request r{once_form::several, {.name = "record", .number = 1, .kept_for = 1min}, all, 500};
    const std::size_t size = r.bytes().size();
    const auto arguments = [&r] {
        std::string room;
        const std::string attempt = std::string{r.head({}, the_once_script(), room)}.append(r.tail());
        EXPECT_EQ(routing::request_size(attempt), attempt.size());
        const auto words = routing::words_of(attempt);
        return std::vector<std::string>{words.begin() + 8, words.end()};
    };

    r.leave_out(1);
    r.set_terms(7ms, 3);
    EXPECT_EQ(arguments(), (std::vector<std::string>{"0000000000000007", "3", "60000", "n", "500", "20003", "SET", "a",
                                                     "$1\r\n0\r\n", "0", "20002", "INCR", "c"}));
    r.leave_out(2);
    r.leave_out(0);
    EXPECT_EQ(arguments(), (std::vector<std::string>{"0000000000000007", "3", "60000", "n", "500", "0", "0", "0"}));
    EXPECT_EQ(r.bytes().size(), size);
}

}  // namespace
}  // namespace valkeyxx::features::once_sharing_test
