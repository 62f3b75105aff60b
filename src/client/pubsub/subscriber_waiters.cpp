#include "client/pubsub/subscriber_waiters.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace valkeyxx::clients {

void subscriber_waiters::add(detail::subscriber_wait& call, const detail::subscriber_interest& what) {
    if (spare_) spare_.key() = &call;
    waiting_call& added = spare_ ? calls_.insert(std::exchange(spare_, {})).position->second : calls_[&call];
    added.call = &call;
    added.what = what;
    of(what.what).calls.insert(added);  // behind those with the same time
}

bool subscriber_waiters::remove(detail::subscriber_wait& call) noexcept {
    const auto found = calls_.find(&call);
    if (found == calls_.end()) return false;
    auto& waiting = of(found->second.what.what).calls;
    waiting.erase(waiting.iterator_to(found->second));
    spare_ = calls_.extract(found);
    return true;
}

std::size_t subscriber_waiters::pings_until(time_point sent) const noexcept {
    const auto& waiting = of(kind::pong).calls;
    const auto later = std::ranges::find_if(waiting, [sent](const waiting_call& c) { return c.what.since > sent; });
    return static_cast<std::size_t>(std::distance(waiting.begin(), later));
}

void subscriber_waiters::wake_thread(kind what) noexcept {
    auto& threads = of(what).threads;
    queue_waiter& first = threads.front();
    threads.pop_front();
    first.wake();
}

void subscriber_waiters::wake_all_threads(kind what) noexcept {
    while (has_threads(what)) wake_thread(what);
}

void subscriber_waiters::wake_calls(std::unique_lock<std::mutex>& lock, kind what, std::size_t most) noexcept {
    auto& waiting = of(what).calls;
    for (; most != 0 && !waiting.empty(); --most) {
        detail::subscriber_wait* const next = waiting.begin()->call;
        remove(*next);
        lock.unlock();
        next->wake();
        lock.lock();
    }
}

}  // namespace valkeyxx::clients
