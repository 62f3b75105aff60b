// valkeyxx top: a live view of all nodes, and of what happens to them.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <optional>
#include <stdexcept>
#include <string>

#include <valkeyxx/config.hpp>

#include "cli/common/decimal.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/duration.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/top/model.hpp"
#include "cli/top/poller.hpp"
#include "cli/top/screen.hpp"

namespace valkeyxx::cli::top {

namespace {

enum class subject : std::uint8_t { nodes, totals, latency, latency_history };

struct top_plan {
    subject shows = subject::nodes;
    bool json = false;
    std::optional<abilities> terminal{};  ///< nullopt: print lines instead of filling the window
    std::chrono::milliseconds interval{1000};
    std::int64_t count = 0;  ///< of updates; 0: no limit
};

// An update waits so long for the nodes that have just been asked. Later answers are shown with the next one.
constexpr std::chrono::milliseconds longest_wait{1000};
constexpr std::int64_t lines_per_heading = 20;

std::string time_of_day() {
    const std::time_t now = std::time(nullptr);
    std::tm parts{};
    ::localtime_r(&now, &parts);
    std::array<char, 16> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%T", &parts)};
}

double seconds_since_1970() {
    const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
    return std::chrono::duration<double>{now}.count();
}

std::vector<endpoint> named_in(const config& settings) {
    std::vector<endpoint> all = settings.seeds;
    all.insert(all.end(), settings.replicas.begin(), settings.replicas.end());
    return all;
}

// If all nodes answered at once, the round trips would measure this program. A shard is asked together, for its lag.
std::map<endpoint, moment::duration> delays_for(const board& shown, moment::duration longest) {
    constexpr moment::duration enough = std::chrono::milliseconds{10};
    std::map<endpoint, moment::duration> delays;
    for (const row& one : shown.rows)
        delays[one.asked_at] = one.shard * std::min(enough, longest / (shown.rows.back().shard + 1));
    return delays;
}

// The main thread: it starts each round of questions, and shows what has been answered.
class update_loop {
  public:
    update_loop(const config& settings, const top_plan& plan)
        : plan_{plan},
          nodes_{named_in(settings), settings.service.empty() ? role::primary : role::sentinel},
          model_{settings.service.empty() ? settings.seeds.at(0).text() : settings.service},
          poller_{settings, shows_latency(), [this] { signals_.wake(); }} {}

    // Returns after the last update, at `q`, SIGINT, SIGTERM or SIGHUP. Throws std::runtime_error if no node of the URL
    // can be read at the start.
    void run() {
        find_nodes();
        if (plan_.terminal) screen_.emplace(*plan_.terminal, signals_);
        round_began_ = moment::clock::now();
        if (shows_latency()) next_round();
        while (!ended_) {
            model_.update(nodes_, poller_.owing(moment::clock::now() - longest_wait), time_of_day());
            show();
            if (++updates_ == plan_.count) return;
            next_round();
        }
    }

  private:
    [[nodiscard]] bool shows_latency() const { return plan_.shows >= subject::latency; }

    // Printed lines wait for each node's answer or deadline, since they may be the only ones.
    void find_nodes() {
        const auto all_have_answered = [this] { return poller_.owing().empty(); };
        wait(std::nullopt, [&] { return !nodes_.entries().empty() || all_have_answered(); });
        if (!ended_ && nodes_.entries().empty()) {
            std::string reasons;
            for (const auto& [address, is] : nodes_.addresses()) {
                reasons += (reasons.empty() ? "" : "; ") + address.text() + ": " + nodes_.last_of(address).reason;
            }
            throw std::runtime_error{"cannot read any node of the URL: " + reasons};
        }
        wait(plan_.terminal ? std::optional{moment::clock::now() + longest_wait} : std::nullopt, all_have_answered);
    }

    // It does not wait for nodes that are down, or still owe an earlier answer.
    void next_round() {
        wait(round_began_ + plan_.interval, [] { return false; });
        round_began_ = moment::clock::now();
        const auto late = poller_.owing();
        poller_.ask_all(delays_for(model_.current(), std::min(plan_.interval, longest_wait) / 2));
        const auto is_excused = [&](const endpoint& one) {
            return late.contains(one) || nodes_.last_of(one).state == condition::down;
        };
        wait(moment::clock::now() + std::min(plan_.interval, longest_wait),
             [&] { return std::ranges::all_of(poller_.owing(), is_excused); });
    }

    // Meanwhile it takes readings, keys and signals.
    void wait(std::optional<moment> until, const std::function<bool()>& is_done) {
        while (!ended_) {
            for (reading& one : poller_.take_readings()) nodes_.take(std::move(one));
            for (reading& one : poller_.follow(nodes_.addresses())) nodes_.take(std::move(one));
            const auto why = signals_.wait(is_done() ? moment::clock::now() : until, screen::keyboard());
            ended_ = why == signal_wait::reason::signal;
            if (why == signal_wait::reason::readable) {
                const auto keys = screen::read_keys();
                ended_ = !keys || !view_.press(*keys);
            }
            if (screen_ && !ended_ && (screen::needs_drawing() || why == signal_wait::reason::readable)) show();
            if (why == signal_wait::reason::time) return;
        }
    }

    void show() {
        const board& now = model_.current();
        if (screen_) return screen_->draw(view_.lay_out(now, screen::size()));
        if (!plan_.json && plan_.shows != subject::nodes) {
            for (const event& one : now.news()) complain(one.text);
        }
        write_result(lines_for(now));
    }

    std::string lines_for(const board& now) {
        const std::string gap = updates_ > 0 ? "\n" : "";
        if (shows_latency()) {
            const auto pings = poller_.round_trips(plan_.shows == subject::latency_history);
            return plan_.json ? latency_json(now, seconds_since_1970(), pings) : gap + latency_table(now, pings);
        }
        if (plan_.json) return board_json(now, seconds_since_1970(), plan_.shows == subject::nodes);
        return plan_.shows == subject::nodes ? gap + to_table(now)
                                             : totals_line(now, updates_ % lines_per_heading == 0);
    }

    const top_plan& plan_;
    signal_wait signals_;  // before the threads of the poller, which inherit the blocked signals
    membership nodes_;
    model model_;
    view view_;
    poller poller_;
    std::optional<screen> screen_;
    moment round_began_{};
    std::int64_t updates_ = 0;
    bool ended_ = false;
};

std::chrono::milliseconds time_between_updates(const std::string& text) {
    const auto number = parse_decimal(text);
    using seconds = std::chrono::duration<double>;
    const seconds time = number ? seconds{*number} : seconds{parse_duration(text).value_or(std::chrono::seconds{0})};
    if (time.count() >= 0.01 && time <= std::chrono::hours{24})
        return std::chrono::round<std::chrono::milliseconds>(time);
    throw CLI::ValidationError{"--interval",
                               "\"" + text + "\" is not a time from 10ms to a day, such as 5, 0.5 or 500ms"};
}

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& app);
    [[nodiscard]] int run() const override;

  private:
    connection_options connection_;
    std::string interval_;
    std::int64_t count_ = 0;
};

subcommand::subcommand(CLI::App& app) : subcommand_base{app} {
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
    update_loop{connection_.probing_settings(), plan}.run();
    return 0;
}

}  // namespace

}  // namespace valkeyxx::cli::top

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_top(CLI::App& app) {
    return std::make_unique<top::subcommand>(app);
}
