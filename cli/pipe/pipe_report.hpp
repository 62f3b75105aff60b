// What `valkeyxx pipe` reports while it runs.
#pragma once

#include <cstdint>
#include <optional>

#include <valkeyxx/result.hpp>

#include "cli/output/status_line.hpp"
#include "cli/pipe/command_feed.hpp"
#include "cli/pipe/pipe_tally.hpp"

namespace valkeyxx::cli {

class pipe_report {
  public:
    /// @param wanted  show the progress
    /// @param size    of the input, if it is known
    pipe_report(bool wanted, std::optional<std::uint64_t> size) : progress_{wanted}, size_{size.value_or(0)} {}

    /// Adds an outcome, in the order of the input. The first errors are printed on stderr, with their position.
    void add(const command_feed::given& of, const result<void>& outcome);
    /// All outcomes were added: prints how many errors were not shown.
    void end();

    [[nodiscard]] const pipe_tally& tally() const noexcept { return tally_; }

  private:
    pipe_tally tally_{};
    status_line progress_;
    std::uint64_t size_;
    status_line::clock::time_point start_ = status_line::clock::now();
};

}  // namespace valkeyxx::cli
