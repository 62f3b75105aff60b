// The options of exec, and the commands that it refuses.
#include "valkeyxx_cli/exec/exec.hpp"

#include <strings.h>

#include <algorithm>
#include <array>
#include <stdexcept>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "valkeyxx_cli/common/pipe_input.hpp"
#include "valkeyxx_cli/common/same_word.hpp"
#include "valkeyxx_cli/connection/connect.hpp"
#include "valkeyxx_cli/connection/node_choice.hpp"
#include "valkeyxx_cli/observation/observation.hpp"
#include "valkeyxx_cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

// These commands have several replies or none, so there is not one reply to print.
constexpr std::array<std::string_view, 6> without_one_reply{"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE",
                                                            "MONITOR",   "SYNC",       "PSYNC"};

void check_words(const std::vector<std::string>& words) {
    if (words.empty()) throw CLI::ValidationError{"a command is missing: exec [OPTIONS] CMD [ARG...]"};
    // CLI11 passes on options that it does not know. No command of a server starts with a dash.
    if (words[0].starts_with('-')) throw CLI::ValidationError{"there is no option " + words[0]};
    if (words[0].find("://") != std::string::npos) throw CLI::ValidationError{"use --url for a URL"};
    const bool refused = std::any_of(without_one_reply.begin(), without_one_reply.end(), [&](std::string_view name) {
        return ::strcasecmp(words[0].c_str(), std::string{name}.c_str()) == 0;
    });
    if (refused) throw CLI::ValidationError{"exec cannot run " + words[0] + ": it does not have exactly one reply"};
}

std::string all_of_stdin() {
    pipe_input input{"-"};
    std::string all;
    std::array<char, 65'536> part{};
    for (;;) {
        const auto count = input.read(part);
        if (!count) throw std::runtime_error{"stdin has no data yet and is in non-blocking mode"};
        if (*count == 0) return all;
        all.append(part.data(), *count);
    }
}

// Whether the server has done what SHUTDOWN requests: it then closes the connection without a reply.
bool has_shut_down(std::span<const std::string_view> command, const result<value>& reply) {
    return !reply && same_word(command[0], "SHUTDOWN") && reply.error() == errc::connection_lost &&
           reply.error().may_have_run();
}

// Makes each of the options exclude the others.
void exclude_each_other(const std::vector<CLI::Option*>& options) {
    for (std::size_t i = 0; i < options.size(); ++i) {
        for (std::size_t k = i + 1; k < options.size(); ++k) options[i]->excludes(options[k]);
    }
}

}  // namespace

exec::exec(CLI::App& program)
    : app_{*program.add_subcommand("exec", "Run one command and print its reply: exec [OPTIONS] CMD [ARG...]")} {
    app_.prefix_command();  // everything after CMD belongs to the command, even if it looks like an option
    app_.footer(
        "Prints the reply like valkey-cli: formatted on a terminal, raw elsewhere. Options must come before CMD. With "
        "several nodes, each reply follows the address of its node; with --json, all replies are in one object. If a "
        "node fails, the exit code is 1.\n"
        "Example: valkeyxx exec --url valkey://127.0.0.1:7000 SET user:1 ada");
    connection_.add_cluster(app_, "Time limit for the whole call, such as 250ms or 5s (default: 5s)");
    add_format_options();
    connection_.add_reads(app_);
    add_target_options();
    add_input_options();
}

void exec::add_input_options() {
    auto* last = app_.add_flag("-x", last_from_stdin_, "Read the last argument of the command from stdin");
    app_.add_option("-X", tag_from_stdin_, "Replace the argument TAG by what stdin contains")
        ->type_name("TAG")
        ->excludes(last);
}

void exec::add_format_options() {
    auto* json = app_.add_flag("--json", json_, "Print the reply as one line of JSON");
    auto* raw = app_.add_flag("--raw", raw_, "Print strings unformatted, even on a terminal");
    app_.add_flag("--no-raw", no_raw_, "Print the formatted reply, even to a file or pipe")
        ->excludes(raw)
        ->excludes(json);
    raw->excludes(json);
    app_.add_flag("--csv", csv_, "Print the reply as one line of CSV")->excludes(raw)->excludes(json);
    app_.add_option("-D", delimiter_, "Text after a raw reply (default: a line feed)")->type_name("DELIMITER");
    auto* resp2 = app_.add_flag("-2", resp2_, "Use RESP2 (the default, except with --json)");
    app_.add_flag("-3", resp3_, "Use RESP3, which has types for maps, sets and numbers")->excludes(resp2);
}

void exec::add_target_options() {
    exclude_each_other({
        app_.add_option("--node", node_, "Send the command to this node of the cluster")
            ->type_name("HOST:PORT")
            ->check(CLI::Validator{check_endpoint, "", "address"}),
        app_.add_flag("--all-primaries", all_primaries_, "Send the command to every primary"),
        app_.add_flag("--all-replicas", all_replicas_, "Send the command to every replica"),
        app_.add_flag("--all-nodes", all_nodes_, "Send the command to every primary and replica"),
        app_.add_flag("--across-slots", across_slots_,
                      "Allow MGET and MSET with keys of several slots; they are then not atomic"),
    });
}

format exec::chosen_format() const {
    if (json_) return format::json;
    if (csv_) return format::csv;
    if (raw_) return format::raw;
    return no_raw_ ? format::terminal : default_format();
}

std::optional<target> exec::chosen_target() const {
    if (all_primaries_) return on_all_primaries();
    if (all_replicas_) return on_all_replicas();
    if (all_nodes_) return on_all_nodes();
    if (!node_.empty()) return on(*parse_endpoint(node_));
    return std::nullopt;
}

int exec::run() const {
    auto line = app_.remaining();
    check_words(line);
    if (last_from_stdin_) line.push_back(all_of_stdin());
    if (!tag_from_stdin_.empty()) {
        const auto place = std::find(line.begin(), line.end(), tag_from_stdin_);
        if (place == line.end()) throw CLI::ValidationError{"-X: there is no argument " + tag_from_stdin_};
        *place = all_of_stdin();
    }
    auto settings = connection_.settings();
    if (resp2_ || !(resp3_ || json_)) settings.protocol = 2;
    if (resp3_) settings.protocol = 3;
    // Such a command ends the connection. If it were repeated, a server that was restarted would end again.
    if (may_end_a_node(line[0])) settings.repeat = repeat_policy::at_most_once;

    const std::vector<std::string_view> command(line.begin(), line.end());
    const auto to = chosen_target();
    const time_limit limit{settings.command_timeout};
    if (to && to->many()) {
        return any_client{std::move(settings), limit}.with(
            [&](client& nodes) { return run_each(nodes, command, *to); });
    }
    if (to || across_slots_ || !concerns_one_node(command)) {
        return any_client{std::move(settings), limit}.with([&](client& nodes) { return run_one(nodes, command, to); });
    }
    return run_at_named_node(std::move(settings), command, limit);
}

// If the URL names a node of a cluster, commands about a single node go to that one.
int exec::run_at_named_node(config settings, words command, const time_limit& limit) const {
    const auto route = encoded_command{command}.facts().route;
    const bool needs_node = may_end_a_node(command[0]) || route == key_route::named_node;
    // With a target, since the default node is replaced if it is not ready: SAVE would then run on another node.
    const bool stays = needs_node || (route == key_route::any && !runs_on_several_nodes(command));
    const auto who = std::make_shared<answer_watch>();
    const auto own = settings;
    settings.watcher = both(settings.watcher, who);
    any_client all{std::move(settings), limit};
    return all.with([&](client& nodes) {
        auto* const several = all.of_cluster();
        std::optional<endpoint> named;
        std::optional<target> to;
        std::optional<client> outside;  // of a named node that `nodes` cannot reach
        if (several != nullptr) {
            const auto found = find_named_node(*several, own, *who, limit);
            named = found.address;
            if (named && stays) to = on(*named);
            if (named) several->set_default_node(*named);
            if (found.is_outside && (route == key_route::any || route == key_route::named_node)) {
                named = own.seeds.front();
                outside.emplace(client_of_one(own));
            }
        }
        if (needs_node && !to && !outside && (several != nullptr || !own.service.empty())) {
            throw CLI::ValidationError{std::string{command[0]} + " needs a node: use --node HOST:PORT"};
        }
        const int exit_code = run_one(outside ? *outside : nodes, command, to, limit.left());
        const auto answered = to || outside ? named : who->node();
        const std::size_t known = several == nullptr ? 0U : several->nodes().size() + (outside ? 1U : 0U);
        if (known > 1 && answered && tells_of_a_node(command[0])) {
            complain(std::string{command[0]} + " was answered by " + answered->text());
        }
        return exit_code;
    });
}

int exec::run_one(client& nodes, words command, const std::optional<target>& to,
                  std::optional<std::chrono::milliseconds> within) const {
    auto c = raw(command);
    if (across_slots_) c = across_slots(std::move(c));
    if (within) c = std::move(c).within(*within);
    const auto reply = to ? nodes.try_execute(c, *to) : nodes.try_execute(c);
    if (has_shut_down(command, reply)) return 0;
    write_result(shown(reply.value(), command, chosen_format(), delimiter_));
    return 0;
}

int exec::run_each(client& nodes, words command, const target& to) const {
    auto replies = nodes.execute_each(raw(command), to);
    std::erase_if(replies, [command](const auto& of_node) { return has_shut_down(command, of_node.reply); });
    std::sort(replies.begin(), replies.end(), [](const auto& a, const auto& b) { return a.node < b.node; });
    write_result(shown(replies, command, chosen_format()));
    const auto failed = [](const auto& of_node) { return !of_node.reply; };
    if (std::none_of(replies.begin(), replies.end(), failed)) return 0;
    if (json_) return 1;  // the result includes the errors
    for (const auto& [_, reply] : replies) {
        if (!reply) complain(reply.error().message());
    }
    return 1;
}

}  // namespace valkeyxx::cli
