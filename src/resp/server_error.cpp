#include "resp/server_error.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace valkeyxx::resp {
namespace {

using namespace std::string_view_literals;

// Servers before version 6 have no error code for this.
constexpr std::array refusals_of_credentials{
    "WRONGPASS"sv,  // wrong user or password, or the user is disabled
    "NOAUTH"sv,     // no credentials were sent
    "ERR invalid password"sv,
    "ERR AUTH "sv,             // "<password> called without any password configured for the default user"
    "ERR Client sent AUTH"sv,  // the same
    "ERR wrong number of arguments for 'auth'"sv,  // with a user name, to a server without users
};

// Whole sentences, since a script may return errors that begin with the same words.
constexpr std::array last_replies{
    "ERR Protocol error: invalid bulk length"sv,  // above proto-max-bulk-len
    "ERR Protocol error: invalid multibulk length"sv,
    "ERR Protocol error: unauthenticated bulk length"sv,  // lower limits apply before AUTH
    "ERR Protocol error: unauthenticated multibulk length"sv,
    "UNBLOCKED force unblock from blocking operation, instance state changed"sv,  // it has become a replica
};

// One or more arguments are between `opening` and the last `closing` after it. If `closing` is empty, they reach to the
// end.
struct repetition {
    std::string_view opening;
    std::string_view closing;
};

// Each was seen in a reply of a server. tests/integration/cli/cli_secrets_test.cpp requests them again.
constexpr std::array repetitions{
    repetition{"ACL SETUSER modifier '"sv, "': "sv},  // a password, in the worst case
    repetition{"in acl selector starting at '"sv, "'"sv},
    repetition{"Syntax error in HELLO option '"sv, "'"sv},
    repetition{"Invalid argument '"sv, "' for "sv},       // SENTINEL SET; CONFIG SET of servers before 7
    repetition{"arguments for CONFIG SET - '"sv, "'"sv},  // if a password has a space in it, its second word
    repetition{"Unsupported CONFIG parameter: "sv, ""sv},
    repetition{"Invalid argument '"sv, "' to SENTINEL"sv},
    repetition{"Invalid value '"sv, "' to SENTINEL"sv},
    repetition{"No such key '"sv, "' or consumer group"sv},
    repetition{"or consumer group '"sv, "'"sv},
    repetition{"No such consumer group '"sv, "' for key name"sv},
    repetition{"for key name '"sv, "'"sv},
    repetition{"Prefix '"sv, "' overlaps with"sv},
    repetition{"overlaps with an existing prefix '"sv, "'. "sv},
    repetition{"overlaps with another provided prefix '"sv, "'. "sv},
    repetition{"ERR member "sv, " does not exist"sv},
    repetition{"invalid longitude,latitude pair "sv, ""sv},
    repetition{"Invalid metadata value given: "sv, ""sv},
};

// If a script does not compile, the text near the error is part of the script.
constexpr repetition code{" near '", "'"};

bool starts_with_any(std::string_view text, std::span<const std::string_view> beginnings) noexcept {
    return std::ranges::any_of(beginnings, [text](std::string_view words) { return text.starts_with(words); });
}

void cut(std::string& text, const repetition& r) {
    const auto at = text.find(r.opening);
    if (at == std::string::npos) return;
    const auto from = at + r.opening.size();
    auto to = r.closing.empty() ? text.size() : text.rfind(r.closing);
    if (to == std::string::npos || to < from) {
        if (r.closing.size() > 1) return;  // a similar sentence that is not known
        to = text.size();
    }
    text.replace(from, to - from, "...");
}

// If the text begins with `opening`, removes it and all up to the end of `closing`, and returns what is between them.
std::string_view take_between(std::string_view& text, std::string_view opening, std::string_view closing) noexcept {
    const auto end = text.starts_with(opening) ? text.find(closing, opening.size()) : std::string_view::npos;
    if (end == std::string_view::npos) return {};
    const std::string_view between = text.substr(opening.size(), end - opening.size());
    text.remove_prefix(end + closing.size());
    return between;
}

// Removes the place of a script's error from the front, and returns the line in the script; empty if there is none.
std::string_view take_script_line(std::string_view& text) noexcept {
    if (take_between(text, "@enable_strict_lua:"sv, ": "sv).empty())
        return take_between(text, "@user_script:"sv, ": "sv);
    // The place was in the server's guard of global variables, whose message begins with that in the script.
    std::string_view rest = text;
    return take_between(rest, "user_script:"sv, ": "sv);
}

bool begins_with_code(std::string_view text) noexcept {
    const std::string_view word = text.substr(0, text.find(' '));
    return word.size() > 1 && std::ranges::all_of(word, [](char c) { return c >= 'A' && c <= 'Z'; });
}

}  // namespace

errc code_of(std::string_view error_text) noexcept {
    if (error_text.starts_with("NOPERM"sv)) return errc::access_denied;
    return starts_with_any(error_text, refusals_of_credentials) ? errc::authentication_failed : errc::server_error;
}

bool is_last_reply(std::string_view error_text) noexcept {
    return starts_with_any(error_text, last_replies);
}

std::string without_arguments(std::string_view error_text) {
    // Removes the list of arguments, which may be empty.
    std::string text{error_text.substr(0, error_text.find(", with args beginning with:"sv))};
    for (const repetition& r : repetitions) cut(text, r);
    if (text.contains("Error compiling"sv)) cut(text, code);
    return text;
}

std::optional<std::string> in_current_words(std::string_view error_text) {
    std::string_view text = error_text;
    const std::string_view digest = take_between(text, "ERR Error running script (call to f_"sv, "): "sv);
    const std::string_view line = digest.empty() ? std::string_view{} : take_script_line(text);
    // The server has refused a command of the script. Some of these texts are whole replies, with '-' and a line end.
    const bool is_refusal = !take_between(text, "@user_script: "sv, ": "sv).empty();
    if (line.empty() && (!is_refusal || !digest.empty())) return std::nullopt;
    if (is_refusal && text.starts_with('-')) text.remove_prefix(1);
    text = text.substr(0, text.find_last_not_of(" \r\n") + 1);
    std::string current = text.starts_with("The user executing the script "sv) ? "ERR ACL failure in script: "
                          : begins_with_code(text)                             ? ""
                                                                               : "ERR ";
    current += text;
    if (!line.empty()) current.append(" script: ").append(digest).append(", on @user_script:").append(line) += '.';
    return current;
}

error read_server_error(std::string_view error_text) {
    const std::optional<std::string> current = in_current_words(error_text);
    if (current) error_text = *current;
    return error{code_of(error_text), without_arguments(error_text)};
}

}  // namespace valkeyxx::resp
