#include "features/scan/key_scan.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "routing/key_pattern.hpp"
#include "routing/own_queries.hpp"
#include "routing/retry/redirect.hpp"
#include "routing/slot_tag.hpp"

#include <valkeyxx/command_id.hpp>

namespace valkeyxx::features {
namespace {

using namespace std::chrono_literals;

constexpr auto longest_pause = 100ms;
constexpr int patient_setbacks = 8;
constexpr std::size_t most_questions = 16;  // to find owners, in one round

// Whether the node has refused a page since it is no primary any more, without a cluster.
bool names_primary(const error& why) {
    return why.server_code() == "REDIRECT" || why.server_code() == "READONLY";
}

// Whether the problem is temporary, or concerns only one node.
bool passes(const error& why) {
    switch (why.which()) {
        case errc::timed_out:
        case errc::cannot_connect:
        case errc::connection_lost:
        case errc::too_many_redirects:
        case errc::unknown_node:
        case errc::slot_not_served:
            return true;
        case errc::server_error:
            break;
        default:
            return false;
    }
    constexpr std::array<std::string_view, 7> states{"MOVED",       "ASK",      "LOADING", "MASTERDOWN",
                                                     "CLUSTERDOWN", "TRYAGAIN", "BUSY"};
    return names_primary(why) || routing::is_lost_by_proxy(why.text()) ||
           std::find(states.begin(), states.end(), why.server_code()) != states.end();
}

// Whether the server does not know CLUSTERSCAN, or the user may not run it.
bool has_no_clusterscan(const error& why) {
    return why == errc::server_error && (why.server_code() == "NOPERM" || why.text().contains("unknown command") ||
                                         why.text().contains("Invalid cursor"));
}

}  // namespace

key_scan::key_scan(scan_settings settings, scan_progress from)
    : settings_{std::move(settings)}, unnamed_{from}, done_{from.done}, from_{std::move(from.under_way)} {
    if (settings_.one_server) {
        todo_.insert(0);
    } else if (const auto only = routing::slot_of_pattern(settings_.match)) {
        todo_.insert(*only);
    } else {
        todo_ = routing::slot_set::all();
    }
    todo_ -= done_;
}

// The first replica that answers, so that a later scan can go on there.
const endpoint& key_scan::scanned_node_of(const shard_info& shard) const {
    if (settings_.from_replicas) {
        for (const node_info& replica : shard.replicas) {
            if (!troubled_.contains(replica.address)) return replica.address;
        }
    }
    return shard.primary.address;
}

std::optional<scan_node> key_scan::owner(std::uint16_t slot) const {
    if (settings_.one_server) {
        if (!map_ || map_->shards().empty()) return std::nullopt;
        return scan_node{scanned_node_of(map_->shards().front()), false};
    }
    if (const auto hint = hints_.find(slot); hint != hints_.end()) return hint->second;
    const auto* shard = map_ ? map_->shard_of(slot) : nullptr;
    if (shard == nullptr) return std::nullopt;
    return scan_node{scanned_node_of(*shard), false};
}

routing::slot_set key_scan::wanted_of(const scan_node& node) const {
    routing::slot_set wanted;
    if (settings_.one_server) return todo_;
    if (map_) {
        for (const shard_info& shard : map_->shards()) {
            const auto is_it = [&](const node_info& replica) { return replica.address == node.at; };
            const bool replica =
                settings_.from_replicas && std::any_of(shard.replicas.begin(), shard.replicas.end(), is_it);
            if (shard.primary.address != node.at && !replica) continue;
            for (const slot_range& r : shard.slots) wanted.insert(r.first, r.last);
        }
    }
    for (const auto& [slot, at] : hints_) {
        if (at.at == node.at) {
            wanted.insert(slot);
        } else {
            wanted.erase(slot);
        }
    }
    return wanted &= todo_;
}

scan_round key_scan::next_round(std::shared_ptr<const shard_map> map) {
    if (map != map_) {
        const bool same = map && map_ && *map == *map_;
        map_ = std::move(map);
        if (!same) {
            hints_.clear();
            troubled_.clear();
            nodes_changed_ = true;
        }
    }
    asked_.clear();
    drop_idle_walks();
    resume();
    start_walks();
    scan_round round;
    // The last attempts made no progress, so the scan pauses before the next one.
    const bool in_vain = setbacks_ > (walks_.empty() ? patient_setbacks / 4 : patient_setbacks);
    if (in_vain && !paused_) {
        paused_ = true;
        round.pause = std::min<std::chrono::milliseconds>(std::chrono::milliseconds{1 << std::min(setbacks_ / 2, 10)},
                                                          longest_pause);
        waited_ += round.pause;
        return round;
    }
    paused_ = false;
    for (std::size_t i = 0; i < walks_.size(); ++i) ask(i, round);
    if (round.requests.empty()) ask_for_owners(round);
    return round;
}

void key_scan::drop_idle_walks() {
    const auto over = [](const auto& w) { return w->next() == slot_walk::question::none; };
    if (std::erase_if(walks_, over) != 0) nodes_changed_ = true;
}

// Resumes the walks of an earlier scan, if the same nodes still serve their slots.
void key_scan::resume() {
    if (from_.empty() || !map_ || map_->shards().empty()) return;
    std::vector<scan_stretch> later;
    for (scan_stretch& s : from_) {
        const auto slot = ((s.passed | s.now.slots | s.sure.slots) & todo_).next(0);
        const auto node = slot < slot_count ? owner(slot) : std::nullopt;
        if (slot == slot_count) continue;
        if (!node || troubled_.contains(node->at) || walks_.size() >= settings_.parallel) {
            later.push_back(std::move(s));
            continue;
        }
        const auto same = [&](const auto& w) { return w->here().at == node->at; };
        if (std::any_of(walks_.begin(), walks_.end(), same)) continue;  // another walk has already started there
        add_walk(slot_walk{*node, std::move(s)});
    }
    from_ = std::move(later);
}

void key_scan::add_walk(slot_walk w) {
    if (!settings_.clusterscan || settings_.from_replicas) w.without_clusterscan();  // which primaries answer
    walks_.push_back(std::make_unique<slot_walk>(std::move(w)));
}

void key_scan::start_walks() {
    if (!nodes_changed_ || walks_.size() >= settings_.parallel) return;
    routing::slot_set left = todo_;
    for (const auto& w : walks_) left -= wanted_of(w->here());
    for (auto slot = left.next(0); slot < slot_count && walks_.size() < settings_.parallel; slot = left.next(slot)) {
        const auto node = owner(slot);
        if (!node) {
            left.erase(slot);
            continue;
        }
        left -= wanted_of(*node);
        left.erase(slot);
        if (!troubled_.contains(node->at)) add_walk(slot_walk{*node});
    }
    nodes_changed_ = walks_.size() >= settings_.parallel;  // else there are no more nodes for now
}

void key_scan::ask(std::size_t walk, scan_round& round) {
    slot_walk& w = *walks_[walk];
    const auto question = w.next();
    const bool there = question == slot_walk::question::look_there || question == slot_walk::question::page_there;
    const scan_node& node = there ? w.there() : w.here();
    // Without a cluster, replicas answer reads only on connections for them.
    const bool by_replica = settings_.one_server && settings_.from_replicas;
    asked a{.walk = walk, .there = there, .first = round.requests.size()};
    if (question == slot_walk::question::page || question == slot_walk::question::page_there) {
        a.about = asked::what::page;
        round.requests.push_back({node, 0, page_command(w), by_replica});
    } else {
        a.about = asked::what::look;
        a.reader.emplace(settings_.one_server, settings_.from_replicas);
        for (auto& c : look_questions(settings_.one_server)) {
            round.requests.push_back({node, 0, std::move(c), by_replica, true});
        }
        a.count = round.requests.size() - a.first;
    }
    asked_.push_back(std::move(a));
}

// Any command for a slot finds its primary, or waits until there is one. This also updates the topology.
void key_scan::ask_for_owners(scan_round& round) {
    troubled_.clear();
    nodes_changed_ = true;
    routing::slot_set left = todo_;
    for (auto slot = left.next(0); slot < slot_count && asked_.size() < most_questions; slot = left.next(slot)) {
        if (const auto node = owner(slot)) left -= wanted_of(*node);
        left.erase(slot);
        const std::string key = settings_.one_server ? "0" : routing::slot_tag(slot);
        asked_.push_back({.first = round.requests.size()});
        // A service has a first topology without its primary only for a client that reads from replicas.
        const bool by_replica = settings_.one_server && settings_.from_replicas && !owner(slot);
        round.requests.push_back({std::nullopt, slot, encoded_command{command_id::exists, key}, by_replica});
    }
    hints_.clear();
}

encoded_command key_scan::page_command(const slot_walk& w) const {
    const std::string cursor = w.cursor();
    const std::string count = std::to_string(settings_.count);
    std::vector<std::string_view> words;
    words.reserve(8);
    if (w.tagged()) words.emplace_back("CLUSTERSCAN");
    words.emplace_back(cursor);
    if (settings_.match != "*") words.insert(words.end(), {"MATCH", settings_.match});
    words.insert(words.end(), {"COUNT", count});
    if (!settings_.type.empty()) words.insert(words.end(), {"TYPE", settings_.type});
    if (w.tagged()) return encoded_command{words};
    return encoded_command{command_id::scan, words, encoded_command::keys::none};
}

key_scan::asked& key_scan::asked_for(std::size_t request) {
    const auto after = std::upper_bound(asked_.begin(), asked_.end(), request,
                                        [](std::size_t r, const asked& a) { return r < a.first; });
    return *std::prev(after);
}

const scan_node& key_scan::node_of(const asked& a) const {
    return a.there ? walks_[a.walk]->there() : walks_[a.walk]->here();
}

void key_scan::on_reply(std::size_t request, reply_view reply, connection_number on) {
    asked& a = asked_for(request);
    if (a.about == asked::what::find) return;  // the slot has a primary, and the topology names it
    result<void> done;
    if (a.about == asked::what::page) {
        unnamed_.note_page(node_of(a).at, on);
        done = read_page(*walks_[a.walk], node_of(a).at, reply);
    } else {
        done = a.reader->take(request - a.first, reply);
    }
    if (!done && !a.failure) a.failure = done.error();
}

void key_scan::on_error(std::size_t request, error why) {
    asked& a = asked_for(request);
    const bool is_info = a.about == asked::what::look && request + 1 == a.first + a.count;
    if (is_info && routing::is_declined(routing::outcome_of(why))) return;
    if (!a.failure) a.failure = std::move(why);
}

result<void> key_scan::read_page(slot_walk& w, const endpoint& from, reply_view reply) {
    const auto shape = [&reply] { return detail::shape_error("a cursor and an array of keys", reply); };
    if (!reply.is_aggregate() || reply.size() != 2 || !reply[0].is_string() || !reply[1].is_aggregate()) return shape();
    if (auto endless = watches_[from].after_step(w.cursor(), reply[0].text(), from)) return *std::move(endless);
    const reply_view found = reply[1];
    std::vector<std::uint16_t> slots;
    for (const reply_view key : found) {
        if (!key.is_string()) return shape();
        slots.push_back(settings_.one_server ? std::uint16_t{0} : key_slot(key.text()));
    }
    if (settings_.one_server && w.cursor() == "0") ++starts_;
    keys_.reserve(keys_.size() + slots.size());
    std::size_t i = 0;
    for (const reply_view key : found) {
        const auto slot = slots[i++];
        // The key was returned already, or another walk returns it. The latter happens if two nodes regard themselves
        // as the owner.
        if (!w.wants(slot) || !todo_.has(slot)) continue;
        std::string text{key.text()};  // first, since it may throw
        if (!settings_.unique || seen_[slot].insert(text).second) keys_.push_back(std::move(text));
    }
    w.paged(reply[0].text(), settings_.one_server ? std::span<const std::uint16_t>{} : slots);
    return {};
}

std::optional<error> key_scan::end_round() {
    for (asked& a : asked_) {
        if (a.failure) {
            end_failed(a);
        } else if (a.about == asked::what::look) {
            end_look(a);
        }
    }
    asked_.clear();
    std::erase(walks_, nullptr);
    if (fatal_) return std::exchange(fatal_, std::nullopt);
    if (!finished() && waited_ > settings_.patience) {
        waited_ = 0ms;  // so that the caller can try again
        return error{errc::timed_out, "the scan makes no progress: " + trouble_};
    }
    return std::nullopt;
}

void key_scan::end_look(asked& a) {
    slot_walk& w = *walks_[a.walk];
    const scan_node here = w.here();
    node_snapshot look = std::move(*a.reader).look();
    if (look.process.empty()) {
        look.process = unnamed_.name_of(node_of(a).at);
    } else {
        unnamed_.note_progress();
    }
    if (unnamed_.takes_too_many_connections()) {
        fatal_ = error{errc::timed_out, "the scan starts again with each new connection, since " + here.at.text() +
                                            " does not tell its run_id: give the user the right +info, or scan faster"};
    }
    if (a.there) {
        // The node may have taken over slots, although the previous owner does not know this yet.
        if (look.ready) note_owner(look.owned & w.crossing_slots(), w.there());
        if (w.looked_there(look)) got_on();
        return;
    }
    const routing::slot_set wanted = wanted_of(here);
    const auto verdict = w.looked(look, wanted, *map_);
    finish_slots(verdict.done);
    if (verdict.ahead) {
        got_on();
    } else if (verdict.in_vain) {
        ++setbacks_;
        trouble_ = here.at.text() + (look.ready ? " loses its slots before they are scanned"
                                                : " is not a primary, or regards the cluster as down");
    }
    learn_owners(look, wanted, here);
    if (w.next() == slot_walk::question::none) {
        walks_[a.walk] = nullptr;
        nodes_changed_ = true;
        // The node does not have all expected slots, or is about to lose them. Scan other nodes first.
        if (!wanted_of(here).empty()) troubled_.insert(here.at);
    }
}

void key_scan::got_on() {
    setbacks_ = 0;
    waited_ = 0ms;
}

void key_scan::end_failed(asked& a) {
    const error& why = *a.failure;
    if (a.about == asked::what::find) {
        // The user may not read the key that stands for the slot. But a node has answered, so there is a topology.
        if (why.server_code() != "NOPERM") fatal_ = why;
        return;
    }
    slot_walk& w = *walks_[a.walk];
    if (a.about == asked::what::page && !a.there && w.tagged() && has_no_clusterscan(why)) {
        w.without_clusterscan();
        return;
    }
    if (!passes(why)) {
        fatal_ = why;
        return;
    }
    ++setbacks_;
    trouble_ = why.message();
    if (a.about == asked::what::page && !a.there && why == errc::server_error && !names_primary(why)) {
        w.refused();
    } else {
        // If the node returns unchanged, the walk continues where it was. This also holds for the other node of a
        // migrating slot: if each lost reply cost the way through both nodes, the scan of a large slot might never end.
        if (auto s = w.stretch()) from_.push_back(*std::move(s));
        troubled_.insert(w.here().at);
        nodes_changed_ = true;
        walks_[a.walk] = nullptr;
    }
}

// Learns the owners of slots that the topology assigns to this node, but the node assigns to others.
void key_scan::learn_owners(const node_snapshot& look, const routing::slot_set& wanted, const scan_node& of) {
    const routing::slot_set elsewhere = wanted - look.owned;
    for (const auto& node : look.nodes) {
        const routing::slot_set theirs = slots_of(node) & elsewhere;
        if (theirs.empty()) continue;
        const auto at = reach(node, *map_, of);
        if (at && at->at != of.at) note_owner(theirs, *at);
    }
}

void key_scan::note_owner(const routing::slot_set& slots, const scan_node& node) {
    for (auto s = slots.next(0); s < slot_count; s = slots.next(static_cast<std::uint16_t>(s + 1))) {
        hints_.insert_or_assign(s, node);
    }
}

void key_scan::finish_slots(const routing::slot_set& done) {
    if (!done.empty()) unnamed_.note_progress();
    done_ |= done;
    todo_ -= done;
    if (seen_.empty()) return;
    for (auto s = done.next(0); s < slot_count; s = done.next(static_cast<std::uint16_t>(s + 1))) seen_.erase(s);
}

scan_progress key_scan::progress() const {
    scan_progress p{.done = done_, .under_way = from_};
    for (const auto& w : walks_) {
        if (auto s = w->stretch()) p.under_way.push_back(*std::move(s));
    }
    return p;
}

}  // namespace valkeyxx::features
