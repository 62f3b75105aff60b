#include "features/caching/open_writes.hpp"

#include <algorithm>

#include "command_core/table.hpp"
#include "features/caching/changed_keys.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::features {

void open_writes::add(write_id id, const command_facts& facts, std::string_view request, bool one_server) {
    const auto [at, is_new] = writes_.try_emplace(id);
    if (!is_new) return;
    write& one = at->second;
    one.request = request;
    one.facts = facts;
    one.one_server = one_server;
    uncounted_.push_back(one);
}

void open_writes::add_group(write_id id, std::span<const std::string_view> commands) try {
    const auto [at, is_new] = writes_.try_emplace(id);
    if (!is_new) return;
    std::vector<routing::key_id> keys;
    for (const std::string_view each : commands)
        keys.append_range(routing::keys_named_by({.info = &entry_of(routing::words_of(each))}, each));
    count(at->second, keys);
} catch (...) {
    remove(id);
    throw;
}

void open_writes::count(write& one, std::span<const routing::key_id> keys) {
    one.keys.reserve(one.keys.size() + keys.size());
    for (const routing::key_id key : keys) {
        ++counts_[key];
        one.keys.push_back(key);
    }
}

void open_writes::remove(write_id id) noexcept {
    const auto found = writes_.extract(id);
    if (!found) return;
    for (const routing::key_id key : found.mapped().keys) {
        if (const auto count = counts_.find(key); --count->second == 0) counts_.erase(count);
    }
}

bool open_writes::has_key_of(const command_facts& read, std::string_view request) {
    for (; !uncounted_.empty(); uncounted_.pop_front()) {
        write& one = uncounted_.front();
        count(one, keys_written_by(one.facts, one.request, one.one_server));
    }
    const auto is_written = [this](routing::key_id key) {
        return counts_.contains(key) || counts_.contains(routing::slot_of(key));
    };
    return counts_.contains(routing::every_slot) ||
           std::ranges::any_of(routing::keys_named_by(read, request), is_written);
}

}  // namespace valkeyxx::features
