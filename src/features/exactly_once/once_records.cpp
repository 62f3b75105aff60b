#include "features/exactly_once/once_records.hpp"

#include <string_view>
#include <utility>

#include "base/hex.hpp"
#include "routing/slot_tag.hpp"

namespace valkeyxx::features {
namespace {

std::string in_slot(std::string_view prefix, std::uint16_t slot) {
    return std::string{prefix} + '{' + routing::slot_tag(slot) + "}:";
}

}  // namespace

once_records::once_records(std::uint64_t client, std::string prefix)
    : client_{base::hex_of_number(client)}, prefix_{std::move(prefix)} {}

once_records::reservation once_records::take(std::uint16_t slot) {
    slot_records& all = slots_[slot];
    if (all.prefix.empty()) all.prefix = in_slot(prefix_, slot) + client_ + ':';
    if (all.free.empty()) {
        all.records.emplace_back();
        all.free.reserve(all.records.capacity());  // so that give_back() never allocates
        all.free.push_back(static_cast<std::uint32_t>(all.records.size() - 1));
    }
    const std::uint32_t index = all.free.back();
    all.free.pop_back();
    record_use& use = all.records[index];
    use.users = 1;
    return {.slot = slot, .index = index, .number = ++use.number};
}

std::string once_records::name_of(const reservation& r) const {
    return slots_.at(r.slot).prefix + std::to_string(r.index);
}

std::string named_record(std::string_view prefix, std::uint16_t slot, std::string_view chosen) {
    return in_slot(prefix, slot).append("name:").append(chosen);
}

}  // namespace valkeyxx::features
