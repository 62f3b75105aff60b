// Parses commands as people write them: finds the end of a line, and splits it into words.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace valkeyxx::cli {

/// Finds the end of a line that may arrive in pieces. Reads each byte once.
class line_end_search {
  public:
    /// Continues at `at`, and updates it. LF ends a line anywhere, CR only outside of quotes.
    /// @param ended  no text follows
    /// @return the size of the line end in bytes; nullopt if it was not found
    std::optional<std::size_t> find(std::string_view text, std::size_t& at, bool ended) noexcept;
    /// Whether the line was a comment. The search continues with the next line.
    bool take_comment() noexcept;

  private:
    enum class part : std::uint8_t { indent, comment, words, double_quotes, single_quotes };
    void pass_quote(char c) noexcept;

    part within_ = part::indent;
};

struct line_flaw {
    const char* at;
    std::string what;
};

/// The flaw of a line with a byte-order mark outside of quotes.
inline constexpr const char* mark_within_line =
    R"(this line has a byte-order mark: if files were joined, add a line end before it; in a value, put it in "quotes")";

/// Adds the words between `begin` and `end` to `words`. A spreadsheet may have put the whole line in quotes. Words are
/// unquoted in place, since they are never longer than their quoted form.
std::optional<line_flaw> split_line(char* begin, char* end, std::vector<std::string_view>& words);

/// A byte of the input in readable form.
std::string shown_byte(char c);

}  // namespace valkeyxx::cli
