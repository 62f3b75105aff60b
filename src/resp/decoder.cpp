// The slower part of the decoder: aggregates, rare types, incomplete input, and the errors for invalid input.
#include "resp/decoder.hpp"

#include <limits>

#include "base/hex.hpp"
#include "resp/number.hpp"

namespace valkeyxx::resp {

namespace {

constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

// An attribute is kept in the tape like an aggregate until its last value. Then it is removed with its values.
constexpr auto attribute = static_cast<value_kind>(0xff);

// Longer than any integer or double that a server sends, and short enough to refuse invalid input early.
constexpr std::size_t max_integer_text = 32;
constexpr std::size_t max_real_text = 512;

std::string_view name_of(value_kind kind) noexcept {
    return kind == attribute ? "attribute" : to_string(kind);
}

std::string quoted(char byte) {
    if (byte == '\r') return "CR";
    if (byte == '\n') return "LF";
    const auto code = static_cast<unsigned char>(byte);
    if (code > ' ' && code < 0x7f) return {'\'', byte, '\''};
    return "0x" + base::hex_of_number(byte);
}

// "a header announces 5 values of one reply, more than the limit of 3"
std::string excess(std::string_view what, std::size_t count, std::string_view unit, std::size_t limit) {
    std::string text = "a header announces ";
    text += std::to_string(count);
    text += ' ';
    text += unit;
    text += " of ";
    text += what;
    text += ", more than the limit of ";
    text += std::to_string(limit);
    return text;
}

}  // namespace

// Parses as many of the values that the innermost aggregate lacks as are usual scalars or pairs of them, such as a
// member with its score. Counts all but the last one. False: it has parsed none.
[[gnu::flatten]] bool decoder::quick_values() {
    constexpr std::string_view pair = "*2\r\n";
    const std::uint32_t missing = open_ == none ? 1 : tape_[open_].at;
    const std::string_view all{bytes_, end_};  // in registers, whatever is written to the tape
    const auto add = [&](std::size_t from) {
        node next;
        const std::size_t after = quick_scalar(all.data(), from, all.size(), next);
        if (after != 0) set_scalar(tape_.emplace_back(), next.kind, next.at, next.size);
        return after;
    };
    std::size_t at = at_;
    std::uint32_t parsed = 0;
    for (; parsed != missing; ++parsed) {
        std::size_t after = add(at);
        if (after == 0) [[unlikely]] {
            const bool has_room = depth_ != limits_.max_depth && announced_ + 2 <= limits_.max_elements;
            if (!has_room || !all.substr(at).starts_with(pair)) break;
            const std::size_t before = tape_.size();
            tape_.push_back({.at = 0, .size = 2, .span = 3, .kind = value_kind::array});
            after = add(at + pair.size());
            if (after != 0) after = add(after);
            if (after == 0) {
                tape_.resize(before);
                break;
            }
            announced_ += 2;
        }
        at = after;
    }
    at_ = at;
    if (parsed > 1) tape_[open_].at -= parsed - 1;
    return parsed != 0;
}

decoder::status decoder::resume(std::string_view unread) {
    if (phase_ == phase::broken) return status::bad;
    if (phase_ == phase::fresh) begin();
    bytes_ = unread.data();
    seen_ = unread.size();
    end_ = within_limit(unread);
    if (end_ < wanted_) return status::need_more;

    for (;;) {
        // An incomplete line is not scanned again from its start.
        const step outcome = scanned_ == 0 && quick_values() ? step::complete : next_value();
        if (outcome == step::refused) return status::bad;
        if (outcome == step::incomplete) return status::need_more;
        if (outcome == step::complete && count_complete_value()) break;
    }
    phase_ = phase::fresh;
    root_ = tape_.front();
    return status::ready;
}

void decoder::begin() {
    if (tape_.capacity() > kept_nodes && tape_.size() < tape_.capacity() / 4) tape_ = std::vector<node>{};
    tape_.clear();
    phase_ = phase::inside;
    at_ = 0;
    wanted_ = 1;
    scanned_ = 0;
    announced_ = 1;
    open_ = none;
    depth_ = 0;
}

std::size_t decoder::begun_text() const noexcept {
    if (at_ != 0 || !tape_.empty() || bytes_[0] != '$') return 0;
    const std::size_t line = std::string_view{bytes_, seen_}.find('\n');
    return line == std::string_view::npos ? 0 : line + 1;
}

// Closes every aggregate that this value completes. Returns true if the whole reply is complete.
bool decoder::count_complete_value() noexcept {
    while (open_ != none) {
        node& aggregate = tape_[open_];
        if (--aggregate.at > 0) return false;
        const std::uint32_t index = open_;
        open_ = aggregate.span;
        --depth_;
        if (aggregate.kind == attribute) {
            tape_.resize(index);
            return false;  // the value that the attribute belongs to is still missing
        }
        aggregate.span = static_cast<std::uint32_t>(tape_.size()) - index;
    }
    return true;
}

decoder::step decoder::next_value() {
    if (at_ == end_) return need(at_ + 1);
    switch (bytes_[at_]) {
        case '$':
            return next_bulk(value_kind::bulk_string);
        case '!':
            return next_bulk(value_kind::error);
        case '=':
            return next_bulk(value_kind::verbatim_string);
        case '*':
            return next_aggregate(value_kind::array);
        case '%':
            return next_aggregate(value_kind::map);
        case '~':
            return next_aggregate(value_kind::set);
        case '>':
            // Old servers write them there without counting them, so all later replies would go to the wrong commands.
            if (depth_ != 0) return refuse(at_, "a push is inside a reply");
            return next_aggregate(value_kind::push);
        case '|':
            return next_aggregate(attribute);
        case '+':
            return next_line(value_kind::simple_string);
        case '-':
            return next_line(value_kind::error);
        case ':':
            return next_line(value_kind::integer);
        case ',':
            return next_line(value_kind::real);
        case '(':
            return next_line(value_kind::big_number);
        case '#':
            return next_boolean();
        case '_':
            return next_null("\r\n");
        case ';':
        case '.':
            return refuse(at_, "streamed replies are not supported");
        default:
            return refuse(at_, "no reply type starts with " + quoted(bytes_[at_]));
    }
}

decoder::step decoder::next_bulk(value_kind kind) {
    if (kind == value_kind::bulk_string && at_ + 1 < end_ && bytes_[at_ + 1] == '-') return next_null("-1\r\n");
    std::size_t length = 0;
    std::size_t body = 0;
    if (const step s = read_count(length, body); s != step::complete) return s;
    if (length > limits_.max_bulk_bytes) {
        return refuse_size(excess("one " + std::string{name_of(kind)}, length, "bytes", limits_.max_bulk_bytes));
    }
    constexpr std::size_t prefix = 4;  // of a verbatim string: three characters that name the format, and ':'
    const bool verbatim = kind == value_kind::verbatim_string;
    if (verbatim && length < prefix) return refuse(at_, "a verbatim string is too short for its format prefix");
    const std::size_t text_end = body + length;
    if (end_ < text_end + 2) return need(text_end + 2);
    if (const step s = expect(text_end, "\r\n"); s != step::complete) return s;
    if (!verbatim) return add_scalar(kind, body, length, text_end + 2);
    if (bytes_[body + 3] != ':')
        return refuse(body, "a verbatim string's format prefix is not three characters and ':'");
    return add_scalar(kind, body + prefix, length - prefix, text_end + 2);
}

decoder::step decoder::next_aggregate(value_kind kind) {
    if (kind == value_kind::array && at_ + 1 < end_ && bytes_[at_ + 1] == '-') return next_null("-1\r\n");
    std::size_t count = 0;
    std::size_t next = 0;
    if (const step s = read_count(count, next); s != step::complete) return s;
    // Neither can overflow: read_count returns at most 19 digits.
    const std::size_t children = kind == value_kind::map || kind == attribute ? 2 * count : count;
    announced_ += children + (kind == attribute ? 1 : 0);
    if (announced_ > limits_.max_elements) {
        return refuse_size(excess("one reply", announced_, "values", limits_.max_elements));
    }
    if (children > 0 && depth_ == limits_.max_depth) {
        return refuse_size("aggregates are nested deeper than the limit of " + std::to_string(limits_.max_depth));
    }
    at_ = next;
    const bool is_attribute = kind == attribute;
    if (children == 0 && is_attribute) return step::opened;
    const auto size = static_cast<std::uint32_t>(children);
    if (children == 0) {
        tape_.push_back({.at = 0, .size = 0, .span = 1, .kind = kind});
        return step::complete;
    }
    tape_.push_back({.at = size, .size = size, .span = open_, .kind = kind});
    open_ = static_cast<std::uint32_t>(tape_.size() - 1);
    ++depth_;
    return step::opened;
}

decoder::step decoder::next_line(value_kind kind) {
    const std::size_t from = at_ + 1;
    std::size_t limit = limits_.max_line_bytes;
    if (kind == value_kind::integer) limit = std::min(limit, max_integer_text);
    if (kind == value_kind::real) limit = std::min(limit, max_real_text);

    std::size_t p = from + scanned_;
    while (p < end_ && bytes_[p] != '\r' && bytes_[p] != '\n') ++p;
    const std::size_t size = p - from;
    if (size > limit) {
        return refuse(at_, "the line of one " + std::string{name_of(kind)} + " is longer than the limit of " +
                               std::to_string(limit) + " bytes");
    }
    scanned_ = size;
    if (const step s = expect(p, "\r\n"); s != step::complete) return s;

    const std::string_view text{bytes_ + from, size};
    if (kind == value_kind::integer && !parse_integer(text)) return refuse(from, "an integer is not one of 64 bits");
    if (kind == value_kind::real && !parse_real(text)) return refuse(from, "a real is not a number");
    if (kind == value_kind::big_number && !is_integer(text)) return refuse(from, "a big number is not all digits");
    return add_scalar(kind, from, size, p + 2);
}

decoder::step decoder::next_boolean() {
    const std::size_t from = at_ + 1;
    if (from == end_) return need(from + 3);
    if (bytes_[from] != 't' && bytes_[from] != 'f') return refuse(from, "a boolean is neither 't' nor 'f'");
    if (const step s = expect(from + 1, "\r\n"); s != step::complete) return s;
    return add_scalar(value_kind::boolean, from, 1, from + 3);
}

// Parses one of the three nulls. `rest` is all of it after the type byte.
decoder::step decoder::next_null(std::string_view rest) {
    if (const step s = expect(at_ + 1, rest); s != step::complete) return s;
    return add_scalar(value_kind::null, at_ + 1, 0, at_ + 1 + rest.size());
}

// Reads the number in a header: digits up to the line end. `next` is the offset after the line end.
decoder::step decoder::read_count(std::size_t& count, std::size_t& next) {
    constexpr std::size_t max_digits = 18;
    const std::size_t from = at_ + 1;
    std::size_t p = from;
    std::size_t n = 0;
    for (; p < end_ && bytes_[p] >= '0' && bytes_[p] <= '9'; ++p) {
        if (p - from == max_digits) return refuse(from, "an announced size has too many digits");
        n = n * 10 + static_cast<std::size_t>(bytes_[p] - '0');
    }
    if (p == end_) return need(p + (p == from ? 3 : 2));
    if (p == from && bytes_[p] == '?') return refuse(p, "streamed replies are not supported");
    if (p == from) return refuse(p, "expected the digits of a size, got " + quoted(bytes_[p]));
    count = n;
    next = p + 2;
    return next <= end_ && is_line_end(bytes_ + p) ? step::complete : expect(p, "\r\n");
}

decoder::step decoder::expect(std::size_t from, std::string_view literal) {
    for (std::size_t i = 0; i < literal.size(); ++i) {
        if (from + i == end_) return need(from + literal.size());
        if (bytes_[from + i] != literal[i]) {
            return refuse(from + i, "expected " + quoted(literal[i]) + ", got " + quoted(bytes_[from + i]));
        }
    }
    return step::complete;
}

decoder::step decoder::add_scalar(value_kind kind, std::size_t from, std::size_t size, std::size_t next) {
    set_scalar(tape_.emplace_back(), kind, from, size);
    at_ = next;
    scanned_ = 0;
    return step::complete;
}

decoder::step decoder::need(std::size_t total) {
    if (total > limits_.max_reply_bytes) {
        return refuse_size("the reply is longer than the limit of " + std::to_string(limits_.max_reply_bytes) +
                           " bytes");
    }
    wanted_ = total;
    return step::incomplete;
}

decoder::step decoder::refuse(std::size_t where, std::string_view what) {
    phase_ = phase::broken;
    problem_ = "byte " + std::to_string(where) + " of the reply: ";
    problem_ += what;
    return step::refused;
}

}  // namespace valkeyxx::resp
