#include "routing/retry/repeat_rule.hpp"

#include <map>
#include <set>
#include <utility>

#include "command_core/table.hpp"

namespace valkeyxx::routing {
namespace {

// Without options that check or return the old value: with those, the commands are not repeatable at all.
bool overwrites(command_id id) noexcept {
    switch (id) {
        case command_id::set:
        case command_id::setex:
        case command_id::psetex:
        case command_id::mset:
        case command_id::msetex:
            return true;
        default:
            return false;
    }
}

// The unanswered commands that one caller has sent for a slot.
class command_group {
  public:
    void add(const unanswered& c) noexcept {
        const bool is_skipped = c.again == second_run::skipped;
        if (is_skipped && !c.writes) return;
        rule_.add(c.again);
        if (is_skipped) last_skipped_ = &c;
        has_other_writes_ = has_other_writes_ || (!is_skipped && c.again != second_run::reads);
    }
    // A read after the last write finds the same data again, if no write can take effect twice or stay undone.
    [[nodiscard]] bool may_repeat(const unanswered& c) const noexcept {
        return rule_.may_repeat() || (!has_other_writes_ && &c > last_skipped_);
    }

  private:
    repeat_rule rule_;
    const unanswered* last_skipped_ = nullptr;
    bool has_other_writes_ = false;
};

}  // namespace

bool harmful_twice(const command_facts& command) noexcept {
    return !command.repeatable && !command.info->has(command_flags::readonly);
}

bool may_leave_silent_node(const command_facts& command) noexcept {
    return command.route == key_route::any && command.how == handling::ordinary &&
           second_run_of(command) == second_run::reads;
}

second_run second_run_of(const command_facts& command) noexcept {
    if (command.how == handling::once_script) return second_run::skipped;
    if (command.info->id == command_id::watch) return second_run::reads;  // its effect ends with its connection
    if (!command.repeatable) return second_run::shows;
    if (command.info->repeat == repeatable::read_only) return second_run::reads;
    return overwrites(command.info->id) ? second_run::overwrites : second_run::same;
}

void repeat_rule::add(second_run next) noexcept {
    const bool may_write = so_far_ == stage::begun || so_far_ == stage::overwritten;
    switch (next) {
        case second_run::reads:
            if (so_far_ != stage::broken) so_far_ = stage::read;
            break;
        case second_run::overwrites:
            // Outside of a transaction, other clients would see the values between two writes once more.
            so_far_ = !may_write ? stage::broken : atomic_ ? stage::overwritten : stage::written;
            break;
        case second_run::same:
            so_far_ = may_write ? stage::written : stage::broken;
            break;
        case second_run::skipped:  // but reads before it would see its effect, and writes would replace that
            if (so_far_ != stage::begun) so_far_ = stage::broken;
            break;
        case second_run::shows:
            so_far_ = stage::broken;
            break;
    }
}

void decide_repeats(std::span<unanswered> all) {
    std::set<const void*> across_slots;  // callers whose commands for all slots are decided together
    for (const unanswered& c : all) {
        if (c.caller != nullptr && c.slot == every_slot) across_slots.insert(c.caller);
    }
    std::map<std::pair<const void*, order_key>, command_group> groups;
    const auto group_of = [&](const unanswered& c) {
        return std::pair{c.caller, across_slots.contains(c.caller) ? every_slot : c.slot};
    };
    for (const unanswered& c : all) {
        if (c.caller != nullptr) groups[group_of(c)].add(c);
    }
    for (unanswered& c : all) {
        const bool by_rule = c.caller == nullptr ? c.again != second_run::shows : groups[group_of(c)].may_repeat(c);
        c.may_repeat = c.allowed || c.again == second_run::skipped || (by_rule && !c.fails_alone);
    }
}

}  // namespace valkeyxx::routing
