#include "servers/server_commands.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "servers/blocking.hpp"
#include "servers/cluster_words.hpp"
#include "servers/collections.hpp"
#include "servers/module_commands.hpp"
#include "servers/notifications.hpp"
#include "servers/once.hpp"
#include "servers/replies.hpp"
#include "servers/scanning.hpp"
#include "servers/scripts.hpp"
#include "servers/server.hpp"
#include "servers/transactions.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

// ---- connection ----

void hello(call& c) {
    if (!c.w.settings.knows_hello) {
        reply::error(c.out, "ERR unknown command 'HELLO', with args beginning with: '3' ");
        return;
    }
    for (std::size_t i = 2; i < c.words.size(); ++i) {
        if (c.words[i] == "AUTH") {
            if (c.word(i + 2) != c.w.settings.client.password || c.n.suffers(fault::locked_out)) {
                reply::error(c.out, "WRONGPASS invalid username-password pair or user is disabled.");
                return;
            }
            c.s.authenticated = true;
            i += 2;
        } else if (c.words[i] == "SETNAME") {
            ++i;
        }
    }
    if (!c.s.authenticated && (!c.w.settings.client.password.empty() || c.n.suffers(fault::locked_out))) {
        reply::error(c.out, "NOAUTH HELLO must be called with the client already authenticated");
        return;
    }
    if (c.words.size() > 1) c.s.protocol = c.words[1] == "3" ? 3 : 2;
    reply::map(c.out, 8, c.s.protocol);
    reply::bulk(c.out, "id");
    reply::integer(c.out, c.s.id);
    for (const char* text : {"server", "valkey", "version", "8.0.1"}) reply::bulk(c.out, text);
    reply::bulk(c.out, "proto");
    reply::integer(c.out, c.s.protocol);
    for (const char* text : {"mode", c.w.settings.single ? "standalone" : "cluster"}) reply::bulk(c.out, text);
    for (const char* text : {"role", c.n.acts_as_primary() ? "master" : "replica"}) reply::bulk(c.out, text);
    reply::bulk(c.out, "modules");
    reply::array(c.out, 0);
    reply::bulk(c.out, "availability_zone");
    reply::bulk(c.out, c.n.zone());
}

void auth(call& c) {
    if (c.words.back() != c.w.settings.client.password || c.n.suffers(fault::locked_out)) {
        reply::error(c.out, "WRONGPASS invalid username-password pair or user is disabled.");
        return;
    }
    c.s.authenticated = true;
    reply::simple(c.out, "OK");
}

void ok(call& c) {
    reply::simple(c.out, "OK");
}
// LIST ID of some clients, and KILL ID of one.
void other_client(call& c) {
    std::string lines;
    for (std::size_t word = 3; word < c.words.size(); ++word) {
        std::int64_t id = 0;
        std::from_chars(c.word(word).data(), c.word(word).data() + c.word(word).size(), id);
        link* const other = c.n.client(id);
        if (c.word(1) == "KILL") {
            reply::integer(c.out, other != nullptr ? 1 : 0);
            if (other != nullptr) other->close_by_server();
            return;
        }
        if (other == nullptr) continue;
        const auto age = std::chrono::floor<std::chrono::seconds>(scheduler::now() - other->state().since).count();
        lines += "id=" + std::to_string(id) + " addr=" + other->client_address() + " age=" + std::to_string(age) +
                 " flags=" + (other->state().blocked ? "b" : "N") + " qbuf=" + std::to_string(other->unanswered()) +
                 " argv-mem=0 obl=0 oll=0\n";
    }
    reply::verbatim(c.out, lines, c.s.protocol);
}
// What has no effect here is taken note of.
void client(call& c) {
    const std::string_view what = c.word(1);
    if ((what == "LIST" || what == "KILL") && c.word(2) == "ID") return other_client(c);
    if (what == "TRACKING") return notifications::tracking(c);
    if (what == "CACHING") return notifications::caching(c);
    if (what == "PAUSE" || what == "UNPAUSE") return blocking::pause(c);
    if (what == "CAPA") c.s.takes_redirect = true;
    ok(c);
}
void asking(call& c) {
    c.s.asking = true;
    ok(c);
}
void read_only(call& c) {
    c.s.read_only = true;
    ok(c);
}
void read_write(call& c) {
    c.s.read_only = false;
    ok(c);
}
void echo(call& c) {
    executed(c, 0);
    reply::bulk(c.out, c.word(1));
}
void ping(call& c) {
    if (c.s.protocol == 2 && c.s.subscribed()) return notifications::answer_subscribed_ping(c.word(1), c.out);
    if (c.words.size() == 1) {
        reply::simple(c.out, "PONG");
        return;
    }
    echo(c);
}

// ---- data: if a command carries a number, its reply does so, too; otherwise the reply is that of a real server ----

void numbered_ok(call& c) {
    reply::simple(c.out, c.number == 0 ? "OK" : "OK #" + std::to_string(c.number));
}

void numbered(call& c, std::int64_t result) {
    executed(c, result);
    reply::integer(c.out, c.number * reply_unit + result);
}

void get(call& c) {
    const std::string& value = c.n.read(c.keys[0]);
    executed(c, 0);
    c.w.reads.read(c);
    if (c.number != 0) {
        reply::bulk(c.out, "#" + std::to_string(c.number) + "|" + value);
    } else if (value.empty()) {
        reply::null(c.out, c.s.protocol);
    } else {
        reply::bulk(c.out, value);
    }
}

// From the start to beyond the end.
void get_range(call& c) {
    if (c.number != 0) return get(c);
    executed(c, 0);
    reply::bulk(c.out, c.n.read(c.keys[0]));
}

bool exists(const call& c) {
    return !c.keys.empty() && !c.n.read(c.keys[0]).empty();
}

void count_key(call& c) {
    reply::integer(c.out, exists(c) ? 1 : 0);
}

// The keys of callers do not expire.
void time_to_live(call& c) {
    reply::integer(c.out, exists(c) ? -1 : -2);
}

// With NX, XX or GET.
void set_with_option(call& c) {
    const std::string old = c.n.read(c.keys[0]);
    const bool writes_key = c.word(3) == "GET" || (c.word(3) == "NX") == old.empty();
    if (writes_key) c.n.write(c.keys[0], std::string{c.word(2)});
    if (!writes_key || (c.word(3) == "GET" && old.empty())) return reply::null(c.out, c.s.protocol);
    c.word(3) == "GET" ? reply::bulk(c.out, old) : reply::simple(c.out, "OK");
}

void set(call& c) {
    executed(c, 0);
    if (c.word(3) == "NX" || c.word(3) == "XX" || c.word(3) == "GET") return set_with_option(c);
    c.n.write(c.keys[0], std::string{c.word(2)});
    c.w.reads.wrote(c);
    numbered_ok(c);
}

void mset(call& c) {
    executed(c, 0);
    for (std::size_t i = 1; i + 1 < c.words.size(); i += 2)
        c.n.write(c.w.keys.find(c.words[i]), std::string{c.words[i + 1]});
    c.w.reads.wrote(c);
    numbered_ok(c);
}

void append(call& c) {
    numbered(c, append_to(c, c.word(2)));
}

void incr(call& c) {
    std::int64_t n = 0;
    const std::string& value = c.n.read(c.keys[0]);
    std::from_chars(value.data(), value.data() + value.size(), n);
    n += c.word(0) == "INCRBY" && c.number == 0 ? std::stoll(std::string{c.word(2)}) : 1;
    c.n.write(c.keys[0], std::to_string(n));
    c.w.reads.wrote(c);
    numbered(c, n);
}

void del(call& c) {
    std::int64_t gone = 0;
    for (const std::size_t k : c.keys) {
        if (c.n.read(k).empty()) continue;
        c.n.write(k, {});
        ++gone;
    }
    c.w.reads.wrote(c);
    numbered(c, gone);
}

void mget(call& c) {
    executed(c, 0);
    c.w.reads.read(c);
    reply::array(c.out, c.words.size() - 1);
    for (std::size_t i = 1; i < c.words.size(); ++i) {
        const std::size_t k = c.w.keys.find(c.words[i]);
        if (k == keyspace::none && c.number != 0) {  // the command's number
            reply::bulk(c.out, c.words[i]);
        } else if (c.n.read(k).empty()) {
            reply::null(c.out, c.s.protocol);
        } else {
            reply::bulk(c.out, c.n.read(k));
        }
    }
}

void dbsize(call& c) {
    std::int64_t count = 0;
    for (std::size_t k = 0; k < c.w.keys.keys().size(); ++k) count += !c.n.read(k).empty();
    numbered(c, c.n.reset ? 0 : count);
}

// ---- the server and its cluster ----

void role(call& c) {
    if (c.n.is_primary()) c.w.told.forget();  // the client may have taken it for a replica
    words::role(c.w, c.n, c.out);
}
void information(call& c) {
    if (c.words.size() == 2 && c.word(1) == "REPLICATION") {
        if (c.n.is_primary()) c.w.told.says_primary(c.n.index());
        c.w.reads.sampled(c.n);
        words::replication_information(c.w, c.n, c.s.protocol, c.out);
    } else {
        words::information(c.w, c.n, c.s.protocol, c.out);
    }
}
void cluster_command(call& c) {
    if (c.w.settings.single) {
        reply::error(c.out, "ERR This instance has cluster support disabled");
        return;
    }
    c.w.told.told_slots();
    if (!words::cluster(c.w, c.n, c.s, c.word(1), c.out)) {
        reply::error(c.out, "ERR unknown subcommand '" + std::string{c.word(1)} + "'. Try CLUSTER HELP.");
    }
}

constexpr unsigned subscribes = always | while_subscribed;

constexpr auto known_commands = std::to_array<known_command>({
    {"GET", get, first_key | reads},
    {"SET", set, first_key | writes | needs_memory},
    {"MSET", mset, pairs | writes | needs_memory},
    {"INCR", incr, first_key | writes | needs_memory},
    {"APPEND", append, first_key | writes | needs_memory},
    {"MGET", mget, all_keys | reads},
    {"DEL", del, all_keys | writes},
    {"PING", ping, while_subscribed},
    {"CLUSTER", cluster_command, always},
    {"ASKING", asking, none},
    {"HELLO", hello, always | while_busy | before_login},
    {"AUTH", auth, always | while_busy | before_login},
    {"CLIENT", client, always},
    {"READONLY", read_only, always},
    {"READWRITE", read_write, always},
    {"ROLE", role, always},
    {"INFO", information, always},
    {"DBSIZE", dbsize, reads},
    {"SCAN", scanning::page, reads},
    {"SELECT", ok, always},
    {"MULTI", transactions::begin, always | while_busy},
    {"EXEC", transactions::run, always},
    {"DISCARD", transactions::discard, always | while_busy},
    {"EVAL", scripts::run, numbered_keys | while_stale | may_replicate},
    {"EVALSHA", scripts::run, numbered_keys | while_stale | may_replicate},
    {"EVAL_RO", scripts::run, numbered_keys | while_stale},
    {"SCRIPT", scripts::manage, while_stale},
    {"INCRBY", incr, first_key | writes | needs_memory},
    {"SADD", collections::add_member, first_key | writes | needs_memory},
    {"SREM", collections::remove_member, first_key | writes},
    {"SMEMBERS", collections::all_members, first_key | reads},
    {"HSET", collections::set_field, first_key | writes | needs_memory},
    {"HSETNX", collections::set_field, first_key | writes | needs_memory},
    {"HINCRBY", collections::set_field, first_key | writes | needs_memory},
    {"HDEL", collections::remove_field, first_key | writes},
    {"HGETALL", collections::all_fields, first_key | reads},
    {"LPOP", collections::pop_first, first_key | writes},
    {"LRANGE", collections::all_elements, first_key | reads},
    {"GETRANGE", get_range, first_key | reads},
    {"EXISTS", count_key, first_key | reads},
    {"PTTL", time_to_live, first_key | reads},
    {"ECHO", echo, always},
    {"RPUSH", blocking::push, first_key | writes | needs_memory},
    {"BLPOP", blocking::pop, first_key | writes},
    {"BLMOVE", blocking::move, two_keys | writes | needs_memory},
    {"LMPOP", blocking::pop, second_key | writes},
    {"LMOVE", blocking::move, two_keys | writes | needs_memory},
    {"WAIT", blocking::wait, none},
    {"WAITAOF", blocking::wait, none},
    {"WATCH", notifications::watch, all_keys | always | while_busy},
    {"UNWATCH", notifications::unwatch, always | while_busy},
    {"MONITOR", notifications::monitor, always | admin},
    {"SUBSCRIBE", notifications::subscribe, subscribes},
    {"PSUBSCRIBE", notifications::subscribe, subscribes},
    {"SSUBSCRIBE", notifications::subscribe, subscribes | all_keys | shard_channels},
    {"UNSUBSCRIBE", notifications::unsubscribe, subscribes},
    {"PUNSUBSCRIBE", notifications::unsubscribe, subscribes},
    {"SUNSUBSCRIBE", notifications::unsubscribe, subscribes | all_keys | shard_channels},
    {"PUBLISH", notifications::publish, always | may_replicate},
    {"SPUBLISH", notifications::publish, always | may_replicate | first_key | shard_channels},
    {"COMMAND", module_commands::describe, always},
    {"SIM.APPEND", append, first_key | writes | needs_memory},
    {"SIM.MOVABLE", append, first_key | writes | needs_memory},
});

}  // namespace

void executed(call& c, std::int64_t result) {
    if (c.w.on_run) c.w.on_run(c);
    if (!c.w.commands.known(c.number)) return;
    const bool counts = !c.keys.empty() && c.w.nodes.has_or_imports(c.n, c.w.keys.chunk_with(c.keys[0]));
    const auto execution =
        c.w.commands.executed(c.number, result,
                              {.when = scheduler::now(),
                               .by = &c.n,
                               .counts = counts,
                               .is_late = c.s.given_up,
                               .was_reset = c.s.connection != nullptr && c.s.connection->was_reset_by_client()});
    const record& r = c.w.commands.of(c.number);
    if (changes_its_key(r.what)) c.n.note_effect(r.key, execution);
}

std::int64_t append_to(call& c, std::string_view token) {
    std::string value = c.n.read(c.keys[0]);
    value += token;
    const auto size = static_cast<std::int64_t>(value.size());
    c.n.write(c.keys[0], std::move(value));
    c.w.reads.wrote(c);
    return size;
}

const known_command* find_command(std::string_view name) {
    const auto same = [name](const known_command& k) {
        return k.name.size() == name.size() && std::equal(name.begin(), name.end(), k.name.begin(), [](char a, char b) {
                   return (a >= 'a' && a <= 'z' ? a - 'a' + 'A' : a) == b;
               });
    };
    const auto found = std::find_if(known_commands.begin(), known_commands.end(), same);
    return found == known_commands.end() ? nullptr : &*found;
}

void add_keys(call& c, const std::vector<std::string_view>& words, unsigned traits) {
    std::size_t first = 1;
    std::size_t end = (traits & (all_keys | pairs)) != 0 ? words.size() : (traits & first_key) != 0 ? 2 : 0;
    if ((traits & (two_keys | second_key)) != 0) end = 3;
    if ((traits & second_key) != 0) first = 2;
    if ((traits & numbered_keys) != 0) {
        first = 3;
        std::size_t count = 0;
        std::from_chars(words[2].data(), words[2].data() + words[2].size(), count);
        end = first + count;
    }
    for (std::size_t i = first; i < end; i += (traits & pairs) != 0 ? 2 : 1) {
        const std::uint16_t slot = key_slot(words[i]);
        c.crosses_slots = c.crosses_slots || (c.slot && *c.slot != slot);
        c.slot = c.slot.value_or(slot);
        if ((traits & shard_channels) != 0) continue;
        const bool record = (traits & numbered_keys) != 0 && once::is_record(words[i]);
        const std::size_t key = record ? c.w.keys.record(words[i]) : c.w.keys.find_or_name(words[i]);
        if (key == keyspace::none || std::find(c.keys.begin(), c.keys.end(), key) != c.keys.end()) continue;
        c.keys.push_back(key);
    }
}

}  // namespace valkeyxx::simulation
