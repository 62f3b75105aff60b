// The codec for Protocol Buffers, with a message of its library that has required fields.
#include <google/protobuf/descriptor.pb.h>
#include <gtest/gtest.h>

#include <valkeyxx/codecs/protobuf.hpp>

namespace valkeyxx::protobuf_test {
namespace {

TEST(protobuf_codec, reads_and_writes_only_complete_messages) {
    google::protobuf::UninterpretedOption::NamePart part;
    using tested = protobuf_codec<decltype(part)>;
    part.set_name_part("name");
    EXPECT_THROW(tested::encode(part), exception);
    EXPECT_EQ(tested::decode(part.SerializePartialAsString()).error(), errc::unexpected_reply);
    part.set_is_extension(true);
    EXPECT_EQ(tested::decode(tested::encode(part)).value().name_part(), "name");
    EXPECT_EQ(tested::decode("\xff").error().text(),
              "the value is no valid google.protobuf.UninterpretedOption.NamePart");
}

}  // namespace
}  // namespace valkeyxx::protobuf_test
