// Asks a server whether it has a command.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/client.hpp>

namespace valkeyxx::cli {

/// The number of words of the command, including its name; if negative, their minimum. nullopt: the server has no such
/// command. A server that refuses to tell is taken to accept anything. Throws `exception`.
/// @param told  the reply to COMMAND INFO for it
inline std::optional<std::int64_t> arity_in(const result<value>& told) {
    constexpr std::int64_t any = -1;
    if (!told && (told.error().which() == errc::access_denied || told.error().server_code() == "ERR")) return any;
    const reply_view known = told.value();
    if (known.size() != 1) return any;
    if (known[0].is_null()) return std::nullopt;
    return known[0].size() > 1 ? known[0][1].as_integer().value_or(any) : any;
}

inline std::optional<std::int64_t> ask_arity(client& server, std::string_view name) {
    return arity_in(server.try_execute(raw("COMMAND", "INFO", name)));
}

/// An error names an unknown command, which can be a whole file without spaces. This leaves out the middle of a long
/// one.
inline std::string without_long_name(std::string message) {
    constexpr std::size_t kept = 400;
    if (message.size() > 3 * kept) message.replace(kept, message.size() - 2 * kept, "...");
    return message;
}

/// Why input is refused that begins with another word: in a table or a text, later lines could be commands.
inline std::string no_command_sentence(const std::string& input, std::uint64_t line, std::string_view word) {
    return input + ": line " + std::to_string(line) + " begins with \"" + std::string{word.substr(0, 40)} +
           "\", which is not a command of the server; use --force to run the input anyway";
}

}  // namespace valkeyxx::cli
