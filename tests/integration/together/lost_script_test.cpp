// Asynchronous calls keep their order when the server has lost a script.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "support/sample_types.hpp"

namespace valkeyxx::testing::lost_script_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

const script appends{"return redis.call('APPEND', KEYS[1], ARGV[1])"};

// The parameter has options of the URL.
template <class Servers>
struct lost_script_on : ::testing::TestWithParam<std::string> {
    // Each connection gets the script of `first`. Then the server loses it, and the calls start in one callback, so
    // that all are sent before the first reply.
    std::vector<result<value>> run_after_flush(const command<value>& first, const std::vector<command<value>>& calls) {
        run_together({first});
        admin.execute(del("k"));
        admin.execute(script_flush());
        return run_together(calls);
    }

    std::vector<result<value>> run_together(const std::vector<command<value>>& calls) {
        const auto results = std::make_shared<std::vector<std::promise<result<value>>>>(calls.size());
        std::vector<std::future<result<value>>> pending;
        for (auto& each : *results) pending.push_back(each.get_future());
        c.execute(raw("GET", "k"), [this, calls, results](const result<value>& /*connected*/) {
            for (std::size_t i = 0; i < calls.size(); ++i)
                c.execute(calls[i], [results, i](result<value> r) { (*results)[i].set_value(std::move(r)); });
        });
        std::vector<result<value>> all;
        for (auto& each : pending) all.push_back(each.get());
        return all;
    }

    // With a record, it would wait for the calls before it.
    [[nodiscard]] command<value> without_record(const command<value>& write) const {
        return GetParam() == "&repeat=exactly_once" ? write.repeatable() : write;
    }

    Servers& servers = fresh<Servers>();
    client admin{settings_for(servers)};
    async_client c{settings_for(servers, GetParam())};
};
using lost_script = lost_script_on<local_cluster>;
using lost_script_of_two_slots = lost_script_on<local_sentinel>;

INSTANTIATE_TEST_SUITE_P(with, lost_script,
                         ::testing::Values("", "&repeat=exactly_once", "&confirmed_by=1", "&cache=yes"));

TEST_P(lost_script, its_calls_and_the_reads_between_them_all_run_in_order) {
    std::vector<command<value>> calls;
    for (int i = 0; i < 1000; ++i) {
        const std::string key = "key" + std::to_string(i % 10);
        calls.push_back(appends.call({key}, {"x"}));
        calls.push_back(raw("STRLEN", key).cached(1h));
    }
    for (int i = 0; i < 10; ++i) run_together({appends.call({"key" + std::to_string(i)}, {""})});
    const auto results = run_after_flush(appends.call({"k"}, {"x"}), calls);
    for (std::size_t i = 0; i < results.size(); ++i)
        ASSERT_EQ(results[i].value().view().text(), std::to_string(i / 20 + 1)) << i;
    EXPECT_GT(c.statistics().retries, 0U);
}

TEST_P(lost_script, never_runs_after_a_later_write) {
    for (const auto& call : {appends.call({"k"}, {"x"}), raw("APPEND", "k", "x").exactly_once()}) {
        const auto results = run_after_flush(call, {call, raw("GET", "k"), without_record(raw("SET", "k", "later"))});
        ASSERT_FALSE(results[0]);
        EXPECT_EQ(results[0].error().server_code(), "NOSCRIPT");
        EXPECT_EQ(results[0].error().executed(), executed::no);
        EXPECT_TRUE(results[1].value().view().is_null());
        EXPECT_TRUE(results[2]);
        EXPECT_EQ(admin.execute(get("k")), "later");
    }
}

// The reads keep their first replies, whatever else of their pipeline waits for a retry in the same slot.
TEST_P(lost_script, leaves_the_reads_of_a_pipeline_before_a_later_write) {
    const auto call = appends.call({"k"}, {"x"});
    for (const auto& between : {raw("GET", "{k}other"), appends.call({"{k}other"}, {"x"})}) {
        for (const bool write_is_separate : {false, true}) {
            SCOPED_TRACE(between.encoded().name() + (write_is_separate ? ", separate write" : ""));
            run_after_flush(call, {});
            pipeline batch;
            for (const auto& each : {call, between, raw("GET", "k")}) batch.add(each);
            if (!write_is_separate) batch.add(set("k", "later"));
            const auto done = std::make_shared<std::promise<pipeline_result>>();
            c.execute(get("k"), [&](const auto& /*connected*/) {
                c.execute(batch, [done](pipeline_result all) { done->set_value(std::move(all)); });
                if (write_is_separate) c.execute(set("k", "later"), [](const auto& /*seen below*/) {});
            });
            const pipeline_result results = done->get_future().get();
            if (results.failed(2) && GetParam() == "&repeat=exactly_once") {  // it was in a script that is lost, too
                EXPECT_EQ(results.failure(2).server_code(), "NOSCRIPT");
                EXPECT_EQ(results.failure(2).executed(), executed::no);
            } else {
                ASSERT_FALSE(results.failed(2)) << results.failure(2).message();
                EXPECT_EQ(results.reply(2).text(), results.failed(0) ? "" : "x");
            }
            poll_until("the write", [&] { return admin.execute(get("k")) == "later"; });
        }
    }
}

TEST_P(lost_script, never_runs_after_a_later_write_whose_reply_is_lost) {
    const auto call = appends.call({"k"}, {"x"});
    servers.lose_next_reply("SET k");
    const auto results =
        run_after_flush(call, {call, without_record(raw("SET", "k", "later")).retry(retry_on::nothing)});
    EXPECT_FALSE(results[0] || results[1]);
    EXPECT_EQ(admin.execute(get("k")), "later");
}

TEST_P(lost_script, runs_before_a_later_write_that_has_not_been_sent) {
    const auto call = appends.call({"k"}, {"x"}).confirmed_by(0);
    const auto results = run_after_flush(call, {call, raw("APPEND", "k", "y").confirmed_by(1)});
    EXPECT_TRUE(results[0] && results[1]);
    EXPECT_EQ(admin.execute(get("k")), "xy");
}

INSTANTIATE_TEST_SUITE_P(with, lost_script_of_two_slots,
                         ::testing::Values("", "&repeat=exactly_once", "&confirmed_by=1"));

TEST_P(lost_script_of_two_slots, runs_in_spite_of_writes_for_other_slots) {
    const auto call = appends.call({"k", "second"}, {"x"});
    std::vector<command<value>> calls;
    for (int i = 0; i < 1000; ++i)
        calls.insert(calls.end(), {call, raw("SET", "a", i), raw("MSET", "a", i, "b", i), raw("STRLEN", "k")});
    const auto results = run_after_flush(call, calls);
    for (std::size_t i = 0; i < results.size(); ++i) ASSERT_TRUE(results[i]) << i << results[i].error().message();
    for (std::size_t i = 3; i < results.size(); i += 4)
        ASSERT_EQ(results[i].value().view().text(), std::to_string(i / 4 + 1)) << i;
}

TEST_P(lost_script_of_two_slots, never_runs_after_a_write_for_one_of_them) {
    const auto call = appends.call({"k", "second"}, {"x"});
    for (const auto& later : {raw("SET", "second", 1), raw("MSET", "a", 1, "second", 2), raw("FLUSHDB")}) {
        const auto results = run_after_flush(call, {call, without_record(later)});
        EXPECT_TRUE(!results[0] && results[1]);
        EXPECT_EQ(admin.execute(exists("k")), 0);
    }
}

TEST_P(lost_script_of_two_slots, runs_after_a_write_that_shares_only_a_slot) {
    const auto call = appends.call({"k", "second"}, {"x"});
    const auto results = run_after_flush(call, {call, raw("MSET", "a", 1, "{k}b", 2)});
    EXPECT_TRUE(results[0] && results[1]);
}

TEST(script_after_multi, is_sent_whole_also_after_discard) {
    cluster c{fresh<local_cluster>().url(patient)};
    auto own = c.new_session();
    own.execute("WATCH", "k");
    for (const char* const end : {"DISCARD", "EXEC"}) {
        own.execute("MULTI");
        own.execute(appends.call({"k"}, {"x"}));
        own.execute(end);
    }
    EXPECT_EQ(c.execute(get("k")), "x");
}

TEST_P(lost_script, does_not_concern_a_structure) {
    const auto write = write_hash("k", samples::account{}).as<value>().repeatable();  // so it has no record
    const auto results = run_after_flush(write, {write, raw("HSET", "k", "name", "later").repeatable()});
    EXPECT_TRUE(results[0] && results[1]);
    EXPECT_EQ(admin.execute(hget("k", "name")), "later");
}

}  // namespace
}  // namespace valkeyxx::testing::lost_script_test
