// valkeyxx scan: prints the names of all keys, or counts them.
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include <valkeyxx/client.hpp>
#include <valkeyxx/scan.hpp>
#include <valkeyxx/scan_options.hpp>
#include <valkeyxx/slot.hpp>

#include "cli/common/signal_wait.hpp"
#include "cli/connection/connect.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/duration.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/status_line.hpp"
#include "cli/output/text.hpp"
#include "cli/scan/key_output.hpp"

namespace valkeyxx::cli {

namespace {

std::string check_count(const std::string& text) {
    const bool digits = !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
    if (digits && text.size() < 10 && std::stol(text) > 0) return {};
    return "\"" + text + "\" is not a positive number";
}

}  // namespace

class scan final : public subcommand_base {
  public:
    explicit scan(CLI::App& app);

    /// Writes keys or counts to stdout, until SIGINT, SIGTERM or SIGHUP. Returns the exit code: 0 if all keys were
    /// found.
    [[nodiscard]] int run() const override;

  private:
    [[nodiscard]] key_scan_options options(bool unique) const;
    [[nodiscard]] int run(client& nodes, bool one_server) const;

    connection_options connection_;
    std::string match_ = "*";
    std::string type_;
    std::string cursor_;
    std::string separator_;
    std::string pause_ = "0";
    std::int64_t count_ = 1000;
    std::size_t parallel_ = 1;
    bool unique_ = false;
    bool count_only_ = false;
    bool json_ = false;
    CLI::Option* prefix_option_ = nullptr;
};

scan::scan(CLI::App& app) : subcommand_base{app} {
    app_.footer(
        "A key that exists during the whole scan is found at least once, even if slots move or nodes fail. Prints one "
        "key per line; a key with a line end needs --json. If the scan ends early, stderr shows how to continue it.\n"
        "Example: valkeyxx scan --url valkey://127.0.0.1:7000 --match 'user:*' --count-by-prefix");
    connection_.add_cluster(app_, "Time limit for each step, such as 250ms or 5s (default: 5s)");
    const CLI::Validator positive{check_count, "", "positive"};
    app_.add_option("--match", match_, "Only keys that match this glob pattern")->type_name("PATTERN");
    app_.add_option("--type", type_, "Only keys of this type: string, list, set, zset, hash, stream ...")
        ->type_name("TYPE");
    app_.add_option("--count", count_, "Approximate number of keys that a node examines in one step (default: 1000)")
        ->type_name("N")
        ->check(positive);
    app_.add_option("-i", pause_, "Pause after each step, such as 0.1")
        ->type_name("SECONDS")
        ->check(CLI::Validator{check_seconds, "", "seconds"});
    auto* count_only = app_.add_flag("--count-only", count_only_, "Print only the number of keys");
    prefix_option_ = app_.add_option("--count-by-prefix", separator_,
                                     "Print the number of keys for each prefix, which ends before SEP (default: \":\")")
                         ->type_name("SEP")
                         ->expected(0, 1)
                         ->excludes(count_only);
    app_.add_option("--parallel", parallel_, "Scan this many nodes at the same time (default: 1)")
        ->type_name("N")
        ->check(positive);
    app_.add_flag("--unique", unique_, "Print each key only once; counts never include duplicates");
    app_.add_option("--cursor", cursor_, "Continue an earlier scan with the same --match and --type")
        ->type_name("CURSOR");
    app_.add_flag("--json", json_, "Print each key as a JSON string, or the counts as one line of JSON");
}

key_scan_options scan::options(bool unique) const {
    return {
        .match = match_, .type = type_, .count = count_, .parallel = parallel_, .unique = unique, .cursor = cursor_};
}

int scan::run() const {
    auto all = connected(connection_.settings(), redirects::refused);
    const bool one_server = all.of_cluster() == nullptr;
    client nodes = std::move(all).take();
    return run(nodes, one_server);
}

int scan::run(client& nodes, bool one_server) const {
    signal_wait signals;
    const auto kind = prefix_option_->count() > 0 ? key_output::kind::count_by_prefix
                      : count_only_               ? key_output::kind::count
                                                  : key_output::kind::keys;
    const bool counts = kind != key_output::kind::keys;
    // On a single server, remembering all keys would take as much memory as the keys themselves.
    const bool unique = unique_ || (counts && !one_server);
    key_output output{kind, separator_.empty() ? ":" : separator_, json_, counts && !unique};
    status_line progress{::isatty(STDERR_FILENO) != 0, std::chrono::seconds{1}};
    auto keys = valkeyxx::scan(nodes, options(unique));
    std::optional<error> failure;
    const auto pause = parse_seconds(pause_).value_or(std::chrono::milliseconds{});
    bool interrupted = false;
    while (!interrupted && !failure) {
        auto page = keys.try_step();  // returns soon, so that a signal ends the scan even if no key matches
        output.started(keys.starts());
        if (!page) {
            failure = page.error();
        } else if (!*page) {
            progress.clear();
            return output.end() ? 0 : 1;
        } else {
            if (!(*page)->empty()) {
                progress.clear();
                output.add(**page);
            }
            if (progress.due(status_line::clock::now())) {
                progress.show(std::to_string(output.count()) + " keys, " +
                              std::to_string(keys.slots_done() * 100 / slot_count) + " % of the slots");
            }
            interrupted = signals.wait(signal_wait::clock::now() + pause) == signal_wait::reason::signal;
        }
    }
    progress.clear();
    static_cast<void>(output.end());  // the exit code is 1 anyway
    if (failure) complain(failure->message());
    complain("the scan ended early; continue it with --cursor " + keys.cursor());
    return 1;
}

}  // namespace valkeyxx::cli

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_scan(CLI::App& app) {
    return std::make_unique<scan>(app);
}
