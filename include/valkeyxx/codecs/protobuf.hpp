// A codec that stores a message of Protocol Buffers in its binary format.
//
//   template <> struct vk::codec<shop::Order> : vk::protobuf_codec<shop::Order> {};
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <google/protobuf/util/message_differencer.h>

#include <valkeyxx/codec.hpp>

namespace valkeyxx {

namespace detail {

// Finds nesting that could overflow the stack in protobuf's recursive serialization. The parser decides at the limit.
class protobuf_depth {
    using message = google::protobuf::Message;
    using field_type = google::protobuf::FieldDescriptor;
    using differencer = google::protobuf::util::MessageDifferencer;

  public:
    static bool fits(const message& part, int levels) {
        std::vector<const field_type*> fields;
        part.GetReflection()->ListFields(part, &fields);
        return std::all_of(fields.begin(), fields.end(), [&](auto* field) { return field_fits(part, field, levels); });
    }

  private:
    static bool can_hold_messages(const field_type* field) {
        const auto* const type = field->message_type();
        if (type == nullptr) return false;
        if (field->is_map()) return can_hold_messages(type->map_value());
        for (int i = 0; i < type->field_count(); ++i) {
            if (type->field(i)->message_type() != nullptr) return true;
        }
        return type->extension_range_count() > 0;
    }

    static bool field_fits(const message& part, const field_type* field, int levels) {
        if (!can_hold_messages(field)) return true;  // also an Any, whose bytes the differencer would parse
        if (levels <= 0) return false;
        if (field->is_map()) return map_fits(part, field, levels);
        const auto& reflection = *part.GetReflection();
        if (!field->is_repeated()) return fits(reflection.GetMessage(part, field), levels - 1);
        for (int i = 0, size = reflection.FieldSize(part, field); i < size; ++i) {
            if (!fits(reflection.GetRepeatedMessage(part, field, i), levels - 1)) return false;
        }
        return true;
    }

    // Checks each field of the values of a map, and keeps the differencer from descending into it.
    class value_visitor final : public differencer::IgnoreCriteria {
      public:
        value_visitor(const message& owner, int levels, bool& all_fit)
            : owner_{&owner}, levels_{levels}, all_fit_{&all_fit} {}

        bool IsIgnored(const message& part, const message& /*same*/, const field_type* field,
                       const std::vector<differencer::SpecificField>& /*path*/) override {
            if (&part == owner_ || field->containing_type()->map_key() != nullptr) return false;
            *all_fit_ = *all_fit_ && field_fits(part, field, levels_);
            return true;
        }

      private:
        const message* owner_;
        int levels_;
        bool* all_fit_;
    };

    // Older versions take ownership by a raw pointer.
    static void add(auto& comparison, std::unique_ptr<value_visitor> visitor) {
        if constexpr (requires { comparison.AddIgnoreCriteria(std::move(visitor)); }) {
            comparison.AddIgnoreCriteria(std::move(visitor));
        } else {
            comparison.AddIgnoreCriteria(visitor.release());
        }
    }

    // Reflection reads a map by a recursive copy. Comparing the map with itself visits its values in place.
    static bool map_fits(const message& owner, const field_type* map, int levels) {
        bool all_fit = true;
        differencer comparison;
        add(comparison, std::make_unique<value_visitor>(owner, levels - 2, all_fit));  // the entry is a level too
        const std::vector fields{map};
        std::ignore = comparison.CompareWithFields(owner, owner, fields, fields);  // always equal
        return all_fit;
    }
};

}  // namespace detail

/// A base class for your `codec<Message>`.
template <class Message>
struct protobuf_codec {
    /// Throws `exception` with `invalid_argument` for what could not be read back: a missing required field, more than
    /// 2 GiB, a `string` that must be UTF-8 and is not, or more than 100 levels of messages inside it. Deep nesting is
    /// refused before protobuf's recursive serialization, except in unknown fields and in a `MessageLite`, which has
    /// no reflection. There, thousands of levels can overflow the stack, as they do when the message is copied.
    static std::string encode(const Message& object) {
        if constexpr (std::is_base_of_v<google::protobuf::Message, Message>) {
            if (!detail::protobuf_depth::fits(object, deepest)) refuse(object, "has more than 100 levels of messages");
        }
        std::string bytes;
        if (!object.IsInitialized() || !object.SerializeToString(&bytes)) {
            refuse(object, "lacks a required field or exceeds 2 GiB");
        }
        if (!can_read(object, bytes)) {
            refuse(object, "has more than 100 levels of messages, or a string that is not UTF-8 (declare it as bytes)");
        }
        return bytes;
    }
    /// Error: `unexpected_reply` if the bytes are no valid `Message`.
    static result<Message> decode(std::string_view bytes) {
        Message object;
        if (!std::in_range<int>(bytes.size()) || !object.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
            return error{errc::unexpected_reply, "the value is no valid " + std::string{object.GetTypeName()}};
        }
        return object;
    }

  private:
    static constexpr int deepest = 100;  // the limit of the parser

    [[noreturn]] static void refuse(const Message& object, const char* why) {
        detail::throw_error(error{errc::invalid_argument, "the " + std::string{object.GetTypeName()} + ' ' + why});
    }

    // Not by decode(): `Message` may be a base class.
    static bool can_read(const Message& like, const std::string& bytes) {
        const std::unique_ptr<google::protobuf::MessageLite> copy{like.New()};
        return copy->ParsePartialFromString(bytes);
    }
};

}  // namespace valkeyxx
