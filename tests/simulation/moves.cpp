#include "moves.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

// Two nodes that redirect to each other: between two rounds, the client waits.
constexpr auto quarrel = std::chrono::milliseconds{100};

}  // namespace

void moves::moved(command_number n, std::uint16_t slot, int from, int to) {
    if (map_ == nullptr) return;
    compare();
    const node& a = world_.nodes.at(from);
    const bool names = world_.settings.host_names;
    const std::string host = names ? world_.nodes.at(to).name() : a.sees.of(to).at.host();
    // Another node, named shortly before, may be heard of later; and this one may be the successor of what that was
    // given.
    const auto now = scheduler::now();
    std::erase_if(words_, [&](const auto& w) { return w.second.host != host; });
    const naming before = std::exchange(named_[host], {.when = now, .from = from});
    // A replica that gets a slot of another shard is a primary then, and may have become one before the failover of its
    // own shard is heard of.
    const bool of_two_shards = before.from != from && now - before.when <= world_.settings.far;
    if (of_two_shards) words_.clear();
    const bool contradicted = std::any_of(named_.begin(), named_.end(), [&](const auto& other) {
        return other.first != host && now - other.second.when <= std::max<duration>(world_.settings.far, quarrel);
    });
    if (of_two_shards || contradicted || now - unclear_since_ <= world_.settings.far || !world_.commands.known(n))
        return;
    // To a client that knows it already this is no news, and a map that it waits for may be newer.
    const auto head = map_->primary(slot);
    if (head == routing::no_node || map_->at(head).host != (names ? a.name() : a.at.host())) return;
    const word news{.from = from, .to = to, .host = host, .by = n, .refreshes = counters_->refreshes};
    words_.try_emplace(slot, news);
    if (now - slots_told_ <= world_.settings.far) return;  // by then the client may know other replicas
    const auto replicas = map_->replicas_of(head);
    if (std::none_of(replicas.begin(), replicas.end(), [&](auto id) { return map_->at(id).host == host; })) return;
    // A failover, which concerns the whole shard, apart from slots that the former primary has gained meanwhile.
    for (const key& k : world_.keys.keys()) {
        if (map_->primary(k.slot) == head && a.sees.owner(k.chunk) != from) words_.try_emplace(k.slot, news);
    }
}

void moves::arrived(command_number n, int node) {
    if (words_.empty()) return;
    compare();
    for (auto& [slot, w] : words_) w.heard = w.heard || (w.by == n && w.to == node);
}

void moves::told_slots() {
    compare();
    slots_told_ = scheduler::now();
    std::erase_if(words_, [this](const auto& w) { return w.second.refreshes != counters_->refreshes; });
}

// It matters only if the client may take the node for a replica: it has been one, or its MOVED looked like a failover.
void moves::says_primary(int node) {
    const bool has_redirected =
        std::any_of(words_.begin(), words_.end(), [node](const auto& w) { return w.second.from == node; });
    if (has_redirected || world_.nodes.at(node).log_number != 0) forget();
}

void moves::forget() {
    compare();
    words_.clear();
    unclear_since_ = scheduler::now();
}

void moves::compare() {
    for (const auto& [slot, w] : words_) {
        if (!w.heard || map_ == nullptr) continue;
        const auto head = map_->primary(slot);
        const std::string host = head == routing::no_node ? "nobody" : map_->at(head).host;
        if (host == w.host) continue;
        world_.judgement.fail("an older map has undone what MOVED said: the client takes " + host +
                              " for the primary of slot " + std::to_string(slot) + ", in the place of " + w.host +
                              "; it followed with " + world_.commands.describe(w.by));
    }
}

}  // namespace valkeyxx::simulation
