// When a peer is suspected, and when a connection is given up.
#include "protocol/liveness.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::protocol::liveness_test {
namespace {

using namespace std::chrono_literals;
using answer = liveness::answer;
using finding = liveness::finding;
using stake = liveness::stake;
using verdict = liveness::verdict;
using duration = liveness::duration;

constexpr liveness::time_point start{1000s};
constexpr bool reading = true;
constexpr duration interval = 100ms;
constexpr duration patience = 1s;
constexpr duration endless = 1min;

// A connection whose oldest command, at position 7, gets no reply.
struct silence {
    explicit silence(stake who) : situation{.at_stake = who, .interval = interval, .patience = patience} {
        life.begin_watch(now);
        EXPECT_EQ(life.look(now, 7, reading), finding::well) << "the first look only records the oldest command";
    }
    verdict look(duration late = {}) {
        now += interval + late;
        situation.late = late;
        return life.look(now, 7, reading) == finding::silent ? life.judge(now, situation) : verdict::look_again;
    }
    // How long it takes from now until the connection is closed, if the server always says this.
    duration until_closed(answer said) {
        const auto from = now;
        while (now - from < endless && look() != verdict::close) {
            if (life.suspected() && life.wants_answer(now)) {
                life.answered(said, now);
                ++questions;
            }
        }
        return now - from;
    }

    liveness life;
    liveness::situation situation;
    liveness::time_point now = start;
    int questions = 0;
};

TEST(liveness, is_shown_by_bytes_and_by_replies) {
    liveness l;
    l.begin_watch(start);
    EXPECT_EQ(l.look(start, 7, reading), finding::well);
    l.heard();
    EXPECT_EQ(l.look(start, 7, reading), finding::well) << "a push";
    EXPECT_EQ(l.look(start, 8, reading), finding::well);
    EXPECT_EQ(l.look(start, 8, !reading), finding::well) << "what comes is not read";
    EXPECT_EQ(l.look(start, 8, reading), finding::silent);
}

TEST(liveness, finds_the_overdue_reply_of_a_blocking_command_at_its_first_look) {
    liveness l;
    l.heard();
    l.begin_watch(start, 7);
    EXPECT_EQ(l.look(start + 3s, 7, reading), finding::silent);
}

TEST(liveness, is_shown_by_enough_of_a_long_reply) {
    silence s{stake::users};
    for (int i = 0; i < 100; ++i) {
        EXPECT_FALSE(s.life.heard_part(1));
        EXPECT_NE(s.look(), verdict::look_again) << "a byte now and then";
    }
    EXPECT_TRUE(s.life.heard_part(liveness::least_part - 100)) << "together with what came before";
    EXPECT_TRUE(s.life.recovers());
}

TEST(liveness, needs_more_of_a_long_reply_after_a_timeout) {
    silence s{stake::given_up};
    s.life.timed_out(start + 2 * interval);
    s.look();
    EXPECT_TRUE(s.life.heard_part(liveness::least_part)) << "that deadline was unusually short";
    s.look();
    EXPECT_FALSE(s.life.heard_part(liveness::least_part_in_doubt - 1));
    EXPECT_TRUE(s.life.heard_part(1));
}

TEST(liveness, suspicion_ends_with_the_next_reply_and_not_only_at_a_look) {
    silence s{stake::users};
    EXPECT_EQ(s.look(), verdict::suspect);
    EXPECT_EQ(s.look(), verdict::wait) << "it is news only once";
    s.life.answered(answer::owes_nothing, s.now);
    EXPECT_FALSE(s.life.recovers());
    s.life.heard();
    EXPECT_TRUE(s.life.recovers());
    EXPECT_FALSE(s.life.suspected());
    EXPECT_FALSE(s.life.recovers());
    EXPECT_EQ(s.until_closed(answer::none), endless) << "the answer was about the last silence";
}

TEST(liveness, suspicion_ends_also_if_the_reply_starts_the_next_slice) {
    silence s{stake::users};
    s.look();
    s.life.heard();
    s.life.begin_watch(s.now, 8);
    EXPECT_TRUE(s.life.recovers());
}

TEST(liveness, closes_a_connection_on_which_the_server_owes_nothing) {
    for (const stake who : {stake::query, stake::given_up, stake::users})
        EXPECT_EQ(silence{who}.until_closed(answer::owes_nothing), interval + patience);
}

TEST(liveness, closes_a_connection_that_nobody_needs) {
    EXPECT_EQ(silence{stake::nothing}.until_closed(answer::none), patience);
    EXPECT_EQ(silence{stake::query}.until_closed(answer::none), endless) << "the query has its own deadline";
}

TEST(liveness, users_wait_for_a_server_that_works_or_is_silent_whatever_has_timed_out) {
    for (const answer said : {answer::works, answer::none}) {
        silence s{stake::users};
        s.situation.limit = 1s;
        s.life.timed_out(start);
        EXPECT_EQ(s.until_closed(said), endless);
        s.situation.at_stake = stake::given_up;
        EXPECT_EQ(s.until_closed(said), interval) << "the last of them has left";
    }
}

TEST(liveness, limits_apply_if_the_server_does_not_tell) {
    EXPECT_EQ(silence{stake::users}.until_closed(answer::does_not_tell), endless) << "nothing has timed out";
    silence limited{stake::users};
    limited.situation.limit = 3s;
    EXPECT_EQ(limited.until_closed(answer::does_not_tell), 3s);
    silence timed_out{stake::users};
    timed_out.life.timed_out(start + 5s);
    timed_out.life.timed_out(start + 9s);
    EXPECT_EQ(timed_out.until_closed(answer::does_not_tell), 5s + patience);
}

TEST(liveness, a_server_that_has_stood_still_gets_time_for_its_reply) {
    silence s{stake::users};
    s.situation.limit = 1s;
    EXPECT_EQ(s.until_closed(answer::none), endless);
    EXPECT_EQ(s.until_closed(answer::does_not_tell), interval + patience);
}

TEST(liveness, asks_less_often_about_a_silence_with_a_reason) {
    silence s{stake::users};
    s.until_closed(answer::works);
    EXPECT_LT(s.questions, 50);
    EXPECT_GE(s.questions, endless / liveness::longest_between_questions);
}

TEST(liveness, a_pause_of_the_process_does_not_count_while_users_wait) {
    silence s{stake::users};
    EXPECT_EQ(s.look(1h), verdict::look_again);
    EXPECT_EQ(s.look(1h), verdict::suspect) << "a program that always comes late notices it, too";
    s.life.answered(answer::owes_nothing, s.now);
    for (duration looked = interval; looked < patience; looked += interval) EXPECT_EQ(s.look(1h), verdict::wait);
    EXPECT_EQ(s.look(1h), verdict::close);
}

TEST(liveness, a_program_that_calls_rarely_does_not_keep_a_connection_that_has_failed_it) {
    silence s{stake::given_up};
    s.life.timed_out(start);
    EXPECT_EQ(s.look(1min), verdict::suspect);
    EXPECT_EQ(s.look(), verdict::close);
}

TEST(liveness, holds_commands_back_from_a_timeout_in_a_silence_until_the_next_reply) {
    silence s{stake::users};
    s.life.timed_out(start + 1h);
    EXPECT_FALSE(s.life.holds_back());
    s.look();
    EXPECT_TRUE(s.life.holds_back());
    s.life.heard();
    s.look();
    EXPECT_EQ(s.look(), verdict::suspect);
    EXPECT_FALSE(s.life.holds_back());
}

TEST(liveness, does_not_take_what_is_read_after_a_pause_for_a_recent_check) {
    liveness l;
    l.checked(start);
    l.begin_watch(start + 5s);
    EXPECT_EQ(l.checked_at(), start) << "nothing has answered";
    l.heard();
    l.look(start + 1h, 8, reading);
    EXPECT_EQ(l.checked_at(), start + 5s);
}

TEST(liveness, is_forgotten_with_the_connection) {
    silence s{stake::users};
    s.life.timed_out(start);
    s.look();
    s.life.reset();
    EXPECT_FALSE(s.life.watched());
    EXPECT_FALSE(s.life.suspected());
    EXPECT_EQ(s.until_closed(answer::does_not_tell), endless);
}

}  // namespace
}  // namespace valkeyxx::protocol::liveness_test
