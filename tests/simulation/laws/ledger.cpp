#include "laws/ledger.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <utility>

#include "servers/cluster_words.hpp"
#include "servers/server_commands.hpp"

namespace valkeyxx::simulation::laws {
namespace {

std::string options_text(const call_options& o) {
    std::string text;
    if (o.within) text += " within " + std::to_string(o.within->count()) + " ms";
    if (o.read) text += " read " + std::to_string(static_cast<int>(*o.read));
    if (o.at_most_stale) text += " at_most_stale " + std::to_string(o.at_most_stale->count()) + " ms";
    if (o.confirmed_by != 0) text += " confirmed_by " + std::to_string(o.confirmed_by);
    if (o.unconfirmed) text += " confirmed_by 0";
    if (o.apart) text += " apart";
    if (o.exactly_once) text += " exactly_once";
    if (o.repeatable) text += " repeatable";
    if (o.no_retry) text += " retry nothing";
    if (o.target != aim::none) text += " target " + std::to_string(static_cast<int>(o.target));
    return text;
}

bool is_known_by_key(verb what, std::string_view command) {
    return (what == verb::cached_read && command == "GET") ||
           (what == verb::pop && (command == "BLPOP" || command == "LMPOP")) ||
           (what == verb::move && command.ends_with("LMOVE"));
}

// An element may have left its list, so the stream is asked, too.
bool has_earlier_run(const node& n, const call_record& write) {
    if (write.runs() == 0) return false;
    const std::string& data = n.read(write.key);
    return data.find(write.token()) != data.rfind(write.token()) ||
           std::ranges::any_of(write.seen, [&n](const sighting& at) {
               if (!at.ran || !at.changed) return false;
               const auto has = [&at](stream_place p) {
                   return p.id == at.changed->id && p.offset >= at.changed->offset;
               };
               return has(n.stream.now) || has(n.stream.promoted_at) || has(n.stream.restarted_at);
           });
}

template <class Condition>
node_set nodes_where(const cluster& nodes, Condition holds) {
    node_set found = 0;
    for (int i = 0; std::cmp_less(i, nodes.size()); ++i) {
        if (holds(nodes.at(i))) found |= set_of(i);
    }
    return found;
}

node_set shard_with(const world& w, std::size_t key) {
    const int primary = w.nodes.owner(w.keys.chunk_with(key));
    return nodes_where(w.nodes,
                       [&](const node& n) { return primary == nobody || n.shard == w.nodes.at(primary).shard; });
}

int followers_of(const cluster& nodes, int primary) {
    return std::popcount(nodes_where(nodes, [primary](const node& n) { return n.primary == primary && !n.left_out; }));
}

node_set named_in_redirect(const call& c, std::string_view refusal) {
    if (!refusal.starts_with("MOVED ") && !refusal.starts_with("ASK ")) return 0;
    const std::string_view address = refusal.substr(refusal.rfind(' ') + 1);
    return nodes_where(c.w.nodes, [&](const node& n) { return words::address_of(c.w, c.n, n.index()) == address; });
}

node_set subscribers_of(const cluster& nodes, const call_record& message) {
    const auto kind = message.what == verb::shard_publish ? to_shard_channel
                      : message.key == 1                  ? to_pattern
                                                          : to_channel;
    return nodes_where(nodes, [kind](const node& n) { return n.listeners.has_subscriber(kind); });
}

}  // namespace

bool call_record::failed_with(errc code) const noexcept {
    if (!failure) return false;
    const auto causes = failure->causes();
    return *failure == code || std::any_of(causes.begin(), causes.end(), [code](const error& e) { return e == code; });
}

std::size_t call_record::runs() const noexcept {
    return static_cast<std::size_t>(std::count_if(seen.begin(), seen.end(), [](const sighting& s) { return s.ran; }));
}

const sighting* call_record::last_run() const noexcept {
    const auto found = std::find_if(seen.rbegin(), seen.rend(), [](const sighting& s) { return s.ran; });
    return found == seen.rend() ? nullptr : &*found;
}

std::optional<time_point> call_record::late_reply() const {
    if (seen.empty()) return std::nullopt;
    const auto arrived = seen.back().reply_arrived();
    return !seen.back().refusal.empty() && arrived < std::min(*done, deadline) ? std::nullopt : arrived;
}

std::vector<call_number> numbers_in(std::string_view text) {
    std::vector<call_number> all;
    for (auto at = text.find('@'); at != std::string_view::npos; at = text.find('@', at + 1)) {
        call_number n = 0;
        std::from_chars(text.data() + at + 1, text.data() + text.size(), n);
        all.push_back(n);
    }
    return all;
}

std::string in_ms(time_point t) {
    if (t == time_point::max()) return "never";
    return std::to_string((t - scheduler::start) / std::chrono::milliseconds{1}) + " ms";
}

ledger::ledger(world& w, timeline& history) : world_{w}, history_{history} {
    listen_to(w);
    if (w.neighbour != nullptr) listen_to(*w.neighbour);
}

void ledger::listen_to(world& deployment) {
    deployment.on_run = [this](const call& c) { note_run(c); };
    deployment.on_answer = [this](const call& c, std::string_view reply) { answered(c, reply); };
}

call_record& ledger::add(call_record r) {
    r.number = static_cast<call_number>(records_.size() + 1);
    if (r.batch == 0) r.batch = r.number;
    r.started = scheduler::now();
    r.primary = world_.nodes.owner(world_.keys.chunk_with(r.key));
    r.followers = followers_of(world_.nodes, r.primary);
    r.shard = shard_with(world_, r.key);
    if (r.what == verb::cached_read || r.blocks()) without_number_.push_back(r.number);
    records_.push_back(std::move(r));
    return records_.back();
}

void ledger::finish(call_record& r, std::optional<error> failure) {
    if (r.done) world_.judgement.fail("a command was completed twice: " + describe(r));
    r.done = scheduler::now();
    r.last_started = static_cast<call_number>(records_.size());
    const call_record& sent = r.what == verb::exec && r.about != 0 ? of(r.about) : r;  // EXEC carries no number
    if (const sighting* const run = sent.last_run(); run != nullptr && !run->foreign)
        r.followers = std::min(r.followers, followers_of(world_.nodes, run->by->index()));
    if (const int owner = world_.nodes.owner(world_.keys.chunk_with(r.key));
        owner != nobody && sent.last_run() == nullptr)
        r.followers = std::min(r.followers, followers_of(world_.nodes, owner));  // It may have followed its slot.
    r.shard |= shard_with(world_, r.key);
    r.failure = std::move(failure);
    if (r.writes() || r.about != 0) r.replicas_with_it = replicas_with(r.about != 0 ? of(r.about) : r);
    std::erase(without_number_, r.number);
    world_.net.observed().add(fingerprint::event::reply, r.number, r.failure ? r.failure->message() : r.reply);
    if (r.by != party::other_client) world_.log([&] { return "done: " + describe(r); });
}

int ledger::replicas_with(const call_record& write) const {
    int most = 0;
    for (const sighting& s : write.seen) {
        if (!s.changed || !s.refusal.empty()) continue;
        const cluster& nodes = s.foreign ? world_.neighbour->nodes : world_.nodes;
        int count = 0;
        for (std::size_t i = 0; i < nodes.size(); ++i) {
            const node& other = nodes.at(static_cast<int>(i));
            if (&other != s.by && other.has_reached(*s.changed)) ++count;
        }
        most = std::max(most, count);
    }
    // A write that has moved with its slot is not in the stream of its new shard, but in the data.
    const int owner = world_.nodes.owner(world_.keys.chunk_with(write.key));
    const sighting* const run = write.last_run();
    if (owner == nobody || run == nullptr || run->by->index() == owner) return most;
    const auto has_it = [&](const node& n) {
        return n.primary == owner && n.linked && n.read(write.key).find(write.token()) != std::string::npos;
    };
    return std::max(most, std::popcount(nodes_where(world_.nodes, has_it)));
}

void ledger::add_calls_in(const call& c, std::vector<call_number>& to) const {
    const auto add = [&](call_number n) {
        if (knows(n) && std::find(to.begin(), to.end(), n) == to.end()) to.push_back(n);
    };
    if (c.word(0) == "COMMAND") return;  // a question about the command
    if (c.s.was_blocked && c.word(0).starts_with("BL")) {
        for (const call_number n : blocked_.at(c.s.connection)) add(n);
        return;
    }
    for (const std::string_view word : c.words) {
        std::int64_t range_end = 0;
        std::from_chars(word.data(), word.data() + std::min<std::size_t>(word.size(), 10), range_end);
        if (word.size() == 9 && range_end > range_base) add(static_cast<call_number>(range_end - range_base));
        if (const auto mark = word.substr(0, 16).find('@'); mark != std::string_view::npos) {
            add(numbers_in(word.substr(mark, 12)).front());
        }
    }
    if (c.s.given_up) return;  // it may be that of an earlier call
    for (const call_number n : without_number_) {
        if (is_known_by_key(of(n).what, c.word(0)) &&
            c.word(c.word(0) == "LMPOP" ? 2 : 1) == world_.keys.keys()[of(n).key].name)
            add(n);
    }
}

void ledger::note_run(const call& c) {
    std::vector<call_number> numbers;
    add_calls_in(c, numbers);
    ++turns_;
    for (const call_number n : numbers) running_.emplace(n, turns_);
}

void ledger::answered(const call& c, std::string_view reply) {
    ++turns_;
    const auto ran = std::exchange(running_, {});
    std::vector<call_number> all;
    all.reserve(ran.size());
    for (const auto& [n, turn] : ran) all.push_back(n);
    add_calls_in(c, all);
    if (c.s.blocked) blocked_[c.s.connection] = all;
    if (reply.empty()) return;
    if (reply.size() > world_.settings.client.max_reply_bytes) history_.note_oversized_reply(*c.s.connection);
    for (const call_number n : all) {
        call_record& r = records_[n - 1];
        sighting s;
        s.when = scheduler::now();
        s.ran = ran.contains(n);
        s.turn = s.ran ? ran.at(n) : turns_;
        s.is_late = c.s.given_up;
        s.by = &c.n;
        s.foreign = c.w.deployment != 0;
        s.as_primary = c.n.is_primary();
        s.has_key = !s.foreign && c.w.nodes.has_or_imports(c.n, c.w.keys.chunk_with(r.key));
        s.recorded = c.recorded;
        s.has_data_of_other_shard = !s.as_primary && c.n.has_data_of_other_shard;
        s.in_service = !s.foreign && (r.is_keyless() ? c.w.nodes.primary_of_shard(static_cast<std::size_t>(c.n.shard))
                                                     : c.w.nodes.owner(c.w.keys.chunk_with(r.key))) == c.n.index();
        if (c.s.connection != nullptr) {
            s.on = c.s.connection->shared_from_this();
            s.replied = s.on->replied() + c.out.size();
        }
        if (reply.starts_with('-')) s.refusal = reply.substr(1, reply.size() - 3);
        if (!s.foreign) s.sent_to = named_in_redirect(c, s.refusal);
        s.ambiguous = r.what == verb::cached_read && all.size() > 1;
        s.doubled = s.ran && r.writes() && has_earlier_run(c.n, r);
        if (r.publishes()) s.subscribed_at = subscribers_of(world_.nodes, r);
        s.is_subscribed_at_neighbour =
            r.publishes() && world_.neighbour != nullptr && subscribers_of(world_.neighbour->nodes, r) != 0;
        // A request with a record writes that again if it finds it.
        if (r.writes() && (s.ran || (c.recorded && reply.starts_with("*2\r\n:1\r\n")))) s.changed = c.n.stream.now;
        r.seen.push_back(std::move(s));
    }
}

std::string ledger::describe(const call_record& r) const {
    static constexpr std::array verbs{"GETRANGE", "cached GET", "MGET",     "SET",  "APPEND", "SREM",  "RPUSH", "BLPOP",
                                      "BLMOVE",   "PUBLISH",    "SPUBLISH", "ECHO", "PING",   "WATCH", "MULTI", "EXEC"};
    static constexpr std::array ways{"", " in pipeline @", " in transaction @", " in session @",
                                     " queued in session @"};
    std::string text = "@" + std::to_string(r.number) + " " +
                       (r.module_command != nullptr ? r.module_command : verbs[static_cast<std::size_t>(r.what)]) +
                       " " + world_.keys.keys()[r.key].name + options_text(r.options) +
                       ways[static_cast<std::size_t>(r.how)];
    if (r.how != way::alone) text += std::to_string(r.batch);
    if (r.by != party::old_client) text += r.by == party::new_client ? " of the new client" : " of another client";
    text += ", from " + in_ms(r.started) + ", deadline " + in_ms(r.deadline);
    if (!r.done) return text;
    static constexpr std::array executions{"no", "unknown", "yes"};
    text += ", ended at " + in_ms(*r.done) + " with ";
    text += r.failure ? r.failure->message() +
                            " [executed: " + executions[static_cast<std::size_t>(r.failure->executed())] + "]"
                      : "'" + r.reply.substr(0, 40) + "'";
    return text + ", answered " + std::to_string(r.seen.size()) + " times, run " + std::to_string(r.runs()) + " times";
}

}  // namespace valkeyxx::simulation::laws
