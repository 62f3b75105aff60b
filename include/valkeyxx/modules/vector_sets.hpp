// Commands for the vector sets of Redis 8: a key holds named vectors, and finds those that are similar to a given one.
//
//   cluster.execute(vadd("films", "alien", vector, {.attributes = R"({"year":1979})"}));
//   auto similar = cluster.execute(vsim("films", vector, {.count = 5, .filter = {".year > ?", {year}}}));
//
// A vector that is empty or not finite throws `exception` with `invalid_argument`.
// Source: https://github.com/redis/redis/blob/unstable/modules/vector-sets/README.md
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/command.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/exact.hpp>

namespace valkeyxx::commands {

/// How a set stores each number: in 8 bits, in 1 bit, or as it is.
enum class vector_quantization : std::uint8_t { int8, binary, none };

/// `quantization`, `reduce_to` and `m` must be the same for all elements of a set. 0 is the server's default.
struct vadd_options {
    std::string attributes{};  ///< a JSON object, for filters
    vector_quantization quantization = vector_quantization::int8;
    exact<int> reduce_to = 0;  ///< fewer dimensions, by a random projection
    exact<int> m = 0;          ///< links of each element
    exact<int> ef = 0;         ///< candidates that are examined for these links
    bool cas = false;          ///< the server examines them in another thread
};

/// A condition on the attributes of elements, in which each `?` stands for a value that never becomes syntax.
/// The server compares a text with the stored JSON as it is written, with its escapes. An attribute that is the number
/// 0 matches any text that is not a number.
class vector_filter {
  public:
    /// Matches all elements.
    vector_filter() = default;
    /// Example: `{".year > ? and .genre == ?", {1950, genre}}`
    ///
    /// Throws `exception` with `invalid_argument` if the expression has a quotation mark or another number of `?`, and
    /// for values that the server cannot read: NaN, numbers of size 2^53 or more, and texts with a backslash, a zero
    /// byte or both kinds of quotation marks.
    vector_filter(std::string_view expression, std::initializer_list<argument> values);

    [[nodiscard]] const std::string& text() const noexcept { return text_; }

  private:
    std::string text_;
};

struct vsim_options {
    valkeyxx::exact<std::int64_t> count = 10;
    vector_filter filter{};
    valkeyxx::exact<int> ef = 0;         ///< candidates that are examined; 0: the server's default
    valkeyxx::exact<int> filter_ef = 0;  ///< candidates on which the filter is tried; 0: the server's default
    bool exact = false;                  ///< compares with every element
};

/// An element that vsim() has found.
struct similar_element {
    std::string name{};
    double score = 0;  ///< from 1 for the same direction to 0 for the opposite one
};

/// The reply of vinfo().
struct vector_set_info {
    std::string quantization{};  ///< "int8", "bin" or "f32"
    std::int64_t dimensions = 0;
    std::int64_t size = 0;
    std::int64_t with_attributes = 0;  ///< the number of elements that have some
    int m = 0;
};

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
inline constexpr bool detail::reads_pairs<std::vector<commands::similar_element>> = true;
template <>
struct reply_to<std::vector<commands::similar_element>> {
    static result<std::vector<commands::similar_element>> from(reply_view v);
};

template <>
struct reply_to<commands::vector_set_info> {
    static result<commands::vector_set_info> from(reply_view v);
};

namespace detail {
encoded_command vgetattr(std::string_view key, const argument& element);
}

}  // namespace valkeyxx

namespace valkeyxx::commands {

/// Adds an element, or replaces its vector. Returns true if it is new.
[[nodiscard]] command<bool> vadd(std::string_view key, const argument& element, std::span<const float> vector,
                                 const vadd_options& options = {});

/// Returns the elements that are most similar to a vector, the best first. Empty if the key does not exist.
[[nodiscard]] command<std::vector<similar_element>> vsim(std::string_view key, std::span<const float> vector,
                                                         const vsim_options& options = {});

/// The same for the vector of an element, which is among the results. Errors: `server_error` if the set lacks it.
[[nodiscard]] command<std::vector<similar_element>> vsim_element(std::string_view key, const argument& element,
                                                                 const vsim_options& options = {});

/// Removes an element. Returns false if it did not exist.
[[nodiscard]] command<bool> vrem(std::string_view key, const argument& element);

/// Returns the vector of an element, as far as the quantization has kept it; nullopt if it does not exist.
[[nodiscard]] command<std::optional<std::vector<float>>> vemb(std::string_view key, const argument& element);

/// Replaces the attributes of an element with a JSON object; an empty text removes them. Returns false if the element
/// does not exist.
[[nodiscard]] command<bool> vsetattr(std::string_view key, const argument& element, const argument& json);

/// Returns the attributes of an element; nullopt if it has none, or does not exist.
template <class T = std::string>
[[nodiscard]] command<std::optional<T>> vgetattr(std::string_view key, const argument& element) {
    return command<std::optional<T>>{detail::vgetattr(key, element)};
}

/// Returns whether the set has the element.
[[nodiscard]] command<bool> vismember(std::string_view key, const argument& element);

/// Returns the number of elements; 0 if the key does not exist.
[[nodiscard]] command<std::int64_t> vcard(std::string_view key);

/// Returns the number of dimensions, after a reduction. Errors: `server_error` if the key does not exist.
[[nodiscard]] command<std::int64_t> vdim(std::string_view key);

/// Returns up to `count` different elements at random. With a negative count, that many, which may repeat.
[[nodiscard]] command<std::vector<std::string>> vrandmember(std::string_view key, exact<std::int64_t> count);

/// Returns nullopt if the key does not exist.
[[nodiscard]] command<std::optional<vector_set_info>> vinfo(std::string_view key);

}  // namespace valkeyxx::commands
