// Replies as they arrive and as a dialogue expects them, and their comparison. It does not use the library's decoder.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace valkeyxx::dialogues {

struct reply {
    /// The first byte in RESP. The nulls of RESP2 are 'n' for a string and 'N' for an array. In an expected reply, '.'
    /// stands for any further items.
    char type = '_';
    std::string text = {};
    std::vector<reply> items = {};  ///< of a map: names and values in turn
};

/// Removes the first reply from the bytes; nullopt until it is whole.
std::optional<reply> take_reply(std::string& bytes);

/// Reads the notation of README.md, and gives the reply the types of the protocol. Throws std::runtime_error.
reply expected_reply(std::span<const std::string> words, int protocol);

bool matches(const reply& expected, const reply& actual);

/// In the notation of README.md.
std::string to_text(const reply& r);

/// A word of a script without its quotes and escapes.
std::string unquoted(std::string_view word);

}  // namespace valkeyxx::dialogues
