// Which sentinels belong to the client's deployment, when an address of the URL leads to others than before.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "topology/sentinel_discovery.hpp"
#include "unit/topology/sentinel_reports.hpp"

namespace valkeyxx::topology::sentinel_identity_test {
namespace {

using namespace std::chrono_literals;
using what = sentinel_discovery::what;

const endpoint door{"sentinels", 26379};  // of a load balancer

// Three sentinels that know each other. Their addresses are HOST0 to HOST2, and their IDs ID0 to ID2.
struct trio {
    [[nodiscard]] endpoint at(int i) const { return {host + std::to_string(i), 26379}; }
    [[nodiscard]] sentinel_report report(int i) const {
        auto says = report_of(primary, epoch, {}, id + std::to_string(i));
        for (int other = 0; other < 3; ++other) {
            if (other != i) says.peers.push_back({.address = at(other), .id = id + std::to_string(other)});
        }
        return says;
    }

    std::string host;
    std::string id;
    endpoint primary;
    std::uint64_t epoch = 0;
};

const trio ours{"old", "our", a, 5};
const trio foreign{"far", "their", c, 99};

// A client that has found the primary of `ours`. Each server says that it is a primary.
class story {
  public:
    explicit story(const std::vector<endpoint>& seeds) : known{seeds, {}} {
        start(ours);
        answers[door] = ours.report(0);
        EXPECT_EQ(round(), what::adopt);
        EXPECT_EQ(round(), what::keep);
    }

    void start(const trio& sentinels) {
        for (int i = 0; i < 3; ++i) answers[sentinels.at(i)] = sentinels.report(i);
    }
    // Begins half a second after the last one.
    what round() {
        now_ += 500ms;
        for (auto asked = known.begin(now_); !asked.empty(); asked = known.take_called_in()) {
            for (const endpoint& at : asked) {
                if (answers.contains(at)) {
                    known.answered(at, answers.at(at), now_);
                } else {
                    known.failed(at, "no answer");
                }
            }
        }
        auto step = known.next(now_);
        for (; step.what == what::verify; step = known.next(now_)) {
            known.role_told(step.node, sentinel_discovery::role::primary);
        }
        if (const auto sentinel = known.take_replacement()) replacements.push_back(*sentinel);
        return step.what;
    }
    // The primary after rounds for so long. None while the client starts again.
    std::optional<endpoint> primary_after(std::chrono::milliseconds time) {
        for (const auto end = now_ + time; now_ < end;) round();
        return known.found() ? std::optional{known.found()->primary} : std::nullopt;
    }

    sentinel_discovery known;
    std::map<endpoint, sentinel_report> answers;  // other addresses are silent
    std::vector<endpoint> replacements;

  private:
    sentinel_discovery::time_point now_{1h};
};

TEST(foreign_sentinel, at_a_seed_has_no_vote_in_spite_of_its_epoch) {
    story s{{ours.at(0), ours.at(1)}};
    s.start(foreign);
    s.answers[ours.at(0)] = foreign.report(0);
    EXPECT_EQ(s.primary_after(1min), a);
    EXPECT_TRUE(s.replacements.empty());
    EXPECT_FALSE(s.known.answered(ours.at(0), foreign.report(0), {})) << "nor is a late answer news";
    for (int i = 0; i < 3; ++i) EXPECT_FALSE(s.known.roster().has_id(foreign.report(i).id)) << i;
}

TEST(foreign_sentinel, at_the_only_seed_does_not_count_while_a_known_one_monitors_the_service) {
    story s{{ours.at(0)}};
    s.start(foreign);
    s.answers[ours.at(0)] = foreign.report(0);
    s.answers.erase(ours.at(1));
    s.answers[ours.at(2)].state.flags.s_down = true;
    EXPECT_EQ(s.round(), what::give_up);
    EXPECT_NE(s.known.problems().find("another deployment"), std::string::npos) << s.known.problems();
    EXPECT_EQ(s.primary_after(1min), a);
    EXPECT_TRUE(s.replacements.empty());
}

TEST(foreign_sentinel, at_the_address_of_a_dead_one_does_not_take_the_client_from_a_primary_that_answers) {
    story s{{ours.at(0)}};
    s.known.set_primary_answers(true);
    s.answers = {{ours.at(0), foreign.report(0)}};
    s.start(foreign);
    EXPECT_EQ(s.primary_after(1min), a);
}

TEST(foreign_sentinel, for_one_round_of_an_outage_changes_nothing) {
    story s{{door}};
    s.answers = {{door, foreign.report(0)}};
    EXPECT_EQ(s.round(), what::give_up);
    s.answers = {{door, ours.report(0)}};
    EXPECT_EQ(s.primary_after(1min), a);
    s.answers = {{door, foreign.report(0)}};
    EXPECT_EQ(s.round(), what::give_up);
    EXPECT_TRUE(s.replacements.empty());
}

TEST(new_sentinel, at_a_seed_counts_if_it_names_a_known_sentinel) {
    story s{{door}};
    auto says = report_of(b, 6, {}, "new");
    says.peers = ours.report(0).peers;
    s.answers = {{door, says}};
    EXPECT_EQ(s.round(), what::adopt);
    EXPECT_EQ(s.known.found()->primary, b);
    EXPECT_TRUE(s.replacements.empty());
}

TEST(new_sentinel, at_a_seed_counts_if_it_names_the_known_primary) {
    story s{{door}};
    s.answers = {{door, report_of(a, 5, {}, "new")}};
    EXPECT_EQ(s.round(), what::keep);
}

TEST(replaced_sentinels, with_new_ids_are_followed_from_epoch_0_on) {
    const trio fresh{"new", "new", b, 0};
    story s{{door}};
    s.answers = {{door, fresh.report(1)}};
    s.start(fresh);
    EXPECT_EQ(s.primary_after(url_rule::short_doubt), a);
    EXPECT_EQ(s.primary_after(1s), b);
    EXPECT_EQ(s.replacements, std::vector{door});
    for (int i = 0; i < 3; ++i) EXPECT_FALSE(s.known.roster().has_id(ours.report(i).id)) << i;

    const trio after_failover{"new", "new", c, 1};
    s.start(after_failover);
    EXPECT_EQ(s.round(), what::adopt) << "the former epoch is forgotten";
    EXPECT_EQ(s.known.found()->primary, c);
}

TEST(replaced_sentinels, are_followed_later_if_the_former_primary_still_answers) {
    const trio fresh{"new", "new", b, 0};
    story s{{door}};
    s.known.set_primary_answers(true);
    s.answers = {{door, fresh.report(1)}};
    s.start(fresh);
    EXPECT_EQ(s.primary_after(url_rule::long_doubt), a);
    EXPECT_EQ(s.primary_after(1s), b);
}

TEST(replaced_sentinels, with_the_same_ids_at_new_addresses_are_followed_when_most_insist) {
    const trio fresh{"new", ours.id, b, 0};
    for (int behind = 0; behind < 3; ++behind) {
        story s{{door}};
        s.answers = {{door, fresh.report(behind)}};
        s.start(fresh);
        EXPECT_EQ(s.primary_after(5s), a) << behind;
        EXPECT_EQ(s.primary_after(5s), b) << behind;
    }
}

TEST(replaced_sentinels, are_followed_if_their_address_leads_to_each_in_turn) {
    for (const std::string& id : {ours.id, std::string{"new"}}) {
        const trio fresh{"new", id, b, 0};
        story s{{door}};
        s.answers.clear();
        s.start(fresh);
        for (int i = 0; i < 20; ++i) {
            s.answers[door] = fresh.report(i % 3);
            s.round();
        }
        EXPECT_EQ(s.primary_after(0s), b) << id;
    }
}

TEST(replaced_sentinels, at_one_address_of_three_are_followed_late_and_left_if_the_former_ones_return) {
    story s{{ours.at(0), ours.at(1), ours.at(2)}};
    s.answers = {{ours.at(0), foreign.report(0)}};
    s.start(foreign);
    EXPECT_EQ(s.primary_after(url_rule::longest_doubt), a);
    EXPECT_EQ(s.primary_after(2s), c);

    const trio third{"third", "third", b, 100};
    for (const int i : {1, 2}) s.answers[ours.at(i)] = third.report(i);
    EXPECT_EQ(s.primary_after(2min), c);

    for (const int i : {1, 2}) s.answers[ours.at(i)] = ours.report(i);
    EXPECT_EQ(s.primary_after(url_rule::long_doubt), c);
    EXPECT_EQ(s.primary_after(1s), a);
    EXPECT_EQ(s.round(), what::keep);
    EXPECT_EQ(s.primary_after(2min), a);
    EXPECT_EQ(s.replacements.size(), 2U);
}

TEST(outdated_sentinel, behind_the_url_never_leads_back_to_a_former_primary) {
    const trio before_failover{ours.host, ours.id, b, 4};
    for (const bool is_alone : {false, true}) {
        story s{{door}};
        if (is_alone) s.answers.clear();
        s.answers[door] = s.answers[ours.at(2)] = before_failover.report(2);
        for (int i = 0; i < 120; ++i) ASSERT_EQ(s.primary_after(500ms), a) << is_alone;
        EXPECT_TRUE(s.replacements.empty());
    }
}

TEST(outdated_sentinel, does_not_replace_the_addresses_of_the_others_with_former_ones) {
    const trio long_ago{"former", ours.id, b, 4};
    story s{{door}};
    s.answers = {{door, long_ago.report(0)}};
    EXPECT_EQ(s.primary_after(1min), a);

    const trio after_failover{ours.host, ours.id, c, 6};
    for (const int i : {1, 2}) s.answers[ours.at(i)] = after_failover.report(i);
    EXPECT_EQ(s.primary_after(500ms), c);
}

}  // namespace
}  // namespace valkeyxx::topology::sentinel_identity_test
