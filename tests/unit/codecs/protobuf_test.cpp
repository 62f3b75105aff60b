// The codec for Protocol Buffers, with a message of its library that has required fields.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/wrappers.pb.h>
#include <gtest/gtest.h>

#include <limits>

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

TEST(protobuf_codec, checks_every_value_of_a_map_even_if_one_differs_from_itself) {
    google::protobuf::Arena memory;
    auto* const whole = google::protobuf::Struct::default_instance().New(&memory);
    auto& values = *whole->mutable_fields();
    for (int i = 0; i < 100; ++i) values[std::to_string(i)].set_number_value(std::numeric_limits<double>::quiet_NaN());
    auto* last = &values["deep"];
    for (int i = 0; i < 100'000; ++i) last = last->mutable_list_value()->add_values();
    EXPECT_THROW(protobuf_codec<google::protobuf::Struct>::encode(*whole), exception);
}

TEST(protobuf_codec, checks_the_map_of_any_type_before_it_is_serialized) {
    google::protobuf::FileDescriptorProto file;  // message Node { map<int32, Node> children = 1; }
    ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(R"(
        name: "node.proto" syntax: "proto3"
        message_type {
          name: "Node"
          field { name: "children" number: 1 label: LABEL_REPEATED type_name: "ChildrenEntry" }
          nested_type {
            name: "ChildrenEntry" options { map_entry: true }
            field { name: "key" number: 1 type: TYPE_INT32 }
            field { name: "value" number: 2 type_name: "Node" }
          }
        })",
                                                              &file));
    google::protobuf::DescriptorPool pool;
    const auto* const node = pool.BuildFile(file)->message_type(0);
    google::protobuf::DynamicMessageFactory factory;
    google::protobuf::Arena memory;
    auto* const whole = factory.GetPrototype(node)->New(&memory);
    auto* last = whole;
    const auto add_nodes = [&](int count) {
        for (int i = 0; i < count; ++i) {
            auto* const entry = last->GetReflection()->AddMessage(last, node->field(0));
            last = entry->GetReflection()->MutableMessage(entry, entry->GetDescriptor()->map_value());
        }
    };
    using tested = protobuf_codec<google::protobuf::Message>;
    add_nodes(50);
    EXPECT_EQ(tested::encode(*whole), whole->SerializeAsString());
    add_nodes(1);
    EXPECT_THROW(tested::encode(*whole), exception);
    add_nodes(100'000);
    EXPECT_THROW(tested::encode(*whole), exception);
}

TEST(protobuf_codec, refuses_a_string_that_is_not_utf8_only_where_the_parser_does) {
    google::protobuf::StringValue text;
    for (const std::string& wrong : {std::string{"\xff"}, std::string(300, 'x') + "\xc3"}) {
        text.set_value(wrong);
        EXPECT_THROW(protobuf_codec<decltype(text)>::encode(text), exception);
        EXPECT_THROW(protobuf_codec<google::protobuf::MessageLite>::encode(text), exception);
    }
    google::protobuf::Struct keys;
    (*keys.mutable_fields())["\xff"].set_bool_value(true);
    EXPECT_THROW(protobuf_codec<decltype(keys)>::encode(keys), exception);

    const auto read_back = []<class Message>(const Message& object) {
        return protobuf_codec<Message>::decode(protobuf_codec<Message>::encode(object)).value();
    };
    text.set_value("\xc3\xa4");
    EXPECT_EQ(read_back(text).value(), "\xc3\xa4");
    google::protobuf::BytesValue bytes;
    bytes.set_value("\xff");
    EXPECT_EQ(read_back(bytes).value(), "\xff");
    google::protobuf::DescriptorProto of_proto2;
    of_proto2.set_name("\xff");
    EXPECT_EQ(read_back(of_proto2).name(), "\xff");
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
