// A structure of one string and one number reads one name and its value.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "integration/types/both_protocols.hpp"

#include <valkeyxx/aggregates.hpp>

namespace valkeyxx::testing::name_and_value_test {
namespace {

using namespace commands;

struct reading {
    std::string name;
    double number = 0;
};

struct sample {
    std::string id;
    reading only;
};

using name_and_value = in_both_protocols;
INSTANTIATE_TEST_SUITE_P(resp, name_and_value, ::testing::Values(2, 3));

TEST_P(name_and_value, is_read_from_a_hash_with_one_field) {
    c.execute(hset("k", "celsius", 21.5));
    const reading read = c.execute(hgetall("k").as<reading>());
    EXPECT_EQ(read.name, "celsius");
    EXPECT_EQ(read.number, 21.5);
    c.execute(hset("k", "percent", 40));
    EXPECT_EQ(c.try_execute(hgetall("k").as<reading>()).error(), errc::unexpected_reply);
}

TEST_P(name_and_value, is_read_from_the_entry_of_a_stream) {
    c.execute("XADD", "k", "1-1", "celsius", 21.5);
    const auto all = c.execute(raw<std::vector<sample>>("XRANGE", "k", "-", "+"));
    EXPECT_EQ(all.at(0).only.name, "celsius");
    EXPECT_EQ(all.at(0).only.number, 21.5);
}

}  // namespace
}  // namespace valkeyxx::testing::name_and_value_test
