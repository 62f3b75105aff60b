#include "cli/prompt/typed_transaction.hpp"

#include <array>
#include <stdexcept>
#include <utility>
#include <vector>

#include "cli/pipe/known_command.hpp"
#include "cli/prompt/made_reply.hpp"
#include "cli/prompt/setting_commands.hpp"

namespace valkeyxx::cli::prompt {

value typed_transaction::watch(const std::shared_ptr<server_access>& servers, word_span words) {
    const auto request = raw(words);
    check_slot(*servers, request.encoded().facts());
    kept_connection* const kept = servers->runner().kept();
    if (!session_ && kept != nullptr) {
        value reply = kept->run(servers->routed(), words, request).value();
        session_ = kept->current();
        watching_ = servers;
        watched_at_ = watching_->last_node().value_or(kept->node());
        return reply;
    }
    if (!session_) {
        session_ = std::make_shared<session>(servers->routed().new_session());
        watching_ = servers;
    }
    value reply = session_->execute(request);
    if (kept == nullptr) watched_at_ = watching_->last_node();
    return reply;
}

// Any other session forgets its keys when it ends.
void typed_transaction::unwatch() {
    kept_connection* const kept = session_ ? watching_->runner().kept() : nullptr;
    if (kept != nullptr && !session_->try_execute(raw("UNWATCH"))) kept->drop();
}

void typed_transaction::queue(server_access& servers, word_span words) {
    const auto request = raw(words);
    if (same_word(words[0], "SELECT") && !servers.is_cluster()) {
        database_ = changed_settings({}, words).database;
        servers.routed().new_session().execute(request);  // if it failed in EXEC, the rest would use the old database
        typed_.push_back(request);
        return;
    }
    if (changes_settings(words)) {
        throw std::invalid_argument{request.encoded().name() +
                                    " cannot be part of a transaction here: run it before MULTI"};
    }
    check_node(servers, words);
    check_slot(servers, request.encoded().facts());
    check_arity(servers, words);
    queued_.add(request);
    typed_.push_back(request);
}

void typed_transaction::check_node(server_access& servers, word_span words) {
    const auto node = servers.runner().required_node(words);
    if (!node) return;
    if (session_ && watched_at_ != node) {
        throw std::invalid_argument{std::string{words[0]} + " is for " + node->text() +
                                    ", but WATCH has run on another node: run it by itself"};
    }
    if (!at_named_) at_named_.emplace(servers.runner().servers().settings(), *node);
}

client& typed_transaction::client_in(server_access& servers) {
    if (at_named_) return at_named_->server();
    return has_keys_ || database_ ? servers.routed() : servers.named();
}

// A server reports these two mistakes at once, too.
void typed_transaction::check_arity(server_access& servers, word_span words) {
    const std::string name{words[0]};
    if (!arities_.contains(name)) {
        client& server = has_keys_ ? servers.routed() : servers.named();
        kept_connection* const kept = servers.runner().kept();
        const std::array<std::string_view, 3> asked{"COMMAND", "INFO", name};
        arities_.emplace(name, kept != nullptr ? arity_in(kept->run(server, asked, raw("COMMAND", "INFO", name)))
                                               : ask_arity(server, name));
    }
    const auto arity = arities_.at(name);
    if (!arity) throw std::invalid_argument{"ERR unknown command '" + name + "'"};
    const auto count = std::ssize(words);
    if (*arity > 0 ? count != *arity : count + *arity < 0) {
        throw std::invalid_argument{"ERR wrong number of arguments for '" + name + "' command"};
    }
}

void typed_transaction::check_slot(server_access& servers, const command_facts& facts) {
    has_keys_ = has_keys_ || (facts.route != key_route::any && facts.route != key_route::named_node);
    if (!servers.is_cluster()) return;
    const bool has_slot = facts.route == key_route::slot;
    if (facts.route == key_route::cross_slot || (has_slot && slot_.value_or(facts.slot) != facts.slot)) {
        throw std::invalid_argument{
            "CROSSSLOT all keys of a transaction must be in one slot: give them the same hash tag, as in {user1}:name"};
    }
    if (has_slot) slot_ = facts.slot;
}

result<pipeline_result> typed_transaction::send(server_access& servers) {
    kept_connection* const kept = servers.runner().kept();
    if (!session_ && kept != nullptr) return kept->run(servers.routed(), queued_);
    auto done = session_ ? session_->try_execute(queued_) : client_in(servers).try_execute(queued_);
    if (kept != nullptr && (done || done.error().may_have_run())) kept->note_write(done ? session_.get() : nullptr);
    if (!done && done.error() != errc::transaction_conflict) unwatch();
    return done;
}

value typed_transaction::execute(server_access& servers) {
    if (is_spoiled_) {
        unwatch();
        throw std::invalid_argument{"EXECABORT Transaction discarded because of previous errors."};
    }
    if (database_) return execute_as_typed(servers);
    const auto done = send(servers);
    if (!done && done.error() == errc::transaction_conflict) return {};
    if (!done && session_ && done.error() == errc::connection_lost && !done.error().may_have_run()) {
        throw std::invalid_argument{
            "EXECABORT the connection of WATCH was lost, and nothing has run: begin again with WATCH"};
    }
    const pipeline_result& results = done.value();
    std::vector<value> replies;
    replies.reserve(results.size());
    for (std::size_t i = 0; i < results.size(); ++i) {
        replies.push_back(results.failed(i) ? scalar_reply(value_kind::error, results.failure(i).text())
                                            : value{results.reply(i)});
    }
    return array_reply(replies);
}

// The library's transactions have one database. A session never goes on after a lost connection.
value typed_transaction::execute_as_typed(server_access& servers) {
    kept_connection* const kept = servers.runner().kept();
    try {
        constexpr std::array<std::string_view, 1> multi{"MULTI"};
        if (!session_ && kept != nullptr) {
            static_cast<void>(kept->run(servers.routed(), multi, raw("MULTI")).value());
            session_ = kept->current();
        } else {
            if (!session_) session_ = std::make_shared<session>(client_in(servers).new_session());
            session_->execute(raw("MULTI"));
        }
        for (const command<value>& one : typed_) session_->execute(one);
        value reply = session_->execute(raw("EXEC"));
        if (kept != nullptr && !reply.view().is_null()) kept->note_write(session_.get());
        session_.reset();  // before its client
        return reply;
    } catch (const exception& failure) {
        if (kept != nullptr && failure.error().may_have_run()) kept->note_write(nullptr);
        if (kept != nullptr) kept->drop();  // it may still be within MULTI
        session_.reset();
        throw;
    }
}

}  // namespace valkeyxx::cli::prompt
