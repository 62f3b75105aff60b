// When the client forgets what it has learned and starts from the URL again, and when it checks its node.
#include "topology/url_rule.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

namespace valkeyxx::topology::url_rule_test {
namespace {

using namespace std::chrono_literals;

constexpr url_rule::time_point start{1h};
constexpr url_findings all_lead_elsewhere{.addresses = 3, .other = 3, .learned = standing::silent};

// For how long rounds must find the same until the client starts again; nullopt: for more than a minute.
std::optional<std::chrono::milliseconds> doubt_about(const url_findings& found) {
    url_rule rule;
    for (auto passed = 0ms; passed <= 1min; passed += 100ms) {
        if (rule.starts_again(found, start + passed)) return passed;
    }
    return std::nullopt;
}

TEST(url_rule, starts_again_soon_if_all_addresses_lead_elsewhere_and_nothing_else_answers) {
    EXPECT_EQ(doubt_about(all_lead_elsewhere), url_rule::short_doubt);
    EXPECT_EQ(doubt_about({.addresses = 1, .other = 1, .learned = standing::silent}), url_rule::short_doubt);
}

TEST(url_rule, doubts_for_longer_if_some_addresses_or_servers_may_yet_recover) {
    EXPECT_EQ(doubt_about({.addresses = 3, .other = 2, .learned = standing::silent}), url_rule::long_doubt);
    EXPECT_EQ(doubt_about({.addresses = 3, .other = 3, .learned = standing::fails}), url_rule::long_doubt);
    EXPECT_EQ(doubt_about({.addresses = 3, .other = 2, .learned = standing::fails}), url_rule::long_doubt);
}

TEST(url_rule, follows_few_addresses_after_a_long_outage) {
    EXPECT_EQ(doubt_about({.addresses = 4, .other = 2, .learned = standing::silent}), url_rule::longest_doubt);
    EXPECT_EQ(doubt_about({.addresses = 4, .other = 1, .learned = standing::silent}), url_rule::longest_doubt);
}

// Whether the client starts again if two rounds find the same, a minute apart.
bool follows(url_rule& rule, const url_findings& found) {
    return rule.starts_again(found, start) || rule.starts_again(found, start + 1min);
}

TEST(url_rule, returns_from_few_addresses_only_to_the_former_deployment) {
    url_rule rule;
    ASSERT_TRUE(follows(rule, {.addresses = 4, .other = 1, .learned = standing::silent}));
    EXPECT_TRUE(rule.is_provisional());
    EXPECT_FALSE(follows(rule, {.addresses = 4, .same = 1, .other = 3}));
    EXPECT_FALSE(follows(rule, {.addresses = 4, .same = 1, .other = 3, .former = 1}));
    EXPECT_TRUE(follows(rule, {.addresses = 4, .same = 1, .other = 2, .former = 2}));
    EXPECT_FALSE(rule.is_provisional());
}

TEST(url_rule, stops_asking_once_most_addresses_belong_to_the_new_deployment) {
    url_rule rule;
    ASSERT_TRUE(follows(rule, {.addresses = 3, .other = 1, .learned = standing::silent}));
    EXPECT_FALSE(follows(rule, {.addresses = 3, .same = 1, .members = 2}));
    EXPECT_FALSE(rule.is_provisional());
}

TEST(url_rule, does_not_return_after_it_has_followed_most_addresses) {
    url_rule rule;
    ASSERT_TRUE(follows(rule, {.addresses = 3, .other = 2, .learned = standing::silent}));
    EXPECT_FALSE(rule.is_provisional());
    EXPECT_FALSE(follows(rule, {.addresses = 3, .same = 1, .other = 2, .former = 2}));
}

TEST(url_rule, keeps_a_failing_deployment_if_few_addresses_lead_elsewhere) {
    EXPECT_FALSE(doubt_about({.addresses = 3, .other = 1, .learned = standing::fails}));
    EXPECT_FALSE(doubt_about({.addresses = 2, .other = 1, .learned = standing::fails}));
    EXPECT_FALSE(doubt_about({.addresses = 1, .other = 1, .learned = standing::fails}));
}

TEST(url_rule, stays_while_one_address_leads_to_the_known_deployment) {
    for (const standing learned : {standing::works, standing::fails, standing::silent}) {
        EXPECT_FALSE(doubt_about({.addresses = 3, .same = 1, .other = 2, .has_entry_point = true, .learned = learned}));
    }
}

TEST(url_rule, takes_an_outage_for_no_replacement) {
    const url_findings nothing{.addresses = 3, .learned = standing::silent};
    EXPECT_FALSE(doubt_about(nothing));
    url_rule rule;
    EXPECT_FALSE(rule.starts_again(nothing, start));
    EXPECT_FALSE(rule.is_in_doubt());
}

TEST(url_rule, keeps_a_working_deployment_if_an_address_may_have_passed_to_another_by_chance) {
    EXPECT_FALSE(doubt_about({.addresses = 1, .other = 1, .learned = standing::works}));
    EXPECT_FALSE(doubt_about({.addresses = 3, .other = 2, .has_entry_point = true, .learned = standing::works}));
}

TEST(url_rule, leaves_a_working_deployment_if_the_url_was_led_to_another_on_purpose) {
    EXPECT_EQ(doubt_about({.addresses = 2, .other = 2, .learned = standing::works}), url_rule::long_doubt);
    EXPECT_EQ(doubt_about({.addresses = 1, .other = 1, .has_entry_point = true, .learned = standing::works}),
              url_rule::long_doubt);
}

TEST(url_rule, is_in_doubt_from_the_first_contradiction_to_its_decision) {
    url_rule rule;
    EXPECT_FALSE(rule.is_in_doubt());
    EXPECT_FALSE(rule.starts_again(all_lead_elsewhere, start));
    EXPECT_TRUE(rule.is_in_doubt());
    EXPECT_TRUE(rule.starts_again(all_lead_elsewhere, start + 1h));
    EXPECT_FALSE(rule.is_in_doubt());
    EXPECT_FALSE(rule.starts_again(all_lead_elsewhere, start + 2h)) << "one round never decides";
}

TEST(url_rule, begins_its_doubt_anew_after_a_round_without_a_contradiction) {
    for (const url_findings& between : {url_findings{.addresses = 3, .same = 1, .other = 2},
                                        url_findings{.addresses = 3, .learned = standing::silent}}) {
        url_rule rule;
        EXPECT_FALSE(rule.starts_again(all_lead_elsewhere, start));
        EXPECT_FALSE(rule.starts_again(between, start + 10s));
        EXPECT_FALSE(rule.is_in_doubt());
        EXPECT_FALSE(rule.starts_again(all_lead_elsewhere, start + 20s));
        EXPECT_TRUE(rule.starts_again(all_lead_elsewhere, start + 20s + url_rule::short_doubt));
    }
}

TEST(url_rule, keeps_its_doubt_for_a_while_if_only_known_servers_answer) {
    const url_findings elsewhere{.addresses = 1, .other = 1, .has_entry_point = true};
    const url_findings too_slow{.addresses = 1, .has_entry_point = true};
    url_rule rule;
    EXPECT_FALSE(rule.starts_again(elsewhere, start));
    EXPECT_FALSE(rule.starts_again(too_slow, start + 4s));
    EXPECT_TRUE(rule.starts_again(elsewhere, start + 5s));

    EXPECT_FALSE(rule.starts_again(elsewhere, start + 10s));
    EXPECT_FALSE(rule.starts_again(too_slow, start + 15s));
    EXPECT_FALSE(rule.is_in_doubt());
}

TEST(url_rule, renews_a_connection_no_more_often_than_an_outage_does) {
    EXPECT_FALSE(has_expired(start, start));
    EXPECT_FALSE(has_expired(start, start + between_connects.least - 1ms));
    EXPECT_TRUE(has_expired(start, start + between_connects.least));
}

// The times of the first checks, in seconds.
std::vector<std::int64_t> checks_of_entry(bool is_confirmed) {
    entry_check entry;
    entry.replaced(start);
    std::vector<std::int64_t> times;
    while (entry.due() != url_rule::time_point::max() && times.size() < 20) {
        times.push_back((entry.due() - start) / 1s);
        entry.asked(is_confirmed, entry.due());
    }
    return times;
}

TEST(entry_check, ends_when_the_url_has_led_to_the_deployment_after_a_minute) {
    EXPECT_EQ(entry_check{}.due(), url_rule::time_point::max());
    EXPECT_EQ(checks_of_entry(true), (std::vector<std::int64_t>{4, 12, 28, 60}));
    const auto unanswered = checks_of_entry(false);
    EXPECT_EQ(unanswered[1], 8);
    EXPECT_EQ(unanswered[19] - unanswered[18], 60);
}

TEST(entry_check, of_a_new_client_needs_one_answer) {
    entry_check entry;
    entry.started(start, 70s);
    EXPECT_EQ(entry.due(), start + 70s);
    entry.asked(false, start + 70s);
    EXPECT_EQ(entry.due(), start + 130s);
    entry.asked(true, start + 130s);
    EXPECT_EQ(entry.due(), url_rule::time_point::max());
}

TEST(check_pace, checks_the_node_of_a_publisher_every_five_seconds) {
    check_pace pace{start};
    EXPECT_FALSE(pace.takes(reliance::publishing, start));
    EXPECT_FALSE(pace.takes(reliance::publishing, start + 4999ms));
    EXPECT_TRUE(pace.takes(reliance::publishing, start + 5s));
    EXPECT_FALSE(pace.takes(reliance::publishing, start + 9999ms));
    EXPECT_TRUE(pace.takes(reliance::publishing, start + 1h));
    EXPECT_FALSE(pace.takes(reliance::publishing, start + 1h)) << "missed checks are not made up for";
}

TEST(check_pace, takes_the_first_check_of_a_subscriber_at_once_and_limits_the_next) {
    check_pace pace{start};
    EXPECT_TRUE(pace.takes(reliance::listening, start));
    EXPECT_FALSE(pace.takes(reliance::listening, start + 1999ms));
    EXPECT_TRUE(pace.takes(reliance::listening, start + 2s));
}

TEST(check_pace, lets_one_check_serve_publishers_and_subscribers) {
    check_pace pace{start};
    EXPECT_TRUE(pace.takes(reliance::publishing, start + 5s));
    EXPECT_FALSE(pace.takes(reliance::listening, start + 6s));
    EXPECT_TRUE(pace.takes(reliance::listening, start + 8s));
    EXPECT_FALSE(pace.takes(reliance::publishing, start + 10s));
}

}  // namespace
}  // namespace valkeyxx::topology::url_rule_test
