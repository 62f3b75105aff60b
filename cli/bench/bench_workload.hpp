// Which commands a benchmark runs, with which keys and values, and whether the replies are correct.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cli/bench/bench_plan.hpp"

namespace valkeyxx::cli {

struct bench_operation {
    enum class kind : std::uint8_t { get, set, incr } what = kind::get;
    std::uint64_t number = 0;  ///< of the key, below bench_plan::keys
};

/// Chooses random operations, the same ones for the same seed. Not thread-safe.
class bench_dice {
  public:
    bench_dice(const bench_plan& plan, std::uint64_t seed);
    bench_operation next() noexcept;

  private:
    std::uint64_t draw() noexcept;

    bench_command command_;
    std::uint64_t keys_;
    std::uint64_t state_;
};

/// Creates keys and values, and checks replies. Not thread-safe. A returned view is valid until the next call of the
/// same function.
class bench_workload {
  public:
    explicit bench_workload(const bench_plan& plan);

    std::string_view key(const bench_operation& operation);
    /// The value that SET writes: `size` letters, which depend on the key and on `size`.
    std::string_view value(std::string_view key);

    /// Whether a reply can be a value that the benchmark has written, with any --size.
    [[nodiscard]] static bool is_right(std::string_view key, const std::optional<std::string>& got);
    [[nodiscard]] static bool is_right(std::string_view /*key*/, bool set) { return set; }
    [[nodiscard]] static bool is_right(std::string_view /*key*/, std::int64_t count) { return count > 0; }

  private:
    std::string values_prefix_;
    std::string counters_prefix_;
    std::size_t size_;
    std::string key_;
    std::string value_;
};

}  // namespace valkeyxx::cli
