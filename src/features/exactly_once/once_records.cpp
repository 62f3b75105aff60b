#include "features/exactly_once/once_records.hpp"

#include <algorithm>
#include <bit>
#include <string_view>
#include <utility>

#include "base/hex.hpp"
#include "routing/slot_tag.hpp"

namespace valkeyxx::features {
namespace {

// One allocation, since each request needs a name.
std::string in_slot(std::string_view prefix, std::uint16_t slot, std::string_view owner, std::string_view name) {
    const std::string tag = routing::slot_tag(slot);
    std::string key;
    const std::size_t size = prefix.size() + tag.size() + owner.size() + name.size() + 4;
    key.resize_and_overwrite(size, [&](char* out, std::size_t /*room*/) {
        const auto put = [&out](std::string_view part) { out = std::ranges::copy(part, out).out; };
        put(prefix);
        put("{");
        put(tag);
        put("}:");
        put(owner);
        put(":");
        put(name);
        return size;
    });
    return key;
}

}  // namespace

once_records::once_records(std::uint64_t client, std::string prefix)
    : client_{base::hex_of_number(client)}, prefix_{std::move(prefix)} {}

once_records::reservation once_records::take(std::uint16_t slot) {
    if (slot >= slots_.size()) slots_.resize(std::bit_ceil(slot + std::size_t{1}));
    slot_records& all = slots_[slot];
    if (all.first_free == none) {
        records_.push_back({.index = all.count});
        ++all.count;
        all.first_free = static_cast<std::uint32_t>(records_.size() - 1);
    }
    record_use& use = records_[all.first_free];
    use.users = 1;
    const std::uint32_t place = std::exchange(all.first_free, use.next_free);
    return {.slot = slot, .index = use.index, .place = place, .number = ++use.number};
}

std::string once_records::name_of(const reservation& r) const {
    return in_slot(prefix_, r.slot, client_, std::to_string(r.index));
}

std::string named_record(std::string_view prefix, std::uint16_t slot, std::string_view chosen) {
    return in_slot(prefix, slot, "name", chosen);
}

}  // namespace valkeyxx::features
