// Reads each byte once, even if a command arrives in many pieces.
#include "cli/pipe/command_reader.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <new>
#include <utility>

namespace valkeyxx::cli {

namespace {

constexpr std::size_t least_room = text_decoder::least_room;
constexpr std::size_t usual_capacity = 2 * least_room;
constexpr std::size_t longest_read = 16 * least_room;  // limits how much give_memory() has to copy
constexpr std::size_t longest_number = 1 + 20 + 2;     // "$18446744073709551615\r\n"

// The first bytes of a file that SAVE has written, and by default of an append-only file: "REDIS0011", "VALKEY080".
bool is_snapshot(std::string_view text) noexcept {
    const auto begin = text.substr(0, 9);
    const auto version = begin.find_first_of("0123456789");
    return begin.size() == 9 && (begin.starts_with("REDIS") || begin.starts_with("VALKEY")) &&
           version == (begin[0] == 'R' ? 5 : 6) && begin.find_first_not_of("0123456789", version) == begin.npos;
}

// Whether the line end after "$3" is not CR LF.
bool has_changed_end(std::string_view text) noexcept {
    const auto digits = std::min(text.find_first_not_of("0123456789", 1), text.size());
    const auto end = text.substr(digits, 2);
    return digits > 1 && (end.starts_with('\n') || (end.size() == 2 && end[0] == '\r' && end[1] != '\n'));
}

}  // namespace

std::span<char> command_reader::room() {
    if (!make_room()) return {};
    return decoder_.room_in(unfilled().first(std::min(unfilled().size(), longest_read)));
}

// Pages that were not written to take no memory, and realloc() does not copy large buffers. So a command takes as much
// memory as it has bytes.
bool command_reader::make_room() {
    const std::size_t kept = filled_ - from_;
    std::size_t wanted = capacity_;
    if (kept + least_room > capacity_) wanted = std::max(2 * capacity_, usual_capacity);
    // The memory for a very long command is freed afterwards.
    if (capacity_ > 8 * usual_capacity && kept + least_room <= usual_capacity) wanted = usual_capacity;
    if (wanted == capacity_ && capacity_ - filled_ >= least_room) return true;

    if (from_ != 0 && kept != 0) std::memmove(buffer_.get(), buffer_.get() + from_, kept);
    at_ -= from_;
    filled_ = kept;
    from_ = 0;
    if (wanted == capacity_) return true;
    auto* const other = static_cast<char*>(std::realloc(buffer_.get(), wanted));
    if (other == nullptr) {
        wrong(end(), "there is not enough memory for this command; " + std::to_string(kept) + " bytes of it were read");
        return false;
    }
    static_cast<void>(buffer_.release());  // realloc() has freed or reused it
    buffer_.reset(other);
    capacity_ = wanted;
    return true;
}

request_memory command_reader::give_memory() {
    const std::size_t kept = filled_ - from_;
    const std::size_t wanted = std::max(usual_capacity, kept + least_room);
    request_memory other{static_cast<char*>(std::malloc(wanted))};
    if (!other) throw std::bad_alloc{};
    if (kept != 0) std::memcpy(other.get(), buffer_.get() + from_, kept);
    at_ -= from_;
    filled_ = kept;
    from_ = 0;
    capacity_ = wanted;
    return std::exchange(buffer_, std::move(other));
}

// Whether `n` exceeds a limit. If the server's limits differ from the defaults, they apply from here on.
bool command_reader::exceeds(std::size_t n, std::size_t limits::*which) {
    if (n <= limits_.*which) return false;
    if (ask_) limits_ = std::exchange(ask_, nullptr)();
    return n > limits_.*which;
}

void command_reader::add(std::size_t count) noexcept {
    filled_ += decoder_.to_utf8(unfilled(), count, false);
}

void command_reader::end_input() noexcept {
    ended_ = true;
    filled_ += decoder_.to_utf8(unfilled(), 0, true);
}

// The input may begin with a mark, and so may each part of concatenated files. Returns false if there may be an
// incomplete one.
bool command_reader::pass_marks() {
    if (at_ != from_) return true;
    while (rest().starts_with(base::utf8_mark)) at_ += base::utf8_mark.size();
    finish();
    return ended_ || rest().empty() || !base::utf8_mark.starts_with(rest());
}

command_reader::status command_reader::next() {
    words_.clear();
    while (!broken_ && from_ != filled_) {
        if (!pass_marks()) return status::more;
        if (from_ == filled_) break;
        begin_ = end();
        const auto found = buffer_.get()[from_] == '*' ? read_array() : read_line();
        if (found == status::more && decoder_.has_flaw()) break;
        if (found == status::more && ended_) return wrong(begin_, "the input ends within this command");
        if (found != status::command || !words_.empty()) return found;  // else an empty line, or a comment
    }
    if (!broken_ && decoder_.has_flaw()) wrong(place(filled_), decoder_.flaw());
    if (broken_) return status::malformed;
    return ended_ ? status::end : status::more;
}

command_reader::status command_reader::read_array() {
    auto found = count_ ? status::command : read_number('*', &limits::words, count_);
    if (count_ == 0U) return wrong(begin_, "this command is empty");
    while (found == status::command && pieces_.size() < *count_) found = read_word();
    if (found != status::command) return found;
    doubts_.pass_array();
    const char* const begin = buffer_.get() + from_;
    for (const auto& [at, size] : pieces_) words_.emplace_back(begin + at, size);
    line_ += static_cast<std::uint64_t>(std::count(begin, begin + (at_ - from_), '\n'));
    finish();
    count_.reset();
    pieces_.clear();
    return status::command;
}

// Reads a line such as "$3\r\n".
command_reader::status command_reader::read_number(char mark, std::size_t limits::*most,
                                                   std::optional<std::size_t>& into) {
    const auto text = rest();
    if (text.empty()) return status::more;
    if (text[0] != mark) return wrong(place(at_), std::string{"expected '"} + mark + "', found " + shown_byte(text[0]));
    if (has_changed_end(text.substr(0, longest_number))) {
        return wrong(place(at_), std::string{"expected CR LF after '"} + mark +
                                     "' and its number: the line ends of this file were changed, which breaks RESP "
                                     "arrays");
    }
    const auto line_end = text.substr(0, longest_number).find('\n');
    if (line_end == std::string_view::npos && text.size() < longest_number) return status::more;

    std::size_t number = 0;
    const char* const last = text.data() + std::min(line_end, text.size());
    const auto [end, failure] = std::from_chars(text.data() + 1, last, number);
    if (failure == std::errc::result_out_of_range || (failure == std::errc{} && exceeds(number, most))) {
        return wrong(place(at_), std::string{text.data() + 1, end} + (mark == '$' ? " bytes" : " words") +
                                     " exceed the limit of " + std::to_string(limits_.*most) +
                                     (mark == '$' ? " (proto-max-bulk-len of the server)" : ""));
    }
    if (failure != std::errc{} || line_end == std::string_view::npos || last - end != 1 || *end != '\r') {
        if (text.substr(0, std::min(line_end, longest_number)).contains('\0'))
            return wrong(place(at_), std::string{"this line "} + base::has_zero_bytes);
        return wrong(place(at_), std::string{"expected a number and CR LF after '"} + mark + "'");
    }
    at_ += line_end + 1;
    into = number;
    return status::command;
}

command_reader::status command_reader::read_word() {
    if (!size_) {
        if (const auto found = read_number('$', &limits::word_bytes, size_); !size_) return found;
        if (exceeds(at_ - from_ + *size_ + 2, &limits::command_bytes))
            return wrong(begin_, "this command is longer than " + std::to_string(limits_.command_bytes) + " bytes");
    }
    const auto text = rest();
    if (text.size() < *size_ + 2) return status::more;
    if (text.substr(*size_, 2) != "\r\n") {
        return wrong(place(at_ + *size_), "expected CR LF after a word of " + std::to_string(*size_) +
                                              " bytes: the file may have been edited or converted as text");
    }
    pieces_.emplace_back(at_ - from_, *size_);
    at_ += *size_ + 2;
    size_.reset();
    return status::command;
}

command_reader::status command_reader::read_line() {
    if (line_ == 1 && is_snapshot({buffer_.get() + from_, filled_ - from_})) {
        return wrong(
            begin_,
            "this is a snapshot (RDB), which has data instead of commands: to load it, start a server whose dbfilename "
            "is this file");
    }
    std::size_t at = at_ - from_;
    const auto line_end = line_end_.find({buffer_.get() + from_, filled_ - from_}, at, ended_);
    at_ = from_ + at;
    if (exceeds(at, &limits::command_bytes))
        return wrong(begin_, "this line is longer than " + std::to_string(limits_.command_bytes) + " bytes");
    if (!line_end && (!ended_ || decoder_.has_flaw())) return status::more;
    const auto size = size_in_input(from_, at_ + line_end.value_or(0));  // before it is unquoted in place
    if (split({buffer_.get() + from_, at}) == status::malformed) return status::malformed;
    if (line_end) ++line_;
    from_ = at_ += line_end.value_or(0);
    done_ += size;
    return status::command;
}

command_reader::status command_reader::split(std::string_view line) {
    if (const auto zero = line.find('\0'); zero != std::string_view::npos) {
        return wrong(place(from_ + zero),
                     std::string{"this line "} + base::has_zero_bytes + R"(; in a value, write such a byte as "\x00")");
    }
    if (line_end_.take_comment()) {
        const auto mark = line.find(base::utf8_mark);  // the comment would hide the first line of the next file
        return mark == std::string_view::npos ? status::command : wrong(place(from_ + mark), mark_within_line);
    }
    doubts_.look_at(line, line_);  // before it is unquoted in place
    if (auto flaw = split_line(buffer_.get() + from_, buffer_.get() + at_, words_))
        return wrong(in_line(flaw->at), std::move(flaw->what));
    for (std::size_t i = 0; i < words_.size(); ++i) {
        const auto at = in_line(words_[i].data());
        if (exceeds(words_[i].size(), &limits::word_bytes))
            return wrong(at, "this word is longer than " + std::to_string(limits_.word_bytes) + " bytes");
        if (i == limits_.words) return wrong(at, "this line has more than " + std::to_string(limits_.words) + " words");
    }
    return status::command;
}

void command_reader::finish() noexcept {
    done_ += size_in_input(from_, at_);
    from_ = at_;
}

std::uint64_t command_reader::size_in_input(std::size_t from, std::size_t to) const noexcept {
    return decoder_.size_in_input({buffer_.get() + from, to - from});
}

command_reader::status command_reader::wrong(position at, std::string what) {
    broken_ = true;
    words_.clear();
    flaw_ = {.at = at, .what = std::move(what)};
    return status::malformed;
}

command_reader::position command_reader::place(std::size_t at) const {
    const auto lines = std::count(buffer_.get() + from_, buffer_.get() + at, '\n');
    return {line_ + static_cast<std::uint64_t>(lines), done_ + size_in_input(from_, at)};
}

// While the line is unquoted in place, positions in converted input are not known. The result is then the beginning of
// the line.
command_reader::position command_reader::in_line(const char* at) const {
    return {line_, done_ + (decoder_.converts() ? 0 : static_cast<std::uint64_t>(at - buffer_.get()) - from_)};
}

}  // namespace valkeyxx::cli
