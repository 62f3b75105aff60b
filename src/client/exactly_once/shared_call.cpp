#include "client/exactly_once/shared_call.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/exactly_once/gathered_writes.hpp"
#include "features/exactly_once/once_replies.hpp"

namespace valkeyxx::clients {

// --- a member ---

void sharing_write::start() {
    gathered_of(engine_).add(*this);
}

void sharing_write::start_alone(bool is_for_any_slot) noexcept {
    request& write = whole_;
    engine& e = engine_;
    e.proceed(write, [&] { substitute_alone(e, write, {.is_for_any_slot = is_for_any_slot}).start(); });
}

void sharing_write::fail_unsent(const error& why) noexcept {
    fail(whole_, why, executed::no);
}

void sharing_write::give_up(giving_up why) noexcept {
    if (in_) return in_->give_up(nth_, why);
    gathered_of(engine_).remove(*this);
    whole_.move_to(request::place::nowhere);
    engine_.give_up(whole_, why);
}

void sharing_write::postpone(io::time_point /*deadline*/) noexcept {
    if (in_) in_->review_deadlines();
}

bool sharing_write::unnoticed() const noexcept {
    return !in_ || in_->call().unnoticed();
}

connection* sharing_write::awaited() const noexcept {
    return in_ ? in_->call().awaited() : nullptr;
}

// The observer learns where the write has run, and the cache drops what it has changed.
void sharing_write::leave(const request& sent) noexcept {
    whole_.route.attempt = sent.route.attempt;
    whole_.facts().route = facts_.route;
    whole_.move_to(request::place::nowhere);
}

void sharing_write::deliver(const request& sent, reply_view reply) noexcept {
    if (const auto failure = failure_of_member(engine_, sent, whole_.bytes(), reply))
        return fail(sent, failure->why, failure->ran);
    leave(sent);
    engine_.end_substitute(whole_, nullptr);
    whole_.on_reply(reply);
}

void sharing_write::fail(const request& sent, const error& why, executed ran) noexcept {
    leave(sent);
    error own = engine_.with_circumstances(whole_, why, ran);
    engine_.end_substitute(whole_, &own);
    whole_.on_error(std::move(own));
}

// --- the request for all members ---

// It has the number of its last member. A read that has started between two members has no slot in common with the
// earlier one, and must stay before the later one.
shared_call::shared_call(engine& e, std::span<sharing_write* const> members, bool is_for_any_slot)
    : request{e, true}, members_{members.begin(), members.end()}, left_{members.size()} {
    const request& last = members.back()->whole();
    set_command({}, members.front()->facts_);
    set_number(last.number());
    set_deadline(last.deadline());
    set_own(last.own());
    route.demands.add(demand::for_group);
    room.waits = last.room.waits;
    shard_ = e.router().primary(facts().slot);

    std::vector<features::once_member> commands;
    std::vector<request*> observed;
    commands.reserve(members.size());
    for (const sharing_write* const member : members) {
        commands.push_back(member->command());
        if (member->facts_.slot != facts().slot) facts().route = key_route::cross_slot;
        if (e.report().follows(member->whole())) observed.push_back(&member->whole());
        set_deadline(std::max(deadline(), member->whole().deadline()));
    }
    call_ = &substitute_once(e, *this, form_of_group(e, *this), commands, std::move(observed),
                             {.is_for_any_slot = is_for_any_slot});
    call_->share_among(*this);
    e.limits().reserve_sharing();
}

void shared_call::start(engine& e, std::span<sharing_write* const> members, bool is_for_any_slot) noexcept {
    std::shared_ptr<shared_call> made;
    try {
        made = std::make_shared<shared_call>(e, members, is_for_any_slot);
    } catch (const std::bad_alloc&) {
        for (sharing_write* const member : members) member->fail_unsent(base::no_memory(executed::no));
        return;
    }
    for (std::size_t nth = 0; nth < members.size(); ++nth) {
        members[nth]->in_ = made;
        members[nth]->nth_ = nth;
    }
    e.limits().count_substitute_of(members.front()->whole());
    made->count_for_shard(members.size());
    made->move_to(place::substituted);
    e.proceed(*made, [&] { made->call_->start(); });
    if (made->left_ != 0) made->review_deadlines();
}

// The request that is sent counts for the first member that is left.
void shared_call::count_for_shard(std::size_t members) noexcept {
    if (shard_ == routing::no_node) return;
    const std::size_t before = std::exchange(counted_, std::max<std::size_t>(members, 1) - 1);
    owner().limits().count_sharing(shard_, static_cast<std::ptrdiff_t>(counted_ - before));
}

void shared_call::review_deadlines() noexcept {
    io::time_point earliest = io::time_point::max();
    io::time_point latest = io::time_point::min();
    for (const sharing_write* const member : members_) {
        if (member == nullptr) continue;
        earliest = std::min(earliest, member->whole().deadline());
        latest = std::max(latest, member->whole().deadline());
    }
    set_deadline(earliest);
    call_->postpone(latest);
}

sharing_write& shared_call::take_out(std::size_t nth) {
    call_->leave_out(nth, members_[nth]->whole());
    sharing_write& member = *std::exchange(members_[nth], nullptr);
    count_for_shard(--left_);
    const auto first = std::ranges::find_if(members_, [](const sharing_write* m) { return m != nullptr; });
    owner().limits().count_substitute_of((*first)->whole());
    review_deadlines();
    return member;
}

void shared_call::give_up(std::size_t nth, giving_up why) noexcept {
    if (left_ == 1) return call_->give_up(why);
    const error reason = give_up_share(owner(), call_->sent(), why);
    try {
        take_out(nth).fail(call_->sent(), reason, reason.executed());
    } catch (const std::bad_alloc&) {
        owner().no_memory(call_->sent(), executed::no);
    }
}

// If the others have been given up, the last member waits for the replicas in their place.
bool shared_call::end_failed_calls(reply_view replies) noexcept try {
    using features::has_failed;
    if (replies.size() != members_.size()) return true;
    if (std::all_of(replies.begin(), replies.end(), has_failed)) return false;
    std::size_t nth = 0;
    for (const reply_view own : replies) {
        if (has_failed(own) && members_[nth] != nullptr && left_ > 1) take_out(nth).deliver(call_->sent(), own);
        ++nth;
    }
    return true;
} catch (const std::bad_alloc&) {
    return true;  // They end together with the others.
}

template <class Use>
void shared_call::end_each(Use use) noexcept {
    count_for_shard(left_ = 0);
    for (sharing_write*& member : members_) use(std::exchange(member, nullptr));
}

void shared_call::on_reply(reply_view replies) noexcept {
    if (replies.size() != members_.size())
        return on_error(error{{.code = errc::unexpected_reply, .executed = executed::yes}});
    auto next = replies.begin();
    end_each([&](sharing_write* member) {
        const reply_view own = *next++;
        if (member != nullptr) member->deliver(*this, own);
    });
}

void shared_call::on_error(error why) noexcept {
    if (call_->is_worth_splitting(why)) return split(why);
    end_each([&](sharing_write* member) {
        if (member != nullptr) member->fail(*this, why, why.executed());
    });
}

void shared_call::split(const error& why) noexcept {
    end_each([&](sharing_write* member) {
        if (member == nullptr) return;
        try {
            substitute_alone(owner(), member->whole()).start_after(*call_, why);
        } catch (const std::bad_alloc&) {
            member->fail(*this, why, executed::no);
        }
    });
}

}  // namespace valkeyxx::clients
