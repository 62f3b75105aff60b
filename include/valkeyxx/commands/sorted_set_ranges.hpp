// Ranges of a sorted set, by score or by member.
//
//   score_range{1, score_bound::exclusive(5)}        // 1 <= score < 5
//   lex_range{.min = lex_bound::exclusive("a")}      // all members after "a"
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <type_traits>

#include <valkeyxx/detail/requirements.hpp>
#include <valkeyxx/exact.hpp>

namespace valkeyxx::commands {

/// A limit of a range of scores. A plain number is an inclusive limit.
class score_bound {
  public:
    template <class Number>
        requires std::is_convertible_v<const Number&, double>
    constexpr score_bound(const Number& score) : score_{upper_limit<double>{score}} {}
    /// The range includes the score.
    static constexpr score_bound inclusive(upper_limit<double> score) { return {score}; }
    /// The range excludes the score.
    static constexpr score_bound exclusive(upper_limit<double> score) {
        score_bound bound{score};
        bound.exclusive_ = true;
        return bound;
    }
    /// Below and above all scores.
    static constexpr score_bound lowest() { return {-std::numeric_limits<double>::infinity()}; }
    static constexpr score_bound highest() { return {std::numeric_limits<double>::infinity()}; }

    [[nodiscard]] constexpr double score() const noexcept { return score_; }
    [[nodiscard]] constexpr bool is_exclusive() const noexcept { return exclusive_; }

  private:
    double score_;
    bool exclusive_ = false;
};

/// A range of scores, by default all: `{1, 5}`, `{.min = score_bound::exclusive(1)}`.
struct score_range {
    score_bound min = score_bound::lowest();
    score_bound max = score_bound::highest();
};

/// A limit of a range of members. Members are compared byte by byte. Refers to the text of the member.
class lex_bound {
  public:
    enum class kind : std::uint8_t { lowest, inclusive, exclusive, highest };

    /// The range includes the member.
    static constexpr lex_bound inclusive(std::string_view member) noexcept { return {kind::inclusive, member}; }
    /// The range excludes the member.
    static constexpr lex_bound exclusive(std::string_view member) noexcept { return {kind::exclusive, member}; }
    /// Below and above all members.
    static constexpr lex_bound lowest() noexcept { return {kind::lowest, {}}; }
    static constexpr lex_bound highest() noexcept { return {kind::highest, {}}; }

    [[nodiscard]] constexpr kind how() const noexcept { return how_; }
    [[nodiscard]] constexpr std::string_view member() const noexcept { return member_; }

  private:
    constexpr lex_bound(kind how, std::string_view member) noexcept : how_{how}, member_{member} {}

    kind how_;
    std::string_view member_;
};

/// A range of members, by default all: `{.min = lex_bound::inclusive("a")}`. Only meaningful if all members have the
/// same score.
struct lex_range {
    lex_bound min = lex_bound::lowest();
    lex_bound max = lex_bound::highest();
};

/// Selects a part of the results.
struct range_limit {
    exact<std::int64_t> offset = 0;           ///< the number of results to skip
    std::optional<upper_limit<>> count = {};  ///< the maximum number of results; by default all
};

}  // namespace valkeyxx::commands
