// Commands of the group "sorted-set".
//
//   cluster.execute(zadd("scores", {{"ada", 12}, {"grace", 9.5}}));
//   auto best = cluster.execute(zrange_with_scores("scores", 0, 9, sort_order::descending));
//   auto some = cluster.execute(zrange("scores", score_range{.min = score_bound::exclusive(9.5)}));
//
// All keys of a command must be in one slot; otherwise the command fails with `cross_slot`. Blocking commands
// (BZPOPMIN, BZPOPMAX, BZMPOP) run on exclusive connections, so other commands do not wait for them: see
// config::max_exclusive_connections. They have no defined order to other commands.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/commands/scan_step.hpp>
#include <valkeyxx/commands/sort_order.hpp>
#include <valkeyxx/commands/sorted_set_ranges.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::commands {

// --- parameters ------------------------------------------------------------------------------------------------------

/// Members and their scores as a parameter: a braced list of pairs, a map, or the result of zrange_with_scores. Refers
/// to the strings, which have to outlive the call.
class scored_members {
  public:
    scored_members(std::initializer_list<std::pair<std::string_view, exact<double>>> list)
        : held_(list.begin(), list.end()) {}
    template <detail::range Range>
        requires(std::is_lvalue_reference_v<detail::element_of<const Range>> &&
                 requires(detail::element_of<const Range> pair) {
                     { pair.first } -> std::convertible_to<std::string_view>;
                     { pair.second } -> std::convertible_to<double>;
                 })
    scored_members(const Range& range) {
        for (const auto& [member, score] : range) held_.emplace_back(member, exact<double>{score});
    }
    scored_members(const scored_members&) = delete;
    scored_members& operator=(const scored_members&) = delete;

    [[nodiscard]] std::span<const std::pair<std::string_view, double>> view() const noexcept { return held_; }

  private:
    std::vector<std::pair<std::string_view, double>> held_;
};

/// Options of ZRANGE and ZRANGESTORE for ranges of scores and members.
struct zrange_options {
    /// The order of the results, to which `limit` applies. A range always starts with its lower end.
    sort_order order = sort_order::ascending;
    range_limit limit = {};
};

/// Which members ZADD adds or updates.
enum class zadd_if : std::uint8_t {
    always,
    exists,              ///< only updates existing members (XX)
    does_not_exist,      ///< only adds new members (NX)
    greater,             ///< adds new members, and updates existing ones if the new score is greater (GT)
    less,                ///< adds new members, and updates existing ones if the new score is less (LT)
    exists_and_greater,  ///< only updates existing members if the new score is greater (XX GT)
    exists_and_less,     ///< only updates existing members if the new score is less (XX LT)
};

/// Options of ZADD.
struct zadd_options {
    zadd_if condition = zadd_if::always;
    /// Return the number of new and updated members, not only of new ones.
    bool count_changed = false;
};

/// How ZUNION and ZINTER combine the scores of a member.
enum class zaggregate : std::uint8_t { sum, min, max };

/// Options of ZUNION, ZINTER and the commands that store their results.
struct zcombine_options {
    /// A factor for the scores of each key: one for each key, or none, which means 1. Example: `{.weights =
    /// std::array{2.0, 0.5}}`
    std::span<const double> weights = {};
    zaggregate aggregate = zaggregate::sum;
};

/// The end from which ZMPOP takes members.
enum class score_end : std::uint8_t { lowest, highest };

// --- results ---------------------------------------------------------------------------------------------------------

/// The result of ZPOPMIN and ZPOPMAX.
struct scored_member {
    std::string member;
    double score = 0;
    friend bool operator==(const scored_member&, const scored_member&) = default;
};

/// The result of BZPOPMIN and BZPOPMAX.
struct popped_member {
    std::string key;
    std::string member;
    double score = 0;
    friend bool operator==(const popped_member&, const popped_member&) = default;
};

/// Members and their scores, in order.
using member_scores = std::vector<std::pair<std::string, double>>;

/// The result of ZMPOP and BZMPOP.
struct popped_members {
    std::string key;
    member_scores members;
    friend bool operator==(const popped_members&, const popped_members&) = default;
};

/// The rank and the score of a member.
struct ranked_score {
    std::int64_t rank = 0;
    double score = 0;
    friend bool operator==(const ranked_score&, const ranked_score&) = default;
};

// --- adding and removing members -------------------------------------------------------------------------------------

/// Sets the scores of members. Creates the sorted set if it does not exist. Returns how many members were added.
/// Errors: ERR if a score is not a number.
/// Source: https://valkey.io/commands/zadd
[[nodiscard]] command<std::int64_t> zadd(std::string_view key, const scored_members& members,
                                         zadd_options options = {});
/// The same for one member. Example: `zadd("k", 1.5, "ada", {.condition = zadd_if::greater})`
[[nodiscard]] command<std::int64_t> zadd(std::string_view key, exact<double> score, std::string_view member,
                                         zadd_options options = {});
template <encoded_type Encoded>
[[nodiscard]] command<std::int64_t> zadd(std::string_view key, exact<double> score, const Encoded& member,
                                         zadd_options options = {}) {
    return zadd(key, score, argument{member}.text(), options);
}
template <detail::text_or_encoded Member>
[[nodiscard]] command<std::int64_t> zadd(std::string_view key, const Member& member, exact<double> score,
                                         zadd_options options = {}) {
    return zadd(key, score, argument{member}.text(), options);
}
template <detail::plain_number Member>
void zadd(std::string_view, exact<double>, Member, zadd_options = {}) = delete;  // write the member as text

/// ZADD with INCR: increments the score of a member and returns the result; nullopt if the condition is not met. A
/// member that does not exist counts as 0.
/// Source: https://valkey.io/commands/zadd
[[nodiscard]] command<std::optional<double>> zadd_incr(std::string_view key, exact<double> summand,
                                                       std::string_view member, zadd_if condition = zadd_if::always);
template <encoded_type Encoded>
[[nodiscard]] command<std::optional<double>> zadd_incr(std::string_view key, exact<double> summand,
                                                       const Encoded& member, zadd_if condition = zadd_if::always) {
    return zadd_incr(key, summand, argument{member}.text(), condition);
}
template <detail::text_or_encoded Member>
[[nodiscard]] command<std::optional<double>> zadd_incr(std::string_view key, const Member& member,
                                                       exact<double> summand, zadd_if condition = zadd_if::always) {
    return zadd_incr(key, summand, argument{member}.text(), condition);
}

/// Increments the score of a member and returns the result. A member that does not exist counts as 0.
/// Source: https://valkey.io/commands/zincrby
[[nodiscard]] command<double> zincrby(std::string_view key, exact<double> summand, std::string_view member);
template <encoded_type Encoded>
[[nodiscard]] command<double> zincrby(std::string_view key, exact<double> summand, const Encoded& member) {
    return zincrby(key, summand, argument{member}.text());
}
template <detail::text_or_encoded Member>
[[nodiscard]] command<double> zincrby(std::string_view key, const Member& member, exact<double> summand) {
    return zincrby(key, summand, argument{member}.text());
}
template <detail::plain_number Member>
void zincrby(std::string_view, exact<double>, Member) = delete;  // write the member as text

/// Removes members and returns how many existed. Deletes the key with its last member.
/// Source: https://valkey.io/commands/zrem
[[nodiscard]] command<std::int64_t> zrem(std::string_view key, const strings& members);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> zrem(std::string_view key, const argument& member, const More&... more) {
    return zrem(key, std::array{member, argument{more}...});
}

/// Removes the members from index `first` to `last`, inclusive, and returns how many. 0 is the member with the lowest
/// score, -1 the one with the highest.
/// Source: https://valkey.io/commands/zremrangebyrank
[[nodiscard]] command<std::int64_t> zremrangebyrank(std::string_view key, exact<std::int64_t> first,
                                                    upper_limit<> last);

/// Removes the members whose scores are in a range, and returns how many. Example: `zremrangebyscore("k", {.max = 5})`
/// Source: https://valkey.io/commands/zremrangebyscore
[[nodiscard]] command<std::int64_t> zremrangebyscore(std::string_view key, score_range range);

/// Removes the members in a range, and returns how many.
/// Source: https://valkey.io/commands/zremrangebylex
[[nodiscard]] command<std::int64_t> zremrangebylex(std::string_view key, lex_range range);

/// Removes and returns the member with the lowest score; nullopt if there is none.
/// Source: https://valkey.io/commands/zpopmin
[[nodiscard]] inline command<std::optional<scored_member>> zpopmin(std::string_view key) {
    return command<std::optional<scored_member>>{std::in_place, command_id::zpopmin, key};
}
/// Removes and returns up to `count` members (0 or more), starting with the lowest score; empty if there are none.
[[nodiscard]] command<member_scores> zpopmin(std::string_view key, upper_limit<> count);

/// Removes and returns the member with the highest score; nullopt if there is none.
/// Source: https://valkey.io/commands/zpopmax
[[nodiscard]] inline command<std::optional<scored_member>> zpopmax(std::string_view key) {
    return command<std::optional<scored_member>>{std::in_place, command_id::zpopmax, key};
}
/// Removes and returns up to `count` members (0 or more), starting with the highest score; empty if there are none.
[[nodiscard]] command<member_scores> zpopmax(std::string_view key, upper_limit<> count);

/// Removes and returns up to `count` members (1 or more) with the lowest or highest scores of the first sorted set that
/// is not empty; nullopt if all are empty.
/// Source: https://valkey.io/commands/zmpop
[[nodiscard]] command<std::optional<popped_members>> zmpop(const strings& keys, score_end from,
                                                           upper_limit<> count = 1);

/// Removes and returns the member with the lowest score of the first sorted set that is not empty. If all are empty,
/// waits for a member; nullopt if none arrives in time. Uses an exclusive connection (see above).
/// @param timeout  0: no limit; negative: it does not wait. It is added to `config::command_timeout`
/// Source: https://valkey.io/commands/bzpopmin
[[nodiscard]] command<std::optional<popped_member>> bzpopmin(const strings& keys, time_span timeout);

/// As bzpopmin, but takes the member with the highest score.
/// Source: https://valkey.io/commands/bzpopmax
[[nodiscard]] command<std::optional<popped_member>> bzpopmax(const strings& keys, time_span timeout);

/// As zmpop, but waits for a member if all sorted sets are empty, as bzpopmin does.
/// Source: https://valkey.io/commands/bzmpop
[[nodiscard]] command<std::optional<popped_members>> bzmpop(const strings& keys, score_end from, time_span timeout,
                                                            upper_limit<> count = 1);

// --- members and counts ----------------------------------------------------------------------------------------------

/// Returns the score of a member; nullopt if the member or the key does not exist.
/// Source: https://valkey.io/commands/zscore
[[nodiscard]] inline command<std::optional<double>> zscore(std::string_view key, const argument& member) {
    return command<std::optional<double>>{std::in_place, command_id::zscore, std::array{key, member.text()},
                                          encoded_command::keys::first};
}

/// Returns the scores of several members in order; nullopt for each member that does not exist.
/// Source: https://valkey.io/commands/zmscore
[[nodiscard]] command<std::vector<std::optional<double>>> zmscore(std::string_view key, const strings& members);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<double>>> zmscore(std::string_view key, const argument& member,
                                                                  const More&... more) {
    return zmscore(key, std::array{member, argument{more}...});
}

/// Returns the rank of a member in ascending order, which is 0 for the lowest score; nullopt if the member or the key
/// does not exist.
/// Source: https://valkey.io/commands/zrank
[[nodiscard]] inline command<std::optional<std::int64_t>> zrank(std::string_view key, const argument& member) {
    return command<std::optional<std::int64_t>>{std::in_place, command_id::zrank, std::array{key, member.text()},
                                                encoded_command::keys::first};
}
/// As zrank, with the score.
[[nodiscard]] command<std::optional<ranked_score>> zrank_with_score(std::string_view key, const argument& member);

/// As zrank, but in descending order: 0 is the highest score.
/// Source: https://valkey.io/commands/zrevrank
[[nodiscard]] inline command<std::optional<std::int64_t>> zrevrank(std::string_view key, const argument& member) {
    return command<std::optional<std::int64_t>>{std::in_place, command_id::zrevrank, std::array{key, member.text()},
                                                encoded_command::keys::first};
}
/// As zrevrank, with the score.
[[nodiscard]] command<std::optional<ranked_score>> zrevrank_with_score(std::string_view key, const argument& member);

/// Returns the number of members; 0 if the key does not exist.
/// Source: https://valkey.io/commands/zcard
[[nodiscard]] inline command<std::int64_t> zcard(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::zcard, key};
}

/// Returns the number of members whose scores are in a range. Example: `zcount("k", {1, score_bound::exclusive(5)})`
/// Source: https://valkey.io/commands/zcount
[[nodiscard]] command<std::int64_t> zcount(std::string_view key, score_range range);

/// Returns the number of members in a range.
/// Source: https://valkey.io/commands/zlexcount
[[nodiscard]] command<std::int64_t> zlexcount(std::string_view key, lex_range range);

/// Returns a random member; nullopt if there is none.
/// Source: https://valkey.io/commands/zrandmember
[[nodiscard]] inline command<std::optional<std::string>> zrandmember(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::zrandmember, key};
}
/// Returns random members; empty if there are none.
/// @param count  the maximum number of different members; if negative, exactly -count members, possibly repeated
[[nodiscard]] command<std::vector<std::string>> zrandmember(std::string_view key, upper_limit<> count);
/// As zrandmember with a count, with the scores.
[[nodiscard]] command<member_scores> zrandmember_with_scores(std::string_view key, upper_limit<> count);

/// One step of a scan of members and scores. The scan starts with cursor 0 and ends when the returned cursor is 0.
/// Source: https://valkey.io/commands/zscan
[[nodiscard]] command<scan_step<std::pair<std::string, double>>> zscan(std::string_view key,
                                                                       exact<std::uint64_t> cursor,
                                                                       element_scan_options options = {});
/// ZSCAN with NOSCORES: as zscan, but returns only the members.
[[nodiscard]] command<scan_step<std::string>> zscan_members(std::string_view key, exact<std::uint64_t> cursor,
                                                            element_scan_options options = {});

// --- ranges ----------------------------------------------------------------------------------------------------------

/// Returns the members from index `first` to `last`, inclusive. 0 is the first member in the requested order, -1 the
/// last. Empty if there are none.
/// Source: https://valkey.io/commands/zrange
[[nodiscard]] command<std::vector<std::string>> zrange(std::string_view key, exact<std::int64_t> first,
                                                       upper_limit<> last, sort_order order = sort_order::ascending);
/// Returns the members whose scores are in a range (BYSCORE). Example: `zrange("k", score_range{1, 5}, {.order =
/// sort_order::descending, .limit = {.count = 10}})`
[[nodiscard]] command<std::vector<std::string>> zrange(std::string_view key, score_range range,
                                                       zrange_options options = {});
/// Returns the members in a range (BYLEX). Example: `zrange("k", lex_range{.max = lex_bound::exclusive("b")})`
[[nodiscard]] command<std::vector<std::string>> zrange(std::string_view key, lex_range range,
                                                       zrange_options options = {});

/// As zrange, with the scores.
/// Source: https://valkey.io/commands/zrange
[[nodiscard]] command<member_scores> zrange_with_scores(std::string_view key, exact<std::int64_t> first,
                                                        upper_limit<> last, sort_order order = sort_order::ascending);
[[nodiscard]] command<member_scores> zrange_with_scores(std::string_view key, score_range range,
                                                        zrange_options options = {});

/// Stores the result of zrange as a sorted set and returns the number of its members. Replaces an existing destination,
/// or deletes it if the result is empty.
/// Source: https://valkey.io/commands/zrangestore
[[nodiscard]] command<std::int64_t> zrangestore(std::string_view destination, std::string_view source,
                                                exact<std::int64_t> first, upper_limit<> last,
                                                sort_order order = sort_order::ascending);
[[nodiscard]] command<std::int64_t> zrangestore(std::string_view destination, std::string_view source,
                                                score_range range, zrange_options options = {});
[[nodiscard]] command<std::int64_t> zrangestore(std::string_view destination, std::string_view source, lex_range range,
                                                zrange_options options = {});

/// Returns the members from index `first` to `last` in descending order. Deprecated: use zrange with
/// `sort_order::descending`.
/// Source: https://valkey.io/commands/zrevrange
[[nodiscard]] command<std::vector<std::string>> zrevrange(std::string_view key, exact<std::int64_t> first,
                                                          upper_limit<> last);
/// As zrevrange, with the scores.
/// Source: https://valkey.io/commands/zrevrange
[[nodiscard]] command<member_scores> zrevrange_with_scores(std::string_view key, exact<std::int64_t> first,
                                                           upper_limit<> last);

/// Returns the members whose scores are in a range. Deprecated: use zrange with a score_range.
/// Source: https://valkey.io/commands/zrangebyscore
[[nodiscard]] command<std::vector<std::string>> zrangebyscore(std::string_view key, score_range range,
                                                              range_limit limit = {});
/// As zrangebyscore, with the scores.
/// Source: https://valkey.io/commands/zrangebyscore
[[nodiscard]] command<member_scores> zrangebyscore_with_scores(std::string_view key, score_range range,
                                                               range_limit limit = {});

/// As zrangebyscore, but in descending order. The range still starts with its lower end. Deprecated: use zrange with a
/// score_range and `sort_order::descending`.
/// Source: https://valkey.io/commands/zrevrangebyscore
[[nodiscard]] command<std::vector<std::string>> zrevrangebyscore(std::string_view key, score_range range,
                                                                 range_limit limit = {});
/// As zrevrangebyscore, with the scores.
/// Source: https://valkey.io/commands/zrevrangebyscore
[[nodiscard]] command<member_scores> zrevrangebyscore_with_scores(std::string_view key, score_range range,
                                                                  range_limit limit = {});

/// Returns the members in a range. Deprecated: use zrange with a lex_range.
/// Source: https://valkey.io/commands/zrangebylex
[[nodiscard]] command<std::vector<std::string>> zrangebylex(std::string_view key, lex_range range,
                                                            range_limit limit = {});

/// As zrangebylex, but in descending order. The range still starts with its lower end. Deprecated: use zrange with a
/// lex_range and `sort_order::descending`.
/// Source: https://valkey.io/commands/zrevrangebylex
[[nodiscard]] command<std::vector<std::string>> zrevrangebylex(std::string_view key, lex_range range,
                                                               range_limit limit = {});

// --- several sorted sets ---------------------------------------------------------------------------------------------

/// Returns the members that are in at least one of the sorted sets, ordered by score. Also accepts sets, whose members
/// have the score 1. Example: `zunion({"{k}1", "{k}2"}, {.aggregate = zaggregate::max})`
/// Source: https://valkey.io/commands/zunion
[[nodiscard]] command<std::vector<std::string>> zunion(const strings& keys, zcombine_options options = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<std::string>> zunion(std::string_view key, const More&... more) {
    return zunion(strings{key, std::string_view{more}...});
}
/// As zunion, with the scores.
/// Source: https://valkey.io/commands/zunion
[[nodiscard]] command<member_scores> zunion_with_scores(const strings& keys, zcombine_options options = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<member_scores> zunion_with_scores(std::string_view key, const More&... more) {
    return zunion_with_scores(strings{key, std::string_view{more}...});
}

/// Returns the members that are in all sorted sets, ordered by score. Also accepts sets, whose members have the score
/// 1.
/// Source: https://valkey.io/commands/zinter
[[nodiscard]] command<std::vector<std::string>> zinter(const strings& keys, zcombine_options options = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<std::string>> zinter(std::string_view key, const More&... more) {
    return zinter(strings{key, std::string_view{more}...});
}
/// As zinter, with the scores.
/// Source: https://valkey.io/commands/zinter
[[nodiscard]] command<member_scores> zinter_with_scores(const strings& keys, zcombine_options options = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<member_scores> zinter_with_scores(std::string_view key, const More&... more) {
    return zinter_with_scores(strings{key, std::string_view{more}...});
}

/// Returns the members of the first sorted set that are in none of the others, ordered by score.
/// Source: https://valkey.io/commands/zdiff
[[nodiscard]] command<std::vector<std::string>> zdiff(const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<std::string>> zdiff(std::string_view key, const More&... more) {
    return zdiff(strings{key, std::string_view{more}...});
}
/// As zdiff, with the scores.
/// Source: https://valkey.io/commands/zdiff
[[nodiscard]] command<member_scores> zdiff_with_scores(const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<member_scores> zdiff_with_scores(std::string_view key, const More&... more) {
    return zdiff_with_scores(strings{key, std::string_view{more}...});
}

/// Stores the result of zunion as a sorted set and returns the number of its members. Replaces an existing destination,
/// or deletes it if the result is empty.
/// Source: https://valkey.io/commands/zunionstore
[[nodiscard]] command<std::int64_t> zunionstore(std::string_view destination, const strings& keys,
                                                zcombine_options options = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> zunionstore(std::string_view destination, std::string_view key,
                                                const More&... more) {
    return zunionstore(destination, strings{key, std::string_view{more}...});
}

/// As zunionstore, for the result of zinter.
/// Source: https://valkey.io/commands/zinterstore
[[nodiscard]] command<std::int64_t> zinterstore(std::string_view destination, const strings& keys,
                                                zcombine_options options = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> zinterstore(std::string_view destination, std::string_view key,
                                                const More&... more) {
    return zinterstore(destination, strings{key, std::string_view{more}...});
}

/// As zunionstore, for the result of zdiff.
/// Source: https://valkey.io/commands/zdiffstore
[[nodiscard]] command<std::int64_t> zdiffstore(std::string_view destination, const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> zdiffstore(std::string_view destination, std::string_view key,
                                               const More&... more) {
    return zdiffstore(destination, strings{key, std::string_view{more}...});
}

/// Returns the number of members that are in all sorted sets.
/// @param limit  stop counting at this number; by default there is no limit
/// Source: https://valkey.io/commands/zintercard
[[nodiscard]] command<std::int64_t> zintercard(const strings& keys, std::optional<upper_limit<>> limit = {});

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
inline constexpr bool detail::reads_pairs<std::optional<commands::scored_member>> = true;
/// An empty array becomes nullopt.
template <>
struct reply_to<std::optional<commands::scored_member>> {
    static result<std::optional<commands::scored_member>> from(reply_view v);
};

/// From an array of key, member and score.
template <>
struct reply_to<commands::popped_member> {
    static result<commands::popped_member> from(reply_view v);
};

/// From an array of the key, and the members with their scores.
template <>
struct reply_to<commands::popped_members> {
    static result<commands::popped_members> from(reply_view v);
};

/// From an array of rank and score.
template <>
struct reply_to<commands::ranked_score> {
    static result<commands::ranked_score> from(reply_view v);
};

}  // namespace valkeyxx
