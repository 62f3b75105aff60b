#include "client/exactly_once/gathered_writes.hpp"

#include <algorithm>
#include <array>

#include "client/engine/engine.hpp"
#include "client/exactly_once/once_calls.hpp"
#include "client/exactly_once/shared_call.hpp"

namespace valkeyxx::clients {

bool gathered_writes::must_follow(const command_facts& command) const noexcept {
    const bool reads_one_slot = command.info->has(command_flags::readonly) && command.route == key_route::slot &&
                                !routing::spans_slots(command);
    return !reads_one_slot || slots_.has(command.slot);
}

void gathered_writes::add(sharing_write& write) {
    const request& r = write.whole();
    // A write that has had to wait for a topology is not the latest. And near the limits, each has to find its own
    // room.
    if (r.number() + 1 != engine_.next_number() || engine_.limits().may_fill_a_shard()) {
        if (!empty() && writes_.front()->whole().number() < r.number()) send();
        return write.start_alone(once_of(engine_).sharing_scope().spans_slots);
    }
    if (members_.capacity() == 0) {  // so that send() need not allocate
        writes_.reserve(features::most_sharing_calls);
        calls_.reserve(features::most_sharing_calls);
        group_.reserve(features::most_sharing_calls);
        members_.reserve(features::most_sharing_calls);
    }
    engine_.plain().note_confirmed_write();
    writes_.push_back(&write);
    const bool waits_for_memory = form_of_group(engine_, r) == features::once_form::with_memory;
    features::gather_call({write.command(), r.own(), waits_for_memory}, calls_, slots_);
    bytes_ += r.bytes().size();
    if (writes_.size() < features::most_sharing_calls && bytes_ < features::most_sharing_bytes) return;
    send();
    was_full_ = true;
}

void gathered_writes::remove(const sharing_write& write) noexcept {
    const auto at = std::ranges::find(writes_, &write) - writes_.begin();
    writes_.erase(writes_.begin() + at);
    calls_.erase(calls_.begin() + at);
    if (empty()) clear();
}

void gathered_writes::clear() noexcept {
    writes_.clear();
    calls_.clear();
    slots_.clear();
    bytes_ = 0;
    was_full_ = false;
}

// A request that ends here tells its owner later, so no call starts or is given up meanwhile.
void gathered_writes::send() noexcept {
    const features::sharing_scope scope = once_of(engine_).sharing_scope();
    std::array<bool, features::most_sharing_calls> is_taken{};
    for (std::size_t first = 0; first < writes_.size(); ++first) {
        if (is_taken[first]) continue;
        try {
            features::take_group(calls_, first, scope, is_taken, group_);
        } catch (const std::bad_alloc&) {
            // It has found a group that is smaller, but right.
        }
        members_.clear();
        for (const std::size_t index : group_) members_.push_back(writes_[index]);
        if (members_.size() == 1) {
            members_.front()->start_alone(scope.spans_slots);
        } else {
            shared_call::start(engine_, members_, scope.spans_slots);
        }
    }
    clear();
}

void gathered_writes::close(const error& why) noexcept {
    for (sharing_write* const write : writes_) write->fail_unsent(why);
    clear();
}

}  // namespace valkeyxx::clients
