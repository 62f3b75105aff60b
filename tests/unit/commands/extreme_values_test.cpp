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
#define VALKEYXX_PLACE(...)                                           \
    {                                                                 \
        #__VA_ARGS__, [](Value v) { return (__VA_ARGS__).encoded(); } \
    }

constexpr std::array<float, 1> unit_vector{1};
constexpr std::string_view lent = "a";
constexpr geo_unit km = geo_unit::kilometers;

template <class Value>
std::vector<place<Value>> integers() {
    return {
        VALKEYXX_PLACE(incrby("k", v)),
        VALKEYXX_PLACE(decrby("k", v)),
        VALKEYXX_PLACE(hincrby("k", "f", v)),
        VALKEYXX_PLACE(getrange("k", v, 0)),
        VALKEYXX_PLACE(substr("k", v, 0)),
        VALKEYXX_PLACE(setrange("k", v, "a")),
        VALKEYXX_PLACE(setrange("k", v, borrowed{lent})),
        VALKEYXX_PLACE(lcs_idx("k", "k", {.min_match_length = v})),
        VALKEYXX_PLACE(getbit("k", v)),
        VALKEYXX_PLACE(setbit("k", v, false)),
        VALKEYXX_PLACE(setbit_at("k", v, false)),
        VALKEYXX_PLACE(bitcount("k", {.first = v})),
        VALKEYXX_PLACE(bitfield("k", bitfield_operations{}.get(signed_bits(8), at_bit(v)))),
        VALKEYXX_PLACE(bitfield("k", bitfield_operations{}.get(signed_bits(8), at_index(v)))),
        VALKEYXX_PLACE(bitfield("k", bitfield_operations{}.set(signed_bits(8), at_bit(0), v))),
        VALKEYXX_PLACE(bitfield("k", bitfield_operations{}.increment(signed_bits(8), at_bit(0), v))),
        VALKEYXX_PLACE(lindex("k", v)),
        VALKEYXX_PLACE(lset("k", v, "a")),
        VALKEYXX_PLACE(lrange("k", v, 0)),
        VALKEYXX_PLACE(ltrim("k", v, 0)),
        VALKEYXX_PLACE(lpos("k", "a", {.rank = v})),
        VALKEYXX_PLACE(zrange("k", v, 0)),
        VALKEYXX_PLACE(zrange_with_scores("k", v, 0)),
        VALKEYXX_PLACE(zrangestore("k", "k", v, 0)),
        VALKEYXX_PLACE(zrevrange("k", v, 0)),
        VALKEYXX_PLACE(zrevrange_with_scores("k", v, 0)),
        VALKEYXX_PLACE(zremrangebyrank("k", v, 0)),
        VALKEYXX_PLACE(zrangebyscore("k", {}, range_limit{.offset = v})),
        VALKEYXX_PLACE(sort("k", {.offset = v})),
        VALKEYXX_PLACE(move("k", v)),
        VALKEYXX_PLACE(copy("k", "k", {.database = v})),
        VALKEYXX_PLACE(swapdb(v, 0)),
        VALKEYXX_PLACE(swapdb(0, v)),
        VALKEYXX_PLACE(restore("k", "a", {.frequency = v})),
        VALKEYXX_PLACE(migrate("h", 1, "k", {}, {.database = v})),
        VALKEYXX_PLACE(wait(v, {})),
        VALKEYXX_PLACE(waitaof(v, 0, {})),
        VALKEYXX_PLACE(waitaof(0, v, {})),
        VALKEYXX_PLACE(scan(0, {.count = v})),
        VALKEYXX_PLACE(clusterscan("0", {.count = v})),
        VALKEYXX_PLACE(hscan("k", 0, {.count = v})),
        VALKEYXX_PLACE(xsetid("k", "1-1", {.entries_added = v})),
        VALKEYXX_PLACE(xclaim("k", "g", "c", {}, {"1-1"}, {.deliveries = v})),
        VALKEYXX_PLACE(xautoclaim("k", "g", "c", {}, "0-0", {.count = v})),
        VALKEYXX_PLACE(xgroup_create("k", "g", "$", {.entries_read = v})),
        VALKEYXX_PLACE(xgroup_setid("k", "g", "$", {.entries_read = v})),
        VALKEYXX_PLACE(acl_genpass(v)),
        VALKEYXX_PLACE(client_unblock(v)),
        VALKEYXX_PLACE(client_kill({.db = v})),
        VALKEYXX_PLACE(lolwut({.version = v})),
        VALKEYXX_PLACE(cluster_set_config_epoch(v)),
        VALKEYXX_PLACE(sentinel_monitor("s", {"h", 1}, v)),
        VALKEYXX_PLACE(json_arrinsert("k", "$", v, {"1"})),
        VALKEYXX_PLACE(json_arrpop("k", "$", v)),
        VALKEYXX_PLACE(json_arrtrim("k", "$", v, 0)),
        VALKEYXX_PLACE(vrandmember("k", v)),
        VALKEYXX_PLACE(bf_reserve("k", {.capacity = v})),
    };
}

template <class Value>
std::vector<place<Value>> limits() {
    return {
        VALKEYXX_PLACE(getrange("k", 0, v)),
        VALKEYXX_PLACE(substr("k", 0, v)),
        VALKEYXX_PLACE(bitcount("k", {.first = 1, .last = v})),
        VALKEYXX_PLACE(lrange("k", 0, v)),
        VALKEYXX_PLACE(ltrim("k", 0, v)),
        VALKEYXX_PLACE(lpop("k", v)),
        VALKEYXX_PLACE(rpop("k", v)),
        VALKEYXX_PLACE(lrem("k", v, "a")),
        VALKEYXX_PLACE(lmpop({"k"}, list_end::left, v)),
        VALKEYXX_PLACE(blmpop({"k"}, list_end::left, {}, v)),
        VALKEYXX_PLACE(lpos("k", "a", {.max_length = v})),
        VALKEYXX_PLACE(spop("k", v)),
        VALKEYXX_PLACE(srandmember("k", v)),
        VALKEYXX_PLACE(sintercard({"k"}, v)),
        VALKEYXX_PLACE(hrandfield("k", v)),
        VALKEYXX_PLACE(hrandfield_with_values("k", v)),
        VALKEYXX_PLACE(zrange("k", 0, v)),
        VALKEYXX_PLACE(zrange_with_scores("k", 0, v)),
        VALKEYXX_PLACE(zrangestore("k", "k", 0, v)),
        VALKEYXX_PLACE(zrevrange("k", 0, v)),
        VALKEYXX_PLACE(zrevrange_with_scores("k", 0, v)),
        VALKEYXX_PLACE(zremrangebyrank("k", 0, v)),
        VALKEYXX_PLACE(zpopmin("k", v)),
        VALKEYXX_PLACE(zpopmax("k", v)),
        VALKEYXX_PLACE(zmpop({"k"}, score_end::lowest, v)),
        VALKEYXX_PLACE(bzmpop({"k"}, score_end::lowest, {}, v)),
        VALKEYXX_PLACE(zrandmember("k", v)),
        VALKEYXX_PLACE(zrandmember_with_scores("k", v)),
        VALKEYXX_PLACE(zintercard({"k"}, v)),
        VALKEYXX_PLACE(zrangebyscore("k", {}, range_limit{.offset = 1, .count = v})),
        VALKEYXX_PLACE(geosearch("k", around("a"), circle(1, km), {.count = v})),
        VALKEYXX_PLACE(xtrim("k", {.max_length = v})),
        VALKEYXX_PLACE(xadd("k", {{"f", "a"}}, {.trim = {.max_length = 1, .approximately = true, .limit = v}})),
        VALKEYXX_PLACE(xrange("k", "-", "+", {.count = v})),
        VALKEYXX_PLACE(xread({{"k", "0"}}, {.count = v})),
        VALKEYXX_PLACE(xreadgroup("g", "c", {{"k", ">"}}, {.count = v})),
        VALKEYXX_PLACE(xpending("k", "g", "-", "+", v)),
        VALKEYXX_PLACE(xinfo_stream_full("k", {.count = v})),
        VALKEYXX_PLACE(acl_log(v)),
        VALKEYXX_PLACE(slowlog_get(v)),
        VALKEYXX_PLACE(memory_usage("k", {.samples = v})),
        VALKEYXX_PLACE(cluster_getkeysinslot(0, v)),
        VALKEYXX_PLACE(cluster_slot_stats("key-count", {.limit = v})),
        VALKEYXX_PLACE(json_arrtrim("k", "$", 0, v)),
    };
}

// Their types are narrower, or have no sign.
template <class Value>
std::vector<place<Value>> other_integers() {
    return {
        VALKEYXX_PLACE(scan(v)),
        VALKEYXX_PLACE(hscan("k", v)),
        VALKEYXX_PLACE(hscan_fields("k", v)),
        VALKEYXX_PLACE(sscan("k", v)),
        VALKEYXX_PLACE(zscan("k", v)),
        VALKEYXX_PLACE(zscan_members("k", v)),
        VALKEYXX_PLACE(replicaof("h", v)),
        VALKEYXX_PLACE(slaveof("h", v)),
        VALKEYXX_PLACE(migrate("h", v, "k", {})),
        VALKEYXX_PLACE(cluster_meet("h", v)),
        VALKEYXX_PLACE(cluster_meet("h", 1, {.bus_port = v})),
        VALKEYXX_PLACE(cluster_countkeysinslot(v)),
        VALKEYXX_PLACE(cluster_getkeysinslot(v, 1)),
        VALKEYXX_PLACE(cluster_slot_stats(v, 1)),
        VALKEYXX_PLACE(cluster_flushslot(v)),
        VALKEYXX_PLACE(cluster_setslot_migrating(v, "n")),
        VALKEYXX_PLACE(cluster_setslot_importing(v, "n")),
        VALKEYXX_PLACE(cluster_setslot_stable(v)),
        VALKEYXX_PLACE(cluster_setslot_node(v, "n")),
        VALKEYXX_PLACE(clusterscan("0", {.slot = v})),
        VALKEYXX_PLACE(bf_reserve("k", {.expansion = v})),
        VALKEYXX_PLACE(vadd("k", "a", unit_vector, {.m = v})),
        VALKEYXX_PLACE(vsim("k", unit_vector, {.count = v})),
        VALKEYXX_PLACE(vsim("k", unit_vector, {.ef = v})),
        VALKEYXX_PLACE(ft_search_keys("i", {}, {.offset = v})),
        VALKEYXX_PLACE(ft_search_keys("i", {}, {.limit = v})),
    };
}

template <class Value>
std::vector<place<Value>> reals() {
    return {
        VALKEYXX_PLACE(incrbyfloat("k", v)),
        VALKEYXX_PLACE(hincrbyfloat("k", "f", v)),
        VALKEYXX_PLACE(zadd("k", v, "a")),
        VALKEYXX_PLACE(zadd("k", "a", v)),
        VALKEYXX_PLACE(zadd("k", {{"a", v}})),
        VALKEYXX_PLACE(zadd("k", std::map<std::string, Value>{{"a", v}})),
        VALKEYXX_PLACE(zadd_incr("k", v, "a")),
        VALKEYXX_PLACE(zincrby("k", v, "a")),
        VALKEYXX_PLACE(georadius("k", {}, v, km)),
        VALKEYXX_PLACE(georadius_ro("k", {}, v, km)),
        VALKEYXX_PLACE(georadiusbymember("k", "a", v, km)),
        VALKEYXX_PLACE(geosearch("k", around("a"), circle(v, km))),
        VALKEYXX_PLACE(geosearch("k", around("a"), box(1, v, km))),
    };
}

template <class Value>
std::vector<place<Value>> bounds() {
    return {
        VALKEYXX_PLACE(zcount("k", {.min = v})),
        VALKEYXX_PLACE(zrange("k", score_range{.max = v})),
        VALKEYXX_PLACE(zremrangebyscore("k", {.max = score_bound::exclusive(v)})),
    };
}

template <class Value>
std::vector<place<Value>> in_milliseconds() {
    return {
        VALKEYXX_PLACE(expire("k", v)),
        VALKEYXX_PLACE(pexpire("k", v)),
        VALKEYXX_PLACE(set("k", "a", v)),
        VALKEYXX_PLACE(set("k", borrowed{lent}, v)),
        VALKEYXX_PLACE(set_get("k", "a", {.expiry = v})),
        VALKEYXX_PLACE(psetex("k", v, "a")),
        VALKEYXX_PLACE(getex("k", v)),
        VALKEYXX_PLACE(msetex({{"k", "a"}}, {.expiry = v})),
        VALKEYXX_PLACE(hexpire("k", v, {"f"})),
        VALKEYXX_PLACE(hpexpire("k", v, {"f"})),
        VALKEYXX_PLACE(hgetex("k", v, {"f"})),
        VALKEYXX_PLACE(hsetex("k", {{"f", "a"}}, {.expiry = v})),
        VALKEYXX_PLACE(restore("k", "a", {.expiry = v})),
        VALKEYXX_PLACE(client_pause(v)),
        VALKEYXX_PLACE(xclaim("k", "g", "c", v, {"1-1"})),
        VALKEYXX_PLACE(xclaim_justid("k", "g", "c", v, {"1-1"})),
        VALKEYXX_PLACE(xautoclaim("k", "g", "c", v, "0-0")),
        VALKEYXX_PLACE(xautoclaim_justid("k", "g", "c", v, "0-0")),
        VALKEYXX_PLACE(xpending("k", "g", "-", "+", 1, {.min_idle = v})),
    };
}

template <class Value>
std::vector<place<Value>> in_seconds() {
    return {VALKEYXX_PLACE(setex("k", v, "a")), VALKEYXX_PLACE(restore("k", "a", {.idle_time = v})),
            VALKEYXX_PLACE(client_kill({.older_than = v})), VALKEYXX_PLACE(client_kill({.idle = v}))};
}

template <class Value>
std::vector<place<Value>> pops() {
    return {
        VALKEYXX_PLACE(blpop({"k"}, v)),
        VALKEYXX_PLACE(brpop({"k"}, v)),
        VALKEYXX_PLACE(blmpop({"k"}, list_end::left, v)),
        VALKEYXX_PLACE(blmove("k", "k", list_end::left, list_end::left, v)),
        VALKEYXX_PLACE(brpoplpush("k", "k", v)),
        VALKEYXX_PLACE(bzpopmin({"k"}, v)),
        VALKEYXX_PLACE(bzpopmax({"k"}, v)),
        VALKEYXX_PLACE(bzmpop({"k"}, score_end::lowest, v)),
    };
}

template <class Value>
std::vector<place<Value>> waits() {
    return {VALKEYXX_PLACE(wait(0, v)), VALKEYXX_PLACE(waitaof(0, 0, v)),
            VALKEYXX_PLACE(cluster_setslot_stable(0, {.timeout = v}))};
}

template <class Value>
std::vector<place<Value>> stream_reads() {
    return {VALKEYXX_PLACE(xread({{"k", "0"}}, {.block = v})),
            VALKEYXX_PLACE(xreadgroup("g", "c", {{"k", ">"}}, {.block = v}))};
}

#undef VALKEYXX_PLACE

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
