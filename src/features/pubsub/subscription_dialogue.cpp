#include "features/pubsub/subscription_dialogue.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace valkeyxx::features {
namespace {

using namespace std::string_view_literals;

// Errors with which a server may refuse a PING. (It may refuse a subscription with them, too, but then has confirmed
// nothing of it.)
constexpr std::array refusals_of_ping{"BUSY"sv, "LOADING"sv, "MASTERDOWN"sv, "MISCONF"sv, "NOPERM"sv, "NOAUTH"sv};

bool may_be_of_ping(std::string_view error) {
    return std::any_of(refusals_of_ping.begin(), refusals_of_ping.end(),
                       [=](std::string_view word) { return error.starts_with(word); });
}

}  // namespace

bool subscription_dialogue::subscribed(item_id item) {
    if (entries_.empty()) return false;
    entry& e = entries_.front();
    if (!e.subscribe || e.refused || e.answered == e.items.size() || e.items[e.answered] != item) return false;
    ++e.answered;
    return true;
}

void subscription_dialogue::unsubscribed(item_id item) noexcept {
    if (entries_.empty()) return;
    entry& e = entries_.front();
    if (!e.subscribe && !e.refused && e.answered != e.items.size() && e.items[e.answered] == item) ++e.answered;
}

auto subscription_dialogue::replied(std::optional<std::string_view> error) -> verdict {
    if (entries_.empty()) return verdict::broken;
    entry& e = entries_.front();
    const bool open = e.answered < e.items.size();
    if (!error) {
        // An unsubscription needs no confirmation: after the reply to the PING, it is certain.
        return open && e.subscribe && !e.refused ? verdict::broken : verdict::over;
    }
    if (e.items.empty() || e.refused) return verdict::over;
    // If the server has moved the slot meanwhile, it first sends a push that looks like the confirmation, and then
    // refuses the command with MOVED, or because there is no such subscription.
    if (open || (!e.subscribe && !may_be_of_ping(*error))) {
        if (e.subscribe && e.answered != 0) return verdict::broken;
        e.refused = true;
        return verdict::refused;
    }
    return verdict::over;
}

auto subscription_dialogue::finish() -> entry {
    entry e = std::move(entries_.front());
    entries_.pop_front();
    return e;
}

}  // namespace valkeyxx::features
