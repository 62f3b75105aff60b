// Each number and duration of a typed command is sent exactly, saturated or refused, for seeded extreme values.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.hpp"
#include "command_core/longest_expiry.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/borrowed.hpp>
#include <valkeyxx/commands.hpp>
#include <valkeyxx/modules/bloom.hpp>
#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/modules/search.hpp>
#include <valkeyxx/modules/vector_sets.hpp>
#include <valkeyxx/sentinel_commands.hpp>

namespace valkeyxx::commands::extreme_values_test {
namespace {

__extension__ using big = __int128;
using std::chrono::milliseconds;

template <class T>
constexpr T greatest = std::numeric_limits<T>::max();

// A command that has the value `v` in one place, and small numbers in all others.
template <class Value>
struct place {
    std::string_view code;
    encoded_command (*make)(Value v);
};

// NOLINTNEXTLINE(cppcoreguidelines-macro-usage): only a macro gives the text of the code
#define PLACE(...)                                                    \
    {                                                                 \
        #__VA_ARGS__, [](Value v) { return (__VA_ARGS__).encoded(); } \
    }

constexpr std::array<float, 1> unit_vector{1};
constexpr std::string_view lent = "a";
constexpr geo_unit km = geo_unit::kilometers;

template <class Value>
std::vector<place<Value>> integers() {
    return {
        PLACE(incrby("k", v)),
        PLACE(decrby("k", v)),
        PLACE(hincrby("k", "f", v)),
        PLACE(getrange("k", v, 0)),
        PLACE(substr("k", v, 0)),
        PLACE(setrange("k", v, "a")),
        PLACE(setrange("k", v, borrowed{lent})),
        PLACE(lcs_idx("k", "k", {.min_match_length = v})),
        PLACE(getbit("k", v)),
        PLACE(setbit("k", v, false)),
        PLACE(setbit_at("k", v, false)),
        PLACE(bitcount("k", {.first = v})),
        PLACE(bitfield("k", bitfield_operations{}.get(signed_bits(8), at_bit(v)))),
        PLACE(bitfield("k", bitfield_operations{}.get(signed_bits(8), at_index(v)))),
        PLACE(bitfield("k", bitfield_operations{}.set(signed_bits(8), at_bit(0), v))),
        PLACE(bitfield("k", bitfield_operations{}.increment(signed_bits(8), at_bit(0), v))),
        PLACE(lindex("k", v)),
        PLACE(lset("k", v, "a")),
        PLACE(lrange("k", v, 0)),
        PLACE(ltrim("k", v, 0)),
        PLACE(lpos("k", "a", {.rank = v})),
        PLACE(zrange("k", v, 0)),
        PLACE(zrange_with_scores("k", v, 0)),
        PLACE(zrangestore("k", "k", v, 0)),
        PLACE(zrevrange("k", v, 0)),
        PLACE(zrevrange_with_scores("k", v, 0)),
        PLACE(zremrangebyrank("k", v, 0)),
        PLACE(zrangebyscore("k", {}, range_limit{.offset = v})),
        PLACE(sort("k", {.offset = v})),
        PLACE(move("k", v)),
        PLACE(copy("k", "k", {.database = v})),
        PLACE(swapdb(v, 0)),
        PLACE(swapdb(0, v)),
        PLACE(restore("k", "a", {.frequency = v})),
        PLACE(migrate("h", 1, "k", {}, {.database = v})),
        PLACE(wait(v, {})),
        PLACE(waitaof(v, 0, {})),
        PLACE(waitaof(0, v, {})),
        PLACE(scan(0, {.count = v})),
        PLACE(clusterscan("0", {.count = v})),
        PLACE(hscan("k", 0, {.count = v})),
        PLACE(xsetid("k", "1-1", {.entries_added = v})),
        PLACE(xclaim("k", "g", "c", {}, {"1-1"}, {.deliveries = v})),
        PLACE(xautoclaim("k", "g", "c", {}, "0-0", {.count = v})),
        PLACE(xgroup_create("k", "g", "$", {.entries_read = v})),
        PLACE(xgroup_setid("k", "g", "$", {.entries_read = v})),
        PLACE(acl_genpass(v)),
        PLACE(client_unblock(v)),
        PLACE(client_kill({.db = v})),
        PLACE(lolwut({.version = v})),
        PLACE(cluster_set_config_epoch(v)),
        PLACE(sentinel_monitor("s", {"h", 1}, v)),
        PLACE(json_arrinsert("k", "$", v, {"1"})),
        PLACE(json_arrpop("k", "$", v)),
        PLACE(json_arrtrim("k", "$", v, 0)),
        PLACE(vrandmember("k", v)),
        PLACE(bf_reserve("k", {.capacity = v})),
    };
}

template <class Value>
std::vector<place<Value>> limits() {
    return {
        PLACE(getrange("k", 0, v)),
        PLACE(substr("k", 0, v)),
        PLACE(bitcount("k", {.first = 1, .last = v})),
        PLACE(lrange("k", 0, v)),
        PLACE(ltrim("k", 0, v)),
        PLACE(lpop("k", v)),
        PLACE(rpop("k", v)),
        PLACE(lrem("k", v, "a")),
        PLACE(lmpop({"k"}, list_end::left, v)),
        PLACE(blmpop({"k"}, list_end::left, {}, v)),
        PLACE(lpos("k", "a", {.max_length = v})),
        PLACE(spop("k", v)),
        PLACE(srandmember("k", v)),
        PLACE(sintercard({"k"}, v)),
        PLACE(hrandfield("k", v)),
        PLACE(hrandfield_with_values("k", v)),
        PLACE(zrange("k", 0, v)),
        PLACE(zrange_with_scores("k", 0, v)),
        PLACE(zrangestore("k", "k", 0, v)),
        PLACE(zrevrange("k", 0, v)),
        PLACE(zrevrange_with_scores("k", 0, v)),
        PLACE(zremrangebyrank("k", 0, v)),
        PLACE(zpopmin("k", v)),
        PLACE(zpopmax("k", v)),
        PLACE(zmpop({"k"}, score_end::lowest, v)),
        PLACE(bzmpop({"k"}, score_end::lowest, {}, v)),
        PLACE(zrandmember("k", v)),
        PLACE(zrandmember_with_scores("k", v)),
        PLACE(zintercard({"k"}, v)),
        PLACE(zrangebyscore("k", {}, range_limit{.offset = 1, .count = v})),
        PLACE(geosearch("k", around("a"), circle(1, km), {.count = v})),
        PLACE(xtrim("k", {.max_length = v})),
        PLACE(xadd("k", {{"f", "a"}}, {.trim = {.max_length = 1, .approximately = true, .limit = v}})),
        PLACE(xrange("k", "-", "+", {.count = v})),
        PLACE(xread({{"k", "0"}}, {.count = v})),
        PLACE(xreadgroup("g", "c", {{"k", ">"}}, {.count = v})),
        PLACE(xpending("k", "g", "-", "+", v)),
        PLACE(xinfo_stream_full("k", {.count = v})),
        PLACE(acl_log(v)),
        PLACE(slowlog_get(v)),
        PLACE(memory_usage("k", {.samples = v})),
        PLACE(cluster_getkeysinslot(0, v)),
        PLACE(cluster_slot_stats("key-count", {.limit = v})),
        PLACE(json_arrtrim("k", "$", 0, v)),
    };
}

// Their types are narrower, or have no sign.
template <class Value>
std::vector<place<Value>> other_integers() {
    return {
        PLACE(scan(v)),
        PLACE(hscan("k", v)),
        PLACE(hscan_fields("k", v)),
        PLACE(sscan("k", v)),
        PLACE(zscan("k", v)),
        PLACE(zscan_members("k", v)),
        PLACE(replicaof("h", v)),
        PLACE(slaveof("h", v)),
        PLACE(migrate("h", v, "k", {})),
        PLACE(cluster_meet("h", v)),
        PLACE(cluster_meet("h", 1, {.bus_port = v})),
        PLACE(cluster_countkeysinslot(v)),
        PLACE(cluster_getkeysinslot(v, 1)),
        PLACE(cluster_slot_stats(v, 1)),
        PLACE(cluster_flushslot(v)),
        PLACE(cluster_setslot_migrating(v, "n")),
        PLACE(cluster_setslot_importing(v, "n")),
        PLACE(cluster_setslot_stable(v)),
        PLACE(cluster_setslot_node(v, "n")),
        PLACE(clusterscan("0", {.slot = v})),
        PLACE(bf_reserve("k", {.expansion = v})),
        PLACE(vadd("k", "a", unit_vector, {.m = v})),
        PLACE(vsim("k", unit_vector, {.count = v})),
        PLACE(vsim("k", unit_vector, {.ef = v})),
        PLACE(ft_search_keys("i", {}, {.offset = v})),
        PLACE(ft_search_keys("i", {}, {.limit = v})),
    };
}

template <class Value>
std::vector<place<Value>> reals() {
    return {
        PLACE(incrbyfloat("k", v)),
        PLACE(hincrbyfloat("k", "f", v)),
        PLACE(zadd("k", v, "a")),
        PLACE(zadd("k", "a", v)),
        PLACE(zadd("k", {{"a", v}})),
        PLACE(zadd("k", std::map<std::string, Value>{{"a", v}})),
        PLACE(zadd_incr("k", v, "a")),
        PLACE(zincrby("k", v, "a")),
        PLACE(georadius("k", {}, v, km)),
        PLACE(georadius_ro("k", {}, v, km)),
        PLACE(georadiusbymember("k", "a", v, km)),
        PLACE(geosearch("k", around("a"), circle(v, km))),
        PLACE(geosearch("k", around("a"), box(1, v, km))),
    };
}

template <class Value>
std::vector<place<Value>> bounds() {
    return {
        PLACE(zcount("k", {.min = v})),
        PLACE(zrange("k", score_range{.max = v})),
        PLACE(zremrangebyscore("k", {.max = score_bound::exclusive(v)})),
    };
}

template <class Value>
std::vector<place<Value>> in_milliseconds() {
    return {
        PLACE(expire("k", v)),
        PLACE(pexpire("k", v)),
        PLACE(set("k", "a", v)),
        PLACE(set("k", borrowed{lent}, v)),
        PLACE(set_get("k", "a", {.expiry = v})),
        PLACE(psetex("k", v, "a")),
        PLACE(getex("k", v)),
        PLACE(msetex({{"k", "a"}}, {.expiry = v})),
        PLACE(hexpire("k", v, {"f"})),
        PLACE(hpexpire("k", v, {"f"})),
        PLACE(hgetex("k", v, {"f"})),
        PLACE(hsetex("k", {{"f", "a"}}, {.expiry = v})),
        PLACE(restore("k", "a", {.expiry = v})),
        PLACE(client_pause(v)),
        PLACE(xclaim("k", "g", "c", v, {"1-1"})),
        PLACE(xclaim_justid("k", "g", "c", v, {"1-1"})),
        PLACE(xautoclaim("k", "g", "c", v, "0-0")),
        PLACE(xautoclaim_justid("k", "g", "c", v, "0-0")),
        PLACE(xpending("k", "g", "-", "+", 1, {.min_idle = v})),
    };
}

template <class Value>
std::vector<place<Value>> in_seconds() {
    return {PLACE(setex("k", v, "a")), PLACE(restore("k", "a", {.idle_time = v})),
            PLACE(client_kill({.older_than = v})), PLACE(client_kill({.idle = v}))};
}

template <class Value>
std::vector<place<Value>> pops() {
    return {
        PLACE(blpop({"k"}, v)),
        PLACE(brpop({"k"}, v)),
        PLACE(blmpop({"k"}, list_end::left, v)),
        PLACE(blmove("k", "k", list_end::left, list_end::left, v)),
        PLACE(brpoplpush("k", "k", v)),
        PLACE(bzpopmin({"k"}, v)),
        PLACE(bzpopmax({"k"}, v)),
        PLACE(bzmpop({"k"}, score_end::lowest, v)),
    };
}

template <class Value>
std::vector<place<Value>> waits() {
    return {PLACE(wait(0, v)), PLACE(waitaof(0, 0, v)), PLACE(cluster_setslot_stable(0, {.timeout = v}))};
}

template <class Value>
std::vector<place<Value>> stream_reads() {
    return {PLACE(xread({{"k", "0"}}, {.block = v})), PLACE(xreadgroup("g", "c", {{"k", ">"}}, {.block = v}))};
}

#undef PLACE

// The ends of the type, and numbers around the powers of two at which other types end. None is a default, which
// commands leave out. They are few, since each refusal takes milliseconds with the address sanitizer.
template <class Number>
std::vector<Number> extremes() {
    std::vector<Number> all{greatest<Number>, std::numeric_limits<Number>::lowest()};
    base::random dice{20'270'108};
    for (const std::uint64_t bit : std::array<std::uint64_t, 5>{16, 31, 53, 63, dice.between(33, 62)}) {
        const std::uint64_t power = std::uint64_t{1} << bit;
        for (const std::uint64_t n : {power - 1, power, power + 1, power + dice.below(power)}) {
            all.push_back(static_cast<Number>(n));
            all.push_back(std::integral<Number> ? static_cast<Number>(0 - n) : Number{0} - static_cast<Number>(n));
            if constexpr (std::floating_point<Number>) all.push_back(static_cast<Number>(n) + 0.5);
        }
    }
    if constexpr (std::floating_point<Number>) all.insert(all.end(), {0.25, 2.9, std::numeric_limits<Number>::min()});
    std::erase(all, Number{0});
    return all;
}

template <class Number>
std::string text_of(Number n) {
    std::array<char, 32> text{};
    return {text.data(), std::to_chars(text.data(), text.data() + text.size(), n).ptr};
}

// Its words, without the mark of an exclusive bound or an index; nullopt if it is refused.
template <class Value>
std::optional<std::vector<std::string>> sent(const place<Value>& at, Value v) try {
    const encoded_command made = at.make(v);
    std::vector<std::string> words;
    for (const std::string_view word : routing::words_of(made.bytes())) {
        words.emplace_back(word.substr(word.starts_with('(') || word.starts_with('#') ? 1 : 0));
    }
    return words;
} catch (const exception& e) {
    EXPECT_EQ(e.error().code(), errc::invalid_argument);
    return std::nullopt;
}

struct expectation {
    std::optional<std::string> word;  // nullopt: it must be refused
    bool may_be_refused = false;
};

template <class Value>
void expect(const std::vector<place<Value>>& places, Value v, const expectation& right) {
    for (const place<Value>& at : places) {
        const auto words = sent(at, v);
        const bool holds = words ? right.word && std::ranges::find(*words, *right.word) != words->end()
                                 : !right.word || right.may_be_refused;
        ASSERT_TRUE(holds) << at.code << " with " << ::testing::PrintToString(v) << " sent "
                           << ::testing::PrintToString(words) << ", not " << right.word.value_or("nothing");
    }
}

template <class Number>
std::optional<std::string> whole_text(Number n, big least, big most) {
    if constexpr (std::floating_point<Number>) {
        if (std::trunc(n) != n || std::abs(n) > 1e30) return std::nullopt;
    }
    const auto whole = static_cast<big>(n);
    if (whole < least || whole > most) return std::nullopt;
    return whole < 0 ? text_of(static_cast<std::int64_t>(whole)) : text_of(static_cast<std::uint64_t>(whole));
}

template <class Number>
void check_numbers() {
    for (const Number n : extremes<Number>()) {
        const bool means_no_limit = std::integral<Number> && n == greatest<Number>;
        const auto whole = whole_text(n, std::numeric_limits<std::int64_t>::min(), greatest<std::int64_t>);
        // Some commands refuse a negative number themselves.
        expect(integers<Number>(), n, {whole, n < 1});
        expect(limits<Number>(), n, {means_no_limit ? text_of(greatest<std::int64_t>) : whole, n < 1});
        expect(other_integers<Number>(), n,
               {whole_text(n, std::numeric_limits<std::int64_t>::min(), greatest<std::uint64_t>), n < 1 || n > 16'383});

        const auto real = static_cast<double>(n);
        const bool is_exact = std::floating_point<Number> || static_cast<big>(real) == static_cast<big>(n);
        expect(reals<Number>(), n, {is_exact ? std::optional{text_of(real)} : std::nullopt});
        expect(bounds<Number>(), n, {is_exact || means_no_limit ? std::optional{text_of(real)} : std::nullopt});
        if (::testing::Test::HasFailure()) return;
    }
}

TEST(extreme_values, a_signed_integer_is_sent_exactly_or_refused) {
    check_numbers<std::int64_t>();
}

TEST(extreme_values, an_unsigned_integer_is_sent_exactly_or_refused) {
    check_numbers<std::uint64_t>();
}

TEST(extreme_values, a_double_is_sent_exactly_or_refused) {
    check_numbers<double>();
}

// Rounded away from zero, and at most `longest_expiry`.
template <class Unit, class Duration>
std::int64_t count_in(Duration time) {
    using tick = std::ratio_divide<typename Duration::period, typename Unit::period>;
    const big count{time.count()};
    const big size =
        std::min<big>(((count < 0 ? -count : count) * tick::num + tick::den - 1) / tick::den, longest_expiry / Unit{1});
    return static_cast<std::int64_t>(count < 0 ? -size : size);
}

template <class Duration>
void check_durations() {
    auto counts = extremes<typename Duration::rep>();
    counts.insert(counts.end(), {1, static_cast<Duration::rep>(-1)});
    for (const auto count : counts) {
        const Duration time{count};
        const std::int64_t ms = count_in<milliseconds>(time);
        const std::int64_t to_block = ms < 0 ? 1 : ms;
        expect(in_milliseconds<Duration>(), time, {text_of(ms)});
        expect(in_seconds<Duration>(), time, {text_of(count_in<std::chrono::seconds>(time))});
        expect(pops<Duration>(), time, {text_of(static_cast<double>(to_block) / 1000)});
        expect(waits<Duration>(), time, {text_of(to_block)});
        if (ms > 0) expect(stream_reads<Duration>(), time, {text_of(ms)});
        for (const place<Duration>& read : stream_reads<Duration>()) {
            ASSERT_EQ(read.make(time).bytes().contains("BLOCK"), ms > 0) << read.code << " with " << count;
        }
        if (::testing::Test::HasFailure()) return;
    }
}

TEST(extreme_values, a_fine_duration_is_rounded_up_to_the_unit_of_its_command) {
    check_durations<std::chrono::nanoseconds>();
    check_durations<std::chrono::duration<std::uint64_t, std::ratio<1, 60>>>();
}

TEST(extreme_values, a_coarse_duration_saturates) {
    check_durations<std::chrono::seconds>();
}

}  // namespace
}  // namespace valkeyxx::commands::extreme_values_test
