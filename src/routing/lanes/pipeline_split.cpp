#include "routing/lanes/pipeline_split.hpp"

#include <algorithm>
#include <new>
#include <string>

#include "base/brief_error.hpp"
#include "command_core/table.hpp"
#include "routing/fanout/gather.hpp"
#include "routing/fanout/joined_error.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::detail {

std::optional<std::size_t> pipeline_split::lane_for_all(const pipeline& whole, const routing::lane_rule& lanes) {
    if (whole.empty()) return routing::lane_rule::first;
    const auto lane_of = [&](const pipeline::entry& e) {
        return lanes.of(e.facts, e.target != 0 ? &whole.targets_[e.target - 1] : nullptr);
    };
    const auto lane = lane_of(whole.entries_.front());
    // A single server runs a command that spans slots as a whole. Only in one lane, it keeps its order to the
    // other commands for each of these slots.
    const bool undivided = !lanes.splits() && std::any_of(whole.entries_.begin(), whole.entries_.end(),
                                                          [](const auto& e) { return routing::spans_slots(e.facts); });
    if (undivided) return lane;
    const bool same =
        std::all_of(whole.entries_.begin(), whole.entries_.end(), [&](const auto& e) { return lane_of(e) == lane; });
    return same ? lane : std::nullopt;
}

void pipeline_split::add(const pipeline& whole) {
    places_.reserve(places_.size() + whole.size());
    for (pipeline& part : of_lane_) {
        part.bytes_.reserve(whole.bytes_.size() / of_lane_.size());
        part.entries_.reserve(whole.entries_.size() / of_lane_.size());
        part.follows_ = whole.follows_;
        part.options_ = whole.options_;
        if (whole.own_options_.apart()) part.apart();
    }
    for (std::size_t i = 0; i < whole.size(); ++i) {
        const auto& e = whole.entries_[i];
        add({{whole.bytes_.data() + e.at, e.size}, e.facts, e.options, whole.memory_of(i)},
            e.target != 0 ? &whole.targets_[e.target - 1] : nullptr);
    }
}

void pipeline_split::add(const command_view& c, const target* to) {
    only_reads_ = only_reads_ && c.facts.info->has(command_flags::readonly);
    // One engine has to see the whole reply of a command with into().
    if (const auto lane = lanes_.of(c.facts, to); lane || c.memory != nullptr) {
        places_.push_back(append(lane.value_or(routing::lane_rule::first), c, to));
        return;
    }
    taken_apart command{.info = c.facts.info, .split = routing::split_by_slot(c.bytes, c.facts), .places = {}};
    for (const routing::fragment& f : command.split.fragments) {
        command.places.push_back(append(lanes_.of(f.facts.slot), {f.bytes, f.facts, c.options}, to));
    }
    places_.push_back({.lane = in_parts, .index = static_cast<std::uint32_t>(parts_.size())});
    parts_.push_back(std::move(command));
}

auto pipeline_split::append(std::size_t lane, const command_view& c, const target* to) -> place {
    pipeline& part = of_lane_[lane];
    if (to == nullptr) {
        part.append(c);
    } else {
        part.append_for(*to, c);
    }
    return {.lane = static_cast<std::uint32_t>(lane), .index = static_cast<std::uint32_t>(part.size() - 1)};
}

std::optional<std::size_t> pipeline_split::only_lane() const noexcept {
    const auto has_commands = [](const pipeline& p) { return !p.empty(); };
    if (std::count_if(of_lane_.begin(), of_lane_.end(), has_commands) != 1) return std::nullopt;
    return static_cast<std::size_t>(std::find_if(of_lane_.begin(), of_lane_.end(), has_commands) - of_lane_.begin());
}

void pipeline_split::join(std::span<const pipeline_result* const> of_lane, result_writer& into) const noexcept {
    for (std::size_t i = 0; i < places_.size(); ++i) {
        const auto [lane, index] = places_[i];
        if (lane == in_parts) {
            try {
                join_parts(parts_[index], of_lane, into, i);
            } catch (const std::bad_alloc&) {
                into.store(i, base::no_memory(executed::unknown));
            }
        } else if (const pipeline_result& from = *of_lane[lane]; from.failed(index)) {
            into.store(i, from.failure(index));
        } else {
            into.store(i, from.reply(index));
        }
    }
}

void pipeline_split::join_parts(const taken_apart& command, std::span<const pipeline_result* const> of_lane,
                                result_writer& into, std::size_t index) {
    std::vector<error> errors;
    routing::gather replies{*command.info, command.split.fragments, command.split.places.size()};
    for (std::size_t i = 0; i < command.places.size(); ++i) {
        const pipeline_result& from = *of_lane[command.places[i].lane];
        const std::size_t at = command.places[i].index;
        if (from.failed(at)) {
            errors.push_back(from.failure(at));
        } else {
            replies.add(i, from.reply(at));
        }
    }
    if (!errors.empty()) {
        into.store(index, routing::joined_error(errors, command.places.size()));
    } else if (const auto joined = replies.joined()) {
        into.store(index, *joined);
    } else {
        into.store(index, joined.error().with(std::string{command.info->name}, {}, 0, executed::yes));
    }
}

}  // namespace valkeyxx::detail
