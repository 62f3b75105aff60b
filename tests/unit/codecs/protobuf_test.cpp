// The codec for Protocol Buffers, with a message of its library that has required fields.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/struct.pb.h>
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

TEST(protobuf_codec, writes_as_many_levels_as_it_reads) {
    using message = google::protobuf::DescriptorProto;
    using tested = protobuf_codec<message>;
    google::protobuf::Arena memory;  // with which the destructor is not recursive
    auto* const whole = message::default_instance().New(&memory);
    auto* last = whole;
    for (int i = 0; i < 100; ++i) last = last->add_nested_type();
    EXPECT_TRUE(tested::decode(tested::encode(*whole)));
    last->mutable_options();
    EXPECT_FALSE(tested::decode(whole->SerializeAsString()));
    EXPECT_THROW(tested::encode(*whole), exception);
    for (int i = 0; i < 200'000; ++i) last = last->add_nested_type();
    EXPECT_THROW(tested::encode(*whole), exception);
}

TEST(protobuf_codec, counts_the_levels_in_maps) {
    using tested = protobuf_codec<google::protobuf::Struct>;
    google::protobuf::Struct whole;
    auto* last = &whole;
    for (int i = 0; i < 33; ++i) last = (*last->mutable_fields())["a"].mutable_struct_value();  // three levels
    EXPECT_TRUE(tested::decode(tested::encode(whole)));
    (*last->mutable_fields())["a"].set_bool_value(true);
    EXPECT_THROW(tested::encode(whole), exception);
}

TEST(protobuf_codec, checks_a_struct_before_it_is_serialized) {
    google::protobuf::Arena memory;
    auto* const whole = google::protobuf::Value::default_instance().New(&memory);
    auto* last = whole;
    for (int i = 0; i < 100'000; ++i) last = &(*last->mutable_struct_value()->mutable_fields())["a"];
    EXPECT_THROW(protobuf_codec<google::protobuf::Value>::encode(*whole), exception);
}

TEST(protobuf_codec, refuses_exactly_what_the_parser_refuses) {
    using google::protobuf::Value;
    const auto expect_agreement = [](const Value& whole) {
        const std::string bytes = whole.SerializeAsString();
        if (Value{}.ParseFromString(bytes)) {
            EXPECT_EQ(protobuf_codec<Value>::encode(whole), bytes);
            EXPECT_EQ(protobuf_codec<google::protobuf::MessageLite>::encode(whole), bytes);
        } else {
            EXPECT_THROW(protobuf_codec<Value>::encode(whole), exception);
            EXPECT_THROW(protobuf_codec<google::protobuf::MessageLite>::encode(whole), exception);
        }
    };
    for (const int lists : {0, 1, 2, 49, 50}) {
        Value whole;
        Value* last = &whole;
        for (int i = 0; i < lists; ++i) last = last->mutable_list_value()->add_values();
        for (int i = 0; i < 36; ++i) {
            expect_agreement(whole);
            auto* const object = last->mutable_struct_value();
            expect_agreement(whole);
            last = &(*object->mutable_fields())["a"];
        }
    }
}

TEST(protobuf_codec, writes_a_message_by_its_base_class) {
    google::protobuf::Struct whole;
    (*whole.mutable_fields())["a"].set_string_value(std::string(300, 'x'));
    EXPECT_EQ(protobuf_codec<google::protobuf::Message>::encode(whole), whole.SerializeAsString());
    EXPECT_EQ(protobuf_codec<google::protobuf::MessageLite>::encode(whole), whole.SerializeAsString());
}

}  // namespace
}  // namespace valkeyxx::protobuf_test
