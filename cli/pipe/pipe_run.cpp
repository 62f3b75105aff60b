#include "cli/pipe/pipe_run.hpp"

#include <algorithm>
#include <new>
#include <set>
#include <stdexcept>
#include <utility>

#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/session.hpp>
#include <valkeyxx/transaction.hpp>

#include "cli/connection/connect.hpp"
#include "cli/connection/node_choice.hpp"
#include "cli/connection/node_link.hpp"
#include "cli/connection/roster.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/known_command.hpp"
#include "cli/topology/reported_address.hpp"

namespace valkeyxx::cli {

namespace {

constexpr int nowhere = -1;

error refused(std::string why) {
    return error{errc::invalid_argument, std::move(why)};
}

std::string command_in_line(std::string_view name, std::uint64_t line) {
    return "the " + std::string{name} + " in line " + std::to_string(line);
}

// Empty if it has none.
std::string flaw_of_arguments(const command_feed::held& one) {
    if (one.has_known_arguments) return "";
    return command_in_line(name_of(one.role), one.at.begin.line) +
           (one.role == command_role::select ? " must have the number of a database, and nothing else"
                                             : " has arguments, which pipe cannot pass on; use valkey-cli for it");
}

// Why a transaction must not run if this command is between its MULTI and its EXEC; empty if it may.
std::string flaw_of_queued(const command_feed::held& one) {
    if (one.role == command_role::select || one.role == command_role::discard) return flaw_of_arguments(one);
    if (one.role == command_role::plain && one.to_send->encoded().facts().how != handling::binds) return "";
    const std::string name = one.to_send ? one.to_send->encoded().name() : std::string{name_of(one.role)};
    return command_in_line(name, one.at.begin.line) + " cannot be part of a transaction";
}

error not_run(const std::string& flaw) {
    return refused("the transaction has not run: " + flaw);
}

}  // namespace

void pipe_run::run() {
    feed_.place_by([this](std::span<const std::string_view> words) { return choose_place(words); });
    try {
        for (;;) {
            stream();
            auto one = feed_.take_held();
            const bool was_held = one.has_value();
            if (was_held) take_turn(*std::move(one));
            feed_.settle();
            if (!was_held && !feed_.wait()) return;
        }
    } catch (const std::bad_alloc&) {
        const auto last = feed_.last();
        throw std::runtime_error("there is not enough memory for the command in line " +
                                 std::to_string(last.begin.line) + " of " + feed_.input().name() + ", which has " +
                                 std::to_string(last.end - last.begin.byte) + " bytes");
    }
}

bool pipe_run::tell_of_other_nodes() {
    std::ranges::for_each(notes_, complain);
    const time_limit limit{to_.settings().command_timeout};
    const auto also = to_.scope().named_is_listed ? std::nullopt : to_.scope().named;
    if (widest_ && tell_unreached(to_.selected(), to_.settings(), *widest_, for_widest_, limit, also)) return false;
    return !has_left_out_;
}

placement pipe_run::choose_place(std::span<const std::string_view> words) {
    auto placed = place_of(words, to_.scope(), in_transaction_);
    if (placed.where == place::named_unless_keys) {
        const time_limit limit{to_.settings().command_timeout};
        placed.where = has_keys(words, to_.home().server(), limit) ? place::usual : place::named;
    }
    if (placed.where == place::refused) return placed;
    const bool may_load_code = to_.settings().cluster && may_be_copied_to_replicas(words[0]);
    const auto group = may_load_code && placed.where != place::group ? implied_nodes(words) : std::nullopt;
    if (group && (!widest_ || group->to() == target::where::all_nodes)) {
        widest_ = group;
        for_widest_ = encoded_command{words}.name();
    }
    if (auto note = note_on_replicas(words, to_.settings()); !note.empty()) notes_.insert(std::move(note));
    return placed;
}

// Runs commands that need nothing but their order.
void pipe_run::stream() {
    if (missing_since_) {
        while (feed_.next()) report_.add(feed_.take_first(), *missing_database());
        return;
    }
    const auto tell = [this](std::size_t, const result<void>& outcome) { report_.add(feed_.take_first(), outcome); };
    execute_stream(to_.selected(), [this] { return next(); }, tell, {.chunk = chunk_});
}

std::optional<command<void>> pipe_run::next() {
    auto one = feed_.next();
    if (!one || accepts(*one)) return one;
    feed_.take_first();
    return std::nullopt;
}

// Without this check, text, tables or parts of other files would be run as commands, since some of their words are
// commands. Stops the run if the input does not begin with a command of the server.
bool pipe_run::accepts(const command<void>& last) {
    if (std::exchange(trusts_, true) || begins_with_a_command(last)) return true;
    const auto first = feed_.last();
    feed_.stop(first.begin, no_command_sentence(feed_.input().name(), first.begin.line, last.encoded().name()));
    return false;
}

bool pipe_run::begins_with_a_command(const command<void>& first) {
    if (first.encoded().facts().route != key_route::unlisted) return true;
    return ask_arity(to_.selected(), first.encoded().name()).has_value();
}

void pipe_run::take_turn(command_feed::held one) {
    if (one.to_send && !accepts(*one.to_send)) return;
    trusts_ = true;
    switch (one.role) {
        case command_role::plain:
            if (missing_since_) return report_.add(one.at, *missing_database());
            return report_.add(one.at, run_alone(*one.to_send, one.where));
        case command_role::select:
            return select(one);
        case command_role::multi:
            in_transaction_ = true;
            read_transaction(one);
            in_transaction_ = false;
            return;
        case command_role::exec:
            return report_.add(one.at, refused("EXEC without MULTI"));
        case command_role::discard:
            return report_.add(one.at, refused("DISCARD without MULTI"));
        case command_role::watch:
            watched_since_ = one.at.begin.line;
            return report_.add(one.at, refused("WATCH is not offered by pipe: give the lines to the prompt"));
        case command_role::unwatch:
            if (one.has_known_arguments) watched_since_.reset();
            return report_.add(one.at, refused("UNWATCH is not offered by pipe: give the lines to the prompt"));
    }
}

result<void> pipe_run::run_alone(const command<void>& c, place where) {
    if (where == place::group) return run_at_each(c, *to_.scope().group);
    if (where != place::named) {
        auto done = to_.selected().try_execute(c);
        if (!done || where == place::usual) return done;
    }
    const auto reply = to_.home().run(c.as<value>());
    return reply ? result<void>{} : reply.error();
}

result<void> pipe_run::run_at_each(const command<void>& c, const target& group) try {
    const roster expected{to_.selected(), to_.settings(), group, time_limit{to_.settings().command_timeout}};
    deliveries made;
    result<void> first_failure;
    for (const auto& [node, reply] : to_.selected().execute_each(c, expected.checked_target())) {
        note_delivery(made, node, reply ? nullptr : &reply.error());
        if (first_failure) first_failure = reply;
    }
    if (const reach found = expected.compare(c.encoded().name(), made); !found.is_complete()) {
        notes_.insert(found.sentences.begin(), found.sentences.end());
        has_left_out_ = true;
    }
    return first_failure;
} catch (const exception& failure) {
    return failure.error();
}

// If SELECT fails, the commands after it must not run in another database.
void pipe_run::select(const command_feed::held& one) {
    const auto done = one.database ? to_.select(*one.database) : refused("SELECT: not the number of a database");
    missing_since_ = done ? std::nullopt : std::optional{one.at.begin.line};
    report_.add(one.at, done);
}

std::optional<error> pipe_run::missing_database() const {
    if (!missing_since_) return std::nullopt;
    return refused("not sent, because the SELECT in line " + std::to_string(*missing_since_) + " failed");
}

error pipe_run::no_database() const {
    return missing_database().value_or(refused("SELECT: not the number of a database"));
}

// Also after a MULTI with a flaw, the commands up to EXEC belong together: they must not run one by one.
void pipe_run::read_transaction(const command_feed::held& multi) {
    open_transaction open{
        .multi = multi.at, .database = missing_since_ ? nowhere : to_.number(), .flaw = flaw_of_arguments(multi)};
    for (;;) {
        if (auto c = feed_.next()) {
            enqueue(open, {.at = feed_.take_unsent(), .role = command_role::plain, .to_send = std::move(c)});
        } else if (auto one = feed_.take_held()) {
            if (one->role == command_role::exec) return end_transaction(std::move(open), *one);
            // As on a server, a DISCARD that is refused leaves the transaction open.
            if (one->role == command_role::discard && one->has_known_arguments)
                return discard_transaction(open, one->at);
            enqueue(open, *std::move(one));
        } else if (!feed_.wait()) {
            if (feed_.interrupted()) return feed_.stop(multi.at.begin, "");
            return feed_.stop(multi.at.begin, feed_.input().name() + ": line " + std::to_string(multi.at.begin.line) +
                                                  ": the transaction that starts here has no EXEC" +
                                                  (open.flaw.empty() ? "" : ", and " + open.flaw));
        }
    }
}

void pipe_run::enqueue(open_transaction& to, command_feed::held one) {
    if (to.flaw.empty()) to.flaw = flaw_of_queued(one);
    if (one.role == command_role::select) to.database = one.database.value_or(nowhere);
    to.all.push_back({one.at, std::move(one.to_send), to.database, one.where == place::named});
}

void pipe_run::discard_transaction(const open_transaction& open, const command_feed::given& discard) {
    watched_since_.reset();
    report_.add(open.multi, open.flaw.empty() ? result<void>{} : result<void>{not_run(open.flaw)});
    for (const auto& each : open.all) report_.add(each.at, {});
    report_.add(discard, {});
}

void pipe_run::end_transaction(open_transaction open, const command_feed::held& exec) {
    if (open.flaw.empty()) open.flaw = flaw_of_arguments(exec);
    if (const auto watch = std::exchange(watched_since_, std::nullopt); watch && open.flaw.empty())
        open.flaw = "it depends on " + command_in_line("WATCH", *watch) + ", which was refused";
    const std::vector<queued>& all = open.all;
    std::vector<result<void>> outcomes;
    const auto done = open.flaw.empty() ? run_together(all, outcomes) : result<void>{not_run(open.flaw)};
    report_.add(open.multi, done);
    for (std::size_t i = 0; i < all.size(); ++i) report_.add(all[i].at, done ? outcomes[i] : result<void>{});
    // The commands after the transaction are for the database that it selected last.
    const auto selected = open.database == nowhere ? result<void>{no_database()} : to_.select(open.database);
    report_.add(exec.at, done ? selected : result<void>{});
    missing_since_ = selected ? std::nullopt : std::optional{missing_since_.value_or(open.multi.begin.line)};
}

result<void> pipe_run::run_together(const std::vector<queued>& all, std::vector<result<void>>& outcomes) {
    outcomes.assign(all.size(), {});
    const auto is_sent = [](const queued& each) { return each.to_send.has_value(); };
    const auto first = std::find_if(all.begin(), all.end(), is_sent);
    if (first == all.end()) return {};
    const auto is_lost = [&](const queued& each) { return is_sent(each) && each.database == nowhere; };
    if (std::any_of(first, all.end(), is_lost)) return no_database();
    const auto elsewhere = [&](const queued& each) { return is_sent(each) && each.database != first->database; };
    const bool stays_home = std::ranges::any_of(all, &queued::is_for_named_node);
    if (std::any_of(first, all.end(), elsewhere))
        return stays_home ? run_as_written(to_.home().server(), all) : run_in_several_databases(all);
    if (auto selected = to_.select(first->database); !selected) return selected;
    transaction t;
    try {
        for (const auto& each : all) {
            if (each.to_send) t.add(*each.to_send);
        }
    } catch (const exception& failure) {
        return failure.error();
    }
    const auto done = (stays_home ? to_.home().server() : to_.selected()).try_execute(t);
    if (!done) return done.error();
    std::size_t place = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (all[i].to_send) outcomes[i] = done->get<void>(place++);
    }
    return {};
}

// A session of a cluster client would stay at the node that answers its first SELECT, whatever the slot.
result<void> pipe_run::run_in_several_databases(const std::vector<queued>& all) {
    client& nodes = to_.selected();
    if (!to_.settings().cluster) return run_as_written(nodes, all);
    std::set<std::uint16_t> slots;
    for (const auto& each : all) {
        const auto facts = each.to_send ? each.to_send->encoded().facts() : command_facts{};
        if (facts.route == key_route::slot) slots.insert(facts.slot);
    }
    if (slots.size() > 1) return error{errc::cross_slot, "the keys of the transaction hash to different slots"};
    const auto known = nodes.topology();
    const shard_info* const shard = known->shard_of(slots.empty() ? 0 : *slots.begin());
    if (shard == nullptr) return error{errc::slot_not_served, "no node serves the slot of the transaction"};
    endpoint address = shard->primary.address;
    for (int redirects = 3;; --redirects) {
        auto done = run_as_written(node_link{to_.settings(), address}.server(), all);
        if (done) return done;
        const error why = in_words_of_server(done.error());
        const auto to = parse_endpoint(why.text().substr(why.text().rfind(' ') + 1));
        // An error without a node is an element of the reply to EXEC: the transaction has run.
        if (why.server_code() != "MOVED" || why.node().empty() || !to || redirects == 0) return why;
        address =
            reached_at({.host = to->host.empty() ? address.host : to->host, .port = to->port}, address.host, false);
    }
}

// Runs the transaction as written, on a connection of its own. If a SELECT in a transaction fails, the server runs the
// commands after it in the previous database. So each database is selected before the transaction, too.
result<void> pipe_run::run_as_written(client& server, const std::vector<queued>& all) {
    session alone = server.new_session();
    const auto choose = [&alone](int number) { return alone.try_execute(raw<void>("SELECT", std::to_string(number))); };
    std::set<int> wanted;
    for (const auto& each : all) {
        if (each.to_send) wanted.insert(each.database);
    }
    for (const int number : wanted) {
        if (auto chosen = choose(number); !chosen) return chosen;
    }
    if (auto begun = alone.try_execute(raw<void>("MULTI")); !begun) return begun;
    int database = *wanted.rbegin();
    for (const auto& each : all) {
        if (!each.to_send) continue;
        if (std::exchange(database, each.database) != each.database) {
            // If this fails, the server discards the transaction when the connection closes.
            if (auto chosen = choose(each.database); !chosen) return chosen;
        }
        if (auto taken = alone.try_execute(*each.to_send); !taken) return taken;
    }
    const auto replies = alone.try_execute(raw("EXEC"));
    if (!replies) return replies.error();
    for (const reply_view each : reply_view{*replies}) {
        if (each.is_error()) return error{errc::server_error, std::string{each.text()}};
    }
    return {};
}

}  // namespace valkeyxx::cli
