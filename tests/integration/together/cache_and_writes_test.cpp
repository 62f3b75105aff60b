// A write drops only what it can have changed from the cache of a single server, whose client still reads its writes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "integration/testing/deployments.hpp"
#include "support/features.hpp"
#include "support/sample_types.hpp"

#include <valkeyxx/patterns/rate_limiter.hpp>

namespace valkeyxx::testing::cache_and_writes_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

const script hidden_write{"return redis.call('INCR', 'hidden')"};

// The parameter has options of the URL.
struct cache_beside : ::testing::TestWithParam<std::string> {
    void SetUp() override { SKIP_WITHOUT("client-side caching"); }

    std::uint64_t hits_of_ten_pages() {
        const auto before = c.cache_statistics().hits;
        for (int i = 0; i < 10; ++i) c.execute(get("page" + std::to_string(i)).cached(1h));
        return c.cache_statistics().hits - before;
    }

    local_server& servers = fresh<local_server>();
    std::string url = servers.url(patient + ("&cache=yes&cache_max_silence=3600s" + GetParam()));
    client c{url};
};

INSTANTIATE_TEST_SUITE_P(with, cache_beside,
                         ::testing::Values("", "&repeat=exactly_once", "&cache_check_interval=100ms"));

TEST_P(cache_beside, structures_and_patterns_keeps_other_keys) {
    hits_of_ten_pages();
    EXPECT_FALSE(c.execute(hget("k", "name").cached(1h)));
    c.execute(write_hash("k", samples::account{}).apart());
    EXPECT_EQ(c.execute(hget("k", "name").cached(1h)), "Ada");
    rate_limiter limiter{c, "api", {.limit = 10, .period = 1s, .timeout = 1min}};
    EXPECT_TRUE(limiter.take("user").allowed);
    lock mine{c, "lock", 1h};
    ASSERT_TRUE(mine.try_acquire());
    mine.release().value();
    EXPECT_EQ(hits_of_ten_pages(), 10U);
}

TEST_P(cache_beside, a_batch_drops_the_keys_of_its_writes) {
    const auto run = [this](auto batch) {
        batch.add(get("page0"));
        batch.add(incr("page1"));
        batch.add(del("page2", "page3"));
        batch.apart();
        hits_of_ten_pages();
        c.execute(batch).throw_first_error();
        return hits_of_ten_pages();
    };
    EXPECT_EQ(run(transaction{}), 7U);
    EXPECT_EQ(run(pipeline{}), 7U);
}

TEST_P(cache_beside, a_users_script_costs_at_most_one_miss) {
    hits_of_ten_pages();
    for (const auto& call : {hidden_write.call({"k"}), hidden_write.call({"k"}).apart()}) {
        c.execute(call);
        EXPECT_GE(hits_of_ten_pages(), 9U);
    }
}

TEST_P(cache_beside, a_users_script_shows_its_undeclared_writes) {
    c.execute(function_load("#!lua name=l\nredis.register_function('f', function() " + hidden_write.text() + " end)"));
    c.execute(set("hidden", "0"));
    const auto read = get("hidden").as<int>().cached(1h);
    int count = c.execute(read);
    for (const auto& call : {hidden_write.call({"k"}), hidden_write.call(), raw("EVAL", hidden_write.text(), 1, "k"),
                             raw("FCALL", "f", 1, "k")}) {
        c.execute(call);
        EXPECT_EQ(c.execute(read), ++count);
        c.execute(call.apart());
        EXPECT_EQ(c.execute(read), ++count);
        transaction t;
        t.add(call);
        static_cast<void>(c.new_session().execute(t));
        EXPECT_EQ(c.execute(read), ++count);
        pipeline batch;
        batch.add(call);
        const auto seen = batch.add(read);
        EXPECT_EQ(c.execute(batch)[seen].value(), ++count);
    }
}

TEST_P(cache_beside, a_users_script_in_progress_does_not_answer_a_later_call) {
    async_client both{url};
    const auto read = get("hidden").cached(1h);
    const auto seen = std::make_shared<std::promise<std::optional<std::string>>>();
    auto later = seen->get_future();
    both.execute(read, [&both, read, seen](const auto& /*before*/) {
        both.execute(raw("EVAL", hidden_write.text(), 1, "k"), [](const result<value>& done) { EXPECT_TRUE(done); });
        both.execute(read, [seen](const result<std::optional<std::string>>& after) { seen->set_value(after.value()); });
    });
    EXPECT_EQ(later.get(), "1");
}

}  // namespace
}  // namespace valkeyxx::testing::cache_and_writes_test
