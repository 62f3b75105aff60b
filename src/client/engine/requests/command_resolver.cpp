#include "client/engine/requests/command_resolver.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <new>
#include <utility>

#include "client/engine/engine.hpp"
#include "command_core/keys.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t most_entries = 1000;  // limits the memory if a program makes up names
// an unknown command is looked up again after this time: its module may have been loaded
constexpr auto forget_after = 10s;
constexpr auto ask_again_after = 1s;  // if the question has not reached a server in time

std::string upper(std::string_view word) {
    std::string text{word};
    for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    return text;
}

// If the command table contains the command, only its subcommand is unknown.
bool has_unknown_subcommand(const std::vector<std::string_view>& words) noexcept {
    return words.size() > 1 && find_command(words[0], {}) != nullptr;
}

std::string name_to_ask(const std::vector<std::string_view>& words) {
    return upper(words[0]) + (has_unknown_subcommand(words) ? '|' + upper(words[1]) : std::string{});
}

const described_command& meant_by(const described_command* known, const std::vector<std::string_view>& words) {
    const described_command* const sub = words.size() > 1 ? known->subcommand(words[1]) : nullptr;
    return sub != nullptr ? *sub : *known;
}

}  // namespace

command_resolver::command_resolver(engine& e) noexcept : engine_{e} {}
command_resolver::~command_resolver() = default;

bool command_resolver::applies_to(const request& r) const {
    routing::router& router = engine_.router();
    if (r.route.pinned != routing::no_node || !router.ready()) return false;
    if (!engine_.one_shard()) return true;
    if (engine_.layout() == detail::layout::sentinels) return false;
    // While it waits for the answer, so do all other commands. If the only server to ask is down, they must be able to
    // fail at once or to go to replicas.
    const routing::node_id primary = router.primary(0);
    if (primary != routing::no_node && !router.status(primary).is_down()) return true;
    const auto found = entries_.find(name_to_ask(routing::words_of(r.bytes())));
    return found != entries_.end() && found->second.known;
}

bool command_resolver::resolve(request& r) {
    const auto words = routing::words_of(r.bytes());
    const std::string name = name_to_ask(words);
    command_facts guess = r.facts();
    guess.route = words.size() > 1 && !has_unknown_subcommand(words) ? key_route::slot : key_route::any;
    if (!entries_.contains(name) && entries_.size() >= most_entries) {
        r.facts() = guess;
        return true;
    }
    entry& found = entries_[name];
    if (found.known) return resolve_by(meant_by(found.known.get(), words), r, words);
    if (io::clock::now() >= found.unknown_until) ask_for_description(name, whom_to_ask(guess));
    if (found.asked.empty() || io::clock::now() < found.unknown_until) {
        r.facts() = guess;
        return true;
    }
    return false;
}

// The node that will probably get the command, so that the command does not depend on any other.
routing::node_id command_resolver::whom_to_ask(const command_facts& guess) const noexcept {
    const routing::router& router = engine_.router();
    const bool has_choice = guess.route == key_route::slot && !engine_.one_shard();
    const routing::node_id node = has_choice ? router.primary(guess.slot) : routing::no_node;
    return node != routing::no_node && !router.status(node).is_down() ? node : routing::no_node;
}

void command_resolver::ask_for_description(const std::string& name, routing::node_id whom) {
    std::set<routing::node_id>& asked = entries_[name].asked;
    if (!asked.insert(whom).second) return;
    try {
        const std::array<std::string_view, 3> words{"COMMAND", "INFO", name};
        engine_.queries().ask(whom, routing::query_of(command_id::command_info, words), engine_.default_deadline(),
                              [this, name, whom](const auto& answer) { described(name, whom, answer); });
    } catch (const std::bad_alloc&) {
        asked.erase(whom);
        throw;
    }
}

bool command_resolver::resolve_by(const described_command& known, request& r,
                                  const std::vector<std::string_view>& words) {
    const listed_command& info = known.info();
    command_facts facts = r.facts();  // they contain what the caller has said about retries
    facts.info = &info;
    facts.slot = 0;
    facts.route = key_route::any;
    facts.repeatable = facts.repeatable || info.changes_nothing;
    // Modules give the flag `blocking` to ordinary commands that run in other threads. On connections of their own,
    // those of a pipeline would lose the order that they have always had without a cluster.
    if (!engine_.one_shard() || !r.has_caller()) facts.how = info.how;
    if (!known.hides_keys()) {
        std::vector<std::uint32_t> positions;
        find_keys(info, words, positions);
        for (std::uint32_t at : positions) note_key(facts, words[at]);
        r.facts() = facts;
        return true;
    }
    if (engine_.one_shard()) {  // where the keys do not decide on the node
        facts.slot = r.facts().slot;
        facts.route = key_route::cross_slot;
        r.facts() = facts;
        return true;
    }
    if (!keys_.contains(r.number())) ask_for_keys(r, known, words);
    const auto asked = keys_.find(r.number());
    if (asked == keys_.end() || !asked->second.has_answer) return false;
    facts.route = asked->second.found.route;
    facts.slot = asked->second.found.slot;
    r.facts() = facts;
    keys_.erase(asked);
    return true;
}

void command_resolver::ask_ahead(const request& r) {
    if (engine_.one_shard() || keys_.contains(r.number()) || !applies_to(r)) return;
    const auto words = routing::words_of(r.bytes());
    const auto found = entries_.find(name_to_ask(words));
    if (found == entries_.end() || !found->second.known) return;
    const described_command& known = meant_by(found->second.known.get(), words);
    if (known.hides_keys()) ask_for_keys(r, known, words);
}

void command_resolver::ask_for_keys(const request& r, const described_command& known,
                                    const std::vector<std::string_view>& words) {
    command_facts guess;
    if (words.size() > known.info().words) note_key(guess, words[known.info().words]);
    std::vector<std::string_view> all{"COMMAND", "GETKEYS"};
    all.insert(all.end(), words.begin(), words.end());
    const io::time_point deadline = engine_.default_deadline();
    const routing::node_id whom = whom_to_ask(guess);
    const bool is_elsewhere = whom == routing::no_node && guess.route == key_route::slot;
    const io::time_point until = is_elsewhere ? std::min(deadline, io::clock::now() + ask_again_after) : deadline;
    keys_.try_emplace(r.number(), keys_of_request{.found = guess, .deadline = deadline, .is_elsewhere = is_elsewhere});
    try {
        engine_.queries().ask(whom, routing::query_of(command_id::command_getkeys, all), until,
                              [this, number = r.number()](const auto& keys) { keys_found(number, keys); });
    } catch (const std::bad_alloc&) {
        keys_.erase(r.number());
        throw;
    }
}

void command_resolver::described(const std::string& name, routing::node_id by, const result<reply_view>& answer) {
    entry& e = entries_[name];
    e.asked.erase(by);
    if (e.known) return;
    const routing::query_outcome outcome = routing::outcome_of(answer);
    if (!answer && outcome != routing::query_outcome::denied && by != routing::no_node && !engine_.closed())
        return ask_for_description(name, routing::no_node);
    if (answer && answer->size() == 1) {
        std::string spaced = name;
        std::replace(spaced.begin(), spaced.end(), '|', ' ');
        e.known = described_command::read((*answer)[0], spaced);
    }
    const bool has_not_arrived = outcome == routing::query_outcome::unreachable &&
                                 (answer.error() == errc::timed_out || !answer.error().may_have_run());
    if (!e.known) e.unknown_until = io::clock::now() + (has_not_arrived ? ask_again_after : forget_after);
    const bool is_known = e.known != nullptr;
    engine_.order().release_line(retry_queue::lookup);
    if (is_known) engine_.order().look_up_waiting();
}

// The requests go on when all answers that have arrived together are there.
void command_resolver::keys_found(std::uint64_t number, const result<reply_view>& answer) {
    keys_of_request& asked = keys_.at(number);
    asked.has_answer = true;
    if (answer && answer->is_aggregate()) {
        asked.found.route = key_route::any;
        for (const reply_view key : *answer) note_key(asked.found, key.text());
    }
    // The request asks again: its own node may be back, and must not wait for a silent one.
    if (!answer && asked.is_elsewhere && answer.error() == errc::timed_out) keys_.erase(number);
    if (!scheduled() && !engine_.closed()) engine_.timers().add(*this, io::clock::now());
}

void command_resolver::on_due(io::time_point now) noexcept {
    engine_.order().release_line(retry_queue::lookup);
    // Their requests have ended, or will ask again.
    std::erase_if(keys_, [now](const auto& each) { return each.second.has_answer && each.second.deadline < now; });
}

}  // namespace valkeyxx::clients
