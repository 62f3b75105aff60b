#include "checks.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <set>

#include "routing/retry/attempt.hpp"
#include "servers/server.hpp"

namespace valkeyxx::simulation {
namespace {

using namespace std::chrono_literals;

constexpr auto late = 1ms;  // after its deadline a command may complete

// Why `value` cannot be what the key holds; empty: it can.
std::string wrong_value(const world& w, std::size_t key, std::string_view value) {
    const auto writer = [&](std::string_view word, operation what) {
        const command_number n = number_in(word);
        if (!w.commands.known(n)) return false;
        const record& r = w.commands.of(n);
        return r.what == what && r.has_key(key) && !r.runs.empty();
    };
    if (value.empty()) return {};
    switch (w.keys.keys()[key].holds) {
        case content::text:
            return writer(value, operation::set) || writer(value, operation::mset) ? "" : "a value that nobody has set";
        case content::list_of_tokens: {
            std::set<std::string_view> seen;
            while (!value.empty()) {
                const auto end = value.find(';');
                const auto token = value.substr(0, end);
                if (end == std::string_view::npos || !writer(token, operation::append))
                    return "a token nobody appended";
                if (!seen.insert(token).second && w.commands.of(number_in(token)).once) return "a token twice";
                value.remove_prefix(end + 1);
            }
            return {};
        }
        case content::counter:
            return value.find_first_not_of("0123456789") == std::string_view::npos ? "" : "no number";
        case content::queue:
            break;
    }
    return {};
}

std::string wrong_number(const record& r, command_number n, reply_view reply) {
    const auto value = reply.as_integer();
    if (!value) return "not an integer";
    if (*value / reply_unit != n) return "the reply of another command";
    if (r.runs.size() == 1 && *value % reply_unit != r.result) return "not the result it had";
    return {};
}

// Of several parts, of which from `least` to `most` carried the number.
std::string wrong_sum(command_number n, reply_view reply, std::size_t least, std::size_t most, std::size_t limit) {
    const auto value = reply.as_integer();
    if (!value) return "not an integer";
    const auto numbers = static_cast<std::size_t>(*value / reply_unit);
    if (numbers % n != 0 || numbers / n < least || numbers / n > most) return "the reply of another command";
    return static_cast<std::size_t>(*value % reply_unit) > limit ? "a number out of range" : "";
}

std::string wrong_reply(const world& w, command_number n, reply_view reply) {
    const record& r = w.commands.of(n);
    const std::string mark = "#" + std::to_string(n);
    switch (r.what) {
        case operation::get:
            if (!reply.is_string() || !reply.text().starts_with(mark + "|")) return "the reply of another command";
            return wrong_value(w, r.key, reply.text().substr(mark.size() + 1));
        case operation::set:
        case operation::mset:
            return reply.text() == "OK " + mark ? "" : "the reply of another command";
        case operation::append:
        case operation::incr:
            return wrong_number(r, n, reply);
        case operation::del:
            return wrong_sum(n, reply, 1, 1, 1 + r.more_keys.size());
        case operation::dbsize:
            return wrong_sum(n, reply, 1, w.nodes.size(), w.keys.keys().size() * w.nodes.size());
        case operation::mget: {
            const std::size_t keys = 1 + r.more_keys.size();
            if (reply.size() != keys + 1 || number_in(reply[keys].text()) != n) return "the reply of another command";
            for (std::size_t i = 0; i < keys; ++i) {
                const std::size_t key = i == 0 ? r.key : r.more_keys[i - 1];
                if (auto wrong = wrong_value(w, key, reply[i].text()); !wrong.empty()) return wrong;
            }
            return {};
        }
        case operation::ping:
            return reply.text() == mark ? "" : "the reply of another command";
    }
    return {};
}

std::string shown(reply_view reply) {
    if (!reply.is_aggregate()) return std::string{reply.text()};
    std::string all;
    for (const reply_view each : reply) all += shown(each) + ",";
    return all;
}

bool is_planned(const world& w, fault kind) {
    return std::ranges::any_of(w.settings.faults, [kind](const auto& f) { return f.kind == kind; });
}

// Whether the client keeps the order of these two. At a single server, DBSIZE reads all keys, and a command of a
// pipeline with several keys keeps its order with all slots.
bool are_tied(const world& w, const record& a, const record& b) {
    const bool is_one_pipeline = a.pipeline != 0 && a.pipeline == b.pipeline;
    const auto reaches_all = [is_one_pipeline](const record& r) {
        return r.what == operation::dbsize || (is_one_pipeline && !r.more_keys.empty());
    };
    if (w.settings.single && (reaches_all(a) || reaches_all(b))) return true;
    const auto is_in_slots_of_a = [&](std::size_t key) {
        const auto is_beside = [&](std::size_t k) { return w.keys.keys()[k].slot == w.keys.keys()[key].slot; };
        return is_beside(a.key) || std::ranges::any_of(a.more_keys, is_beside);
    };
    return is_in_slots_of_a(b.key) || std::ranges::any_of(b.more_keys, is_in_slots_of_a);
}

// Whether a write that has started after the call may have run, so that the call cannot be sent again. A read between
// them can tie them together.
bool has_later_write(const world& w, command_number n) {
    const record& r = w.commands.of(n);
    std::vector<const record*> tied;
    // The commands of a pipeline may share a record, and then fail together.
    for (const record& other : w.commands.all()) {
        if (&other == &r || (r.recorded && r.pipeline != 0 && other.pipeline == r.pipeline)) tied.push_back(&other);
    }
    for (auto later = w.commands.all().begin() + n; later != w.commands.all().end(); ++later) {
        if (std::ranges::none_of(tied, [&](const record* call) { return are_tied(w, *call, *later); })) continue;
        // The client takes an error that it does not retry for the result of a run.
        const bool may_have_run = !later->failure || later->failure->executed() != executed::no;
        if ((changes_its_key(later->what) || later->transaction != 0) && may_have_run) return true;
        // A read that has got such an error does not run again.
        if (!later->refusal.empty()) return true;
        tied.push_back(&*later);
    }
    return false;
}

// The error is the reason of the last attempt, its own or that of a call which it has waited for.
bool may_end_with_refusal(const world& w, command_number n, const error& why) {
    const config& c = w.settings.client;
    if (c.when_down == down_policy::fail && w.commands.was_said(why.text(), scheduler::start)) return true;
    return w.commands.was_said(why.text(), w.commands.of(n).submitted - c.command_timeout) &&
           (c.max_retries < 1000 || has_later_write(w, n));
}

void completed(world& w, command_number n) {
    record& r = w.commands.of(n);
    r.done = scheduler::now();
    fingerprint& observed = w.net.observed();
    if (r.failure) {
        observed.add(fingerprint::event::failure, n, r.failure->message());
        observed.add(static_cast<std::uint64_t>(r.failure->which()));
        observed.add(static_cast<std::uint64_t>(r.failure->executed()));
    } else {
        observed.add(fingerprint::event::reply, n, r.reply);
    }
    if (++r.completions != 1) w.judgement.fail("a command was completed twice: " + w.commands.describe(n));
    if (r.done > r.deadline + late) w.judgement.fail("completed after its deadline: " + w.commands.describe(n));
}

}  // namespace

void check_reply(world& w, command_number n, reply_view reply) {
    record& r = w.commands.of(n);
    r.reply = shown(reply);
    completed(w, n);
    w.log([&] { return "done: " + w.commands.describe(n); });
    if (r.runs.empty()) w.judgement.fail("a reply to what was never executed: " + w.commands.describe(n));
    if (const std::string wrong = wrong_reply(w, n, reply); !wrong.empty()) {
        w.judgement.fail("a wrong reply (" + wrong + "): " + w.commands.describe(n));
    }
}

void check_error(world& w, command_number n, const error& why, bool closed) {
    record& r = w.commands.of(n);
    r.failure = why;
    completed(w, n);
    w.log([&] { return "done: " + w.commands.describe(n); });
    // After the server's refusal of a record, the client says what to do.
    const std::string of_server = why.text().substr(0, why.text().find(" (an exactly-once write "));
    // Of a command with keys of several slots, only one part has its number. The others may be refused, too.
    const bool rejected = !why.text().empty() && (r.several_slots || w.commands.was_told(n, of_server));
    bool expected = false;
    switch (why.which()) {
        case errc::timed_out:
        case errc::cannot_connect:
        case errc::connection_lost:
        case errc::too_many_redirects:
        case errc::no_topology:
        case errc::slot_not_served:
            expected = true;
            break;
        case errc::partly_failed:
            expected = r.what == operation::ping || r.what == operation::dbsize || !r.more_keys.empty();
            break;
        case errc::cancelled:
            expected = r.cancelled;
            break;
        case errc::queue_full:
            expected = w.settings.client.max_in_flight < 1000 && w.settings.client.when_full == full_policy::fail;
            break;
        case errc::client_closed:
            expected = closed;
            break;
        case errc::server_error:
        case errc::access_denied:
            expected = rejected || may_end_with_refusal(w, n, why);
            break;
        case errc::authentication_failed:
            expected = rejected || is_planned(w, fault::locked_out);
            break;
        default:
            break;
    }
    if (!expected) w.judgement.fail("an error that nothing explains: " + w.commands.describe(n));
    if (why.executed() == executed::yes && !rejected)
        w.judgement.fail("an error of a command that ran: " + w.commands.describe(n));
    if (why.executed() == executed::no && !r.runs.empty() && !r.only_read()) {
        w.judgement.fail("said not to have run, but it has: " + w.commands.describe(n));
    }
    const bool gave_up = why == errc::connection_lost && r.done < r.deadline;
    // After three lost connections, the client may take a command for their cause.
    if (r.exactly_once && gave_up && w.settings.client.max_retries >= 1000 && r.disconnects < 3 &&
        !has_later_write(w, n)) {
        w.judgement.fail("ends with its connection, though it could be sent again: " + w.commands.describe(n));
    }
    if (r.probe) w.judgement.fail("fails although all is well again: " + w.commands.describe(n));
}

namespace {

// How often a command may wait for its next try in that time.
double most_waits(const plan& p, duration time) {
    using real = std::chrono::duration<double>;
    const routing::retry_policy policy;
    const double shortest = time / real{policy.first_delay};
    // Waits grow by decorrelated jitter, to two fifths of the longest one on average. With chance below 1e-11 more of
    // them than this are over in that time.
    const double longest = time / real{policy.max_delay};
    const double grown = 2.5 * longest + 17.5 * std::sqrt(longest);
    // Each new map ends the waits before their time.
    const double maps = 2 + time / real{p.client.refresh_interval};
    return std::min(shortest, grown) + maps;
}

}  // namespace

void check_history(world& w, const stats& s) {
    const auto redirects = static_cast<std::uint32_t>(w.settings.client.max_redirects) + 1;
    std::uint64_t moved = 0;
    std::uint64_t ask = 0;
    for (command_number n = 1; n <= w.commands.all().size(); ++n) {
        const record& r = w.commands.of(n);
        // Of a lost reply the client knows nothing, but such a command it does not send again. (Recorded ones it does,
        // and one request may have several of them.)
        if (r.once && !r.recorded && r.transaction == 0 && r.more_keys.empty() &&
            r.all_redirects <= redirects_at_once) {
            moved += r.followed_moved;
            ask += r.followed_ask;
        }
        const auto fail = [&](const std::string& what) { w.judgement.fail(what + ": " + w.commands.describe(n)); };
        if (r.completions != 1) fail("a command was not completed");
        // A command starts again after a broken connection, and when a new map drops the node whose connection it waits
        // for. The servers cannot see that.
        if (r.most_redirects > redirects * (1 + s.refreshes + r.disconnects)) {
            fail("too many redirects were followed");
        }
        const double parts = r.what == operation::ping || r.what == operation::dbsize
                                 ? static_cast<double>(w.nodes.size())
                                 : static_cast<double>(1 + r.more_keys.size());
        const double waits = most_waits(w.settings, r.done - r.submitted);
        const auto sends = static_cast<double>(r.arrivals.size());
        if (r.transaction != 0 && sends <= parts * (1 + waits) * (1 + redirects_at_once)) continue;  // another one's
        // What was sent on left again without a wait. A command runs again as often as an earlier one has to wait.
        const std::size_t for_its_reply = r.failure ? 0 : 1;
        const auto repeats = static_cast<double>(std::max(r.runs.size(), for_its_reply) - for_its_reply);
        const double tries = sends - r.all_redirects - repeats;
        // A read that one replica cannot answer goes to the next one at once.
        const bool by_replicas = !changes_its_key(r.what) && w.settings.replicas_may_answer();
        const double elsewhere = by_replicas ? static_cast<double>(w.nodes.size()) : 0;
        const double tries_at_most = parts * (1 + std::min<double>(waits + elsewhere, w.settings.client.max_retries));
        if (tries > tries_at_most)
            fail("tried too often, at most " + std::to_string(tries_at_most) + " times are allowed");
        if (sends > parts * (1 + waits) * (1 + redirects_at_once)) fail("sent too often");
        if (r.most_redirects > (redirects_at_once + 1) * static_cast<double>(1 + r.disconnects) + waits)
            fail("redirects followed too fast");
    }
    if (moved > s.moved || ask > s.ask) {
        w.judgement.fail("the client has waited before it followed a redirect, or has not counted it");
    }
}

void check_data(world& w) {
    const auto& keys = w.keys.keys();
    std::vector<std::string> tokens(keys.size());
    for (std::size_t k = 0; k < keys.size(); ++k) {
        const int owner = w.nodes.owner(keys[k].chunk);
        if (owner == nobody) continue;
        const std::string& value = w.nodes.at(owner).read(k);
        if (const std::string wrong = wrong_value(w, k, value); !wrong.empty()) {
            w.judgement.fail("key " + keys[k].name + " has " + wrong + ": " + value);
        }
        tokens[k] = ";" + value;
    }
    for (command_number n = 1; n <= w.commands.all().size(); ++n) {
        const record& r = w.commands.of(n);
        if (r.what != operation::append || r.failure || r.completions == 0) continue;
        if (w.nodes.data_was_lost(w.keys.chunk_with(r.key))) continue;
        if (tokens[r.key].find(";#" + std::to_string(n) + ";") == std::string::npos) {
            w.judgement.fail("acknowledged, and gone: " + w.commands.describe(n));
        }
    }
}

void check_refreshes(world& w, const stats& s) {
    const auto most = static_cast<std::uint64_t>(scheduler::elapsed() / w.settings.client.refresh_interval) + 2;
    if (s.refreshes > most) {
        w.judgement.fail(std::to_string(s.refreshes) + " topology refreshes, where " + std::to_string(most) +
                         " are allowed");
    }
}

std::string wrong_in_map(world& w, const shard_map& map) {
    const auto& chunks = w.keys.chunks();
    for (std::size_t c = 0; c < chunks.size(); ++c) {
        const node& owner = w.nodes.at(w.nodes.owner(static_cast<chunk_index>(c)));
        const std::string host = w.settings.host_names ? owner.name() : owner.at.host();
        for (std::uint32_t slot = chunks[c].first; slot <= chunks[c].last; ++slot) {
            const shard_info* shard = map.shard_of(static_cast<std::uint16_t>(slot));
            if (shard != nullptr && shard->primary.address.host == host) continue;
            return "the client takes " + (shard ? shard->primary.address.text() : std::string{"nobody"}) +
                   " for the primary of slot " + std::to_string(slot) + ", which is " + host;
        }
    }
    return {};
}

}  // namespace valkeyxx::simulation
