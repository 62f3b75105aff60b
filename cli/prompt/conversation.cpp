#include "cli/prompt/conversation.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/print.hpp>

#include "cli/connection/node_choice.hpp"
#include "cli/connection/roster.hpp"
#include "cli/observation/observation.hpp"
#include "cli/prompt/listening.hpp"
#include "cli/prompt/made_reply.hpp"
#include "cli/prompt/setting_commands.hpp"

namespace valkeyxx::cli::prompt {

namespace {

// These are not sent as they were typed.
void require_no_arguments(word_span words) {
    if (words.size() > 1 && same_word(words[0], "EXEC")) {  // newer servers take conditions
        throw std::invalid_argument{
            "EXEC with arguments is not offered, and nothing has run: end the transaction with DISCARD, and use "
            "valkey-cli for it"};
    }
    if (words.size() > 1 && is_any_of(words[0], {"MULTI", "DISCARD", "UNWATCH", "RESET", "MONITOR", "QUIT"})) {
        throw std::invalid_argument{std::string{words[0]} + " takes no arguments"};
    }
}

void require_offered(word_span words) {
    if (is_any_of(words[0], {"doctor", "top", "topology", "valkeyxx"})) {
        throw std::invalid_argument{std::string{words[0]} +
                                    " is no command of the server: run valkeyxx and its subcommands in the shell"};
    }
    const encoded_command request{words};
    const handling how = request.facts().how;
    if ((how != handling::binds && how != handling::breaks) || same_word(words[0], "HELLO") ||
        waits_for_replicas(words[0]))
        return;
    const std::string name = request.name();
    if (is_any_of(name, {"EXEC", "DISCARD"})) throw std::invalid_argument{"ERR " + name + " without MULTI"};
    if (name.ends_with("UNSUBSCRIBE")) throw std::invalid_argument{"there is no subscription: Ctrl-C ends all of them"};
    if (name == "ASKING") throw std::invalid_argument{"ASKING is not needed: commands follow redirects"};
    throw std::invalid_argument{name + " is not offered, since commands use several connections: use valkey-cli"};
}

endpoint address_to_connect(word_span words) {
    std::string text{words.back()};
    if (words.size() == 3) {
        const std::string host{words[1]};
        text = (!host.contains(':') || host.starts_with('[') ? host : "[" + host + "]") + ":" + text;
    }
    const auto address = parse_endpoint(text);
    if (words.size() < 2 || words.size() > 3 || !address)
        throw std::invalid_argument{"wrong arguments: use CONNECT host port"};
    return *address;
}

config at_address(config settings, const endpoint& address) {
    settings.reads = read_from::primary;  // it may be a single server
    settings.seeds = {address};
    settings.cluster = false;
    settings.service.clear();
    settings.replicas.clear();
    return settings;
}

}  // namespace

conversation::conversation(config settings, run_choices choices)
    : settings_{std::move(settings)}, at_start_{settings_}, choices_{std::move(choices)} {
    choices_.kept = kept_.get();
    settings_.watcher = at_start_.watcher = both(settings_.watcher, kept_->watcher());
}

command_outcome conversation::run(word_span words) {
    outcome_ = {.stops_input = is_any_of(words[0], {"SELECT", "CONNECT", "MULTI", "AUTH", "HELLO"})};
    try {
        dispatch(words);
    } catch (const exception& failure) {
        outcome_.why = failure.error();
    } catch (const refused_command& refusal) {
        outcome_.why = error{errc::invalid_argument, refusal.what()};
        outcome_.stops_input = true;
    } catch (const std::invalid_argument& wrong) {
        outcome_.why = error{errc::invalid_argument, wrong.what()};
    }
    if (outcome_.why) {
        outcome_.has_failed = true;
        if (is_in_transaction() || (same_word(words[0], "WATCH") && words.size() > 1)) transaction_->spoil();
        const auto node = parse_endpoint(outcome_.why->node());
        if (node && is_error_reply(*outcome_.why)) outcome_.node = *node;
    }
    if (!servers_ || !servers_->has_several_nodes()) outcome_.node.reset();
    // Only a closed connection makes the server give up a command that waits.
    if (this_thread_cancelled()) disconnect();
    return outcome_;
}

void conversation::dispatch(word_span words) {
    require_no_arguments(words);
    const std::string_view name = words[0];
    if (same_word(name, "RESET")) {
        end_transaction();
        kept_->drop();
        disconnect();
        settings_ = at_start_;
        print(status_reply("RESET"), words);
    } else if (same_word(name, is_in_transaction() ? "DISCARD" : "UNWATCH")) {
        end_transaction()->unwatch();
        print(status_reply("OK"), words);
    } else if (is_in_transaction()) {
        run_in_transaction(words);
    } else if (same_word(name, "MULTI")) {
        transaction_->open();
        print(status_reply("OK"), words);
    } else if (same_word(name, "WATCH")) {
        if (words.size() < 2) throw std::invalid_argument{"WATCH needs at least one key"};
        print(transaction_->watch(servers(), words), words);
    } else if (is_any_of(name, {"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "MONITOR"})) {
        listen(words);
    } else if (same_word(name, "CONNECT")) {
        change_server(words);
    } else if (changes_settings(words)) {
        change_settings(words);
    } else {
        run_ordinary(words);
    }
}

void conversation::run_ordinary(word_span words) {
    require_offered(words);
    command_runner& runner = servers()->runner();
    outcome_.has_failed = runner.run(words) != 0;
    outcome_.node = runner.answered_by();
}

void conversation::run_in_transaction(word_span words) {
    if (same_word(words[0], "EXEC")) {
        execute_transaction(words);
        return;
    }
    if (same_word(words[0], "MULTI")) throw std::invalid_argument{"ERR MULTI calls can not be nested"};
    transaction_->queue(*servers(), words);
    print(status_reply("QUEUED"), words);
}

void conversation::execute_transaction(word_span words) {
    const auto ended = end_transaction();
    outcome_.stops_input = ended->last_database().has_value();
    server_access& used = ended->watching() ? *ended->watching() : *servers();
    const value reply = ended->execute(used);
    const reply_view replies = reply;
    if (!replies.empty()) outcome_.node = used.last_node();
    outcome_.has_failed = std::any_of(replies.begin(), replies.end(), [](reply_view one) { return one.is_error(); });
    if (replies.is_null())
        outcome_.why = error{errc::transaction_conflict, "EXEC has run nothing: a watched key has changed"};
    if (const auto database = ended->last_database(); database && !replies.is_null()) {
        settings_.database = *database;
        disconnect();
    }
    print(reply, words);
}

void conversation::listen(word_span words) {
    if (same_word(words[0], "MONITOR")) {
        if (servers()->has_several_nodes()) {
            tell_unreached(servers_->routed(), servers_->runner().servers().settings(),
                           choices_.to.value_or(on_all_nodes()), "MONITOR", time_limit{settings_.command_timeout});
        }
        print_monitored(servers()->routed(), choices_);
    } else {
        print_messages(servers()->routed(), words, choices_);
    }
}

// A server must accept the command before it becomes part of the handshake, which a client tries again and again.
void conversation::change_settings(word_span words) {
    require_no_watch(words);
    config changed = changed_settings(settings_, words);
    config for_trial = settings_;
    for_trial.username = changed.username;
    for_trial.password = changed.password;
    for_trial.credentials = changed.credentials;
    if (changed.database != settings_.database) for_trial.database = 0;
    server_access trial{for_trial, choices_, servers_ ? servers_->cluster_nodes() : known_nodes_};
    const value reply = trial.named().new_session().execute(raw(words));
    if (!trial.has_several_nodes()) changed.reads = settings_.reads;  // a single server accepts READONLY, too

    config reachable = changed;
    reachable.seeds = trial.runner().servers().settings().seeds;
    auto next = std::make_shared<server_access>(std::move(reachable), choices_, std::vector<endpoint>{});
    if (!is_any_of(words[0], {"READONLY", "READWRITE"})) kept_->apply(raw(words));
    disconnect();
    use(std::move(next));
    settings_ = std::move(changed);
    print(reply, words);
}

void conversation::change_server(word_span words) {
    require_no_watch(words);
    const endpoint address = address_to_connect(words);
    const auto reply = node_link{settings_, address}.run(raw("PING"));
    // After any reply of the server, the user can go on there, for example with AUTH.
    if (!reply && reply.error() != errc::server_error) throw exception{reply.error()};
    kept_->drop();
    disconnect();
    known_nodes_.clear();
    settings_ = at_address(settings_, address);
    at_start_ = at_address(at_start_, address);
    choices_.named = address;
    if (choices_.to && !choices_.to->many()) choices_.to = on(address);
    print(status_reply("OK"), words);
}

void conversation::require_no_watch(word_span words) const {
    if (transaction_->watching())
        throw std::invalid_argument{std::string{words[0]} + " would end WATCH: run UNWATCH first"};
}

std::unique_ptr<typed_transaction> conversation::end_transaction() {
    return std::exchange(transaction_, std::make_unique<typed_transaction>());
}

void conversation::skip_line() {
    if (is_in_transaction()) transaction_->spoil();
}

const std::shared_ptr<server_access>& conversation::servers() {
    if (!servers_) use(std::make_shared<server_access>(settings_, choices_, known_nodes_));
    return servers_;
}

void conversation::use(std::shared_ptr<server_access> servers) {
    servers_ = std::move(servers);
    const config& used = servers_->runner().servers().settings();
    const bool has_node = choices_.to && !choices_.to->many();
    kept_->adopt(servers_, has_node ? settings_for_node(used, choices_.to->nodes().at(0)) : used);
}

void conversation::disconnect() {
    if (!servers_) return;
    if (servers_->runner().kept() == nullptr) kept_->note_write(nullptr);  // any of its commands may have been one
    if (auto nodes = servers_->cluster_nodes(); !nodes.empty()) known_nodes_ = std::move(nodes);
    servers_.reset();
}

std::string conversation::label() const {
    const config& used = servers_ ? servers_->runner().servers().settings() : settings_;
    std::string text = used.seeds.size() == 1 ? used.seeds.front().text() : "cluster";
    if (!used.service.empty()) text = used.service;
    if (choices_.to) text = choices_.to->many() ? text + "(all)" : choices_.to->nodes().at(0).text();
    if (used.database != 0) text += "[" + std::to_string(used.database) + "]";
    return to_line(text) + (is_in_transaction() ? "(TX)> " : "> ");
}

void conversation::print(const value& reply, word_span words) const {
    write_result(shown(reply, words, choices_.how, choices_.delimiter));
}

}  // namespace valkeyxx::cli::prompt
