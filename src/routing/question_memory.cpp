#include "routing/question_memory.hpp"

#include <algorithm>
#include <array>
#include <new>

namespace valkeyxx::routing {

bool is_optional_question(command_id what) noexcept {
    constexpr std::array optional{command_id::client_caching, command_id::client_kill,   command_id::client_list,
                                  command_id::cluster_info,   command_id::cluster_nodes, command_id::command_getkeys,
                                  command_id::command_info,   command_id::dbsize,        command_id::info,
                                  command_id::pttl,           command_id::role,          command_id::xrevrange};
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

bool question_memory::has_reply(command_id what) const noexcept {
    const entry* const known = find(what);
    return known != nullptr && known->record.has_reply();
}

bool question_memory::goes_alone(command_id what, bool is_untried) const noexcept {
    const entry* const known = find(what);
    return known != nullptr ? !known->record.has_reply() : is_untried && is_optional_question(what);
}

bool question_memory::withholds(command_id what, time_point now) const noexcept {
    const entry* const known = find(what);
    return known != nullptr && known->record.is_withheld(now);
}

void question_memory::replied(command_id what) noexcept {
    if (entry* const known = find_or_add(what)) known->record.replied();
}

void question_memory::hung_up(command_id what, time_point since, time_point now) noexcept {
    if (entry* const known = find_or_add(what)) known->record.hung_up(since, now);
}

void question_record::hung_up(time_point since, time_point now) noexcept {
    // A server that ends closes all its connections, which is one event.
    if (hang_ups_ != 0 && since < last_hang_up_) return;
    hang_ups_ = hang_ups_ == 0 || now - last_hang_up_ > 2 * withheld_for ? 1 : 2;
    last_hang_up_ = now;
}

}  // namespace valkeyxx::routing
