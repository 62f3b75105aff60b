// Selects commands, for a lost reply or an expectation.
//
//   servers.lose_next_reply(incr("visits"));   // this command
//   servers.lose_next_reply("HSET user:*");    // any that begins so
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>

namespace valkeyxx::testing {

/// A command as a server gets it: its name and its arguments.
using command_words = std::vector<std::string>;

/// A condition on commands. Those that the client also sends by itself (HELLO, PING, CLUSTER SLOTS, MULTI ...) only
/// match a pattern that has their name without wildcards. But the client's own PTTL, EXISTS, DBSIZE and XREVRANGE
/// match like commands of the code under test. A call of a `script` is compared as EVAL with the script's text, or as
/// EVAL_RO if it is read-only.
class command_pattern {
  public:
    /// Matches the command with exactly these arguments. The time for which a command blocks is not compared, since the
    /// client changes it. Options such as exactly_once() make no difference.
    template <class R>
    command_pattern(const command<R>& typed) : command_pattern{typed.encoded()} {}
    explicit command_pattern(const encoded_command& typed);

    /// Matches the commands that begin with these words, which blanks separate. Within a word, `*` stands for any bytes
    /// and `?` for one; a backslash takes the next character literally. The case of the name does not matter. Throws
    /// std::invalid_argument if there is no word.
    command_pattern(std::string_view text);
    command_pattern(const std::string& text) : command_pattern{std::string_view{text}} {}
    command_pattern(const char* text) : command_pattern{std::string_view{text}} {}

    /// Matches the commands for which `accepts` returns true. It runs on a thread of this library, and must not call
    /// the library. If it throws, as `words.at(5)` may, the command does not match.
    command_pattern(std::string description, std::function<bool(const command_words&)> accepts);

    [[nodiscard]] bool matches(const command_words& words) const;
    /// For messages.
    [[nodiscard]] const std::string& text() const noexcept { return text_; }

  private:
    std::string text_;
    std::string name_;  // the first word, in upper case
    std::function<bool(const command_words&)> accepts_;
};

}  // namespace valkeyxx::testing
