// The output of a scan: each key when it is found, or counts at the end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cli/scan/recent_keys.hpp"

namespace valkeyxx::cli {

class key_output {
  public:
    enum class kind : std::uint8_t { keys, count, count_by_prefix };

    /// @param separator  a prefix ends before it
    /// @param repeated   keys may occur several times, and count once
    key_output(kind what, std::string separator, bool json, bool repeated)
        : kind_{what}, separator_{std::move(separator)}, json_{json}, repeated_{repeated} {}

    /// Writes the keys to stdout, unless only counts are wanted. Leaves out a key that a program would read as two
    /// lines. Throws std::system_error.
    void add(const std::vector<std::string>& keys);
    /// The scan has started at its first key for the nth time. If keys are repeated, the counts begin again.
    void started(std::size_t n);
    /// Writes the counts. Returns false, and says why, if keys were left out.
    [[nodiscard]] bool end() const;
    [[nodiscard]] std::uint64_t count() const noexcept { return count_; }

  private:
    [[nodiscard]] std::string counts() const;
    [[nodiscard]] std::string prefix_of(const std::string& key) const;
    [[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> by_size() const;

    kind kind_;
    std::string separator_;
    bool json_;
    bool repeated_;
    std::size_t starts_ = 0;
    recent_keys known_{};
    std::uint64_t count_ = 0;
    std::uint64_t left_out_ = 0;
    std::map<std::string, std::uint64_t> prefixes_;
};

}  // namespace valkeyxx::cli
