// valkeyxx pipe: runs many commands from a file or a pipe, as fast as the servers accept them.
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <map>
#include <string>

#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/command_feed.hpp"
#include "cli/pipe/databases.hpp"
#include "cli/pipe/pipe_report.hpp"
#include "cli/pipe/pipe_run.hpp"

namespace valkeyxx::cli {

namespace {

// Two chunks are in flight, and all their commands may be for one shard. With a single shard, the limit is higher than
// this.
std::size_t longest_chunk(const config& settings) {
    const auto of_shard =
        settings.max_in_flight_per_shard == 0 ? settings.max_in_flight / 2 : settings.max_in_flight_per_shard;
    return std::max<std::size_t>(std::min(of_shard, settings.max_in_flight) / 2, 1);
}

// The defaults of servers stay if the user may not read the configuration: the server itself refuses what is too large.
command_reader::limits limits_of(client& server) {
    command_reader::limits most;
    const auto take = [&server](const std::string& parameter, std::size_t& into) {
        const auto told = server.try_execute(raw<std::map<std::string, std::string>>("CONFIG", "GET", parameter));
        if (!told || !told->contains(parameter)) return;
        const std::string& text = told->at(parameter);
        std::from_chars(text.data(), text.data() + text.size(), into);
    };
    take("proto-max-bulk-len", most.word_bytes);
    take("client-query-buffer-limit", most.command_bytes);
    return most;
}

void tell_end(const command_feed& feed) {
    if (!feed.failure().empty()) complain(feed.failure());
    if (feed.interrupted() || !feed.failure().empty()) {
        complain((feed.interrupted() ? "interrupted; " : "") + std::string{"only the first "} +
                 std::to_string(feed.bytes()) + " bytes of the input were sent");
    }
}

}  // namespace

class pipe final : public subcommand_base {
  public:
    explicit pipe(CLI::App& app);

    /// Runs the commands until the input ends or is malformed, or until SIGINT, SIGTERM or SIGHUP. Writes a summary of
    /// their outcomes to stdout, and returns the exit code: 0 if all succeeded.
    [[nodiscard]] int run() const override;

  private:
    connection_options connection_;
    std::string file_ = "-";
    std::size_t chunk_ = 1000;
    bool all_primaries_ = false;
    bool force_ = false;
    bool json_ = false;
    bool progress_ = false;
};

pipe::pipe(CLI::App& app) : subcommand_base{app} {
    app_.footer(
        "The input contains commands as lines, quoted as for valkey-cli (SET \"two words\" \"\\x00\"), or as RESP "
        "arrays (*3\\r\\n$3\\r\\nSET...), as in the append-only file of a server. Lines that start with # are "
        "comments. Commands for the same slot run in order. SELECT, MULTI, EXEC and DISCARD work as on a server; other "
        "commands that change the connection (SUBSCRIBE) are refused. An error reply does not stop the run; the first "
        "ten "
        "are printed on stderr. Commands that may have run although their reply was lost are counted separately and "
        "not repeated. The exit code is 0 only if no command failed and all input was read.\n"
        "Example: valkeyxx pipe --url valkey://127.0.0.1:7000 commands.txt");
    connection_.add_cluster(app_, "Time limit for each command, such as 250ms or 5s (default: 5s)");
    app_.add_option("FILE", file_, "File with the commands; stdin if it is missing or -");
    app_.add_option("--chunk", chunk_, "Commands per batch; up to two batches are in flight")
        ->type_name("N")
        ->capture_default_str()
        ->check(CLI::Range{1, 20'000});
    app_.add_flag("--all-primaries", all_primaries_, "Send commands without keys, such as FLUSHALL, to every primary");
    app_.add_flag("--force", force_, "Run the input even if it does not start with a command of the server");
    app_.add_flag("--json", json_, "Print the result as one line of JSON");
    app_.add_flag("--progress", progress_, "Show progress on stderr, even if it is not a terminal");
}

int pipe::run() const {
    auto settings = connection_.settings();
    settings.limit_blocking = true;  // signals are noticed only between commands
    pipe_input input{file_};
    databases to{settings, all_primaries_ ? std::optional{on_all_primaries()} : std::nullopt};
    expiry_guard expiries{file_};
    signal_wait signals;  // until here, a signal ends the program at once
    command_feed feed{input, signals, expiries, [&to] { return limits_of(to.selected()); }};
    const bool on_terminal = input.is_terminal();  // a user at a terminal sees errors at once
    pipe_report report{progress_ || (::isatty(STDERR_FILENO) != 0 && !on_terminal), input.size()};
    pipe_run all{to, feed, report, std::min(chunk_, longest_chunk(settings)), force_ || on_terminal};
    all.run();
    report.end();
    const bool has_reached_all = !feed.interrupted() && all.tell_of_other_nodes();
    if (!feed.interrupted()) expiries.restore_last_times(to);
    std::ranges::for_each(feed.doubts().warnings(report.tally().commands != 0), complain);
    const bool is_exact = expiries.report();
    tell_end(feed);
    write_result(json_ ? report.tally().to_json() : report.tally().to_text());
    return report.tally().errors == 0 && is_exact && has_reached_all && feed.failure().empty() ? 0 : 1;
}

}  // namespace valkeyxx::cli

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_pipe(CLI::App& app) {
    return std::make_unique<pipe>(app);
}
