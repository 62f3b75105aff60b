#include "cli/pipe/pipe_report.hpp"

#include <cmath>
#include <iomanip>
#include <sstream>
#include <string>

#include "cli/connection/node_link.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/known_command.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::uint64_t errors_told = 10;

// Rates are averages of the whole run.
std::string progress_text(const pipe_tally& so_far, std::chrono::duration<double> lasted, std::uint64_t input_size) {
    const auto bytes = static_cast<double>(so_far.bytes);
    std::ostringstream line;
    line << std::fixed << so_far.commands << " commands, ";
    if (lasted.count() > 0) line << std::llround(static_cast<double>(so_far.commands) / lasted.count()) << "/s, ";
    line << std::setprecision(1) << bytes / 1e6 << " MB";
    if (input_size > 0) {
        const auto size = static_cast<double>(input_size);
        line << ", " << std::llround(bytes / size * 100) << " %";
        // The file may have grown.
        if (bytes > 0 && bytes < size)
            line << ", " << std::llround(lasted.count() * (size - bytes) / bytes) << " s left";
    }
    if (so_far.errors != 0) line << ", " << so_far.errors << " errors";
    return line.str();
}

}  // namespace

void pipe_report::add(const command_feed::given& of, const result<void>& outcome) {
    tally_.add(outcome);
    tally_.bytes = of.end;
    if (!outcome && tally_.errors <= errors_told) {
        progress_.clear();
        complain("command " + std::to_string(of.number) + " (line " + std::to_string(of.begin.line) + ", byte " +
                 std::to_string(of.begin.byte) +
                 "): " + without_long_name(in_words_of_server(outcome.error()).message()));
    }
    if (!progress_.wanted() || (tally_.commands & 15U) != 0) return;  // reading the clock each time would cost too much
    const auto now = status_line::clock::now();
    if (progress_.due(now)) progress_.show(progress_text(tally_, now - start_, size_));
}

void pipe_report::end() {
    tally_.lasted = status_line::clock::now() - start_;
    progress_.clear();
    if (tally_.errors > errors_told) complain(std::to_string(tally_.errors - errors_told) + " more errors");
}

}  // namespace valkeyxx::cli
