// Finds lines that are sent as written, but may not mean what their author intended.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace valkeyxx::cli {

enum class line_doubt : std::uint8_t {
    code_page,    ///< not UTF-8: text in an old code page
    typographic,  ///< quotes and spaces that look like those that separate words
    separators,   ///< all lines end with a comma, as before an empty cell, or all with a semicolon
};

/// Whether the text begins with one. Each has three bytes.
bool is_typographic_quote(std::string_view text) noexcept;

class line_doubts {
  public:
    /// Call this for each line that is not a comment, with its quotes and without its end.
    void look_at(std::string_view line, std::uint64_t number);
    /// The input has an array instead of a line.
    void pass_array() noexcept {
        ++lines_;
        separator_ = 0;
    }

    /// The first line of each kind.
    [[nodiscard]] std::map<line_doubt, std::uint64_t> found() const;
    /// A sentence about each of them. Unless a command `has_run`, only those that may explain why none has.
    [[nodiscard]] std::vector<std::string> warnings(bool has_run) const;

  private:
    std::map<line_doubt, std::uint64_t> found_{};
    std::uint64_t first_ = 0;
    std::uint64_t lines_ = 0;
    char separator_ = 0;  // at the end of all lines so far; 0: none
};

}  // namespace valkeyxx::cli
