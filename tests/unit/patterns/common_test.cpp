// What all patterns share: names of keys, kinds of errors, events and tasks.
#include <gtest/gtest.h>

#include <array>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "patterns/common/failures.hpp"
#include "patterns/common/names.hpp"
#include "patterns/common/runner.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::patterns::common_test {
namespace {

TEST(keys_beside, have_the_stored_format) {
    EXPECT_EQ(key_beside("job", "s"), "{job}:s:job");
    EXPECT_EQ(key_beside("job:{7}", "s"), "job:{7}:s");
}

TEST(keys_beside, are_in_the_slot_of_their_key_and_differ) {
    std::vector<std::string> keys{""};
    for (std::size_t i = 0; keys[i].size() < 6; ++i) {
        for (const char c : {'{', '}', ':', 'a'}) keys.push_back(keys[i] + c);
    }
    std::set<std::string> seen;
    for (const std::string& key : keys) {
        ASSERT_EQ(key_slot(key_beside(key, "s")), key_slot(key)) << key;
        ASSERT_TRUE(seen.insert(key_beside(key, "s")).second) << key;
    }
}

TEST(outages, are_the_errors_that_may_pass_by_themselves) {
    for (const char* text : {"CLUSTERDOWN The cluster is down", "OOM command not allowed", "READONLY You can't write",
                             "ERR Script attempted to access a non local key in a cluster node"}) {
        EXPECT_TRUE(is_outage(error{errc::server_error, text})) << text;
    }
    const std::string unconfirmed = "the write has run, but no replica has confirmed it: ";
    EXPECT_TRUE(is_outage(error{{.text = unconfirmed + "UNBLOCKED force unblock", .server_code = "UNBLOCKED"}}));
    EXPECT_TRUE(is_outage(error{{.text = unconfirmed + "ERR WAIT cannot be used with replica instances"}}));
    EXPECT_TRUE(is_outage(error{errc::timed_out, ""}));
    EXPECT_FALSE(is_outage(error{errc::server_error, "WRONGTYPE Operation against a key"}));
    for (const errc code : {errc::access_denied, errc::authentication_failed, errc::cancelled, errc::client_closed}) {
        EXPECT_FALSE(is_outage(error{code, ""}));
    }
}

TEST(events, call_each_watch_that_exists_once) {
    const event e;
    std::string calls;
    {
        const event::watch gone{e, [&] { calls += "gone "; }};
    }
    const event::watch early{e, [&] { calls += "early "; }};
    e.set();
    e.set();
    const event::watch late{e, [&] { calls += "late"; }};
    EXPECT_EQ(calls, "early late");
}

TEST(events, give_the_places_of_ended_watches_to_new_ones) {
    const event e;
    std::multiset<std::size_t> called;
    std::array<std::optional<event::watch>, 6> watches;
    const auto watch = [&](std::size_t i) { watches.at(i).emplace(e, [&called, i] { called.insert(i); }); };
    for (const std::size_t i : {0U, 1U, 2U}) watch(i);
    watches[0].reset();
    watches[2].reset();
    for (const std::size_t i : {3U, 4U, 5U}) watch(i);
    watches[4].reset();
    e.set();
    EXPECT_EQ(called, (std::multiset<std::size_t>{1, 3, 5}));
}

TEST(random_numbers, differ) {
    std::set<std::uint64_t> seen;
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(seen.insert(random_number()).second);
}

task<int> positive(int n) {
    if (n <= 0) throw std::range_error{"not positive"};
    co_return n;
}

task<int> sum_of(int times, int n) {
    int sum = 0;
    for (int i = 0; i < times; ++i) {
        const int one = co_await positive(n);
        sum += one;
    }
    co_return sum;
}

TEST(tasks, that_end_at_once_do_not_fill_the_stack) {
    EXPECT_EQ(sum_of(300'000, 1).get(), 300'000);
}

TEST(tasks, pass_exceptions_on) {
    EXPECT_THROW(sum_of(1, 0).get(), std::range_error);
}

}  // namespace
}  // namespace valkeyxx::patterns::common_test
