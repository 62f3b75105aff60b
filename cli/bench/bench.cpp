// valkeyxx bench: runs a load on the servers, and reports throughput, latency and errors.
#include <array>
#include <cmath>
#include <optional>
#include <random>
#include <string>
#include <utility>

#include "base/hex.hpp"
#include "cli/bench/bench_measure.hpp"
#include "cli/bench/bench_plan.hpp"
#include "cli/bench/bench_plot.hpp"
#include "cli/bench/plot_file.hpp"
#include "cli/common/decimal.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/options/word_choice.hpp"
#include "cli/output/show.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::array<std::string_view, 3> modes{"sync", "pipeline", "async"};
constexpr std::array<std::string_view, 4> command_names{"get", "set", "incr", "mix"};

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

class bench final : public subcommand_base {
  public:
    explicit bench(CLI::App& app);

    /// Measures, writes the report to stdout, and returns the exit code: 0 if there was no error. Ends early on SIGINT,
    /// SIGTERM or SIGHUP.
    [[nodiscard]] int run() const override;

  private:
    void add_load_options();
    void add_amount_options();
    [[nodiscard]] bench_plan plan() const;

    connection_options connection_;
    std::string mode_ = "sync";
    std::string command_ = "mix";
    std::string seconds_ = "10";
    std::string rate_;
    std::string plot_;
    bench_plan plan_;
    bool json_ = false;
    bool verbose_ = false;
};

bench::bench(CLI::App& app) : subcommand_base{app} {
    app_.footer(
        "Each value is derived from its key, so the replies to GET are checked. Each run uses new keys and removes "
        "them at its end, unless --prefix is given. The exit code is 0 only if nothing failed.\n"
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
        ->check(CLI::Range{1, 10'000})
        ->needs("--mode");
    app_.add_option("--pipeline", plan_.pipeline, "Commands per pipeline in mode pipeline")
        ->type_name("N")
        ->capture_default_str()
        ->check(CLI::Range{1, 100'000})
        ->needs("--mode");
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
    app_.add_option("--prefix", plan_.prefix,
                    "Use the keys PREFIXkey:N and PREFIXcounter:N, even if they exist, and keep them")
        ->type_name("PREFIX");
}

bench_plan bench::plan() const {
    auto plan = plan_;
    plan.mode = static_cast<bench_mode>(index_in(modes, mode_));
    plan.command = static_cast<bench_command>(index_in(command_names, command_));
    plan.time =
        std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>{*parse_positive(seconds_)});
    plan.rate = rate_.empty() ? 0 : *parse_positive(rate_);
    plan.keeps_keys = app_.count("--prefix") > 0;
    std::random_device random;
    if (!plan.keeps_keys) plan.prefix = "bench:" + base::hex_of_all(std::array{random(), random()}) + ":";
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
    return report.tally.errors == 0 && report.prepared && !report.left_keys ? 0 : 1;
}

}  // namespace valkeyxx::cli

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_bench(CLI::App& app) {
    return std::make_unique<bench>(app);
}
