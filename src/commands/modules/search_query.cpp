// Writes filters in the query syntax of valkey-search. It has parameters only for vectors, so texts are escaped.
#include <valkeyxx/modules/search_query.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <functional>
#include <limits>
#include <vector>

#include "command_core/table.hpp"
#include "commands/arguments.hpp"
#include "commands/modules/syntax.hpp"

namespace valkeyxx::search {
namespace {

constexpr double unbounded = std::numeric_limits<double>::infinity();

// Indexes leave them out, and valkey-search refuses a query that begins with one.
constexpr auto stop_words = std::to_array<std::string_view>(
    {"a",   "an",    "and",  "are",   "as",    "at",   "be",   "but", "by",  "for",  "if",
     "in",  "into",  "is",   "it",    "no",    "not",  "of",   "on",  "or",  "such", "that",
     "the", "their", "then", "there", "these", "they", "this", "to",  "was", "will", "with"});

bool is_stop_word(std::string_view word) noexcept {
    return std::ranges::any_of(stop_words, [word](std::string_view stop) { return same_word(stop, word); });
}

bool is_word_character(char c) noexcept {
    return detail::is_name_character(c) || static_cast<unsigned char>(c) >= 0x80;
}

std::vector<std::string> words_in(std::string_view text) {
    std::vector<std::string> all;
    bool in_word = false;
    for (const char c : text) {
        const bool is_kept = is_word_character(c) || c == '`';  // which is no punctuation in valkey-search
        if (is_kept) (in_word ? all.back() : all.emplace_back()) += c;
        in_word = is_kept;
    }
    return all;
}

std::string joined(const std::vector<std::string>& parts, std::string_view separator) {
    std::string all;
    for (const std::string& part : parts) all.append(all.empty() ? "" : separator).append(part);
    return all;
}

std::string selector(std::string_view field) {
    return std::string{"@"}.append(detail::checked_field(field)).append(":");
}

// The syntax has no word for "nothing".
filter contradiction(std::string_view condition) {
    const filter holds = filter::of_syntax(condition);
    return holds && !holds;
}

filter text_filter(std::string_view field, std::vector<std::string> terms, bool as_phrase) {
    const std::string in = field.empty() ? std::string{} : selector(field);
    // After another word, the server skips the stop words of the index. In a phrase, it does not.
    const auto stops = std::ranges::stable_partition(terms, std::not_fn(is_stop_word));
    if (stops.size() == terms.size()) return contradiction(in + "x");
    if (!as_phrase) return filter::of_syntax(in + joined(terms, ' ' + in));
    terms.erase(stops.begin(), stops.end());
    // valkey-search adds later conditions to a phrase, even across parentheses. It does not add them to an OR.
    const filter exact = filter::of_syntax(in + '"' + joined(terms, " ") + '"');
    return filter::of_syntax(std::string{exact.text()}.append("|").append(exact.text()));
}

std::string escaped_tag(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    text = text.substr(0, text.find_last_not_of(' ') + 1);
    if (text.ends_with('*')) detail::refuse("a tag must not end with *: the server would match all tags that begin so");
    std::string escaped;
    for (const char c : text) {
        if (static_cast<unsigned char>(c) < 0x20 || c == 0x7F)
            detail::refuse("a tag must not contain a control character");
        if (!is_word_character(c)) escaped += '\\';
        escaped += c;
    }
    return escaped;
}

std::string bound_text(double number) {
    if (std::isnan(number)) detail::refuse("the bound of a numeric filter must not be NaN");
    return number == unbounded ? "+inf" : detail::plain_decimal(number);
}

filter range_filter(std::string_view field, const std::string& from, const std::string& to) {
    return filter::of_syntax(selector(field) + '[' + from + ' ' + to + ']');
}

template <class Number>
std::string little_endian(std::span<const Number> vector) {
    if (vector.empty()) detail::refuse("a vector must not be empty");
    std::string all;
    all.reserve(vector.size_bytes());
    for (const Number number : vector) {
        if (!std::isfinite(number)) detail::refuse("a vector must not contain NaN or infinity");
        auto bytes = std::bit_cast<std::array<char, sizeof(Number)>>(number);
        if constexpr (std::endian::native == std::endian::big) std::ranges::reverse(bytes);
        all.append(bytes.data(), bytes.size());
    }
    return all;
}

query vector_query(std::string_view field, std::string bytes, std::int64_t count, filter among) {
    if (count < 1) detail::refuse("the count of nearest() must be at least 1");
    query made{std::move(among)};
    made.vector_field = detail::checked_field(field);
    made.vector = std::move(bytes);
    made.count = count;
    return made;
}

}  // namespace

filter filter::of_syntax(std::string_view syntax) {
    filter made;
    if (syntax != "*") made.text_.append("(").append(syntax).append(")");
    return made;
}

filter operator&&(const filter& a, const filter& b) {
    if (a.is_all() || b.is_all()) return a.is_all() ? b : a;
    return filter::of_syntax(std::string{a.text()}.append(" ").append(b.text()));
}

filter operator||(const filter& a, const filter& b) {
    if (a.is_all() || b.is_all()) return {};
    return filter::of_syntax(std::string{a.text()}.append("|").append(b.text()));
}

filter operator!(const filter& a) {
    if (a.is_all()) detail::refuse("the filter of all documents cannot be negated");
    return filter::of_syntax(std::string{"-"}.append(a.text()));
}

filter tag(std::string_view field, const strings& any_of) {
    std::vector<std::string> tags;
    for (const std::string_view text : any_of.view()) tags.push_back(escaped_tag(text));
    std::erase(tags, "");
    if (tags.empty()) return contradiction(selector(field) + "{x}");
    return filter::of_syntax(selector(field) + '{' + joined(tags, "|") + '}');
}

filter between(std::string_view field, exact<double> least, upper_limit<double> most) {
    if (least > most) return at_least(field, least) && at_most(field, most);  // servers refuse it as one range
    return range_filter(field, bound_text(least), bound_text(most));
}

filter at_least(std::string_view field, exact<double> least) {
    return between(field, least, unbounded);
}

filter at_most(std::string_view field, upper_limit<double> most) {
    return between(field, -unbounded, most);
}

filter above(std::string_view field, exact<double> bound) {
    return range_filter(field, '(' + bound_text(bound), "+inf");
}

filter below(std::string_view field, exact<double> bound) {
    return range_filter(field, "-inf", '(' + bound_text(bound));
}

filter words(std::string_view field, std::string_view text) {
    return text_filter(field, words_in(text), false);
}

filter phrase(std::string_view field, std::string_view text) {
    return text_filter(field, words_in(text), true);
}

filter prefix(std::string_view field, std::string_view text) {
    std::vector<std::string> terms = words_in(text);
    // A stop word at the end may be complete, and is then in no index. The other words decide, if there are any.
    if (!terms.empty() && (!is_stop_word(terms.back()) || std::ranges::all_of(terms, is_stop_word))) {
        terms.back() += '*';
    } else if (!terms.empty()) {
        terms.pop_back();
    }
    return text_filter(field, std::move(terms), false);
}

std::string vector_bytes(std::span<const float> vector) {
    return little_endian(vector);
}

std::string vector_bytes(std::span<const double> vector) {
    return little_endian(vector);
}

query nearest(std::string_view field, std::span<const float> vector, exact<std::int64_t> count, filter among) {
    return vector_query(field, vector_bytes(vector), count, std::move(among));
}

query nearest(std::string_view field, std::span<const double> vector, exact<std::int64_t> count, filter among) {
    return vector_query(field, vector_bytes(vector), count, std::move(among));
}

}  // namespace valkeyxx::search
