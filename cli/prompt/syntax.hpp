// The arguments of a command, and which of them can still follow. No I/O.
//
//   key value [NX|XX] [GET]     after "k v get":     [NX|XX]
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/value.hpp>

namespace valkeyxx::cli::prompt {

struct syntax_part {
    enum class kind : std::uint8_t { keyword, placeholder, sequence, choice };

    kind what = kind::sequence;
    std::string name{};                ///< of a keyword or placeholder
    std::vector<syntax_part> parts{};  ///< of a sequence or choice
    bool is_optional = false;
    bool repeats = false;
};
using syntax = std::vector<syntax_part>;

/// From the field `arguments` of COMMAND DOCS.
syntax read_syntax(reply_view arguments);
/// What can follow the word; empty if it does not fit.
syntax after_word(const syntax& expected, std::string_view word);
/// The keywords that can come first.
std::vector<std::string> first_keywords(const syntax& expected);
std::string syntax_text(const syntax& parts);

}  // namespace valkeyxx::cli::prompt
