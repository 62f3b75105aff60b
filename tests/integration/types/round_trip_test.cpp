// Each given type is read back as it was written: values at the edges, and random ones with a fixed seed.
#include <gtest/gtest.h>

#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <limits>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

#include "integration/types/both_protocols.hpp"
#include "support/sample_types.hpp"

namespace valkeyxx::testing::round_trip_test {
namespace {

using namespace commands;
using namespace samples;
namespace chrono = std::chrono;

struct everything {
    bool flag = false;
    std::int8_t tiny = 0;
    std::int16_t small = 0;
    std::int64_t large = 0;
    std::uint64_t positive = 0;
    float single = 0;
    double real = 0;
    std::string text;
    std::vector<std::uint8_t> octets;
    std::vector<std::byte> bytes;
    plan named{};
    priority numbered = priority::low;
    label own;
    chrono::nanoseconds nanos{};
    chrono::milliseconds millis{};
    chrono::years years{};
    chrono::system_clock::time_point instant;
    chrono::sys_days day;
    in_milliseconds<chrono::seconds> wrapped;
    std::optional<bool> maybe_flag;
    std::optional<std::string> maybe_text;
    std::optional<chrono::microseconds> maybe_time;

    bool operator==(const everything&) const = default;
};
BOOST_DESCRIBE_STRUCT(everything, (),
                      (flag, tiny, small, large, positive, single, real, text, octets, bytes, named, numbered, own,
                       nanos, millis, years, instant, day, wrapped, maybe_flag, maybe_text, maybe_time))

// The first rounds have the edges of each type.
class generator {
  public:
    explicit generator(std::size_t round) : round_{round}, dice_{round} {}

    everything make() {
        everything e;
        e.flag = round_ % 2 == 0;
        e.tiny = number<std::int8_t>();
        e.small = number<std::int16_t>();
        e.large = number<std::int64_t>();
        e.positive = number<std::uint64_t>();
        e.single = number<float>();
        e.real = number<double>();
        e.text = text();
        for (const char one : text()) e.octets.push_back(static_cast<std::uint8_t>(one));
        for (const char one : text()) e.bytes.push_back(static_cast<std::byte>(one));
        e.named = e.flag ? plan::basic : plan::premium;
        e.numbered = priority{number<std::int8_t>()};
        e.own.text = text();
        e.nanos = time<chrono::nanoseconds>();
        e.millis = time<chrono::milliseconds>();
        e.years = time<chrono::years>();
        e.instant += time<chrono::system_clock::duration>();
        e.day += time<chrono::days>();
        e.wrapped.value = time<chrono::seconds>();
        if (round_ % 5 != 4) {
            e.maybe_flag = e.flag;
            e.maybe_text = text();
            e.maybe_time = time<chrono::microseconds>();
        }
        return e;
    }

  private:
    template <class T>
    T number() {
        using limits = std::numeric_limits<T>;
        const std::vector<T> edges{0, limits::lowest(),   limits::max(),        limits::min(),
                                   1, static_cast<T>(-1), limits::denorm_min(), limits::infinity()};
        if (round_ < edges.size()) return edges[round_];
        const std::uint64_t bits = dice_() >> (std::is_integral_v<T> ? round_ % 64 : 0);
        T made{};
        std::memcpy(&made, &bits, sizeof made);
        return std::isnan(made) ? T{} : made;
    }
    template <class Duration>
    Duration time() {
        return Duration{number<typename Duration::rep>()};
    }
    std::string text() {
        const std::vector<std::string> edges{"", std::string(1, '\0'), "\r\n", "0", "007", std::string(70'000, '\xff')};
        if (round_ < edges.size()) return edges[round_];
        std::string made(dice_() % 200, ' ');
        for (char& one : made) one = static_cast<char>(dice_());
        return made;
    }

    std::size_t round_;
    std::mt19937_64 dice_;
};

constexpr std::size_t rounds = 64;

struct round_trip : in_both_protocols {
    template <class T>
    void expect_same(const T& written) {
        pipeline batch;
        batch.add(set("k", written));
        batch.add(get("k"));
        batch.add(eval("return ARGV[2]", {"k"}, 1, written));
        const pipeline_result done = c.execute(batch);
        EXPECT_TRUE(done.get<T>(1).value() == written) << done.reply(1);
        EXPECT_TRUE(done.get<T>(2).value() == written) << done.reply(2);
    }
};
INSTANTIATE_TEST_SUITE_P(resp, round_trip, ::testing::Values(2, 3));

TEST_P(round_trip, of_arguments) {
    for (std::size_t round = 0; round < rounds; ++round) {
        SCOPED_TRACE(round);
        const everything e = generator{round}.make();
        const auto each = [this](const auto&... written) { (this->expect_same(written), ...); };
        each(e.flag, e.large, e.positive, e.single, e.real, e.octets, e.bytes, e.named, e.numbered, e.own, e.wrapped,
             in_milliseconds{e.instant});
        c.execute(set("k", std::span{e.bytes}));
        EXPECT_EQ(c.execute<std::vector<std::byte>>(get("k")), e.bytes);
    }
}

TEST_P(round_trip, of_members) {
    for (std::size_t round = 0; round < rounds; ++round) {
        SCOPED_TRACE(round);
        const everything e = generator{round}.make();
        c.execute(write_hash("hash", e));
        EXPECT_TRUE(c.execute(read_hash<everything>("hash")) == e);
        const std::string id = c.execute(xadd("stream", fields_of(e)));
        EXPECT_TRUE(from_fields<everything>(c.execute(xrange("stream", id)).at(0).fields).value() == e);
    }
}

TEST_P(round_trip, of_numbers_that_comparisons_do_not_tell_apart) {
    everything e;
    e.single = std::numeric_limits<float>::quiet_NaN();
    e.real = -0.0;
    c.execute(write_hash("hash", e));
    const auto read = c.execute<everything>(hgetall("hash"));
    EXPECT_TRUE(std::isnan(read.single));
    EXPECT_TRUE(std::signbit(read.real));
}

}  // namespace
}  // namespace valkeyxx::testing::round_trip_test
