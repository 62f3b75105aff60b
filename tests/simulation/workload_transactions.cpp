// Callers' transactions: some commands for one slot between MULTI and EXEC.
#include <algorithm>
#include <utility>

#include "features/exactly_once/once_member.hpp"
#include "workload.hpp"

#include <valkeyxx/transaction.hpp>

namespace valkeyxx::simulation {

void workload::start_transaction(std::uint32_t caller) {
    const auto& keys = world_.keys.keys();
    const std::uint16_t slot = keys[world_.random.below(keys.size())].slot;
    std::vector<std::size_t> choice;
    for (std::size_t k = 0; k < keys.size(); ++k) {
        if (keys[k].slot == slot) choice.push_back(k);
    }
    const std::size_t size = std::min(left_, world_.random.between<std::size_t>(1, 5));
    left_ -= size;
    transaction commands;
    const auto first = static_cast<command_number>(world_.commands.all().size() + 1);
    bool has_script = false;
    for (std::size_t i = 0; i < size; ++i) {
        const encoded_command each = make(caller, world_.random.one_of(choice), 0, touch::together);
        has_script = has_script || features::has_program(each.facts());
        commands.add(command<value>{each});
        world_.commands.of(static_cast<command_number>(first + i)).transaction = first;
    }
    for (std::size_t i = 0; has_script && i < size; ++i) {
        world_.commands.of(static_cast<command_number>(first + i)).exactly_once = false;  // no script can run it
    }
    if (const auto limit = own_limit(caller)) {
        commands.within(*limit);
        for (std::size_t i = 0; i < size; ++i) {
            world_.commands.of(static_cast<command_number>(first + i)).deadline = scheduler::now() + *limit;
        }
    }
    world_.log([&] { return "transaction of " + std::to_string(size) + " from " + world_.commands.describe(first); });
    client_.start(first, std::move(commands), begin_call(first, caller, {}));
}

}  // namespace valkeyxx::simulation
