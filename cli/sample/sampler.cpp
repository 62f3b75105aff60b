#include "cli/sample/sampler.hpp"

#include <future>

#include <valkeyxx/command_monitor.hpp>

#include "base/cursor_watch.hpp"
#include "cli/common/glob.hpp"
#include "cli/common/signal_wait.hpp"
#include "cli/connection/node_link.hpp"
#include "cli/connection/server_replies.hpp"
#include "cli/connection/time_limit.hpp"

namespace valkeyxx::cli::sample {

namespace {

constexpr int keys_per_request = 100;
constexpr std::chrono::milliseconds watch_time{1000};
constexpr int most_watched = 2000;          // commands
constexpr std::size_t longest_word = 1024;  // of a watched command; longer ones are cut

class node_sampler {
  public:
    node_sampler(const config& settings, const endpoint& address, const sample_plan& plan,
                 std::shared_future<void> stop)
        : settings_{settings},
          plan_{plan},
          address_{address},
          name_{address.text()},
          link_{settings, address},
          stop_{std::move(stop)} {}

    key_sample run() {
        if (plan_.hot) attempt(&node_sampler::find_uses);
        if (plan_.big || reads_counters_) attempt(&node_sampler::scan_keys);
        return found_;
    }

  private:
    void attempt(void (node_sampler::*step)()) {
        try {
            (this->*step)();
        } catch (const exception& failure) {
            found_.failures.emplace(name_, failure.error().text());
        }
    }

    void find_uses() {
        const value memory = link_.run(raw("INFO", "memory")).value();
        reads_counters_ = info_field(memory.text(), "maxmemory_policy").ends_with("lfu");
        if (reads_counters_) return;
        const auto commands = watch();
        std::map<std::string, std::int64_t> uses;
        for (const auto& keys : link_.ask(commands, settings_.command_timeout).replies) {
            if (!keys && keys.error().server_code() == "ERR" && !keys.error().text().starts_with("ERR unknown"))
                continue;  // it has no keys
            for (const reply_view key : keys.value().view()) ++uses[std::string{key.text()}];
        }
        for (const auto& [key, count] : uses) {
            if (!glob_matches(plan_.match, key)) continue;
            rank(found_.most_used, {.name = key, .node = name_, .amount = count, .among = std::ssize(commands)});
        }
    }

    // Returns each command as the question for its keys.
    std::vector<question> watch() {
        node_link own{settings_, link_.address()};  // MONITOR ends with it
        auto feed = own.server().command_monitor();
        feed.ready(settings_.command_timeout).value();
        const time_limit limit{std::min(watch_time, plan_.time)};
        std::vector<question> commands;
        for (int seen = 0; seen < std::min(most_watched, plan_.rate) && time_limit::clock::now() < limit.end();) {
            const auto next = feed.next(limit.left());
            if (!next || next->what == monitor_event::started) continue;
            if (!next->is_command()) throw exception{error{errc::connection_lost, "MONITOR was interrupted"}};
            ++seen;
            if (next->database != settings_.database) continue;
            question& words = commands.emplace_back(question{"COMMAND", "GETKEYS"});
            for (const auto& word : next->words) words.push_back(word.substr(0, longest_word));
        }
        return commands;
    }

    void scan_keys() {
        const int count = std::min(keys_per_request, plan_.rate);
        base::cursor_watch watch;
        for (std::string cursor = "0";;) {
            const auto start = time_limit::clock::now();
            const value page = link_.run(raw("SCAN", cursor, "MATCH", plan_.match, "COUNT", count)).value();
            if (page.size() != 2) throw exception{error{errc::unexpected_reply, "the reply to SCAN has no cursor"}};
            if (const auto endless = watch.after_step(cursor, page[0].text(), address_)) throw exception{*endless};
            if (plan_.big) measure(page[1]);
            if (reads_counters_) read_counters(page[1]);
            cursor = page[0].text();
            if (cursor == "0") return;
            // The server has also looked at the keys that do not match.
            const auto keys = std::max<std::int64_t>(count, std::ssize(page[1]));
            if (stop_.wait_until(start + std::chrono::microseconds{keys * 1'000'000 / plan_.rate}) ==
                std::future_status::ready)
                break;
        }
        found_.unfinished.insert(name_);
    }

    // Null for keys that have moved to another node since the scan.
    std::vector<value> ask_about(reply_view keys, const question& start) {
        std::vector<question> questions;
        for (const reply_view key : keys) questions.emplace_back(start).emplace_back(key.text());
        std::vector<value> replies;
        for (const auto& reply : link_.ask(questions, settings_.command_timeout).replies) {
            const bool moved =
                !reply && (reply.error().server_code() == "ASK" || reply.error().server_code() == "MOVED");
            replies.push_back(moved ? value{} : reply.value());
        }
        return replies;
    }

    void measure(reply_view keys) {
        const auto types = ask_about(keys, {"TYPE"});
        const auto sizes = ask_about(keys, {"MEMORY", "USAGE"});
        for (std::size_t i = 0; i < keys.size(); ++i) {
            const auto bytes = sizes[i].view().as_integer();
            if (!bytes || types[i].text() == "none") continue;  // it is gone
            keys_of_type& all = found_.types[std::string{types[i].text()}];
            ++all.count;
            all.bytes += *bytes;
            rank(all.biggest, {.name = std::string{keys[i].text()}, .node = name_, .amount = *bytes});
        }
    }

    void read_counters(reply_view keys) {
        const auto counters = ask_about(keys, {"OBJECT", "FREQ"});
        for (std::size_t i = 0; i < keys.size(); ++i) {
            const auto counter = counters[i].view().as_integer().value_or(0);
            if (counter > 0)
                rank(found_.most_frequent, {.name = std::string{keys[i].text()}, .node = name_, .amount = counter});
        }
    }

    const config& settings_;
    const sample_plan& plan_;
    endpoint address_;
    std::string name_;
    node_link link_;
    std::shared_future<void> stop_;
    bool reads_counters_ = false;
    key_sample found_;
};

}  // namespace

key_sample sample_keys(const config& settings, std::span<const endpoint> nodes, const sample_plan& plan) {
    signal_wait signals;
    const time_limit limit{plan.time};
    std::vector<std::future<key_sample>> samples;
    std::promise<void> stop;  // after the samples, so that an exception stops them too
    const auto stopped = stop.get_future().share();
    for (const endpoint& node : nodes) {
        samples.push_back(std::async(std::launch::async, [&settings, &plan, node, stopped] {
            return node_sampler{settings, node, plan, stopped}.run();
        }));
    }
    const auto is_running = [](const auto& one) {
        return one.wait_for(std::chrono::seconds{0}) != std::future_status::ready;
    };
    while (std::ranges::any_of(samples, is_running) && time_limit::clock::now() < limit.end()) {
        if (signals.wait(time_limit::clock::now() + std::chrono::milliseconds{20}) == signal_wait::reason::signal)
            break;
    }
    stop.set_value();
    key_sample all;
    for (auto& one : samples) all.add(one.get());
    return all;
}

}  // namespace valkeyxx::cli::sample
