// valkeyxx top: a live view of all nodes, and of what happens to them.
#include <unistd.h>

#include <cstdint>
#include <string>

#include "cli/common/decimal.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/duration.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/top/screen.hpp"
#include "cli/top/update_loop.hpp"

namespace valkeyxx::cli::top {

namespace {

std::chrono::milliseconds time_between_updates(const std::string& text) {
    const auto number = parse_decimal(text);
    using seconds = std::chrono::duration<double>;
    const seconds time = number ? seconds{*number} : seconds{parse_duration(text).value_or(std::chrono::seconds{0})};
    if (time.count() >= 0.01 && time <= std::chrono::hours{24})
        return std::chrono::round<std::chrono::milliseconds>(time);
    throw CLI::ValidationError{"--interval",
                               "\"" + text + "\" is not a time from 10ms to a day, such as 5, 0.5 or 500ms"};
}

}  // namespace

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& program);
    [[nodiscard]] int run() const override;

  private:
    connection_options connection_;
    std::string interval_;
    std::int64_t count_ = 0;
};

subcommand::subcommand(CLI::App& program)
    : subcommand_base{program, "top", "Show all nodes live, with their load, failovers and slot moves"} {
    app_.footer(
        "Keys: q quits, the arrows scroll, s sorts, e shows all events. Without a terminal, or with --json, it prints "
        "the nodes once, unless --interval or --count is given.\n"
        "Example: valkeyxx top --url valkey://127.0.0.1:7000");
    connection_.add_cluster(app_, "Time after which a node that does not answer is down (default: 2s)");
    app_.add_option("-i,--interval", interval_, "Time between updates, such as 0.5 or 500ms (default: 1)")
        ->type_name("SECONDS");
    app_.add_option("--count", count_, "Exit after so many updates")
        ->type_name("N")
        ->check(CLI::Range{1, 1'000'000'000});
    app_.add_flag("--json")->description("Print a line of JSON for each update");
    app_.add_flag("--stat")->description("Print a line of totals for each update");
    app_.add_flag("--latency")
        ->description("Print the round trips of PING to each node since the start")
        ->excludes("--stat");
    app_.add_flag("--latency-history")
        ->description("The same for each interval, of 15 seconds by default")
        ->excludes("--stat", "--latency");
}

int subcommand::run() const {
    const auto given = [this](const char* option) { return app_.count(option) > 0; };
    top_plan plan{.json = given("--json"), .count = count_};
    bool once = false;
    if (given("--stat")) {
        plan.shows = subject::totals;
    } else if (given("--latency")) {
        plan.shows = subject::latency;
        once = plan.json || ::isatty(STDOUT_FILENO) == 0;  // as valkey-cli does
    } else if (given("--latency-history")) {
        plan.shows = subject::latency_history;
        plan.interval = std::chrono::seconds{15};
    } else {
        if (!plan.json) plan.terminal = terminal_abilities();
        once = !plan.terminal && !given("--interval");
    }
    if (once && count_ == 0) plan.count = 1;
    if (given("--interval")) plan.interval = time_between_updates(interval_);
    run_updates(connection_.probing_settings(), plan);
    return 0;
}

}  // namespace valkeyxx::cli::top

valkeyxx::cli::subcommand_ptr valkeyxx::cli::add_top(CLI::App& program) {
    return std::make_unique<top::subcommand>(program);
}
