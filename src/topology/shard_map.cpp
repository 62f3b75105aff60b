#include <valkeyxx/shard_map.hpp>

#include <algorithm>
#include <ostream>
#include <set>
#include <tuple>

#include <valkeyxx/error.hpp>

namespace valkeyxx {

shard_map::shard_map() = default;

shard_map::shard_map(std::vector<shard_info> shards) : shards_{std::move(shards)}, owner_(slot_count, no_shard) {
    for (std::size_t i = 0; i < shards_.size(); ++i) {
        for (const slot_range& range : shards_[i].slots) {
            if (range.first > range.last || range.last >= slot_count) {
                throw exception{error{errc::invalid_argument,
                                      "the slots " + std::to_string(range.first) + " to " + std::to_string(range.last) +
                                          " are no range within 0 to " + std::to_string(slot_count - 1)}};
            }
            std::fill(owner_.begin() + range.first, owner_.begin() + range.last + 1, static_cast<std::uint16_t>(i));
            covered_ += range.last - range.first + 1U;
        }
    }
}

const shard_info* shard_map::shard_of(std::uint16_t slot) const noexcept {
    return slot >= owner_.size() || owner_[slot] == no_shard ? nullptr : &shards_[owner_[slot]];
}

namespace {

template <class Is>
const node_info* find_node(const std::vector<shard_info>& shards, Is is) noexcept {
    for (const shard_info& shard : shards) {
        if (is(shard.primary)) return &shard.primary;
        const auto found = std::find_if(shard.replicas.begin(), shard.replicas.end(), is);
        if (found != shard.replicas.end()) return &*found;
    }
    return nullptr;
}

}  // namespace

const node_info* shard_map::find(const endpoint& address) const noexcept {
    return find_node(shards_, [&](const node_info& n) { return n.address == address; });
}

const node_info* shard_map::find_by_id(std::string_view id) const noexcept {
    if (id.empty()) return nullptr;  // of nodes that did not tell theirs
    return find_node(shards_, [=](const node_info& n) { return n.id == id; });
}

std::vector<node_info> shard_map::nodes() const {
    const auto before = [](const node_info* a, const node_info* b) {
        return std::tie(a->address, a->id, a->availability_zone) < std::tie(b->address, b->id, b->availability_zone);
    };
    std::set<const node_info*, decltype(before)> known{before};
    std::vector<node_info> all;
    const auto add = [&](const node_info& node) {
        if (known.insert(&node).second) all.push_back(node);
    };
    for (const shard_info& shard : shards_) {
        add(shard.primary);
        std::for_each(shard.replicas.begin(), shard.replicas.end(), add);
    }
    return all;
}

std::vector<node_info> shard_map::primaries() const {
    std::vector<node_info> all;
    all.reserve(shards_.size());
    for (const shard_info& shard : shards_) all.push_back(shard.primary);
    return all;
}

std::vector<node_info> shard_map::replicas() const {
    std::vector<node_info> all;
    for (const shard_info& shard : shards_) all.insert(all.end(), shard.replicas.begin(), shard.replicas.end());
    return all;
}

std::ostream& operator<<(std::ostream& out, const shard_map& t) {
    for (const shard_info& shard : t.shards()) {
        const char* separator = "slots ";
        for (const slot_range& range : shard.slots) {
            out << separator << range.first;
            if (range.last != range.first) out << '-' << range.last;
            separator = ",";
        }
        out << "  primary " << shard.primary.address.text();
        for (const node_info& replica : shard.replicas) out << "  replica " << replica.address.text();
        out << '\n';
    }
    return out;
}

}  // namespace valkeyxx
