// Converts single values, and copies whole replies.
#include <valkeyxx/value.hpp>

#include <algorithm>
#include <utility>

#include "resp/number.hpp"

namespace valkeyxx {

namespace {

constexpr resp::node null_node{.at = 0, .size = 0, .span = 1, .kind = value_kind::null};

// Names only the kind, since the text may be a secret. `out_of_range`: a string holds a number that the type cannot.
error unexpected(std::string_view wanted, const reply_view& got, bool out_of_range = false) {
    const std::string_view kind = to_string(got.kind());
    const bool vowel = kind.front() == 'a' || kind.front() == 'e' || kind.front() == 'i';
    std::string text = "expected " + std::string{wanted} + ", got ";
    if (!got.is_null()) text += vowel ? "an " : "a ";
    text += kind;
    if (got.is_string()) text += out_of_range ? " that holds one out of range" : " that holds none";
    // A reply of any kind proves that the command has run.
    return error{{.code = errc::unexpected_reply, .text = std::move(text), .executed = executed::yes}};
}

}  // namespace

std::string_view to_string(value_kind kind) noexcept {
    switch (kind) {
        case value_kind::null:
            return "null";
        case value_kind::simple_string:
            return "simple string";
        case value_kind::bulk_string:
            return "bulk string";
        case value_kind::verbatim_string:
            return "verbatim string";
        case value_kind::integer:
            return "integer";
        case value_kind::real:
            return "real";
        case value_kind::boolean:
            return "boolean";
        case value_kind::big_number:
            return "big number";
        case value_kind::error:
            return "error";
        case value_kind::array:
            return "array";
        case value_kind::map:
            return "map";
        case value_kind::set:
            return "set";
        case value_kind::push:
            return "push";
    }
    return "unknown";
}

reply_view::reply_view() noexcept : reply_view{"", &null_node} {}

result<std::int64_t> reply_view::as_integer() const {
    if (kind() == value_kind::integer || is_string()) {
        if (const auto n = resp::parse_integer(text())) return *n;
        if (const auto n = resp::parse_integer(resp::as_whole_number(text()))) return *n;
    }
    return unexpected("an integer", *this, !resp::as_whole_number(text()).empty());
}

result<std::uint64_t> reply_view::as_unsigned() const {
    if (kind() == value_kind::integer || is_string()) {
        if (const auto n = resp::parse_unsigned(resp::as_whole_number(text()))) return *n;
    }
    return unexpected("an integer that is not negative", *this,
                      !text().starts_with('-') && !resp::as_whole_number(text()).empty());
}

result<double> reply_view::as_real() const {
    if (kind() == value_kind::real || kind() == value_kind::integer || is_string()) {
        if (const auto number = resp::parse_real(text())) {
            if (kind() == value_kind::real || !resp::loses_digits(text(), *number)) return *number;
            return error{
                {.code = errc::unexpected_reply,
                 .text = "expected a real number, got an integer that would lose digits: read it as an integer",
                 .executed = executed::yes}};
        }
    }
    return unexpected("a real number", *this, resp::is_decimal(text()));
}

result<bool> reply_view::as_boolean() const {
    switch (kind()) {
        case value_kind::boolean:
            return text() == "t";
        case value_kind::null:
            return false;
        case value_kind::integer:
            if (const auto n = resp::parse_integer(text())) return *n != 0;
            break;
        case value_kind::simple_string:
            if (text() == "OK") return true;
            [[fallthrough]];
        case value_kind::bulk_string:
            if (text() == "1" || text() == "true" || text() == "True" || text() == "TRUE") return true;
            if (text() == "0" || text() == "false" || text() == "False" || text() == "FALSE") return false;
            break;
        default:
            break;
    }
    return unexpected("a boolean", *this);
}

reply_view detail::missing_reply() noexcept {
    static constexpr std::string_view text = "ERR there is no reply or element at this index";
    static constexpr resp::node node{.at = 0, .size = text.size(), .span = 1, .kind = value_kind::error};
    return {text.data(), &node};
}

reply_view reply_view::operator[](std::size_t i) const noexcept {
    if (i >= size()) return detail::missing_reply();
    iterator child = begin();
    while (i-- > 0) ++child;
    return *child;
}

value::value(reply_view view) : nodes_{view.node(), view.node() + view.node()->span} {
    std::size_t total = 0;
    for (const resp::node& n : nodes_) total += reply_view{view.bytes(), &n}.text().size();
    bytes_.reserve(total);
    // Copies only the texts, one after the other, without the headers and attributes between them.
    for (resp::node& n : nodes_) {
        const std::string_view text = reply_view{view.bytes(), &n}.text();
        n.at = text.empty() ? 0 : static_cast<std::uint32_t>(bytes_.size());
        bytes_ += text;
    }
}

value value::of_text(std::string text) {
    value made;
    made.nodes_.push_back(
        {.at = 0, .size = static_cast<std::uint32_t>(text.size()), .span = 1, .kind = value_kind::bulk_string});
    made.bytes_ = std::move(text);
    return made;
}

bool operator==(const reply_view& a, const reply_view& b) noexcept {
    if (a.node()->span != b.node()->span) return false;
    // Kinds and sizes in pre-order determine the tree, so one pass over both tapes compares the whole.
    return std::equal(a.node(), a.node() + a.node()->span, b.node(), [&](const resp::node& x, const resp::node& y) {
        return x.kind == y.kind && x.size == y.size &&
               reply_view{a.bytes(), &x}.text() == reply_view{b.bytes(), &y}.text();
    });
}

}  // namespace valkeyxx
