#include "features/exactly_once/once_groups.hpp"

#include <algorithm>
#include <iterator>
#include <unordered_map>
#include <utility>

#include "command_core/table.hpp"
#include "routing/retry/order_key.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::features {
namespace {

// A script runs its commands without interruption. These limits keep that time, and its request, short.
constexpr std::size_t most_commands = 1000;
constexpr std::size_t most_bytes = 1'048'576;

// Whether the command takes effect once. If its connection is lost, the others of its slot can only be repeated if they
// do so, too.
bool runs_once(const once_member& c, once_scope which) {
    if (c.facts->how == handling::named_once) return true;
    return (which == once_scope::writes || c.marked) && routing::harmful_twice(*c.facts);
}

struct slot_groups {
    std::vector<std::size_t> all;  // indexes of its groups
    std::size_t bytes = 0;         // of the last one
    bool open = false;             // whether the last one takes more commands, if it was begun in this stretch
    std::uint32_t stretch = 0;     // in which it was begun
    bool has_record = false;       // one of its commands takes effect once
};

// A group is known by the first of its commands that needs the record.
bool matters_more(const command_facts& added, const command_facts& so_far) noexcept {
    return routing::harmful_twice(added) && !routing::harmful_twice(so_far);
}

bool can_join(const once_member& c, bool one_server) {
    const handling how = c.facts->how;
    return (how == handling::ordinary || how == handling::once || how == handling::blocks) &&
           c.shares != once_member::sharing::never && !has_program(*c.facts) && once_obstacle(c, one_server) == nullptr;
}

void add(once_group& group, std::uint32_t index, std::span<const once_member> all) {
    const command_facts& added = *all[index].facts;
    const command_facts& so_far = *all[group.harmful].facts;
    group.commands.push_back(index);
    group.spans_slots = group.spans_slots || added.route == key_route::cross_slot || added.slot != so_far.slot;
    if (matters_more(added, so_far)) group.harmful = index;
}

// A request for several slots waits for the reply to the one before it. So a pipeline has only a few small ones.
constexpr std::size_t least_joined = 16;
constexpr int most_small_joins = 4;

bool is_confirmed_write(const once_member& c) noexcept {
    return c.is_confirmed && c.shares == once_member::sharing::any && !is_of_pattern(*c.facts);
}

// Gets the commands and groups of a pipeline in the order in which they would be sent.
class slot_joiner {
  public:
    explicit slot_joiner(std::span<const once_member> all) noexcept : all_{all} {}

    void add_part(once_group part) {
        std::size_t bytes = 0;
        for (const auto index : part.commands) bytes += all_[index].bytes.size() + all_[index].borrowed;
        if (!parts_.empty() && !can_add(part, bytes)) finish_group();
        commands_ += part.commands.size();
        bytes_ += bytes;
        parts_.push_back(std::move(part));
    }
    void add_other(once_group group) {
        group.spans_slots ? finish_group() : pass(group.commands.front());
        made_.push_back(std::move(group));
    }
    // The command is sent by itself.
    void pass(std::uint32_t index) {
        const command_facts& command = *all_[index].facts;
        if (command.route != key_route::slot || routing::spans_slots(command)) return finish_group();
        last_passed_[command.slot] = index;
    }
    std::vector<once_group> finish() && {
        finish_group();
        return std::move(made_);
    }

  private:
    [[nodiscard]] const command_facts& facts_of(const once_group& group) const noexcept {
        return *all_[group.harmful].facts;
    }
    [[nodiscard]] bool can_add(const once_group& part, std::size_t bytes) const {
        const auto passed = last_passed_.find(facts_of(part).slot);
        return (passed == last_passed_.end() || passed->second < parts_.front().commands.front()) &&
               have_same_retries(facts_of(part), facts_of(parts_.front())) &&
               commands_ + part.commands.size() <= most_commands && bytes_ + bytes <= most_bytes;
    }
    void finish_group() {
        if (parts_.empty()) return;
        once_group whole{.commands = {}, .harmful = parts_.front().harmful};
        for (const once_group& part : parts_) {
            for (const auto index : part.commands) add(whole, index, all_);
        }
        if (whole.spans_slots && (commands_ >= least_joined || small_joins_++ < most_small_joins)) {
            std::ranges::sort(whole.commands);
            whole.parts = std::move(parts_);
            made_.push_back(std::move(whole));
        } else {
            std::ranges::move(parts_, std::back_inserter(made_));
        }
        parts_.clear();
        commands_ = bytes_ = 0;
    }

    std::span<const once_member> all_;
    std::vector<once_group> made_;
    std::vector<once_group> parts_;  // of the group that is being made
    std::size_t commands_ = 0;       // of these
    std::size_t bytes_ = 0;
    std::unordered_map<std::uint16_t, std::uint32_t> last_passed_;  // by slot: the last command that is in no part
    int small_joins_ = 0;
};

// A command with several keys gets a group of its own.
template <class MemberAt>
void divide_by_key(const once_group& part, MemberAt member_at, std::vector<once_group>& into) {
    const std::size_t first = into.size();
    for (const auto index : part.commands) {
        const once_member& c = member_at(index);
        const auto key = only_key_of(c);
        if (into.size() == first || !key || key != only_key_of(member_at(into.back().harmful))) {
            into.push_back({.commands = {}, .harmful = index, .spans_slots = c.facts->route == key_route::cross_slot});
        }
        into.back().commands.push_back(index);
        if (matters_more(*c.facts, *member_at(into.back().harmful).facts)) into.back().harmful = index;
    }
}

}  // namespace

bool have_same_retries(const command_facts& a, const command_facts& b) noexcept {
    return a.own_retries == b.own_retries && a.retries == b.retries;
}

bool may_be_apart(const once_member& a, const once_member& b, key_places places) {
    if (places == key_places::by_slot) return false;
    const auto one = only_key_of(a);
    const auto other = only_key_of(b);
    if (places == key_places::by_proxy) return one != other;
    return one && other && hash_tag(*one) != hash_tag(*other);
}

once_member member_of_pipeline(std::string_view bytes, const command_facts& facts, detail::call_options options,
                               bool has_target) noexcept {
    using sharing = once_member::sharing;
    static const command_facts elsewhere{.info = &info_of(command_id::raw)};
    if (has_target || options.repeatable()) return {.bytes = bytes, .facts = &elsewhere};
    const bool chooses_way =
        options.apart() || options.bounded() || options.reads_or(read_from::primary) != read_from::primary;
    return {.bytes = bytes,
            .facts = &facts,
            .shares = chooses_way               ? sharing::never
                      : options.for_this_call() ? sharing::alone
                                                : sharing::any,
            .marked = options.once()};
}

std::vector<once_group> group_once(std::span<const once_member> all, once_scope which, bool one_server,
                                   key_places places) {
    const auto spans = [](const once_member& c) { return c.facts->route == key_route::cross_slot; };
    const bool as_one_slot = one_server && places != key_places::by_proxy && std::any_of(all.begin(), all.end(), spans);
    std::vector<once_group> groups;
    std::unordered_map<routing::order_key, slot_groups> slots;
    std::uint32_t stretch = 0;  // commands that are not for one slot divide the pipeline into stretches
    for (std::uint32_t i = 0; i < all.size(); ++i) {
        const once_member& c = all[i];
        if (c.facts->route != key_route::slot && !(as_one_slot && spans(c))) {
            ++stretch;
            continue;
        }
        slot_groups& of_slot = slots[as_one_slot ? routing::every_slot : c.facts->slot];
        if (!can_join(c, one_server) || (places == key_places::by_proxy && !only_key_of(c))) {
            of_slot.open = false;  // what comes after it in its slot must not run before it
            if (runs_once(c, which) && once_obstacle(c, one_server) == nullptr) of_slot.has_record = true;
            continue;
        }
        const bool shares = c.shares == once_member::sharing::any;
        if (!of_slot.open || !shares || of_slot.stretch != stretch ||
            (!as_one_slot && may_be_apart(c, all[groups[of_slot.all.back()].harmful], places)) ||
            !have_same_retries(*c.facts, *all[groups[of_slot.all.back()].harmful].facts) ||
            groups[of_slot.all.back()].commands.size() == most_commands ||
            of_slot.bytes + c.bytes.size() + c.borrowed > most_bytes) {
            of_slot.all.push_back(groups.size());
            of_slot.bytes = 0;
            of_slot.open = shares;
            of_slot.stretch = stretch;
            groups.push_back({.commands = {}, .harmful = i});
        }
        add(groups[of_slot.all.back()], i, all);
        of_slot.bytes += c.bytes.size() + c.borrowed;
        of_slot.has_record = of_slot.has_record || runs_once(c, which);
    }
    for (const auto& [slot, of_slot] : slots) {
        if (of_slot.has_record) continue;
        for (const std::size_t group : of_slot.all) groups[group].commands.clear();
    }
    std::erase_if(groups, [](const once_group& g) { return g.commands.empty(); });
    return groups;
}

std::vector<once_group> join_slots(std::span<const once_member> all, std::vector<once_group> groups) {
    slot_joiner joiner{all};
    std::vector<bool> is_grouped(all.size());
    auto next = groups.begin();
    for (std::uint32_t i = 0; i < all.size(); ++i) {
        if (next != groups.end() && next->commands.front() == i) {
            for (const auto index : next->commands) is_grouped[index] = true;
            const bool joins = !next->spans_slots && is_confirmed_write(all[next->harmful]);
            joins ? joiner.add_part(std::move(*next)) : joiner.add_other(std::move(*next));
            ++next;
        } else if (!is_grouped[i]) {
            joiner.pass(i);
        }
    }
    return std::move(joiner).finish();
}

std::vector<once_group> divide(const once_group& refused, std::span<const once_member> members, key_places places) {
    const auto member_at = [&](std::uint32_t index) -> const once_member& {
        return members[static_cast<std::size_t>(std::ranges::lower_bound(refused.commands, index) -
                                                refused.commands.begin())];
    };
    std::vector<once_group> made;
    for (const once_group& part : refused.parts.empty() ? std::span{&refused, 1} : std::span{refused.parts}) {
        if (places != key_places::by_proxy && &part != &refused) {
            made.push_back(part);
        } else {
            divide_by_key(part, member_at, made);
        }
    }
    std::ranges::sort(made, {}, [](const once_group& g) { return g.commands.front(); });
    return made;
}

}  // namespace valkeyxx::features
