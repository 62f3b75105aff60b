// The addresses of a host in turn, each with its share of the time.
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "protocol/connect_sequence.hpp"

namespace valkeyxx::protocol::connect_sequence_test {
namespace {

using namespace std::chrono_literals;
using sequence = connect_sequence<std::string>;

constexpr sequence::time_point start{1000s};
constexpr sequence::limits limits{.whole = 3s, .suspicious = 200ms};

/// Looks whenever it is due. Returns when it first finds this, or that the time is over.
sequence::time_point time_of(bool sequence::finding::*what, sequence& s) {
    for (;;) {
        const auto now = s.due();
        const auto found = s.look(now);
        if (found.*what || found.timed_out) return now;
    }
}

struct live_address {
    std::string name;
    sequence::duration to_accept;
    sequence::duration to_greet;
};

/// One attempt of a second, as the connector makes it. All other addresses drop what they get.
bool connects(address_memory<std::string>& known, const std::vector<std::string>& all, const live_address& live) {
    sequence s;
    s.begin(start, {.whole = 1s, .suspicious = 200ms});
    auto in_order = known.in_order(all);
    const bool first_has_all_time = known.put_chosen_first(in_order);
    s.set_addresses(in_order, first_has_all_time);
    for (auto now = start;;) {
        const std::string address = *s.next(now);
        const auto given_up = time_of(&sequence::finding::next_address, s);
        const bool has_accepted = address == live.name && now + live.to_accept < given_up;
        if (has_accepted && now + live.to_accept + live.to_greet < start + 1s) return true;
        now = given_up;
        const bool is_over = has_accepted || now >= start + 1s;
        if (is_over && s.has_tried_several()) known.ran_out_of_time(address, has_accepted);
        known.failed(address);
        if (is_over) return false;
    }
}

TEST(connect_sequence, reaches_a_slow_address_among_dead_ones) {
    std::vector<std::string> all;
    while (all.size() < 8) {
        all.push_back(std::to_string(all.size()));
        for (const std::string& name : all) {
            for (const live_address& live : {live_address{name, 1ms, 900ms}, live_address{name, 600ms, 300ms}}) {
                address_memory<std::string> known;
                std::size_t attempts = 1;
                while (attempts <= 3 * all.size() && !connects(known, all, live)) ++attempts;
                EXPECT_LE(attempts, 3 * all.size()) << name << " of " << all.size();
            }
        }
    }
}

TEST(connect_sequence, shares_the_time_among_the_addresses) {
    sequence s;
    s.begin(start, limits);
    s.set_addresses({"a", "b", "c"});
    EXPECT_EQ(*s.next(start), "a");
    EXPECT_EQ(time_of(&sequence::finding::next_address, s), start + 1s) << "a third of the time";
    EXPECT_EQ(*s.next(start + 1s), "b");
    EXPECT_EQ(time_of(&sequence::finding::next_address, s), start + 2s);
    EXPECT_EQ(*s.next(start + 2s), "c");
    EXPECT_EQ(s.next(start + 2s), nullptr);
    EXPECT_EQ(s.trying(), "c");
    EXPECT_EQ(time_of(&sequence::finding::next_address, s), start + 3s) << "the last one has all that is left";
    EXPECT_TRUE(s.look(start + 3s).timed_out);
}

TEST(connect_sequence, tells_once_that_it_is_slow) {
    sequence s;
    s.begin(start, limits);
    EXPECT_EQ(s.due(), start + 200ms);
    EXPECT_FALSE(s.look(start + 199ms).slow);
    EXPECT_TRUE(s.look(start + 200ms).slow);
    EXPECT_EQ(time_of(&sequence::finding::slow, s), start + 3s) << "the end of the attempt";
}

TEST(connect_sequence, leaves_an_address_that_has_taken_the_connection_the_rest_of_the_time) {
    sequence s;
    s.begin(start, {.whole = 3s, .suspicious = 3s});
    s.set_addresses({"a", "b"});
    ASSERT_NE(s.next(start), nullptr);
    s.connected();
    EXPECT_EQ(time_of(&sequence::finding::next_address, s), start + 3s);
    EXPECT_EQ(s.trying(), "a");
    s.end();
    EXPECT_EQ(s.trying(), std::nullopt);
}

// A synchronous client runs during its calls only: the look-up, the connection and each step of the handshake are there
// when the next call begins, long after the time for the whole attempt.
TEST(connect_sequence, leaves_out_the_time_between_calls) {
    for (const auto pause : {500ms, 2900ms, 3100ms, 60'000ms}) {
        sequence s;
        s.begin(start, limits);
        auto now = start + pause;
        s.set_addresses({"a", "b"});
        ASSERT_NE(s.next(now), nullptr) << "the addresses are known";
        EXPECT_FALSE(s.look(now).timed_out);
        now += pause;
        ASSERT_NE(s.next(now), nullptr) << "the first one has refused";
        EXPECT_FALSE(s.look(now).timed_out);
        for (int step = 0; step < 4; ++step) {
            now += pause;
            s.connected();
            EXPECT_FALSE(s.look(now).timed_out) << step;
        }
    }
}

TEST(connect_sequence, ends_also_where_looks_are_always_late) {
    sequence s;
    s.begin(start, limits);
    s.set_addresses({"a"});
    ASSERT_NE(s.next(start), nullptr);
    s.connected();
    auto now = start;
    int looks = 0;
    do {
        now += 1h;
        ++looks;
    } while (!s.look(now).timed_out && looks < 100);
    EXPECT_GE(looks, 8);
    EXPECT_LE(looks, 10);
}

TEST(connect_sequence, counts_all_time_for_an_address_that_does_not_answer) {
    sequence s;
    s.begin(start, limits);
    s.set_addresses({"a"});
    ASSERT_NE(s.next(start), nullptr);
    EXPECT_FALSE(s.look(start + 2999ms).timed_out);
    EXPECT_TRUE(s.look(start + 3s).timed_out);
}

TEST(connect_sequence, begins_anew) {
    sequence s;
    s.begin(start, limits);
    s.set_addresses({"a", "b"});
    ASSERT_NE(s.next(start), nullptr);
    s.begin(start + 10s, limits);
    EXPECT_EQ(s.next(start + 10s), nullptr) << "no address of before";
    EXPECT_EQ(s.trying(), std::nullopt);
    EXPECT_EQ(s.began(), start + 10s);
    EXPECT_EQ(s.due(), start + 10s + 200ms);
}

}  // namespace
}  // namespace valkeyxx::protocol::connect_sequence_test
