// When optimistic() begins again, and when its error is final.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include <valkeyxx/optimistic.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::optimistic_test {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::steady_clock::time_point start{1h};

detail::optimistic_course course_of(int tries) {
    return detail::optimistic_course{{.tries = tries}, detail::watch({"stock"})};
}

result<pipeline_result> failed(errc code, const std::string& text = "x") {
    return error{code, text};
}

bool begins_again(result<pipeline_result> done, bool harmless = true) {
    return course_of(100).again(done, harmless, config{}, start);
}

TEST(optimistic, begins_again_after_what_passes_by_itself) {
    EXPECT_TRUE(begins_again(failed(errc::transaction_conflict)));
    EXPECT_TRUE(begins_again(failed(errc::connection_lost)));
    EXPECT_TRUE(begins_again(failed(errc::server_error, "TRYAGAIN Multiple keys request during rehashing of slot")));
    EXPECT_FALSE(begins_again(pipeline_result{}));
    EXPECT_FALSE(begins_again(failed(errc::timed_out)));
    EXPECT_FALSE(begins_again(failed(errc::server_error, "WRONGTYPE Operation against a key")));
}

TEST(optimistic, does_not_repeat_what_may_do_harm_unless_there_was_a_conflict) {
    EXPECT_TRUE(begins_again(failed(errc::transaction_conflict), false));
    EXPECT_FALSE(begins_again(failed(errc::connection_lost), false));
    EXPECT_FALSE(begins_again(failed(errc::server_error, "TRYAGAIN Multiple keys request during rehashing"), false));
}

TEST(optimistic, makes_as_many_attempts_as_it_is_allowed) {
    auto course = course_of(3);
    auto conflict = failed(errc::transaction_conflict);
    EXPECT_TRUE(course.again(conflict, true, config{}, start));
    EXPECT_TRUE(course.again(conflict, true, config{}, start));
    EXPECT_FALSE(course.again(conflict, true, config{}, start));
    EXPECT_EQ(conflict.error(), errc::transaction_conflict);
}

TEST(optimistic, waits_out_temporary_failures_until_the_command_timeout_whatever_its_tries) {
    const std::string to = std::to_string(key_slot("stock")) + " 192.0.2.1:6379";
    const auto refusal = [](const std::string& text) { return error{errc::server_error, text}; };
    for (const error& failure :
         {refusal("TRYAGAIN x"), refusal("ASK " + to), refusal("MOVED " + to), refusal("CLUSTERDOWN x"),
          refusal("LOADING x"), refusal("READONLY x"), refusal("MASTERDOWN x"), refusal("NOREPLICAS x"),
          refusal("EXECABORT Transaction discarded because of: TRYAGAIN x"), error{errc::connection_lost, "x"},
          error{errc::cannot_connect, "x"}}) {
        SCOPED_TRACE(failure.message());
        auto course = course_of(1);
        result<pipeline_result> done = failure;
        auto now = start;
        while (course.again(done, true, config{}, now)) now += course.delay();
        EXPECT_EQ(now - start, config{}.command_timeout);
        EXPECT_EQ(done.error(), errc::timed_out);
        EXPECT_TRUE(done.error().text().ends_with(failure.text())) << done.error().text();
    }
}

TEST(optimistic, keeps_its_tries_for_conflicts_and_gives_each_disturbance_the_whole_time) {
    auto course = course_of(3);
    auto conflict = failed(errc::transaction_conflict);
    auto split = failed(errc::server_error, "TRYAGAIN x");
    for (int i = 1; i <= 3; ++i) {
        const auto now = start + i * 1min;
        EXPECT_TRUE(course.again(split, true, config{}, now));
        EXPECT_TRUE(course.again(split, true, config{}, now + 4s));
        EXPECT_EQ(course.again(conflict, true, config{}, now + 6s), i < 3);
    }
}

TEST(optimistic, waits_out_only_what_the_client_retries) {
    const auto attempts = [](const config& settings, const std::string& text) {
        auto course = course_of(2);
        auto done = failed(errc::server_error, text);
        int made = 1;
        while (course.again(done, true, settings, start)) ++made;
        EXPECT_EQ(done.error(), errc::server_error);
        return made;
    };
    config settings;
    settings.max_retries = 10;
    EXPECT_EQ(attempts(settings, "TRYAGAIN x"), 12);
    EXPECT_EQ(attempts(settings, "BUSY x"), 1);
    settings.retries = retry_on::busy;
    EXPECT_EQ(attempts(settings, "TRYAGAIN x"), 2);
    EXPECT_EQ(attempts(settings, "BUSY x"), 11);
}

TEST(optimistic, tells_a_moved_slot_from_keys_of_another_slot) {
    const auto slot = key_slot("stock");
    EXPECT_TRUE(begins_again(failed(errc::server_error, "MOVED " + std::to_string(slot) + " 192.0.2.1:6379")));
    auto other = failed(errc::server_error, "MOVED " + std::to_string(slot + 1) + " 192.0.2.1:6379");
    EXPECT_FALSE(course_of(100).again(other, true, config{}, start));
    EXPECT_EQ(other.error(), errc::cross_slot);
}

TEST(optimistic, pauses_between_conflicts_for_20_ms_at_most) {
    auto course = course_of(1000);
    auto conflict = failed(errc::transaction_conflict);
    EXPECT_TRUE(course.again(conflict, true, config{}, start));
    EXPECT_LE(course.delay(), 200us);
    auto longest = 0us;
    for (int i = 0; i < 200; ++i) {
        EXPECT_TRUE(course.again(conflict, true, config{}, start));
        longest = std::max(longest, course.delay());
    }
    EXPECT_GT(longest, 1ms);
    EXPECT_LE(longest, 20ms);
}

}  // namespace
}  // namespace valkeyxx::optimistic_test
