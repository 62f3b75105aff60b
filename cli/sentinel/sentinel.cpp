// valkeyxx sentinel: queries the sentinels of a service, and starts failovers.
#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <future>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include <valkeyxx/config.hpp>
#include <valkeyxx/observer.hpp>
#include <valkeyxx/print.hpp>
#include <valkeyxx/sentinel.hpp>

#include "cli/common/signal_wait.hpp"
#include "cli/connection/node_link.hpp"
#include "cli/connection/time_limit.hpp"
#include "cli/observation/observation.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/sentinel/coordination.hpp"
#include "cli/sentinel/unsynced_successor.hpp"

namespace valkeyxx::cli::sentinel {

namespace {

using namespace std::chrono_literals;
using clock = std::chrono::steady_clock;

constexpr auto longest_failover = 60s;
constexpr std::chrono::milliseconds longest_check = 5s;

// One line: "primary 10.0.0.1:6379, replicas 10.0.0.2:6379 10.0.0.3:6379".
std::string line_of(const shard_map& map, bool json) {
    if (map.shards().empty()) return {};
    const shard_info& shard = map.shards().front();
    std::vector<std::string> replicas;
    replicas.reserve(shard.replicas.size());
    for (const auto& r : shard.replicas) replicas.push_back(r.address.text());
    if (json) {
        return json_line({{"primary", shard.primary.address.text()}, {"replicas", replicas}});
    }
    std::string line = "primary " + shard.primary.address.text() + ", ";
    line += replicas.empty() ? "no replicas" : "replicas";
    for (const auto& r : replicas) line += " " + r;
    return to_line(line) + "\n";
}

// Collects what the main thread prints. If the client's thread waited for a reader, the client could not be closed.
class service_news final : public observer {
  public:
    service_news(signal_wait& printer, bool json) : printer_{printer}, json_{json} {}

    void topology_changed(const shard_map& now) override {
        const std::lock_guard lock{mutex_};
        auto line = line_of(now, json_);
        if (line == std::exchange(last_line_, line)) return;
        lines_ += line;
        printer_.wake();
    }
    /// @param problem  why the primary does not answer; empty: it does
    void primary_asked(const std::string& problem) {
        const std::lock_guard lock{mutex_};
        const bool is_new = problem != std::exchange(last_problem_, problem);
        if (is_new && !problem.empty()) problem_ = problem;
    }

    /// What is new since the last call.
    std::string take_lines() {
        const std::lock_guard lock{mutex_};
        return std::exchange(lines_, {});
    }
    std::string take_problem() {
        const std::lock_guard lock{mutex_};
        return std::exchange(problem_, {});
    }

  private:
    signal_wait& printer_;
    const bool json_;
    std::mutex mutex_;
    std::string last_line_;
    std::string lines_;
    std::string last_problem_;
    std::string problem_;
};

void ask_servers(std::vector<candidate>& candidates, const endpoint& primary, std::string_view cached, config settings,
                 const time_limit& limit) {
    settings.database = 0;
    std::vector<std::future<void>> asked;
    asked.reserve(candidates.size());
    for (candidate& one : candidates) {
        asked.push_back(std::async(std::launch::async, [&settings, &limit, &one] {
            const auto info = node_link{settings, one.address}.run(raw("INFO", "replication").within(limit.left()));
            if (info) read_own_standing(info->text(), one);
        }));
    }
    const auto info = node_link{settings, primary}.run(raw("INFO", "replication").within(limit.left()));
    for (auto& one : asked) one.get();
    mark_foreign(candidates, primary, info ? info->text() : std::string_view{}, cached);
}

// Throws std::runtime_error if the sentinel may promote a replica that has never synchronized. What cannot be found
// out within `limit` is no reason to throw.
// @param sentinels  the client that will start the failover, since each sentinel chooses by its own news
void require_synced_successor(valkeyxx::sentinel& sentinels, const endpoint& primary, const config& settings,
                              std::chrono::milliseconds limit) {
    const time_limit time{limit};
    const auto service = sentinels.try_execute(raw("SENTINEL", "MASTER", settings.service).within(time.left()));
    const auto replicas = sentinels.try_execute(raw("SENTINEL", "REPLICAS", settings.service).within(time.left()));
    if (!replicas) return;
    auto candidates =
        read_candidates(service ? service->view() : reply_view{}, replicas->view(), settings.seeds.front());
    if (candidates.empty()) return;
    // A server that does not answer would leave no time to ask for this afterwards.
    const auto cache = sentinels.try_execute(raw("SENTINEL", "INFO-CACHE", settings.service).within(time.left()));
    ask_servers(candidates, primary, cache ? cached_info_of_primary(cache->view()) : "", settings, time);
    if (const candidate* successor = unsynced_successor(candidates)) {
        throw std::runtime_error{
            "no failover was started: the sentinel may promote " + successor->address.text() +
            ", which does not seem to have synchronized with this primary, so all data that it lacks would be deleted. "
            "Wait until its INFO has master_link_status:up (valkeyxx doctor says what prevents that), or use --force"};
    }
}

// Says on stderr why not, if the sentinel offers it.
bool can_coordinate(valkeyxx::sentinel& sentinels, const endpoint& primary, config settings,
                    std::chrono::milliseconds limit) {
    const time_limit time{limit};
    settings.database = 0;
    node_link link{settings, primary};
    const coordination found = find_coordination(
        settings.service, [&](const question& words) { return sentinels.try_execute(raw(words).within(time.left())); },
        [&](const question& words) { return link.run(raw(words).within(time.left())); });
    if (!found.obstacle.empty()) complain("this failover is not coordinated, so it can lose writes: " + found.obstacle);
    return found.is_possible;
}

// Waits until another node than `old` is the primary.
class successor_watch final : public observer {
  public:
    explicit successor_watch(std::string old) : old_{std::move(old)} {}

    void topology_changed(const shard_map& now) override {
        if (now.shards().empty()) return;
        const std::lock_guard lock{mutex_};
        now_ = now.shards().front().primary.address.text();
        changed_.notify_one();
    }
    /// Returns the new primary; empty if there was none by then.
    std::string wait(clock::time_point until) {
        std::unique_lock lock{mutex_};
        const bool there = changed_.wait_until(lock, until, [this] { return !now_.empty() && now_ != old_; });
        return there ? now_ : std::string{};
    }

  private:
    const std::string old_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::string now_;
};

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& app);

    /// Runs the chosen command, writes its result to stdout, and returns the exit code.
    [[nodiscard]] int run() const override;

  private:
    [[nodiscard]] config settings() const;
    [[nodiscard]] int primary() const;
    [[nodiscard]] int replicas() const;
    [[nodiscard]] int watch() const;
    [[nodiscard]] int failover() const;

    connection_options connection_;
    CLI::App* primary_ = nullptr;
    CLI::App* replicas_ = nullptr;
    CLI::App* watch_ = nullptr;
    CLI::App* failover_ = nullptr;
    bool json_ = false;
    bool coordinated_ = false;
    bool force_ = false;
};

subcommand::subcommand(CLI::App& app) : subcommand_base{app} {
    app_.require_subcommand(1);
    app_.footer("Example: valkeyxx sentinel --url valkey+sentinel://127.0.0.1:26379/mymaster primary");
    connection_.add_cluster(app_, "Time limit for the whole call, such as 250ms or 5s (default: 5s; failover: 60s)");
    app_.add_flag("--json", json_, "Print each result as one line of JSON");
    primary_ = app_.add_subcommand("primary", "Print the address of the primary as HOST:PORT");
    replicas_ = app_.add_subcommand("replicas", "Print the addresses of the replicas that are up, one per line");
    watch_ = app_.add_subcommand("watch", "Print primary and replicas after each change, until Ctrl-C");
    failover_ = app_.add_subcommand("failover", "Start a failover, and print the address of the new primary");
    failover_->add_flag("--coordinated", coordinated_,
                        "Never fall back to a failover that is not coordinated (Valkey 9)");
    failover_->add_flag("--force", force_, "Start it even if a replica that has never synchronized may be promoted");
    for (auto* one : {primary_, replicas_, watch_, failover_}) {
        connection_.add_host(*one);
        one->fallthrough();
    }
}

config subcommand::settings() const {
    auto settings = connection_.settings();
    if (settings.service.empty()) {
        throw CLI::ValidationError{"no service is given: use --url valkey+sentinel://HOST:PORT/SERVICE"};
    }
    return settings;
}

int subcommand::run() const {
    if (primary_->parsed()) return primary();
    if (replicas_->parsed()) return replicas();
    return watch_->parsed() ? watch() : failover();
}

int subcommand::primary() const {
    const valkeyxx::sentinel sentinels{settings()};
    const auto at = sentinels.find_primary().text();
    write_result(json_ ? json_line({{"primary", at}}) : to_line(at) + "\n");
    return 0;
}

int subcommand::replicas() const {
    valkeyxx::sentinel sentinels{settings()};
    auto found = sentinels.find_replicas();
    std::sort(found.begin(), found.end());
    std::string lines;
    auto list = nlohmann::ordered_json::array();
    for (const auto& at : found) {
        lines += to_line(at.text()) + "\n";
        list.push_back(at.text());
    }
    write_result(json_ ? json_line({{"replicas", list}}) : lines);
    return 0;
}

int subcommand::watch() const {
    auto how = settings();                  // may ask for the password, which a signal ends
    how.reads = read_from::prefer_replica;  // makes the client follow the replicas, too
    signal_wait signals;
    const auto news = std::make_shared<service_news>(signals, json_);
    how.watcher = both(how.watcher, news);
    async_client client{how};
    for (;;) {
        // A command each second finds changes that were not announced, and reports what is wrong.
        client.try_execute(raw("ECHO", "there"), on_primary(), [news](const result<value>& r) {
            news->primary_asked(r ? std::string{} : r.error().message());
        });
        if (signals.wait(signal_wait::clock::now() + 1s) == signal_wait::reason::signal) break;
        write_result(news->take_lines());
        if (const auto problem = news->take_problem(); !problem.empty()) complain(problem);
    }
    client.close();
    return 0;
}

int subcommand::failover() const {
    auto how = settings();
    const time_limit limit{connection_.has_deadline() ? how.command_timeout : longest_failover};
    valkeyxx::sentinel sentinels{how};
    const auto primary = sentinels.find_primary();
    const auto old = primary.text();
    const auto successor = std::make_shared<successor_watch>(old);
    auto watched = how;
    watched.watcher = both(how.watcher, successor);
    async_client follower{watched};  // learns of the new primary on a thread of its own
    follower.try_execute(raw("ECHO", "there"), [](const result<value>& /*whatever it says*/) {});
    if (!force_) require_synced_successor(sentinels, primary, how, std::min(longest_check, limit.left() / 4));
    const bool coordinates =
        coordinated_ || can_coordinate(sentinels, primary, how, std::min(longest_check, limit.left() / 4));
    auto start =
        coordinates ? commands::sentinel_failover_coordinated(how.service) : commands::sentinel_failover(how.service);
    if (connection_.has_deadline()) start = std::move(start).within(limit.left());
    sentinels.execute(start);
    const auto now = successor->wait(limit.end());
    if (now.empty()) throw std::runtime_error{"no other node has replaced the primary " + old + " in time"};
    write_result(json_ ? json_line({{"primary", now}, {"was", old}}) : to_line(now) + "\n");
    return 0;
}

}  // namespace

}  // namespace valkeyxx::cli::sentinel

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_sentinel(CLI::App& app) {
    return std::make_unique<sentinel::subcommand>(app);
}
