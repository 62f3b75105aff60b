// A codec that stores a message of Protocol Buffers in its binary format.
//
//   template <> struct vk::codec<shop::Order> : vk::protobuf_codec<shop::Order> {};
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <google/protobuf/struct.pb.h>

#include <valkeyxx/codec.hpp>

namespace valkeyxx {

template <class Message>
struct protobuf_codec {
    /// Throws `exception` with `invalid_argument` for what could not be read back: a missing required field, more than
    /// 2 GiB, or more than 100 levels of messages inside it. Protobuf gives no access to lite messages, or to maps
    /// other than that of `Struct`, so their levels are counted after its own recursive serialization.
    static std::string encode(const Message& object) {
        const bool is_checked = check_depth(object, 0);
        std::string bytes;
        if (!object.IsInitialized() || !object.SerializeToString(&bytes)) {
            refuse(object, "lacks a required field or exceeds 2 GiB");
        }
        // Each level takes at least two bytes.
        if (!is_checked && bytes.size() > 2 * deepest && !can_read(object, bytes)) {
            refuse(object, "has more than 100 levels of messages, or a string that is not UTF-8");
        }
        return bytes;
    }
    static result<Message> decode(std::string_view bytes) {
        Message object;
        if (!std::in_range<int>(bytes.size()) || !object.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
            return error{errc::unexpected_reply, "the value is no valid " + std::string{object.GetTypeName()}};
        }
        return object;
    }

  private:
    static constexpr std::size_t deepest = 100;  // the limit of the parser

    template <class Part>
    [[noreturn]] static void refuse(const Part& part, const char* why) {
        detail::throw_error(error{errc::invalid_argument, "the " + std::string{part.GetTypeName()} + ' ' + why});
    }

    // Not by decode(): `Message` may be a base class.
    static bool can_read(const Message& like, const std::string& bytes) {
        const std::unique_ptr<std::remove_pointer_t<decltype(like.New())>> copy{like.New()};
        return copy->ParsePartialFromString(bytes);
    }

    // By its reflection, which works without RTTI, and differs for a DynamicMessage.
    static const google::protobuf::Struct* as_struct(const google::protobuf::Message& part) {
        using google::protobuf::Struct;
        return part.GetReflection() == Struct::GetReflection() ? static_cast<const Struct*>(&part) : nullptr;
    }

    // Returns false if it has left out a part: the lite runtime has no reflection, and reflection would copy a map.
    template <class Part>
    static bool check_depth(const Part& part, std::size_t depth) {
        if (depth > deepest) refuse(part, "is inside more than 100 levels of messages");
        if constexpr (requires { part.GetReflection(); }) {
            if (const auto* const object = as_struct(part)) {
                for (const auto& entry : object->fields()) check_depth(entry.second, depth + 2);
                return false;  // its strings are not checked
            }
            const auto& reflection = *part.GetReflection();
            std::vector<decltype(part.GetDescriptor()->field(0))> fields;
            reflection.ListFields(part, &fields);
            bool is_complete = true;
            for (const auto* field : fields) {
                if (field->message_type() == nullptr) continue;
                if (field->is_map()) {
                    is_complete &= depth < deepest && field->message_type()->map_value()->message_type() == nullptr;
                } else if (field->is_repeated()) {
                    for (int i = 0; i < reflection.FieldSize(part, field); ++i) {
                        is_complete &= check_depth(reflection.GetRepeatedMessage(part, field, i), depth + 1);
                    }
                } else {
                    is_complete &= check_depth(reflection.GetMessage(part, field), depth + 1);
                }
            }
            return is_complete;
        } else {
            return false;
        }
    }
};

}  // namespace valkeyxx
