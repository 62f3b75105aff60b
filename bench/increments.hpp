// The commands of the scenarios incr*, which compare ways to let a replica confirm writes.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "registry.hpp"

namespace valkeyxx::bench {

const std::initializer_list<std::string_view> increment_scenarios{
    "incr1",       "incr32",       "incr256",   "incr_threads32", "incr32_shards", "incr256_shards",
    "incr32_gets", "incr256_gets", "incr1_1ms", "incr32_1ms",     "incr256_1ms"};

/// For each number that a key_picker returns, either a counter for INCR or a preloaded key for GET.
class increments {
  public:
    explicit increments(const job& j) : half_gets_{j.what.half_gets} {
        for (std::uint32_t index = 0; index < key_count; ++index) {
            names_ += j.keys.key(index);
            if (!is_read(index)) names_[index * key_size] = 'n';
        }
    }

    [[nodiscard]] bool is_read(std::uint32_t index) const { return half_gets_ && index % 2 == 0; }
    [[nodiscard]] std::string_view key(std::uint32_t index) const { return {&names_[index * key_size], key_size}; }

  private:
    bool half_gets_;
    std::string names_;
};

}  // namespace valkeyxx::bench
