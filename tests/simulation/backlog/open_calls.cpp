#include "backlog/open_calls.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <set>
#include <string_view>
#include <utility>

#include "servers/server_commands.hpp"

#include <valkeyxx/script.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::simulation::backlog {

open_calls::open_calls(world& w, const backlog_plan& p, std::size_t calls) : world_{w}, plan_{p} {
    name_keys(p.keys != 0 ? p.keys : p.commands_in(calls));
    node& primary = w.nodes.at(0);
    primary.run_for_other_client({"SET", spare_key_, "0"});
    for (const std::string& name : keys_) primary.run_for_other_client({"SET", name, "0"});
    w.on_run = [this](const call& c) { note_run(c); };
}

void open_calls::name_keys(std::size_t count) {
    std::vector<std::string> names;
    for (std::size_t n = 0; names.size() < (plan_.hash_tags != 0 ? plan_.hash_tags : count); ++n) {
        const std::string name = "k" + std::to_string(n);
        if (world_.keys.chunk_of(key_slot(name)) == busy_chunk) names.push_back(name);
    }
    for (std::size_t i = 0; i < count; ++i) {
        keys_.push_back(plan_.hash_tags == 0 ? names[i] : "{" + names[i % names.size()] + "}" + std::to_string(i));
    }
    spare_key_ = "{" + names.front() + "}spare";
}

std::size_t open_calls::next_key() {
    return keys_drawn_++ % keys_.size();
}

command<value> open_calls::next_command(kind what, kind in, std::size_t key) {
    const std::size_t number = commands_.size();
    commands_.push_back({.what = what, .in = in, .key = key});
    ++open_commands_;
    if (what == kind::set) return raw("SET", keys_[key], number);
    if (what == kind::incr) return raw("INCRBY", keys_[key], number);
    if (what == kind::get) return raw("GET", keys_[key]);
    if (what == kind::script) {
        // A simulated server runs each script as an APPEND of its last argument.
        const script appends{"return redis.call('APPEND', KEYS[1], ARGV[2])"};
        return appends.call({keys_[key]}, std::to_string(number), "");
    }
    const command<value> both = raw("MGET", keys_[key], keys_[next_key()]);
    return plan_.servers.single ? both : across_slots(both);
}

void open_calls::start(laws::tested_client& client, std::size_t calls) {
    world_.log([&] { return std::to_string(calls) + " calls start"; });
    for (; calls != 0; --calls) {
        const kind what = plan_.pattern[calls_++ % plan_.pattern.size()];
        if (what == kind::pipeline) {
            start_batch<pipeline>(client, what);
        } else if (what == kind::transaction) {
            start_batch<transaction>(client, what);
        } else {
            start_one(client, what);
        }
    }
}

void open_calls::start_one(laws::tested_client& client, kind what) {
    ++script_calls_;
    const auto done = [this, number = commands_.size(), started = scheduler::now()](const result<value>& reply) {
        finish(number, started, reply ? std::nullopt : std::optional{reply.error()});
    };
    client.start(next_command(what, what, next_key()), done);
}

template <class Batch>
void open_calls::start_batch(laws::tested_client& client, kind what) {
    const std::size_t first = commands_.size();
    const std::size_t size = plan_.commands_of(what);
    const bool has_one_key = what == kind::transaction && !plan_.servers.single;
    Batch batch;
    std::set<std::uint16_t> slots;
    for (std::size_t i = 0; i < size; ++i) {
        const std::size_t key = has_one_key && i != 0 ? commands_[first].key : next_key();
        batch.add(next_command(plan_.batch[i], what, key));
        slots.insert(key_slot(keys_[key]));
    }
    script_calls_ += plan_.servers.single && plan_.writes == writes_are::stored ? 1 : slots.size();
    client.start(batch, [this, first, size, started = scheduler::now()](const result<pipeline_result>& replies) {
        for (std::size_t i = 0; i < size; ++i) {
            std::optional<error> failure;
            if (!replies || replies->failed(i)) failure = replies ? replies->failure(i) : replies.error();
            finish(first + i, started, failure);
        }
    });
}

void open_calls::finish(std::size_t number, time_point started, const std::optional<error>& failure) {
    constexpr std::chrono::milliseconds slack{11};
    one_command& c = commands_[number];
    if (c.has_ended) return world_.judgement.fail(describe(number) + " has ended twice");
    if (scheduler::now() > started + plan_.servers.client.command_timeout + slack)
        world_.judgement.fail(describe(number) + " has ended after its deadline");
    if (failure && !may_fail(c, *failure))
        world_.judgement.fail(describe(number) + " has failed: " + failure->message());
    c.has_ended = true;
    c.has_succeeded = !failure;
    failed_commands_ += failure ? 1 : 0;
    if (--open_commands_ == 0) all_ended_.notify();
}

// Without this check, a client could save its work by failing the calls.
bool open_calls::may_fail(const one_command& c, const error& failure) const {
    if (plan_.end == ending::deadline) return true;
    if (failure == errc::client_closed) return plan_.end == ending::close;
    if (failure == errc::timed_out) return false;
    // After three lost connections, the client may take a command for their cause.
    if (failure == errc::connection_lost && plan_.rounds >= 3 && plan_.fault <= trouble::restart) return true;
    // A read cannot be sent again after a later write for its key, and a write that has lost its reply not at all.
    const bool loses_replies =
        plan_.fault <= trouble::restart || (plan_.fault == trouble::failover && plan_.servers.sentinels != 0);
    if (c.in == kind::get || c.in == kind::mget) return plan_.keys != 0 && plan_.fault != trouble::lost_scripts;
    return c.in != kind::set || plan_.writes != writes_are::plain || loses_replies || plan_.keys != 0;
}

void open_calls::wait_for_all() {
    const time_point deadline = scheduler::now() + plan_.servers.client.command_timeout + std::chrono::seconds{1};
    if (all_ended_.wait_until(deadline, [this] { return open_commands_ == 0; })) return;
    world_.judgement.fail(std::to_string(open_commands_) + " commands have not ended by their deadline");
}

void open_calls::note_run(const call& c) {
    const bool is_script = c.word(0).starts_with("EVAL");
    if (!is_script && c.word(0) != "SET" && c.word(0) != "INCRBY") return;
    const std::string_view word = c.word(c.words.size() - (is_script ? 2 : 1));
    std::size_t number = commands_.size();
    std::from_chars(word.data(), word.data() + word.size(), number);
    // What arrives at a node that has lost the key changes nothing that lasts.
    if (number < commands_.size() && world_.nodes.has_or_imports(c.n, busy_chunk)) commands_[number].last_run = ++runs_;
}

void open_calls::check_order() const {
    std::vector<std::optional<std::size_t>> last_write(keys_.size());
    for (std::size_t number = 0; number < commands_.size(); ++number) {
        const one_command& c = commands_[number];
        if (c.what >= kind::get || (!c.has_succeeded && c.last_run == 0)) continue;
        if (c.last_run == 0) return world_.judgement.fail(describe(number) + " has succeeded, and has not run");
        const auto before = std::exchange(last_write[c.key], number);
        if (before && commands_[*before].last_run > c.last_run)
            return world_.judgement.fail(describe(number) + " has run before " + describe(*before));
    }
}

// A script call may also leave a mark for the order. The faults must not add to the number.
void open_calls::check_records() const {
    std::size_t records = 0;
    const node& primary = world_.nodes.at(world_.nodes.owner(busy_chunk));
    for (const chunk& each : world_.keys.chunks()) {
        for (const std::size_t record : each.records) records += primary.read(record).empty() ? 0 : 1;
    }
    if (records <= 2 * script_calls_) return;
    world_.judgement.fail(std::to_string(calls_) + " calls have left " + std::to_string(records) + " records");
}

std::string open_calls::describe(std::size_t number) const {
    const one_command& c = commands_[number];
    return "command " + std::to_string(number) + " (" + name_of(c.what) + " " + keys_[c.key] +
           (c.in == c.what ? ")" : " in a " + name_of(c.in) + ")");
}

}  // namespace valkeyxx::simulation::backlog
