// The codecs read the values that those of released versions (tests/compatibility/releases) have stored.
#include <gtest/gtest.h>

#include "compatibility/data/recordings.hpp"
#include "compatibility/data/stored_codecs.hpp"

namespace valkeyxx::testing::released_codecs_test {
namespace {

using namespace stored_codecs;

using released_codecs = ::testing::TestWithParam<recording>;
INSTANTIATE_TEST_SUITE_P(of, released_codecs, ::testing::ValuesIn(recordings_of("codecs")));

TEST_P(released_codecs, json_is_read_and_written_as_it_was) {
    EXPECT_EQ(with_nlohmann::decode(GetParam().text_of("nlohmann")).value(), small_order());
    EXPECT_EQ(with_nlohmann::encode(small_order()), GetParam().text_of("nlohmann"));
    EXPECT_EQ(with_boost::decode(GetParam().text_of("boost")).value(), small_order());
    EXPECT_EQ(with_boost::encode(small_order()), GetParam().text_of("boost"));
}

TEST_P(released_codecs, zstd_is_read_with_and_without_compression) {
    EXPECT_EQ(with_zstd::decode(GetParam().text_of("zstd, small")).value(), small_order());
    EXPECT_EQ(with_zstd::decode(GetParam().text_of("zstd, large")).value(), large_order());
}

TEST_P(released_codecs, protobuf_is_read_and_written_as_it_was) {
    const auto read = with_protobuf::decode(GetParam().text_of("protobuf")).value();
    EXPECT_EQ(read.seconds(), opening().seconds());
    EXPECT_EQ(read.nanos(), opening().nanos());
    EXPECT_EQ(with_protobuf::encode(opening()), GetParam().text_of("protobuf"));
}

}  // namespace
}  // namespace valkeyxx::testing::released_codecs_test
