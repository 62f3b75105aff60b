// Queries for ft_search(), in which a user's text never becomes syntax.
//
//   search::tag("genre", genre) && search::at_least("year", 1950) && search::words("plot", typed)
//   search::nearest("embedding", vector, 5)
//
// The functions throw `exception` with `invalid_argument` for NaN, and for a field name with other characters than
// ASCII letters, digits and `_`. Source: https://valkey.io/topics/search-query
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::search {

/// A condition on the indexed fields of a document. Combine them with `&&`, `||` and `!`.
class filter {
  public:
    /// Matches all documents. valkey-search 1.2.1 accepts that only inside nearest().
    filter() = default;
    /// Takes the server's query syntax as it is. Never put a user's text into it.
    [[nodiscard]] static filter of_syntax(std::string_view syntax);

    /// In the server's syntax, for `raw` commands such as FT.AGGREGATE.
    [[nodiscard]] std::string_view text() const noexcept { return is_all() ? "*" : std::string_view{text_}; }
    /// Whether it is the filter of all documents, as from the default constructor.
    [[nodiscard]] bool is_all() const noexcept { return text_.empty(); }

  private:
    std::string text_;  // in parentheses
};

[[nodiscard]] filter operator&&(const filter& a, const filter& b);
[[nodiscard]] filter operator||(const filter& a, const filter& b);
/// Also matches documents without the field. Throws for the filter of all documents.
[[nodiscard]] filter operator!(const filter& a);

/// A tag field has this tag, or one of these. Spaces around a tag do not count, and an empty tag or list matches
/// nothing. Throws for a tag with a control character, or with `*` at its end, which valkey-search cannot escape.
[[nodiscard]] filter tag(std::string_view field, const strings& any_of);

/// A numeric field is in a range, which includes both ends.
[[nodiscard]] filter between(std::string_view field, exact<double> least, upper_limit<double> most);
/// As between(), with only one end. The range includes it.
[[nodiscard]] filter at_least(std::string_view field, exact<double> least);
[[nodiscard]] filter at_most(std::string_view field, upper_limit<double> most);
/// The same, but the range does not include the bound.
[[nodiscard]] filter above(std::string_view field, exact<double> bound);
[[nodiscard]] filter below(std::string_view field, exact<double> bound);

/// A text field has all words of the text; an empty `field` means any text field. ASCII punctuation other than `_`
/// and the backtick only separates words. The stop words of the index, such as "the", do not count. A text with only
/// default stop words matches nothing.
[[nodiscard]] filter words(std::string_view field, std::string_view text);
/// Like words(), but they must follow each other. Leaves out the default stop words, even if the index has its own.
[[nodiscard]] filter phrase(std::string_view field, std::string_view text);
/// Like words(), but the last one is only the beginning of a word, as while a user types. If it is a default stop word,
/// it is left out, unless all are.
[[nodiscard]] filter prefix(std::string_view field, std::string_view text);

/// A vector as a field of a hash stores it: in binary, little-endian. Throws if it is empty or not finite.
[[nodiscard]] std::string vector_bytes(std::span<const float> vector);
[[nodiscard]] std::string vector_bytes(std::span<const double> vector);

/// What ft_search() looks for: a filter, or the result of nearest().
struct query {
    query() = default;
    query(filter only) : among{std::move(only)} {}

    filter among;
    std::string vector_field;  ///< empty: all documents of the filter
    std::string vector;        ///< from vector_bytes()
    exact<std::int64_t> count = 0;
    exact<int> ef_runtime = 0;  ///< how many candidates an HNSW index examines; 0: as the index says
};

/// The `count` documents whose vectors are nearest to this one, among those that match the filter. The type of the
/// numbers must be that of the field.
[[nodiscard]] query nearest(std::string_view field, std::span<const float> vector, exact<std::int64_t> count,
                            filter among = {});
[[nodiscard]] query nearest(std::string_view field, std::span<const double> vector, exact<std::int64_t> count,
                            filter among = {});

}  // namespace valkeyxx::search
