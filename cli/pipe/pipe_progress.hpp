// The progress of `valkeyxx pipe`.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "cli/output/status_line.hpp"
#include "cli/pipe/pipe_tally.hpp"

namespace valkeyxx::cli {

class pipe_progress {
  public:
    /// @param wanted  false: nothing is shown
    /// @param size    of the input, if it is known
    pipe_progress(bool wanted, std::optional<std::uint64_t> size) : line_{wanted}, size_{size} {}

    /// Rates are averages since this object was created.
    void show(const pipe_tally& so_far) {
        if (!line_.wanted() || (so_far.commands & 15U) != 0) return;  // reading the clock each time would cost too much
        const auto now = status_line::clock::now();
        if (line_.due(now)) line_.show(text_of(so_far, now - start_));
    }
    /// Call this before anything else is written to stderr.
    void clear() { line_.clear(); }

  private:
    [[nodiscard]] std::string text_of(const pipe_tally& so_far, std::chrono::duration<double> lasted) const;

    status_line line_;
    std::optional<std::uint64_t> size_;
    status_line::clock::time_point start_ = status_line::clock::now();
};

}  // namespace valkeyxx::cli
