// A line from the terminal, split into words. No I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/prompt/words.hpp"

namespace valkeyxx::cli::prompt {

class typed_line {
  public:
    explicit typed_line(std::string_view text);
    typed_line(const typed_line&) = delete;  // the words refer to a member
    typed_line& operator=(const typed_line&) = delete;

    /// Without the number of runs. Empty for a comment; after a flaw, the words before it.
    [[nodiscard]] word_span words() const { return words_; }
    /// 3 for "3 PING".
    [[nodiscard]] std::uint64_t runs() const { return runs_; }
    /// What is wrong with its quotes; empty if nothing.
    [[nodiscard]] const std::string& flaw() const { return flaw_; }

  private:
    std::string unquoted_;
    std::vector<std::string_view> words_;
    std::uint64_t runs_ = 1;
    std::string flaw_;
};

/// Whether a line, which need not be valid, may contain a password. In doubt it does.
bool may_have_secret(std::string_view line);

}  // namespace valkeyxx::cli::prompt
