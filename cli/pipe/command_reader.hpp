// Reads commands from any stream of bytes: lines as valkey-cli accepts them, and RESP arrays, in any mix. Does no I/O:
// the caller puts input into room(), and reports its size with add().
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>

#include "cli/common/text_decoder.hpp"
#include "cli/pipe/command_line.hpp"
#include "cli/pipe/line_doubt.hpp"

namespace valkeyxx::cli {

/// A command that begins with '*' is a RESP array of strings. Anything else is a line, which ends at LF, CR LF, CR
/// outside of quotes, or the end of the input. The words of a line are separated by white space. Within "double
/// quotes", \n \r \t \a \b and \xHH stand for one byte, and a backslash before punctuation or a space for that
/// character. Within 'single quotes', only \' is an escape. A closing quote ends its word. Empty lines, lines that
/// begin with '#', and byte-order marks before a command are skipped. The input passes a text_decoder first.
class command_reader {
  public:
    /// Larger commands are not sent, since servers refuse them by default (proto-max-bulk-len,
    /// client-query-buffer-limit) or always (words). No memory is reserved for sizes that are only announced.
    struct limits {
        std::size_t words = 2'147'483'647;
        std::size_t word_bytes = std::size_t{512} << 20U;
        std::size_t command_bytes = std::size_t{1} << 30U;  ///< as written in the input
    };
    enum class status : std::uint8_t {
        command,    ///< see words()
        more,       ///< more input is needed
        end,        ///< the input is over
        malformed,  ///< see flaw(); reading cannot continue
    };
    struct position {
        std::uint64_t line = 1;  ///< one more than the number of line ends before it
        std::uint64_t byte = 0;  ///< number of bytes before it

        bool operator==(const position&) const = default;
    };
    struct malformed {
        position at;
        std::string what;
    };

    /// @param ask  returns the limits of the server; called once, when a command exceeds `most`
    explicit command_reader(limits most, std::function<limits()> ask = {}) : limits_{most}, ask_{std::move(ask)} {}
    command_reader() : command_reader{limits{}} {}

    /// Where to put more input. Empty if there is no memory, which next() then reports. Invalidates words().
    [[nodiscard]] std::span<char> room();
    /// `count` bytes were put into room().
    void add(std::size_t count) noexcept;
    /// The input is over.
    void end_input() noexcept;

    /// Reads the next command. Invalidates the previous words().
    status next();
    /// The words of the command. There is at least one.
    [[nodiscard]] std::span<const std::string_view> words() const noexcept { return words_; }
    /// Returns the memory that contains words(), in their order. They remain valid. Meant for large commands, since the
    /// memory is not small. Throws std::bad_alloc.
    [[nodiscard]] request_memory give_memory();
    /// Where the last command begins.
    [[nodiscard]] position begin() const noexcept { return begin_; }
    /// Where the last command ends. Everything before this has been processed.
    [[nodiscard]] position end() const noexcept { return {line_, done_}; }
    [[nodiscard]] const malformed& flaw() const noexcept { return flaw_; }
    /// The lines that may not mean what their author intended. Arrays are not checked.
    [[nodiscard]] const line_doubts& doubts() const noexcept { return doubts_; }

  private:
    bool make_room();
    bool exceeds(std::size_t n, std::size_t limits::*which);
    bool pass_marks();
    // These return `command` if they have read their part.
    status read_array();
    status read_number(char mark, std::size_t limits::*most, std::optional<std::size_t>& into);
    status read_word();
    status read_line();
    status split(std::string_view line);
    void finish() noexcept;
    status wrong(position at, std::string what);
    [[nodiscard]] std::span<char> unfilled() const noexcept { return {buffer_.get() + filled_, capacity_ - filled_}; }
    [[nodiscard]] position place(std::size_t at) const;
    [[nodiscard]] position in_line(const char* at) const;
    [[nodiscard]] std::uint64_t size_in_input(std::size_t from, std::size_t to) const noexcept;
    [[nodiscard]] std::string_view rest() const noexcept { return {buffer_.get() + at_, filled_ - at_}; }

    limits limits_;
    std::function<limits()> ask_;
    request_memory buffer_;
    std::size_t capacity_ = 0;
    std::size_t from_ = 0;    // in the buffer: the start of the first unfinished command
    std::size_t at_ = 0;      // how far it has been read
    std::size_t filled_ = 0;  // the end of the input so far
    std::uint64_t done_ = 0;  // bytes of the input before from_
    std::uint64_t line_ = 1;  // the line number at from_
    line_doubts doubts_{};
    bool ended_ = false;
    bool broken_ = false;
    text_decoder decoder_{};

    line_end_search line_end_{};  // of the line at from_
    // Used only while an array is incomplete.
    std::optional<std::size_t> count_;                         // number of its words
    std::optional<std::size_t> size_;                          // size of the word at at_
    std::vector<std::pair<std::size_t, std::size_t>> pieces_;  // offsets of its words from from_, and their sizes

    std::vector<std::string_view> words_;
    position begin_{};
    malformed flaw_{};
};

}  // namespace valkeyxx::cli
