// When a peer is suspected, and when a connection is given up.
#include <gtest/gtest.h>

#include "protocol/liveness.hpp"

namespace valkeyxx::protocol::liveness_test {
namespace {

using namespace std::chrono_literals;
using finding = liveness::finding;
using doubt_by = liveness::doubt_by;

constexpr liveness::time_point start{1000s};
constexpr bool reading = true;

// One whose oldest command, at position 7, has been without a reply since the look before.
liveness silent_one() {
    liveness l;
    l.begin_watch();
    EXPECT_EQ(l.look(7, reading), finding::well) << "the first look only takes down the oldest command";
    EXPECT_EQ(l.look(7, reading), finding::silent);
    return l;
}

TEST(liveness, is_shown_by_bytes_and_by_replies) {
    liveness l;
    l.begin_watch();
    EXPECT_EQ(l.look(7, reading), finding::well);
    l.heard();
    EXPECT_EQ(l.look(7, reading), finding::well) << "a push";
    EXPECT_EQ(l.look(8, reading), finding::well);
    EXPECT_EQ(l.look(8, !reading), finding::well) << "what comes is not read";
    EXPECT_EQ(l.look(8, reading), finding::silent);
}

TEST(liveness, is_shown_by_enough_of_a_long_reply) {
    liveness l = silent_one();
    for (int i = 0; i < 100; ++i) {
        EXPECT_FALSE(l.heard_part(1));
        EXPECT_EQ(l.look(7, reading), finding::silent) << "a byte now and then";
    }
    EXPECT_TRUE(l.heard_part(liveness::least_part - 100)) << "together with what came before";
    EXPECT_EQ(l.look(7, reading), finding::well);
    EXPECT_EQ(l.look(7, reading), finding::silent);
}

TEST(liveness, a_doubt_by_a_command_needs_more_of_a_long_reply_than_one_by_a_question) {
    for (const auto whom : {doubt_by::question, doubt_by::command, doubt_by::server}) {
        for (const std::size_t part : {liveness::least_part, liveness::least_part_in_doubt}) {
            liveness l = silent_one();
            l.heard_part(liveness::least_part_in_doubt);  // before the doubt: it does not count
            l.doubt(whom, start);
            EXPECT_FALSE(l.trickles());
            l.heard_part(part);
            EXPECT_EQ(l.look(7, reading), finding::well) << "it is there";
            const bool enough = whom == doubt_by::question || part == liveness::least_part_in_doubt;
            EXPECT_EQ(l.trickles(), !enough);
            EXPECT_EQ(l.gone(start + 2s, 2s, false, false), !enough);
        }
    }
}

TEST(liveness, suspicion_ends_with_the_next_bytes) {
    liveness l = silent_one();
    EXPECT_TRUE(l.suspect(start));
    EXPECT_FALSE(l.suspect(start + 1s)) << "it is news only once";
    EXPECT_TRUE(l.suspected());
    l.heard();
    EXPECT_EQ(l.look(7, reading), finding::recovered);
    EXPECT_FALSE(l.suspected());
    EXPECT_EQ(l.look(8, reading), finding::well);
}

TEST(liveness, suspicion_alone_ends_only_connections_for_reads) {
    liveness l = silent_one();
    l.suspect(start);
    EXPECT_FALSE(l.gone(start + 1h, 2s, false, false)) << "a command may be long at work";
    EXPECT_FALSE(l.gone(start + 1s, 2s, true, false));
    EXPECT_TRUE(l.gone(start + 2s, 2s, true, false));
}

TEST(liveness, a_doubt_ends_the_connection_unless_something_comes) {
    liveness l = silent_one();
    l.suspect(start);
    l.doubt(doubt_by::command, start);
    EXPECT_FALSE(l.gone(start + 1999ms, 2s, false, false));
    EXPECT_TRUE(l.gone(start + 2s, 2s, false, false));
    l.heard();
    l.look(7, reading);
    EXPECT_FALSE(l.gone(start + 2s, 2s, false, false));
}

TEST(liveness, only_doubts_of_its_own_questions_are_taken_back) {
    liveness l = silent_one();
    l.doubt(doubt_by::question, start);
    l.reassure();
    EXPECT_FALSE(l.gone(start + 1h, 2s, false, false));
    l.doubt(doubt_by::question, start);
    l.doubt(doubt_by::command, start + 1s);
    l.reassure();
    EXPECT_TRUE(l.gone(start + 2s, 2s, false, false)) << "the first doubt counts";
    EXPECT_FALSE(l.blames_connection());
    l.doubt(doubt_by::server, start + 1s);
    EXPECT_TRUE(l.blames_connection());
}

TEST(liveness, a_doubt_may_begin_later) {
    liveness l = silent_one();
    l.doubt(doubt_by::command, start + 5s);
    EXPECT_FALSE(l.gone(start + 6s, 2s, false, false));
    EXPECT_TRUE(l.gone(start + 7s, 2s, false, false));
    l.doubt(doubt_by::command, start + 1s);
    EXPECT_TRUE(l.gone(start + 3s, 2s, false, false)) << "the earliest counts";
}

TEST(liveness, a_resting_connection_is_gone_if_the_question_has_no_answer) {
    liveness l;
    l.asked(start);
    EXPECT_FALSE(l.gone(start + 1s, 2s, false, true));
    EXPECT_TRUE(l.gone(start + 2s, 2s, false, true));
    EXPECT_FALSE(l.gone(start + 2s, 2s, false, false)) << "a command is behind it";
    l.heard();
    l.look(1, reading);
    EXPECT_FALSE(l.gone(start + 2s, 2s, false, true));
}

TEST(liveness, is_forgotten_with_the_connection) {
    liveness l = silent_one();
    l.suspect(start);
    l.doubt(doubt_by::server, start);
    l.reset();
    EXPECT_FALSE(l.watched());
    EXPECT_FALSE(l.suspected());
    EXPECT_FALSE(l.blames_connection());
    EXPECT_FALSE(l.gone(start + 1h, 2s, true, true));
}

}  // namespace
}  // namespace valkeyxx::protocol::liveness_test
