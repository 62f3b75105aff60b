#include "client/cache/open_writes.hpp"

#include <algorithm>

#include "features/caching/changed_keys.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::clients {

void open_writes::add(const request& r, bool one_shard) try {
    const auto [at, is_new] = writes_.try_emplace(&r);
    if (!is_new) return;
    write& one = at->second;
    one.bytes = r.bytes();
    one.facts = r.facts();
    one.one_shard = one_shard;
    if (!r.wants(demand::for_group)) return uncounted_.push_back(one);
    std::vector<routing::key_id> keys;
    for (std::size_t nth = 0; !r.grouped(nth).empty(); ++nth)
        keys.append_range(
            routing::keys_named_by({.info = &entry_of(routing::words_of(r.grouped(nth)))}, r.grouped(nth)));
    count(one, keys);
} catch (...) {
    remove(r);
    throw;
}

void open_writes::count(write& one, std::span<const routing::key_id> keys) {
    one.keys.reserve(one.keys.size() + keys.size());
    for (const routing::key_id key : keys) {
        ++counts_[key];
        one.keys.push_back(key);
    }
}

void open_writes::remove(const request& r) noexcept {
    const auto found = writes_.extract(&r);
    if (!found) return;
    for (const routing::key_id key : found.mapped().keys) {
        if (const auto count = counts_.find(key); --count->second == 0) counts_.erase(count);
    }
}

bool open_writes::has_key_of(const request& read) {
    for (; !uncounted_.empty(); uncounted_.pop_front()) {
        write& one = uncounted_.front();
        count(one, features::keys_written_by(one.facts, one.bytes, one.one_shard));
    }
    const auto is_written = [this](routing::key_id key) {
        return counts_.contains(key) || counts_.contains(routing::slot_of(key));
    };
    return counts_.contains(routing::every_slot) ||
           std::ranges::any_of(routing::keys_named_by(read.facts(), read.bytes()), is_written);
}

}  // namespace valkeyxx::clients
