#include "routing/question_memory.hpp"

#include <algorithm>
#include <array>
#include <new>

namespace valkeyxx::routing {

bool is_optional_question(command_id what) noexcept {
    constexpr std::array optional{command_id::client_kill,
                                  command_id::client_list,
                                  command_id::cluster_info,
                                  command_id::cluster_nodes,
                                  command_id::command_getkeys,
                                  command_id::command_info,
                                  command_id::dbsize,
                                  command_id::info,
                                  command_id::role};
    return std::ranges::find(optional, what) != optional.end();
}

auto question_memory::find(command_id what) const noexcept -> const entry* {
    const auto found = std::ranges::find(entries_, what, &entry::what);
    return found == entries_.end() ? nullptr : &*found;
}

auto question_memory::find_or_add(command_id what) noexcept -> entry* {
    if (const auto found = std::ranges::find(entries_, what, &entry::what); found != entries_.end()) return &*found;
    if (!is_optional_question(what)) return nullptr;
    try {
        entries_.push_back({.what = what});
    } catch (const std::bad_alloc&) {
        return nullptr;  // The question stays untried.
    }
    return &entries_.back();
}

bool question_memory::goes_alone(command_id what, bool is_single) const noexcept {
    const entry* const known = find(what);
    return known != nullptr ? !known->has_reply : is_single && is_optional_question(what);
}

bool question_memory::withholds(command_id what, time_point now) const noexcept {
    const entry* const known = find(what);
    return known != nullptr && !known->has_reply && known->hang_ups == 2 && now - known->last_hang_up < withheld_for;
}

void question_memory::replied(command_id what) noexcept {
    if (entry* const known = find_or_add(what)) known->has_reply = true;
}

void question_memory::hung_up(command_id what, time_point since, time_point now) noexcept {
    entry* const known = find_or_add(what);
    // A server that ends closes all its connections, which is one event.
    if (known == nullptr || (known->hang_ups != 0 && since < known->last_hang_up)) return;
    known->hang_ups = known->hang_ups == 0 || now - known->last_hang_up > 2 * withheld_for ? 1 : 2;
    known->last_hang_up = now;
}

}  // namespace valkeyxx::routing
