#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"

#include <valkeyxx/monitor.hpp>

namespace valkeyxx {

namespace {

// Calls `ask` under the client's lock. Returns an empty result if the client does not exist any more.
template <class Ask>
auto asked(const std::shared_ptr<clients::weak_engine>& of, Ask ask)
    -> decltype(ask(std::declval<clients::engine&>())) {
    if (!of) return {};
    const std::lock_guard here{of->mutex};
    clients::engine* const there = of->there;
    if (there == nullptr) return {};
    const std::lock_guard lock{there->mutex()};
    there->turns().start_staged();  // so that they count
    return ask(*there);
}

}  // namespace

monitor::monitor(std::shared_ptr<clients::weak_engine> of) noexcept : of_{std::move(of)} {}

bool monitor::alive() const {
    return of_ && of_->there != nullptr;
}

std::vector<node_stats> monitor::nodes() const {
    return asked(of_, [](clients::engine& e) { return clients::statistics_by_node(e); });
}

stats monitor::statistics() const {
    return asked(of_, [](clients::engine& e) { return e.statistics(); });
}

cache_stats monitor::cache() const {
    return asked(of_, [](clients::engine& e) { return e.cache_statistics(); });
}

}  // namespace valkeyxx
