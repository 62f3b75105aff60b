// Sends the commands of a pipeline as they are if the server has refused the optional record of their group.
//
// They wait until all other commands of the pipeline have their results. Then they are sent in their order, unless a
// later command that may concern their keys has overtaken them.
#include <cstddef>

#include "client/exactly_once/once_calls.hpp"
#include "client/pipeline/batch.hpp"
#include "client/pipeline/batch_part.hpp"

namespace valkeyxx::detail {
namespace {

bool is_put_off(const features::once_group* group) noexcept {
    return group != nullptr && group->refusal;
}

}  // namespace

bool batch::puts_off(features::once_group& group, const error& why) noexcept {
    if (!group.is_optional || !clients::once_of(*engine_).note_refusal(parts_[group.commands.front()], why))
        return false;
    // The next pipeline of a stream may have run, and the connections of a lease have been returned.
    if (caller_ != &own_caller_ || leases_) return false;
    group.refusal = why;
    stage_ = stage::before_resending;
    ended(group.commands.size());
    return true;
}

bool batch::may_resend() const noexcept {
    if (engine_->closed() || deadline_ > usual_deadline_) return false;  // a later timer would end them too late
    if (!clients::once_of(*engine_).can_restart_in_order(requests_at_start_)) return false;
    const io::time_point now = io::clock::now();
    features::put_off_commands waiting;
    for (std::size_t i = 0; i < size_; ++i) {
        const command_facts& command = commands_->entries_[i].facts;
        if (is_put_off(parts_[i].group())) {
            if (parts_[i].deadline() <= now) return false;
            waiting.add(command);
        } else if (waiting.are_overtaken_by(command)) {
            return false;
        }
    }
    return true;
}

void batch::resend_refused() noexcept {
    open_.begin(0);
    if (!may_resend()) {
        fail_refused();
        return one_done();
    }
    stage_ = stage::last;
    first_open_ = 0;
    for (std::size_t i = 0; i < size_; ++i) {
        if (!is_put_off(parts_[i].group())) continue;
        open_.hold();  // until it has its result
        prepare(i);
        // The statistics and the observer have seen its start.
        engine_->count_commands(-1);
        if (engine_->report().wants_commands()) parts_[i].at_end.add(clients::on_end::tell_observer);
        submit(i);
    }
    one_done();
}

void batch::fail_refused() noexcept {
    stage_ = stage::last;
    for (std::size_t first = 0; first < size_; ++first) {
        features::once_group* const group = parts_[first].group();
        if (!is_put_off(group) || group->commands.front() != first) continue;
        for (std::size_t i = 0; i < group->commands.size(); ++i) open_.hold();  // until each has its result
        group_request{*this, *group}.store_failure(*group->refusal);
    }
}

}  // namespace valkeyxx::detail
