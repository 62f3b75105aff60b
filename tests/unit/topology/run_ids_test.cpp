// When the run ID of a connection's server proves that it is not the primary.
#include "topology/run_ids.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::topology::run_ids_test {
namespace {

using namespace std::chrono_literals;

const reported_run_ids::time_point connected = reported_run_ids::time_point{} + 1h;

TEST(reported_run_ids, prove_nothing_if_either_side_tells_none) {
    reported_run_ids ids;
    ids.add("", connected + 1s);
    EXPECT_FALSE(ids.doubt("a"));
    ids.add("b", connected + 1s);
    EXPECT_FALSE(ids.doubt(""));
}

TEST(reported_run_ids, may_be_from_before_a_restart) {
    reported_run_ids ids;
    ids.add("b", connected - 1s);
    EXPECT_TRUE(ids.doubt("a"));
    EXPECT_FALSE(ids.rule_out("a", connected));
    ids.add("b", connected + 1s);
    EXPECT_TRUE(ids.rule_out("a", connected));
}

TEST(reported_run_ids, accept_the_id_that_any_sentinel_has) {
    reported_run_ids ids;
    ids.add("a", connected - 1s);
    ids.add("b", connected + 1s);
    EXPECT_FALSE(ids.doubt("a"));
    EXPECT_FALSE(ids.rule_out("a", connected));
}

}  // namespace
}  // namespace valkeyxx::topology::run_ids_test
