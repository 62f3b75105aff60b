// Asks whether a named command has run: see command::exactly_once().
//
//   const auto done = cluster.execute(find_outcome<std::int64_t>("order-4711", "stock:7"));
//   if (done) std::cout << "ordered; " << done->reply << " left\n";
#pragma once

#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/convert.hpp>

namespace valkeyxx {

/// The reply of a command that has run.
template <class R>
struct outcome {
    R reply;
};

namespace detail {
encoded_command outcome_request(std::string_view name, std::string_view key);
}  // namespace detail

/// Returns what the command with this name has replied. nullopt: none has run, or the server has forgotten it.
/// It does not extend the time for which the name is kept. With a `config::once_prefix` of your own, it cannot be part
/// of a transaction.
/// @param key  a key of that command; the first one if its keys are in several slots
template <class R = value>
[[nodiscard]] command<std::optional<outcome<R>>> find_outcome(std::string_view name, std::string_view key) {
    return command<std::optional<outcome<R>>>{detail::outcome_request(name, key)};
}

/// From an array with the reply.
template <class R>
struct reply_to<outcome<R>> {
    using built_in = outcome<R>;
    using parts = std::tuple<R>;
    static result<outcome<R>> from(reply_view v) {
        if (!v.is_aggregate()) return detail::shape_error("an array with one reply", v);
        auto reply = decode<R>(v.empty() ? reply_view{} : v[0]);
        if (!reply) return std::move(reply).error();
        return outcome<R>{*std::move(reply)};
    }
};

}  // namespace valkeyxx
