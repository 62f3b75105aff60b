#include "cli/pipe/pipe_report.hpp"

#include <string>

#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::uint64_t errors_told = 10;

}  // namespace

void pipe_report::add(const command_feed::given& of, const result<void>& outcome) {
    tally_.add(outcome);
    tally_.bytes = of.end;
    if (!outcome && tally_.errors <= errors_told) {
        progress_.clear();
        complain("command " + std::to_string(of.number) + " (line " + std::to_string(of.begin.line) + ", byte " +
                 std::to_string(of.begin.byte) + "): " + outcome.error().message());
    }
    progress_.show(tally_);
}

void pipe_report::end() {
    tally_.lasted = std::chrono::steady_clock::now() - start_;
    progress_.clear();
    if (tally_.errors > errors_told) complain(std::to_string(tally_.errors - errors_told) + " more errors");
}

}  // namespace valkeyxx::cli
