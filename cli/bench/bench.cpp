// The options of bench.
#include "cli/bench/bench.hpp"

#include <array>
#include <cmath>
#include <optional>
#include <utility>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "cli/bench/bench_measure.hpp"
#include "cli/bench/bench_plot.hpp"
#include "cli/bench/plot_file.hpp"
#include "cli/common/decimal.hpp"
#include "cli/output/show.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::array<std::string_view, 3> modes{"sync", "pipeline", "async"};
constexpr std::array<std::string_view, 4> command_names{"get", "set", "incr", "mix"};

// The index of a word in a list, which is the value of its enumerator.
template <std::size_t N>
std::optional<std::size_t> place_of(const std::string& word, const std::array<std::string_view, N>& list) {
    for (std::size_t i = 0; i < N; ++i) {
        if (list[i] == word) return i;
    }
    return std::nullopt;
}

template <std::size_t N>
CLI::Validator one_of(const std::array<std::string_view, N>& list) {
    return CLI::Validator{[&list](const std::string& word) {
                              if (place_of(word, list)) return std::string{};
                              std::string names;
                              for (const auto name : list) names.append(names.empty() ? "" : ", ").append(name);
                              return "\"" + word + "\" is not one of " + names;
                          },
                          "", "word"};
}

// A number above 0 and at most a billion.
std::optional<double> parse_positive(const std::string& text) {
    const auto number = parse_decimal(text);
    if (!number || *number <= 0 || *number > 1e9) return std::nullopt;
    return number;
}

std::string check_positive(const std::string& text) {
    return parse_positive(text) ? "" : "\"" + text + "\" is not a number above 0 such as 10 or 0.5";
}

}  // namespace

bench::bench(CLI::App& program)
    : app_{*program.add_subcommand("bench", "Run a load on the servers and measure throughput, latency and errors")} {
    app_.footer(
        "Each value is derived from its key, so the replies to GET are checked. INCR uses the counters PREFIXcounter:0 "
        "and so on, and continues from their current values. The keys are not deleted afterwards. The exit code is 0 "
        "only if no operation failed.\n"
        "Example: valkeyxx bench --url valkey://127.0.0.1:7000 --mode async --command get --seconds 5");
    connection_.add_cluster(app_, "Time limit for each operation, such as 250ms or 5s (default: 5s)");
    connection_.add_reads(app_);
    add_load_options();
    add_amount_options();
    app_.add_flag("--json", json_, "Print the report as one line of JSON");
    app_.add_flag("--verbose", verbose_, "Also print the longest gap of each shard")->excludes("--json");
    app_.add_option("--plot", plot_, "Also draw throughput, latency and failures over time into this SVG file")
        ->type_name("FILE");
}

void bench::add_load_options() {
    app_.add_option("--mode", mode_,
                    "sync: threads with one command at a time; pipeline: threads with pipelines; async: one thread")
        ->type_name("sync|pipeline|async")
        ->capture_default_str()
        ->check(one_of(modes));
    app_.add_option("--command", command_, "What to run; mix: 60 % get, 30 % set, 10 % incr")
        ->type_name("get|set|incr|mix")
        ->capture_default_str()
        ->check(one_of(command_names));
    app_.add_option("--clients", plan_.clients, "Number of threads; in mode async, a factor of --depth")
        ->type_name("N")
        ->capture_default_str()
        ->check(CLI::Range{1, 1000});
    app_.add_option("--depth", plan_.depth, "Commands in flight for each client in mode async")
        ->type_name("N")
        ->capture_default_str()
        ->check(CLI::Range{1, 10'000});
    app_.add_option("--pipeline", plan_.pipeline, "Commands per pipeline in mode pipeline")
        ->type_name("N")
        ->capture_default_str()
        ->check(CLI::Range{1, 100'000});
    app_.add_option("--rate", rate_, "Operations per second; latency is then measured from the scheduled start")
        ->type_name("OPS")
        ->check(CLI::Validator{check_positive, "", "number"});
    app_.add_option("--confirmed-by", plan_.confirmed_by,
                    "A write succeeds only when so many replicas have it (default: confirmed_by of the URL, or 0)")
        ->type_name("N")
        ->check(CLI::Range{0, 30});
}

void bench::add_amount_options() {
    auto* seconds = app_.add_option("--seconds", seconds_, "Duration in seconds")
                        ->type_name("S")
                        ->capture_default_str()
                        ->check(CLI::Validator{check_positive, "", "number"});
    app_.add_option("--requests", plan_.requests, "Number of operations, instead of --seconds")
        ->type_name("N")
        ->check(CLI::Range{std::uint64_t{1}, std::uint64_t{1} << 62U})
        ->excludes(seconds);
    app_.add_option("--keys", plan_.keys, "Number of keys, and number of counters")
        ->type_name("N")
        ->capture_default_str()
        ->check(CLI::Range{std::uint64_t{1}, std::uint64_t{1'000'000'000}});
    app_.add_option("--size", plan_.size, "Bytes of each value")
        ->type_name("BYTES")
        ->capture_default_str()
        ->check(CLI::Range{std::size_t{1}, std::size_t{512} << 20U});
    app_.add_option("--prefix", plan_.prefix, "Prefix of all keys")->type_name("TEXT")->capture_default_str();
}

bench_plan bench::plan() const {
    auto plan = plan_;
    plan.mode = static_cast<bench_mode>(*place_of(mode_, modes));
    plan.command = static_cast<bench_command>(*place_of(command_, command_names));
    plan.time =
        std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>{*parse_positive(seconds_)});
    plan.rate = rate_.empty() ? 0 : *parse_positive(rate_);
    plan.by_shard = verbose_;
    plan.over_time = app_.count("--plot") > 0;
    return plan;
}

int bench::run() const {
    auto plan = this->plan();
    std::optional<plot_file> plot;
    if (plan.over_time) plot.emplace(plot_);
    auto settings = connection_.settings();
    if (app_.count("--confirmed-by") == 0) plan.confirmed_by = settings.confirmed_by;
    settings.confirmed_by = plan.confirmed_by;
    const auto report = measure(plan, std::move(settings));
    write_result(json_ ? to_json(plan, report) : to_text(plan, report));
    if (plot) plot->write(to_svg(title_of(plan), report));
    return report.tally.errors == 0 && report.prepared ? 0 : 1;
}

}  // namespace valkeyxx::cli
