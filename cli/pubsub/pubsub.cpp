// valkeyxx pubsub: subscribes to channels, patterns, shard channels and keyspace notifications, and publishes messages.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/commands/pubsub.hpp>
#include <valkeyxx/subscriber.hpp>

#include "cli/common/signal_wait.hpp"
#include "cli/connection/connect.hpp"
#include "cli/connection/time_limit.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/date.hpp"
#include "cli/output/feed_text.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

using namespace std::chrono_literals;

constexpr auto look_for_signals_every = 100ms;

std::string json_of(const message& m) {
    std::string line = R"({"event":")" + std::string{to_string(m.what)} + R"(","kind":")" +
                       std::string{to_string(m.kind)} + R"(","channel":)" + json_text(m.channel);
    if (!m.pattern.empty()) line += R"(,"pattern":)" + json_text(m.pattern);
    if (m.is_message()) line += R"(,"payload":)" + json_text(m.payload);
    if (m.what == message_kind::refused) line += R"(,"reason":)" + json_text(m.payload);
    if (!m.node.host.empty()) line += R"(,"node":)" + json_text(m.node.text());
    if (m.what == message_kind::gap_began || m.what == message_kind::gap) line += R"(,"from":)" + date_of(m.from);
    if (m.what == message_kind::gap) line += R"(,"to":)" + date_of(m.to);
    return line + "}\n";
}

}  // namespace

class pubsub final : public subcommand_base {
  public:
    explicit pubsub(CLI::App& app);

    /// Publishes, or prints messages until Ctrl-C or until the requested number has arrived. Returns the exit code: 1
    /// if a subscription was refused.
    [[nodiscard]] int run() const override;

  private:
    CLI::App& add(const std::string& name, const std::string& help, const std::string& of);
    CLI::App& add_publisher(const std::string& name, const std::string& help);
    [[nodiscard]] config settings() const;
    [[nodiscard]] int publish() const;
    [[nodiscard]] int listen() const;
    void subscribe(subscriber& feed) const;

    std::map<const CLI::App*, connection_options> connections_{};  // before the subcommands, which fill it
    CLI::App& sub_;
    CLI::App& psub_;
    CLI::App& ssub_;
    CLI::App& keyspace_;
    CLI::App& pub_;
    CLI::App& spub_;
    bool json_ = false;
    std::size_t count_ = 0;
    std::vector<std::string> names_;
    std::string channel_;
    std::string message_;
};

pubsub::pubsub(CLI::App& app)
    : subcommand_base{app},
      sub_{add("sub", "Subscribe to channels", "CHANNEL")},
      psub_{add("psub", "Subscribe to the channels that match patterns", "PATTERN")},
      ssub_{add("ssub", "Subscribe to shard channels", "CHANNEL")},
      keyspace_{add("keyspace", "Subscribe to keyspace notifications on all primaries", "PATTERN")},
      pub_{add_publisher("pub", "Publish to a channel; print how many subscribers of the answering node received it")},
      spub_{
          add_publisher("spub", "Publish to a shard channel; print how many subscribers of its primary received it")} {
    app_.require_subcommand(1);
    app_.footer(
        "Subscriptions last until Ctrl-C and print one line for each message: its channel, a space, its payload. "
        "Events of subscriptions go to stderr; with --json, messages and events go to stdout. Subscriptions survive "
        "failovers and moving slots. If messages may be missing, an event reports it.\n"
        "Patterns for keyspace match the channels of notifications, such as '__keyspace@0__:user:*' or "
        "'__keyevent@0__:*'. The servers send them only if notify-keyspace-events enables them.\n"
        "Example: valkeyxx pubsub ssub --url valkey://127.0.0.1:7000 --json orders:eu orders:us");
}

CLI::App& pubsub::add(const std::string& name, const std::string& help, const std::string& of) {
    CLI::App& app = *app_.add_subcommand(name, help);
    connections_[&app].add_cluster(app, "Time limit for subscribing, such as 250ms or 5s (default: 5s)");
    app.add_flag("--json", json_, "Print messages and events as lines of JSON");
    app.add_option("--count", count_, "Exit after this many messages")->type_name("N")->check(CLI::PositiveNumber);
    auto* names = app.add_option("names", names_, "What to subscribe to")->type_name(of)->required();
    names->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    // If an option may take more values than expected, CLI11 reads "[a,b]" as a list. So exactly the given number is
    // expected.
    app.preparse_callback([names](std::size_t words) {
        names->expected(std::max(static_cast<int>(words), 1), -1)->allow_extra_args(false);
    });
    return app;
}

CLI::App& pubsub::add_publisher(const std::string& name, const std::string& help) {
    CLI::App& app = *app_.add_subcommand(name, help);
    connections_[&app].add_cluster(app, "Time limit for publishing, such as 250ms or 5s (default: 5s)");
    app.add_option("channel", channel_, "Channel to publish to")->type_name("CHANNEL")->required();
    app.add_option("message", message_, "Message to publish")->type_name("MESSAGE")->required();
    return app;
}

int pubsub::run() const {
    return pub_.parsed() || spub_.parsed() ? publish() : listen();
}

// Each subcommand has its own options, so that the environment is applied only to the chosen one.
config pubsub::settings() const {
    return connections_.at(app_.get_subcommands().front()).settings();
}

int pubsub::publish() const {
    const auto message = pub_.parsed() ? commands::publish(channel_, message_) : commands::spublish(channel_, message_);
    const auto settings = this->settings();
    any_client all{settings, time_limit{settings.command_timeout}};
    const auto heard = all.with([&](client& nodes) { return nodes.execute(message); });
    write_result(std::to_string(heard) + "\n");
    return 0;
}

void pubsub::subscribe(subscriber& feed) const {
    if (sub_.parsed()) feed.subscribe(names_);
    if (psub_.parsed()) feed.psubscribe(names_);
    if (ssub_.parsed()) feed.ssubscribe(names_);
    if (keyspace_.parsed()) feed.subscribe_keyspace(names_);
}

int pubsub::listen() const {
    const auto settings = this->settings();
    const time_limit limit{settings.command_timeout};
    client nodes = connected(settings).take();
    signal_wait signals;  // until here, a signal ends the program at once
    // The program that reads the output may be slow. The server then buffers messages, or closes the connection, which
    // causes a gap.
    auto feed = nodes.subscriber({.when_full = overflow::wait});
    subscribe(feed);
    const auto ready = feed.ready(limit.left());
    const bool refused = !ready && ready.error() == errc::server_error;  // at least one subscription
    if (!ready && (!refused || ready.error().which() == errc::authentication_failed)) throw exception{ready.error()};
    const auto text_of = keyspace_.parsed() ? name_text : result_text;  // notifications name keys
    int exit_code = 0;
    std::size_t left = count_;
    do {
        std::string lines;
        for (auto m = feed.next(look_for_signals_every); m; m = feed.try_next()) {
            if (m->what == message_kind::refused) exit_code = 1;
            if (json_) {
                lines += json_of(*m);
            } else if (m->is_message()) {
                lines += text_of(m->channel) + " " + text_of(m->payload) + "\n";
            } else {
                complain(sentence_of(*m));
            }
            if (m->is_message() && count_ != 0 && --left == 0) break;
            if (lines.size() > 65536) break;
        }
        write_result(lines);
        if (count_ != 0 && left == 0) return exit_code;
    } while (exit_code == 0 && signals.wait(signal_wait::clock::now()) != signal_wait::reason::signal);
    return exit_code;
}

}  // namespace valkeyxx::cli

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_pubsub(CLI::App& app) {
    return std::make_unique<pubsub>(app);
}
