#include "cli/top/probe.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <utility>

#include "cli/connection/first_contact.hpp"
#include "cli/connection/server_replies.hpp"

namespace valkeyxx::cli::top {
namespace {

figure amount_in(std::string_view info, std::string_view name) {
    const auto number = info_number(info, name);
    return number >= 0 ? figure{static_cast<double>(*number)} : std::nullopt;
}

// From lines such as "db0:keys=7,expires=0".
double keys_in(std::string_view info) {
    constexpr std::string_view mark = ":keys=";
    double sum = 0;
    for (auto at = info.find(mark, info.find("# Keyspace")); at != info.npos; at = info.find(mark, at + 1)) {
        std::uint64_t keys = 0;
        std::from_chars(info.data() + at + mark.size(), info.data() + info.size(), keys);  // else it stays 0
        sum += static_cast<double>(keys);
    }
    return sum;
}

condition condition_in(std::string_view info, const figures& measured) {
    if (info_number(info, "master_sync_in_progress") == 1) return condition::syncing;
    if (info_number(info, "loading") == 1) return condition::loading;
    if (info_field(info, "paused_actions") == "write") return condition::paused;
    const auto link = info_field(info, "master_link_status");
    if (!link.empty()) return link == "up" ? condition::up : condition::no_link;  // a replica ignores maxmemory
    // The memory of a full server is often a little below its limit.
    const bool is_at_limit = measured.memory_limit && measured.memory >= *measured.memory_limit * 0.99;
    return is_at_limit && info_field(info, "maxmemory_policy") == "noeviction" ? condition::full : condition::up;
}

reading read_info(const endpoint& address, std::string_view info, moment at) {
    const figure limit = amount_in(info, "maxmemory");
    const figures measured{.ops = amount_in(info, "instantaneous_ops_per_sec"),
                           .memory = amount_in(info, "used_memory"),
                           .memory_limit = limit > 0 ? limit : std::nullopt,
                           .keys = info.find("# Keyspace") != info.npos ? figure{keys_in(info)} : std::nullopt,
                           .clients = amount_in(info, "connected_clients"),
                           .blocked = amount_in(info, "blocked_clients")};
    return {.address = address,
            .at = at,
            .state = condition_in(info, measured),
            .run_id = std::string{info_field(info, "run_id")},
            .measured = measured,
            .commands = amount_in(info, "total_commands_processed"),
            .errors = amount_in(info, "total_error_replies"),
            .replication_id = std::string{info_field(info, "master_replid")},
            .offset = amount_in(info, "master_repl_offset")};
}

member member_for(const listed_node& node) {
    return {.id = node.id.empty() ? node.address.text() : node.id,
            .address = node.address,
            .is = node.role,
            .primary_id = node.primary_id,
            .is_failed = node.has_flag("fail") || node.has_flag("s_down"),
            .is_suspected = node.has_flag("fail?"),
            .epoch = node.epoch,
            .slots = node.slots};
}

// The first node of a sentinel's view is the primary.
void add_service(reading& to, const node_visit& seen) {
    const member primary = member_for(seen.view.front());
    const std::string id{seen.answers.replies.front().value().text()};
    to.self = {.id = id, .address = to.address, .is = role::sentinel, .epoch = primary.epoch};
    for (const listed_node& one : seen.view) {
        member& added = to.others.emplace_back(member_for(one));
        if (one.role == role::replica) added.primary_id = primary.id;
        if (one.role == role::sentinel) added.id = one.run_id;
    }
}

// The user lacks the right, or the server the command.
bool is_withheld(const error& why) {
    return is_error_reply(why) && (why.which() == errc::access_denied || why.server_code() == "ERR");
}

condition condition_after(const error& why) {
    if (why.server_code() == "LOADING") return condition::loading;
    return why.server_code().empty() ? condition::down : condition::refuses;
}

}  // namespace

probe::probe(const config& settings, const endpoint& address, bool is_sentinel, bool needs_info)
    : settings_{settings},
      kind_{is_sentinel ? visit_as::sentinel : visit_as::server},
      needs_info_{needs_info},
      link_{is_sentinel ? with_sentinel_access(settings) : settings, address} {}

reading probe::read() {
    try {
        node_visit seen = visit();
        if (kind_ == visit_as::server && says_cluster(seen)) {
            kind_ = visit_as::member;
            seen = visit();
        }
        if (kind_ == visit_as::member && !seen.is_in_cluster) kind_ = visit_as::server;

        reading found = read_info(seen.address, seen.info ? seen.info->text() : "", seen.info_at);
        found.in_cluster = seen.is_in_cluster;
        found.measured.ping = std::chrono::duration<double>{seen.round_trip}.count();
        if (found.state == condition::up && !seen.ping && seen.ping.error().server_code() == "MISCONF") {
            found.state = condition::refuses;
            found.reason = seen.ping.error().text();
        }
        if (seen.is_sentinel) {
            add_service(found, seen);
        } else if (seen.is_in_cluster) {
            add_cluster(found, seen);
        } else {
            add_replication(found, seen);
        }
        return found;
    } catch (const exception& failure) {
        return {
            .address = link_.address(), .state = condition_after(failure.error()), .reason = failure.error().text()};
    } catch (const std::exception& failure) {
        return {.address = link_.address(), .state = condition::refuses, .reason = failure.what()};
    }
}

round_trip probe::ping() {
    const auto question = raw("PING");
    const auto start = moment::clock::now();
    auto reply = link_.run(question);
    return {moment::clock::now() - start, std::move(reply)};
}

node_visit probe::visit() {
    survey_questions asked{.of_sentinels = {{"SENTINEL", "MYID"}}, .limits_each_query = true, .ends_at_silence = true};
    if (kind_ == visit_as::member) asked.of_servers = {{"CLUSTER", "INFO"}};
    node_visit seen = visit_node(link_, kind_, settings_, asked, settings_.command_timeout);
    if (!seen.info && (needs_info_ || !is_withheld(seen.info.error()))) throw exception{seen.info.error()};
    if (seen.view_refused) {
        if (kind_ == visit_as::member) kind_ = visit_as::server;  // it may have restarted without a cluster
        throw exception{*seen.view_refused};
    }
    hello_ = seen.info || kind_ != visit_as::server ? value{} : ask_hello(link_, time_limit{settings_.command_timeout});
    return seen;
}

bool probe::says_cluster(const node_visit& seen) const {
    return seen.info ? info_number(seen.info->text(), "cluster_enabled") == 1 : hello_says_cluster(hello_);
}

void probe::add_cluster(reading& to, const node_visit& seen) {
    auto listed = seen.view.copy();
    use_addresses_for_clients(listed);
    to.is_cluster_down = info_field(seen.answers.replies.front().value().text(), "cluster_state") == "fail";
    for (const listed_node& one : listed) {
        if (one.has_flag("myself")) {
            to.self = member_for(one);
        } else if (!one.has_flag("handshake")) {
            to.others.push_back(member_for(one));
        }
        for (const open_slot& open : one.open_slots) {
            to.open_slots[open.slot] =
                open.is_importing ? slot_move{open.peer_id, one.id} : slot_move{one.id, open.peer_id};
        }
    }
    if (!to.self) throw std::runtime_error{"its reply to CLUSTER NODES does not say which node it is"};
}

// Only CLUSTER SHARDS and SLOTS have the names and TLS ports that clients are told. Old servers lack the first.
void probe::use_addresses_for_clients(std::vector<listed_node>& listed) {
    const bool tls = settings_.tls.enabled;
    if (!tls && std::ranges::all_of(listed, [](const listed_node& one) { return one.hostname.empty(); })) return;
    std::string announced;
    for (const listed_node& one : listed) announced += one.id + one.address.text() + one.hostname;
    if (announced != announced_) {
        const auto shards = link_.run(raw("CLUSTER", "SHARDS"));
        const value slots = shards ? value{} : link_.run(raw("CLUSTER", "SLOTS")).value();
        for_clients_ =
            read_cluster({.slots = slots, .shards = shards ? shards->view() : reply_view{}}, link_.address(), tls);
        if (shards) announced_ = std::move(announced);  // SLOTS omits nodes for a time
    }
    for (listed_node& one : listed) {
        const auto told = std::ranges::find(for_clients_, one.id, &listed_node::id);
        if (told != for_clients_.end() && !told->address.host.empty() && !one.has_flag("noaddr"))
            one.address = told->address;
    }
}

void probe::add_replication(reading& to, const node_visit& seen) const {
    if (seen.info && info_number(seen.info->text(), "sentinel_masters")) {
        throw std::runtime_error{"it is a sentinel. Use the URL valkey+sentinel://" + to.address.text() + "/SERVICE"};
    }
    to.self = member_for({.address = to.address});
    if (hello_ && map_field(*hello_, "role").text() == "replica") to.self->is = role::replica;
    for (const listed_node& one : seen.view) {
        to.others.push_back(member_for(one));
        if (one.role != role::primary) continue;
        to.self->is = role::replica;
        to.self->primary_id = to.others.back().id;
    }
    for (const endpoint& one : settings_.replicas)
        to.others.push_back(member_for({.address = one, .role = role::replica}));
}

}  // namespace valkeyxx::cli::top
