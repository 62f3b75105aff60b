// A codec that stores a message of Protocol Buffers in its binary format.
//
//   template <> struct vk::codec<shop::Order> : vk::protobuf_codec<shop::Order> {};
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include <valkeyxx/codec.hpp>

namespace valkeyxx {

template <class Message>
struct protobuf_codec {
    /// Throws `exception` with `invalid_argument` if a required field is missing, or if the message exceeds 2 GiB.
    static std::string encode(const Message& object) {
        std::string bytes;
        if (!object.IsInitialized() || !object.SerializeToString(&bytes)) {
            const std::string name{object.GetTypeName()};
            detail::throw_error(
                error{errc::invalid_argument, "the " + name + " lacks a required field or exceeds 2 GiB"});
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
};

}  // namespace valkeyxx
