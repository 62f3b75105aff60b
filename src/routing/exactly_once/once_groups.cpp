#include "routing/exactly_once/once_groups.hpp"

#include <algorithm>
#include <unordered_map>

#include "command/table.hpp"

namespace valkeyxx::routing {
namespace {

// A script runs its commands without interruption. These limits keep that time, and its request, short.
constexpr std::size_t most_commands = 1000;
constexpr std::size_t most_bytes = 1'048'576;

struct slot_groups {
    std::vector<std::size_t> all;  // indexes of its groups
    std::size_t bytes = 0;         // of the last one
    bool open = false;             // whether the last one takes more commands, if it was begun in this stretch
    std::uint32_t stretch = 0;     // in which it was begun
    bool needed = false;
};

// How much a command matters for its group.
int weight_of(const command_facts& c) noexcept {
    return harmful_twice(c) ? 2 : c.info->has(command_flags::readonly) ? 0 : 1;
}

bool can_join(const once_member& c) {
    return (c.facts->how == handling::ordinary || c.facts->how == handling::once) && !has_program(*c.facts) &&
           once_obstacle(c) == nullptr;
}

// Whether the command takes effect once. If its connection is lost, the others of its slot can only be repeated if they
// do so, too.
bool runs_once(const command_facts& c, once_scope which) noexcept {
    return c.how == handling::named_once ||
           (harmful_twice(c) && (which == once_scope::harmful || c.how == handling::once));
}

}  // namespace

std::vector<once_group> group_once(std::span<const once_member> all, once_scope which) {
    std::vector<once_group> groups;
    std::unordered_map<std::uint16_t, slot_groups> slots;
    std::uint32_t stretch = 0;  // commands that are not for one slot divide the pipeline into stretches
    for (std::uint32_t i = 0; i < all.size(); ++i) {
        const once_member& c = all[i];
        if (!can_join(c)) {
            // What comes after it in its slot must not run before it.
            if (c.facts->route == key_route::slot) {
                slot_groups& around = slots[c.facts->slot];
                around.open = false;
                around.needed = around.needed || (runs_once(*c.facts, which) && once_obstacle(c) == nullptr);
            } else {
                ++stretch;
            }
            continue;
        }
        slot_groups& of_slot = slots[c.facts->slot];
        if (!of_slot.open || of_slot.stretch != stretch ||
            groups[of_slot.all.back()].commands.size() == most_commands ||
            of_slot.bytes + c.bytes.size() > most_bytes) {
            of_slot.all.push_back(groups.size());
            of_slot.bytes = 0;
            of_slot.open = true;
            of_slot.stretch = stretch;
            groups.push_back({.commands = {}, .harmful = i});
        }
        once_group& group = groups[of_slot.all.back()];
        group.commands.push_back(i);
        of_slot.bytes += c.bytes.size();
        of_slot.needed = of_slot.needed || runs_once(*c.facts, which);
        if (weight_of(*c.facts) > weight_of(*all[group.harmful].facts)) group.harmful = i;
    }
    for (const auto& [slot, of_slot] : slots) {
        if (of_slot.needed || which == once_scope::everything) continue;
        for (const std::size_t group : of_slot.all) groups[group].commands.clear();
    }
    std::erase_if(groups, [](const once_group& g) { return g.commands.empty(); });
    return groups;
}

}  // namespace valkeyxx::routing
