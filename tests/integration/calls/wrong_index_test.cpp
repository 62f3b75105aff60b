// An index or a handle that does not exist gives an error.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "integration/testing/deployments.hpp"

namespace valkeyxx::testing::wrong_index_test {
namespace {

using namespace commands;
using ::testing::HasSubstr;

TEST(wrong_index, of_an_earlier_attempt_of_optimistic) {
    client c{fresh<local_server>().url(patient)};
    c.execute(set("stock", 1));
    std::optional<pipeline::handle<std::int64_t>> left;
    const auto done = optimistic(c, {"stock"}, [&](session& s, transaction& t) {
        if (s.execute(get("stock").as<int>()) == 0) return;
        left = t.add(decr("stock"));
        c.execute(decr("stock"));  // a rival
    });
    ASSERT_TRUE(left);
    EXPECT_EQ(done[*left].error(), errc::invalid_argument);
    EXPECT_THAT(done[*left].error().message(), HasSubstr("earlier attempt"));
}

TEST(wrong_index, of_a_pipeline) {
    client c{fresh<local_server>().url(patient)};
    pipeline batch;
    batch.add(set("text", "a"));
    batch.add(incr("text"));
    const pipeline_result done = c.execute(batch);
    const auto later = batch.add(get("text"));
    EXPECT_EQ(done[later].error().position(), 2U);
    EXPECT_EQ(pipeline_result{}.get<void>(SIZE_MAX).error(), errc::invalid_argument);
    EXPECT_TRUE(done.failed(2));
    EXPECT_EQ(done.failure(2), errc::invalid_argument);
    EXPECT_TRUE(done.reply(2).is_error());
    EXPECT_THAT(done.failure(0).text(), HasSubstr("has not failed"));
    EXPECT_EQ(done.failure(1), errc::server_error);
    EXPECT_TRUE(done.reply(1).is_error());
}

template <class List>
struct handles : ::testing::Test {
    client c{fresh<local_server>().url(patient)};

    static void expect_refused(const pipeline_result& done, pipeline::handle<std::string> other) {
        const auto read = done[other];
        ASSERT_FALSE(read.has_value()) << *read;
        EXPECT_EQ(read.error(), errc::invalid_argument);
        EXPECT_THAT(read.error().message(), HasSubstr("handle is of another pipeline"));
    }
};
using lists = ::testing::Types<pipeline, transaction>;
TYPED_TEST_SUITE(handles, lists);

TYPED_TEST(handles, do_not_fit_the_result_of_another_list) {
    TypeParam one;
    TypeParam other;
    const auto of_one = one.add(echo("one"));
    const auto of_other = other.add(echo("other"));
    const pipeline_result done = this->c.execute(one);
    EXPECT_EQ(done[of_one].value(), "one");
    this->expect_refused(done, of_other);
    this->expect_refused(done, pipeline{}.add(echo("pipeline")));
    this->expect_refused(done, transaction{}.add(echo("transaction")));
    this->expect_refused(done, {});
}

TYPED_TEST(handles, fit_only_earlier_results_after_clear) {
    TypeParam list;
    const auto before = list.add(echo("before"));
    const pipeline_result earlier = this->c.execute(list);
    list.clear();
    const auto after = list.add(echo("after"));
    const pipeline_result later = this->c.execute(list);
    EXPECT_EQ(earlier[before].value(), "before");
    EXPECT_EQ(later[after].value(), "after");
    this->expect_refused(later, before);
    this->expect_refused(earlier, after);
}

TYPED_TEST(handles, fit_each_copy_that_has_their_command) {
    TypeParam original;
    const auto common = original.add(echo("common"));
    TypeParam copy = original;
    const auto of_original = original.add(echo("original"));
    const auto of_copy = copy.add(echo("copy"));
    TypeParam assigned;
    assigned.add(echo("replaced"));
    assigned = copy;
    const auto of_assigned = assigned.add(echo("assigned"));
    const auto only_of_copy = copy.add(echo("only copy"));

    const pipeline_result done = this->c.execute(assigned);
    EXPECT_EQ(done[common].value(), "common");
    EXPECT_EQ(done[of_copy].value(), "copy");
    EXPECT_EQ(done[of_assigned].value(), "assigned");
    this->expect_refused(done, of_original);
    this->expect_refused(done, only_of_copy);
    this->expect_refused(this->c.execute(original), of_copy);
    EXPECT_EQ(this->c.execute(original)[of_original].value(), "original");
}

TYPED_TEST(handles, follow_their_list_when_it_is_moved) {
    TypeParam source;
    const auto first = source.add(echo("first"));
    TypeParam moved = std::move(source);
    const auto second = moved.add(echo("second"));
    source.clear();  // NOLINT(bugprone-use-after-move): it can be filled again
    const auto of_source = source.add(echo("source"));

    const pipeline_result done = this->c.execute(moved);
    EXPECT_EQ(done[first].value(), "first");
    EXPECT_EQ(done[second].value(), "second");
    this->expect_refused(done, of_source);
}

TEST(wrong_index, is_not_reported_for_a_reused_result_or_in_place_of_a_refusal) {
    client c{fresh<local_server>().url(patient)};
    pipeline_result done;
    for (const char* text : {"first", "second"}) {
        pipeline batch;
        const auto said = batch.add(echo(text));
        c.execute(batch, done);
        EXPECT_EQ(done[said].value(), text);
    }
    pipeline batch;
    const auto said = batch.add(echo("late"));
    c.close();
    c.execute(batch, done);
    EXPECT_EQ(done[said].error(), errc::client_closed);
}

TEST(wrong_index, of_a_reply) {
    client c{fresh<local_server>().url(patient)};
    const value reply = c.execute("EVAL", "return {1, {2}}", 0);
    EXPECT_EQ(reply[1][0].as_integer().value(), 2);
    for (const reply_view none : {reply[2], reply[0][0], reply[1][1], reply[SIZE_MAX][7], value{}[0]}) {
        EXPECT_TRUE(none.is_error());
        EXPECT_FALSE(decode<std::optional<std::string>>(none));
    }
}

TEST(wrong_index, of_a_slot) {
    const shard_map all{{shard_info{.slots = {{0, slot_count - 1}}}}};
    EXPECT_NE(all.shard_of(slot_count - 1), nullptr);
    EXPECT_EQ(all.shard_of(slot_count), nullptr);
    EXPECT_THROW(shard_map({shard_info{.slots = {{0, slot_count}}}}), exception);
    EXPECT_THROW(shard_map({shard_info{.slots = {{9, 8}}}}), exception);
}

}  // namespace
}  // namespace valkeyxx::testing::wrong_index_test
