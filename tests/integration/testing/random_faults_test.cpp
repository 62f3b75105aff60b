// Runs under random faults pass with correct code, and find code that is not.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <stdexcept>
#include <string>
#include <thread>

#include "deployments.hpp"

namespace valkeyxx::testing::random_faults_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;

// The invariant: the counter is the number of calls that have succeeded.
template <class Servers>
fault_report count_with(const command<std::int64_t>& increment, const random_fault_options& options) {
    auto& servers = fresh<Servers>();
    client_for<Servers> c{servers.url(patient)};
    std::atomic<int> succeeded = 0;
    const auto work = [&](int) {
        if (c.try_execute(increment)) ++succeeded;
        std::this_thread::sleep_for(5ms);  // a light load leaves time to the tests beside this one
    };
    return run_under_faults(
        servers, work, [&] { return c.execute(get("k").as<int>()) == succeeded; }, options);
}

TEST(random_faults, of_every_kind_leave_confirmed_writes_alone_in_a_cluster) {
    const fault_report report = count_with<local_cluster>(incr("k").exactly_once().confirmed_by(1), {.seed = 1});
    EXPECT_GT(report.calls, 0U);
    for (const char* name : {"lose_next_reply", "cut_connections", "delay of", "hang_primary", "s  kill_primary",
                             "fail_over", "move_slot for the key k at", "stall_replication", "lose_writes"}) {
        EXPECT_THAT(report.text(), HasSubstr(name));
    }
}

TEST(random_faults, of_every_kind_leave_confirmed_writes_alone_with_sentinel) {
    EXPECT_GT(count_with<local_sentinel>(incr("k").exactly_once().confirmed_by(2), {.seed = 2}).calls, 0U);
}

TEST(random_faults, a_planned_failover_loses_no_write) {
    const random_fault_options options{.seed = 3, .faults = {fault_kind::fail_over, fault_kind::fail_over}};
    EXPECT_GT(count_with<local_cluster>(incr("k").exactly_once(), options).calls, 0U);
    EXPECT_GT(count_with<local_sentinel>(incr("k").exactly_once(), options).calls, 0U);
}

TEST(random_faults, find_writes_that_no_replica_has_confirmed) {
    const random_fault_options options{.seed = 4, .faults = std::vector(3, fault_kind::lose_writes)};
    const auto said = what_is_thrown([&] { count_with<local_cluster>(incr("k").exactly_once(), options); });
    EXPECT_THAT(said, HasSubstr("the check returned false"));
    EXPECT_THAT(said, HasSubstr("VALKEYXX_TEST_SEED=4 "));
    EXPECT_THAT(said, ContainsRegex("[0-9]\\.[0-9]{3} s  lose_writes: kill_primary for the key k at 127"));
}

TEST(random_faults, end_at_the_first_exception_and_heal_the_servers) {
    auto& servers = fresh<local_server>();
    client c{servers.url(patient)};
    const auto work = [&](int) { c.execute(incr("k")); };
    const auto check = [] { return true; };
    const random_fault_options options{.duration = 1h, .seed = 5, .faults = {fault_kind::fill_memory}};
    EXPECT_THAT(what_is_thrown([&] { run_under_faults(servers, work, check, options); }),
                ContainsRegex("thread [0-3] threw: .*OOM"));
    EXPECT_TRUE(c.try_execute(incr("k")));
    EXPECT_THROW(run_under_faults(servers, work, check, {.threads = 0}), std::invalid_argument);
}

TEST(random_faults, hit_the_keys_that_the_code_uses) {
    auto& servers = fresh<local_server>();
    client c{servers.url(patient)};
    for (int i = 0; i < 30; ++i) c.execute(set("idle" + std::to_string(i), "x"));
    const auto work = [&](int) { c.execute("EVAL", "return 1", 1, "used"); };
    const auto check = [] { return true; };
    const random_fault_options options{.threads = 1, .seed = 7, .faults = {fault_kind::delay}};
    EXPECT_THAT(run_under_faults(servers, work, check, options).text(), HasSubstr("for the key used at"));
}

TEST(missed_faults, are_returned_or_printed) {
    auto& servers = fresh<local_server>();
    servers.kill_before_reply("DECR");
    EXPECT_THAT(servers.take_missed_faults(), ::testing::ElementsAre("kill_before_reply(DECR)"));
    servers.lose_next_reply("INCR");
    ::testing::internal::CaptureStderr();
    servers.heal();
    EXPECT_THAT(::testing::internal::GetCapturedStderr(), HasSubstr("lose_next_reply(INCR) has never happened"));
}

TEST(random_faults, do_not_pass_if_the_code_uses_other_servers) {
    const auto idle = [](int) {};
    const auto check = [] { return true; };
    const random_fault_options options{.threads = 1, .seed = 6, .faults = {fault_kind::cut_connections}};
    EXPECT_THAT(what_is_thrown([&] { run_under_faults(fresh<local_server>(), idle, check, options); }),
                HasSubstr("have run no command"));
}

}  // namespace
}  // namespace valkeyxx::testing::random_faults_test
