#include "routing/replication/later_writes.hpp"

#include <optional>

#include "routing/replication/confirmation_rules.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing {
namespace {

// FNV-1a. nullopt: the command does not have exactly one key.
std::optional<order_key> hash_of_key(const command_facts& write, std::string_view request) noexcept {
    const bool is_simple = !request.empty() && write.route == key_route::slot &&
                           (write.how == handling::ordinary || write.how == handling::once) && !spans_slots(write);
    const auto key = is_simple ? only_key_of(*write.info, request) : std::nullopt;
    if (!key) return std::nullopt;
    std::uint32_t hash = 2'166'136'261U;
    for (const char c : *key) hash = (hash ^ static_cast<unsigned char>(c)) * 16'777'619U;
    return static_cast<order_key>((hash ^ hash >> 16U) % slot_count);
}

}  // namespace

void later_writes::begin() {
    for (slot_turns* const each : {&all_, &by_key_, &with_several_}) each->reserve();
    has_begun_ = true;
}

void later_writes::note(const command_facts& write, std::string_view request, std::uint64_t number) noexcept {
    const order_key keys = keys_behind(write, true);
    all_.note(keys, number);
    if (const auto hash = hash_of_key(write, request)) {
        by_key_.note(*hash, number);
    } else {
        with_several_.note(keys, number);
    }
}

bool later_writes::follow(const command_facts& write, std::string_view request, std::uint64_t number) const noexcept {
    const order_key keys = keys_behind(write, true);
    if (!all_.has_since(keys, number + 1)) return false;
    const auto hash = hash_of_key(write, request);
    return !hash || by_key_.has_since(*hash, number + 1) || with_several_.has_since(keys, number + 1);
}

}  // namespace valkeyxx::routing
