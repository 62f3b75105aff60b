#include "client/connection/shard_limit.hpp"

#include <iterator>

namespace valkeyxx::clients {

// A request that has waited for another shard, until its slot moved, may be older than those in this queue.
void shard_limit::enqueue(request& r) noexcept {
    auto place = waiting_.end();
    while (place != waiting_.begin() && std::prev(place)->number() > r.number()) --place;
    waiting_.insert(place, r);
    waiting_bytes_ += r.wire_size();
    if (!r.has_caller()) {
        ++separate_;
        separate_bytes_ += r.wire_size();
    }
    open_to_ = 0;
}

void shard_limit::dequeue(request& r) noexcept {
    waiting_.erase(queue::s_iterator_to(r));
    waiting_bytes_ -= r.wire_size();
    if (!r.has_caller()) {
        --separate_;
        separate_bytes_ -= r.wire_size();
    }
    if (waiting_.empty() && !restricted_) open_to_ = most_commands_;
}

}  // namespace valkeyxx::clients
