// The structures that released versions (tests/compatibility/releases) have stored are read and updated by this one.
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <string>

#include "compatibility/data/stored_types.hpp"
#include "compatibility/data/with_recording.hpp"

namespace valkeyxx::testing::released_structures_test {
namespace {

using namespace commands;
using stored_types::ada;
using stored_types::profile;

using released_structure = with_recording;
INSTANTIATE_TEST_SUITE_P(of, released_structure, ::testing::ValuesIn(recordings_of("structures")));

TEST_P(released_structure, is_read_and_gets_its_next_version) {
    profile expected = ada();
    expected.revision = 1;
    EXPECT_EQ(c.execute(read_hash<profile>("profile")), expected);
    EXPECT_EQ(c.try_execute(update_hash<&profile::revision>("profile", ada())).error(), errc::transaction_conflict);
    EXPECT_EQ(c.execute(update_hash<&profile::revision>("profile", expected)).version, 2);
}

TEST_P(released_structure, is_read_from_a_stream) {
    EXPECT_EQ(from_fields<profile>(c.execute(xrange("profiles")).at(0).fields).value(), ada());
}

// So the released version can read it, too.
TEST_P(released_structure, is_written_as_it_was) {
    using fields = std::map<std::string, std::string>;
    c.execute(update_hash<&profile::revision>("today", ada()));
    EXPECT_EQ(c.execute<fields>(hgetall("today")), c.execute<fields>(hgetall("profile")));
}

TEST_P(released_structure, time_is_read_by_itself) {
    EXPECT_EQ(c.execute<in_milliseconds<std::chrono::microseconds>>(get("pause")).value.count(), ada().pause.count());
}

}  // namespace
}  // namespace valkeyxx::testing::released_structures_test
