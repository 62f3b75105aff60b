// Decodes a reply with the hint of its command. Internal.
#pragma once

#include <optional>
#include <utility>

#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/reply_hint.hpp>

namespace valkeyxx {
class encoded_command;
}

namespace valkeyxx::detail {

/// Specialized for types that depend on the hint, with `static result<R> from(reply_view, reply_hint)`.
template <class R>
struct hinted_reply {};

template <class R>
concept takes_hint = requires { &hinted_reply<R>::from; };

[[nodiscard]] reply_hint hint_of(const encoded_command& command) noexcept;

/// The hint of a `command`. Other types of result do not pay for looking it up.
template <class Command>
[[nodiscard]] reply_hint hint_for([[maybe_unused]] const Command& sent) noexcept {
    if constexpr (takes_hint<typename Command::reply_type>) {
        return hint_of(sent.encoded());
    } else {
        return {};
    }
}

template <class R>
[[nodiscard]] result<R> decode_with(reply_view reply, [[maybe_unused]] reply_hint hint) {
    if constexpr (takes_hint<R>) {
        if constexpr (read_by_library<R> && !has_codec<R>) return hinted_reply<R>::from(reply, hint);
    }
    return decode<R>(reply);
}

template <takes_hint T>
struct hinted_reply<std::optional<T>> {
    static result<std::optional<T>> from(reply_view reply, reply_hint hint) {
        if (reply.is_null()) return std::optional<T>{};
        auto inner = decode_with<T>(reply, hint);
        if (!inner) return std::move(inner).error();
        return std::optional<T>{*std::move(inner)};
    }
};

}  // namespace valkeyxx::detail
