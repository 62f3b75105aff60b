#include "cli/connection/roster.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <valkeyxx/print.hpp>
#include <valkeyxx/sentinel.hpp>

#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

// A node that hangs must leave most of the time to the command.
std::chrono::milliseconds time_for_roster(const time_limit& limit) {
    return std::min<std::chrono::milliseconds>(limit.left() / 4, std::chrono::seconds{2}) +
           std::chrono::milliseconds{1};
}

std::string why_left_out(const listed_node& node) {
    if (node.has_flag("fail")) return "the cluster has marked it as failed";
    if (node.has_flag("s_down") || node.has_flag("disconnected")) return "the sentinels have marked it as down";
    if (node.address.host.empty()) return "its address is not known";
    if (node.role == node_role::primary && node.slots.empty()) return "it has no slots; use --node";
    return "it is not among the nodes that clients use; use --node";
}

std::string_view name_of_group(const target& group) {
    if (group.to() == target::where::all_nodes) return "nodes";
    return group.to() == target::where::all_primaries ? "primaries" : "replicas";
}

}  // namespace

void note_delivery(deliveries& all, const endpoint& address, const error* failure) {
    all[address] = failure == nullptr || is_error_reply(*failure) ? std::nullopt : std::optional{*failure};
}

roster::roster(client& nodes, const config& settings, target group, const time_limit& limit)
    : group_{std::move(group)} {
    try {
        if (settings.cluster) {
            identify(nodes, limit);
            check_addresses(*nodes.topology());
            list_cluster(nodes, limit);
        } else if (group_.to() != target::where::all_primaries) {
            if (!settings.service.empty()) list_service(settings, limit);
            if (settings.service.empty() && settings.replicas.empty()) list_unnamed(nodes, limit);
        }
    } catch (const exception& failure) {  // the command may still succeed
        unlisted_ = failure.error();
    }
    std::erase_if(members_, [this](const listed_node& n) { return !is_of_group(n); });
}

bool roster::is_of_group(const listed_node& node) const {
    const auto others = node.role == node_role::primary ? target::where::all_replicas : target::where::all_primaries;
    return group_.to() != others && !node.has_flag("handshake");
}

void roster::identify(client& nodes, const time_limit& limit) try {
    const auto who = raw<std::string>("CLUSTER", "MYID").retry(retry_on::nothing).within(time_for_roster(limit));
    // There may be no replica to ask.
    const auto asked = group_.to() == target::where::all_replicas ? on_all_nodes() : group_;
    for (const auto& [address, id] : nodes.execute_each(who, asked)) {
        if (id || says_no_cluster(id.error())) ids_[address] = id ? *id : std::string{};
    }
} catch (const exception& failure) {
    // A node that hangs can delay the refresh before this question. The members can be listed without their answers.
    if (failure.error() != errc::timed_out) throw;
}

void roster::check_addresses(const shard_map& known) {
    const auto check = [this](const node_info& node) {
        const auto there = ids_.find(node.address);
        const bool is_another = there != ids_.end() && !node.id.empty() && there->second != node.id;
        if (is_another || std::ranges::contains(addresses_, node.address)) {
            wrong_address_ = node.address;
        } else {
            addresses_.push_back(node.address);
        }
    };
    for (const shard_info& shard : known.shards()) {
        if (group_.to() != target::where::all_replicas) check(shard.primary);
        if (group_.to() != target::where::all_primaries) std::ranges::for_each(shard.replicas, check);
    }
}

void roster::list_cluster(client& nodes, const time_limit& limit) {
    const auto known = nodes.topology();
    const auto source =
        std::ranges::find_if(ids_, [&](const auto& at) { return known->find_by_id(at.second) != nullptr; });
    const auto list = raw<std::string>("CLUSTER", "NODES").within(time_for_roster(limit));
    const auto told = nodes.execute_each(list, source == ids_.end() ? on_default_node() : on(source->first));
    for (const auto& [by, text] : told) members_ = read_cluster_nodes(text.value(), by);
    for (listed_node& member : members_) {
        // The topology has only one ID for an address that two nodes announce, and it may be the wrong one.
        const auto answers = std::ranges::find_if(ids_, [&](const auto& at) { return at.second == member.id; });
        if (answers != ids_.end() && is_of_group(member) && !std::ranges::contains(addresses_, answers->first)) {
            addresses_.push_back(answers->first);
        }
        if (const node_info* used = known->find_by_id(member.id)) member.address = used->address;
    }
}

void roster::list_service(const config& settings, const time_limit& limit) {
    auto unobserved = settings;
    unobserved.watcher = nullptr;
    const auto list = raw("SENTINEL", "REPLICAS", settings.service).within(time_for_roster(limit));
    const auto told = valkeyxx::sentinel{std::move(unobserved)}.execute(list);
    for (const reply_view entry : told.view()) {
        members_.push_back(read_sentinel_entry(entry, node_role::replica, settings.seeds.front()));
    }
}

// A primary tells its replicas as a list, and a replica its primary as a host and a port.
void roster::list_unnamed(client& server, const time_limit& limit) {
    const auto told = server.execute(raw("ROLE").within(time_for_roster(limit)));
    if (told.size() < 3) return;
    const reply_view role = told.view();
    const auto add = [this](reply_view host, reply_view port) {
        unnamed_.push_back(std::string{host.text()} + ":" + to_raw_text(port));
    };
    if (role[0].text() == "slave" && group_.to() == target::where::all_nodes) add(role[1], role[2]);
    for (const reply_view replica : role[2]) {
        if (replica.size() >= 2) add(replica[0], replica[1]);
    }
}

bool roster::adopt(const named_node& named) {
    const auto member = std::ranges::find(members_, named.id, &listed_node::id);
    const auto is_it = [&named](const auto& at) { return at.second == named.id; };
    if (named.listed || member == members_.end() || std::ranges::any_of(ids_, is_it)) return false;
    member->address = named.address;
    return true;
}

bool roster::is_another_at(const listed_node& member) const {
    const auto there = ids_.find(member.address);
    return there != ids_.end() && there->second != member.id;
}

reach roster::compare(std::string_view command, const deliveries& made) const {
    reach found;
    const auto miss = [&found](const std::string& node, const std::string& why) {
        found.sentences.push_back("not reached: " + node + ": " + why);
    };
    for (const listed_node& member : members_) {
        const auto name = member.address.host.empty() ? member.id : member.address.text();
        if (is_another_at(member)) {
            miss(name, "node " + member.id + " announces this address, but another server answers there");
        } else if (!made.contains(member.address) && (needs_spares_ || !member.slots.empty())) {
            miss(name, why_left_out(member));
        }
    }
    for (const std::string& node : unnamed_) miss(node, "the URL does not name it; use --node");
    std::size_t reached = 0;
    for (const auto& [address, failure] : made) {
        const auto id = ids_.find(address);
        const bool is_stranger = !members_.empty() && id != ids_.end() &&
                                 std::ranges::find(members_, id->second, &listed_node::id) == members_.end();
        if (failure) miss(address.text(), failure->text());
        if (!failure && !is_stranger) ++reached;
    }
    std::ranges::sort(found.sentences);
    auto count = std::string{command} + " reached " + std::to_string(reached) + " of " +
                 std::to_string(reached + found.sentences.size()) + " " + std::string{name_of_group(group_)};
    if (unlisted_) count += "; failed ones may be missing from this count (" + unlisted_->message() + ")";
    found.sentences.insert(found.sentences.begin(), std::move(count));
    return found;
}

bool tell_unreached(client& nodes, const config& settings, const target& group, std::string_view command,
                    const time_limit& limit, const std::optional<endpoint>& also) {
    const roster expected{nodes, settings, group, limit};
    deliveries made;
    if (also) note_delivery(made, *also, nullptr);
    try {
        for (const auto& [node, reply] : nodes.execute_each(raw("PING").within(time_for_roster(limit)), group)) {
            note_delivery(made, node, reply ? nullptr : &reply.error());
        }
    } catch (const exception& failure) {
        if (failure.error() != errc::unknown_node) return false;  // without a topology, the command fails anyway
    }
    const reach found = expected.compare(command, made);
    if (!found.is_complete()) std::ranges::for_each(found.sentences, complain);
    return !found.is_complete();
}

}  // namespace valkeyxx::cli
