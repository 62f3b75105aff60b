// When the client of a single server changes to another primary.
#include "topology/primary_search.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace valkeyxx::topology::primary_search_test {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using address = primary_search::address;
using role = primary_search::role;
using sign = primary_search::sign;

constexpr address url = 0;
constexpr address named = 1;
constexpr address other = 2;
constexpr address none = primary_search::no_address;
constexpr address present = primary_search::present_server;

struct a_search : ::testing::Test {
    std::vector<address> begin(primary_search::evidence found) {
        EXPECT_THAT(search.doubt(std::move(found), now), ElementsAre());
        now = std::max(now, search.due());
        return search.begin(where);
    }
    std::vector<address> answer(address at, role is, std::string run_id = {}, address follows = none) {
        return search.answered({.at = at, .role = is, .run_id = std::move(run_id), .follows = follows});
    }
    primary_search::outcome finish() {
        EXPECT_TRUE(search.is_over());
        return search.finish(now, random);
    }
    void fail_after_redirect() {
        ASSERT_THAT(begin({.what = sign::redirect, .run_id = "old", .named = named}), ElementsAre(named, url));
        answer(url, role::replica, "old", named);
        answer(named, role::no_answer);
        ASSERT_EQ(finish().successor, none);
    }

    primary_search search{1, 0};
    primary_search::position where{.primary = url, .is_connected = true, .can_ask = true};
    primary_search::time_point now = primary_search::time_point{} + 1h;
    base::random random{1};
};

TEST_F(a_search, follows_a_redirect_when_its_server_has_answered) {
    begin({.what = sign::redirect, .run_id = "old", .named = named});
    EXPECT_TRUE(search.holds_calls());
    EXPECT_FALSE(search.is_over());
    answer(named, role::primary, "new");
    const auto found = finish();
    EXPECT_EQ(found.successor, named);
    EXPECT_FALSE(found.url_has_primary);
    EXPECT_EQ(search.due(), primary_search::time_point::max());
}

TEST_F(a_search, takes_the_url_if_the_named_address_is_of_no_use) {
    fail_after_redirect();
    EXPECT_TRUE(search.has_failed(named, now));
    EXPECT_FALSE(search.has_failed(other, now));
    EXPECT_FALSE(search.has_failed(named, now + 1min));
    begin({.what = sign::redirect, .run_id = "old", .named = named});
    EXPECT_FALSE(search.holds_calls());
    answer(url, role::primary, "new");
    const auto found = finish();
    EXPECT_EQ(found.successor, url);
    EXPECT_TRUE(found.url_has_primary);
    EXPECT_FALSE(search.has_failed(named, now));
}

TEST_F(a_search, has_not_failed_while_two_servers_name_each_other) {
    begin({.what = sign::redirect, .named = named});
    EXPECT_THAT(answer(named, role::replica, {}, url), ElementsAre());
    EXPECT_THAT(answer(url, role::replica, {}, named), ElementsAre());
    EXPECT_EQ(finish().successor, none);
    EXPECT_FALSE(search.has_failed(named, now));
}

TEST_F(a_search, is_repeated_once_a_second_in_a_long_outage_but_at_once_for_another_name) {
    const auto began = now;
    int searches = 0;
    for (; now < began + 1min && searches < 100; ++searches) fail_after_redirect();
    EXPECT_THAT(searches, ::testing::AllOf(::testing::Gt(50), ::testing::Lt(90)));
    static_cast<void>(search.doubt({.what = sign::redirect, .named = other}, now));
    EXPECT_LE(search.due(), now);
}

TEST_F(a_search, leaves_a_silent_server_only_for_one_with_another_run_id) {
    for (const auto& [run_id, successor] : {std::pair{"old", none}, {"", none}, {"new", url}}) {
        EXPECT_THAT(begin({.what = sign::silence, .run_id = "old"}), ElementsAre(url));
        answer(url, role::primary, run_id);
        EXPECT_EQ(finish().successor, successor) << run_id;
    }
}

TEST_F(a_search, learns_the_successor_from_the_server_that_refuses_writes) {
    EXPECT_THAT(begin({.what = sign::read_only}), ElementsAre(present, url));
    answer(url, role::no_answer);
    EXPECT_THAT(search.answered({.at = present, .role = role::replica, .follows = named, .redirects = true}),
                ElementsAre(named));
    answer(named, role::primary);
    EXPECT_EQ(finish().successor, named);
}

TEST_F(a_search, leads_no_write_to_the_primary_of_a_replica_that_does_not_redirect) {
    begin({.what = sign::read_only});
    EXPECT_THAT(answer(url, role::replica, {}, named), ElementsAre());
    EXPECT_THAT(answer(present, role::replica, {}, named), ElementsAre());
    EXPECT_EQ(finish().successor, none);
}

TEST_F(a_search, does_not_change_to_the_same_server_by_another_address) {
    where.primary = named;
    begin({.what = sign::lost, .run_id = "same"});
    answer(url, role::primary, "same");
    EXPECT_EQ(finish().successor, none);
}

TEST_F(a_search, pauses_after_a_change_to_a_server_without_a_run_id) {
    begin({.what = sign::redirect, .named = named});
    answer(url, role::primary);
    ASSERT_EQ(finish().successor, url);
    static_cast<void>(search.doubt({.what = sign::redirect, .named = named}, now));
    EXPECT_GT(search.due(), now);
}

TEST_F(a_search, holds_calls_at_once_if_the_connection_to_such_a_server_ends) {
    begin({.what = sign::redirect, .named = named});
    answer(named, role::primary);
    ASSERT_EQ(finish().successor, named);
    where.primary = named;
    const auto lost_at = now;
    begin({.what = sign::lost});
    EXPECT_EQ(now, lost_at);
    EXPECT_TRUE(search.holds_calls());
}

TEST_F(a_search, renews_a_connection_only_if_a_new_one_works_and_may_reach_another_server) {
    struct row {
        role of_new;
        const char* run_id;
        bool renews;
    };
    for (const row& one : {row{role::primary, "", true}, {role::primary, "old", false}, {role::no_answer, "", false}}) {
        begin({.what = sign::read_only, .run_id = "old"});
        answer(present, role::primary, "old");
        answer(url, one.of_new, one.run_id);
        const auto found = finish();
        EXPECT_EQ(found.successor, none);
        EXPECT_EQ(found.renews, one.renews);
    }
}

TEST_F(a_search, asks_no_server_when_a_connection_to_the_url_ends) {
    EXPECT_THAT(begin({.what = sign::lost}), ElementsAre());
    EXPECT_FALSE(search.holds_calls());
    EXPECT_EQ(finish().successor, none);
}

TEST_F(a_search, trusts_a_learned_address_again_only_after_the_url_has_answered) {
    where.primary = named;
    EXPECT_THAT(begin({.what = sign::lost}), ElementsAre(url));
    EXPECT_TRUE(search.holds_calls());
    EXPECT_THAT(answer(url, role::replica, {}, named), ElementsAre());
    EXPECT_EQ(finish().successor, none);

    begin({.what = sign::lost});
    answer(url, role::replica);
    EXPECT_EQ(finish().successor, url) << "its REDIRECT leads on";
    EXPECT_THAT(begin({.what = sign::lost}), ElementsAre(url));
}

TEST_F(a_search, asks_earlier_primaries_only_if_the_url_does_not_answer) {
    where.primary = named;
    begin({.what = sign::redirect, .named = other});
    answer(other, role::primary);
    ASSERT_EQ(finish().successor, other);
    where.primary = other;
    EXPECT_THAT(begin({.what = sign::unreachable}), ElementsAre(url));
    EXPECT_THAT(answer(url, role::replica, {}, other), ElementsAre());
    finish();
    begin({.what = sign::unreachable});
    EXPECT_THAT(answer(url, role::no_answer), ElementsAre(named));
}

TEST_F(a_search, asks_the_named_address_if_the_url_has_answered_first_and_then_fails) {
    begin({.what = sign::redirect, .named = named});
    answer(url, role::primary);
    ASSERT_EQ(finish().successor, url);
    EXPECT_THAT(begin({.what = sign::unreachable}), ElementsAre(named));
}

TEST_F(a_search, moves_a_publisher_from_a_chosen_replica_only_with_the_url) {
    where.means_replica = true;
    EXPECT_THAT(begin({.what = sign::replica}), ElementsAre(url));
    EXPECT_THAT(answer(url, role::replica, {}, named), ElementsAre());
    EXPECT_EQ(finish().successor, none);
}

TEST_F(a_search, asks_only_the_url_for_a_client_that_follows_no_redirects) {
    where.follows_redirects = false;
    EXPECT_THAT(begin({.what = sign::replica}), ElementsAre(present, url));
    EXPECT_THAT(answer(present, role::replica, {}, named), ElementsAre());
    EXPECT_THAT(answer(url, role::replica, {}, named), ElementsAre());
    EXPECT_EQ(finish().successor, none);
}

TEST_F(a_search, follows_few_names) {
    begin({.what = sign::redirect, .named = named});
    answer(url, role::no_answer);
    address last = named;
    while (!answer(last, role::replica, {}, last + 1).empty()) ASSERT_LT(++last, 10U);
    EXPECT_EQ(finish().successor, none);
}

TEST_F(a_search, for_subscriptions_changes_no_primary) {
    where.primary = named;
    search.listeners_stay(now);
    EXPECT_THAT(begin({.what = sign::listeners_behind}), ElementsAre(url));
    answer(url, role::primary, "new");
    const auto found = finish();
    EXPECT_EQ(found.successor, none);
    EXPECT_TRUE(found.url_has_primary);
}

TEST_F(a_search, lets_subscriptions_outlast_a_short_loss_of_the_link) {
    search.listeners_stay(now);
    EXPECT_TRUE(search.keeps_listeners(false, now));
    EXPECT_TRUE(search.keeps_listeners(true, now + 2s));
    EXPECT_TRUE(search.keeps_listeners(false, now + 3s));
    EXPECT_TRUE(search.keeps_listeners(false, now + 5s));
    EXPECT_FALSE(search.keeps_listeners(false, now + 6s));
}

TEST_F(a_search, holds_no_call_for_an_address_that_was_silent_before) {
    fail_after_redirect();
    begin({.what = sign::redirect, .run_id = "old", .named = named});
    EXPECT_FALSE(search.waits_in_vain());
    answer(url, role::replica, "old", named);
    EXPECT_TRUE(search.waits_in_vain());
}

}  // namespace
}  // namespace valkeyxx::topology::primary_search_test
