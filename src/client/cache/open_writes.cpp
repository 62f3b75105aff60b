#include "client/cache/open_writes.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "routing/reads/key_reach.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::clients {
namespace {

std::vector<routing::key_id> keys_written_by(const request& write, bool one_shard) {
    std::vector<routing::key_id> keys;
    if (write.wants(demand::for_group)) {
        for (std::size_t nth = 0; !write.grouped(nth).empty(); ++nth) {
            const command_facts each{.info = &entry_of(routing::words_of(write.grouped(nth)))};
            const auto own = routing::keys_named_by(each, write.grouped(nth));
            keys.insert(keys.end(), own.begin(), own.end());
        }
        return keys;
    }
    const routing::key_reach reach = routing::reach_of_write(write.facts(), one_shard, false);
    if (reach == routing::key_reach::nothing) return keys;
    keys = routing::keys_named_by(write.facts(), write.bytes());
    const bool has_slot = reach != routing::key_reach::everything && write.facts().route == key_route::slot;
    if (keys.empty()) keys.push_back(has_slot ? write.facts().slot : routing::every_slot);
    return keys;
}

}  // namespace

void open_writes::add(const request& write, bool one_shard) {
    std::vector<routing::key_id> keys = keys_written_by(write, one_shard);
    if (keys.empty() || keys_of_.contains(&write)) return;
    std::size_t counted = 0;
    try {
        for (; counted != keys.size(); ++counted) ++counts_[keys[counted]];
        keys_of_[&write].swap(keys);
    } catch (const std::bad_alloc&) {
        uncount(std::span{keys}.first(counted));
        throw;
    }
}

void open_writes::remove(const request& write) noexcept {
    if (const auto found = keys_of_.extract(&write)) uncount(found.mapped());
}

void open_writes::uncount(std::span<const routing::key_id> keys) noexcept {
    for (const routing::key_id key : keys) {
        if (const auto count = counts_.find(key); --count->second == 0) counts_.erase(count);
    }
}

bool open_writes::has_key_of(const request& read) const {
    const auto is_written = [this](routing::key_id key) {
        return counts_.contains(key) || counts_.contains(routing::slot_of(key));
    };
    return counts_.contains(routing::every_slot) ||
           std::ranges::any_of(routing::keys_named_by(read.facts(), read.bytes()), is_written);
}

}  // namespace valkeyxx::clients
