#include "client/pipeline/group_request.hpp"

#include <algorithm>
#include <forward_list>
#include <new>
#include <string>
#include <utility>
#include <vector>

#include "base/brief_error.hpp"
#include "client/exactly_once/once_call.hpp"
#include "client/exactly_once/once_calls.hpp"
#include "client/pipeline/batch_part.hpp"

namespace valkeyxx::detail {

batch::part& batch::group_request::first() const noexcept {
    return of_.parts_[group_.commands.front()];
}

const command_facts& batch::group_request::facts_of(std::size_t index) const noexcept {
    return of_.commands_->entries_[index].facts;
}

void batch::group_request::submit() noexcept {
    clients::engine& e = *of_.engine_;
    for (const auto index : group_.commands) {
        part& p = restore(index);
        if (!e.report().wants_commands()) continue;
        e.report().started(p);
        p.at_end.remove(clients::on_end::tell_observer);
    }
    const clients::once_call* const made = substitute();
    *call() = made;
    if (made != nullptr) e.submit(first());
}

const clients::once_call** batch::group_request::call() const noexcept {
    const auto found = std::ranges::lower_bound(of_.groups_, &group_, {}, [](const auto& each) { return &each; });
    if (found == of_.groups_.end() || &*found != &group_) return nullptr;
    return &of_.calls_[static_cast<std::size_t>(found - of_.groups_.begin())];
}

clients::once_call* batch::group_request::substitute() noexcept {
    const clients::engine& e = *of_.engine_;
    part& sent = first();
    sent.route.attempt.reset({});
    sent.route.demands.add(clients::demand::for_group);
    sent.set_command(sent.bytes(), facts_of(group_.harmful));
    sent.facts().how = handling::ordinary;
    if (group_.spans_slots) sent.facts().route = key_route::cross_slot;
    const bool has_options = of_.commands_->entries_[group_.commands.front()].options.for_this_call();
    if (has_options && !of_.adopt_options(group_.commands.front())) return nullptr;
    if (sent.is_confirmed() || e.settings().confirmed_by != 0 || of_.commands_->options_.replicas() != 0) {
        int replicas = 0;
        for (const auto index : group_.commands) replicas = std::max(replicas, of_.replicas_for(index));
        sent.need_replicas(replicas);
    }
    try {
        return &make_call();
    } catch (const std::bad_alloc&) {
        store_failure(base::no_memory(executed::no));
        return nullptr;
    }
}

clients::once_call& batch::group_request::make_call() {
    clients::engine& e = *of_.engine_;
    std::vector<features::once_member> members;
    std::vector<clients::request*> observed;
    std::forward_list<std::string> with_values;
    members.reserve(group_.commands.size());
    for (const auto index : group_.commands) {
        const part& p = of_.parts_[index];
        members.push_back({p.borrows() ? whole_request(p.bytes(), p.memory(), with_values.emplace_front()) : p.bytes(),
                           &facts_of(index)});
        if (e.report().wants_starts()) observed.push_back(&of_.parts_[index]);
    }
    clients::once_call& made =
        clients::substitute_once(e, first(), clients::form_of_group(e, first()), members, std::move(observed),
                                 {.is_for_any_slot = !group_.parts.empty()});
    made.keep_replies_in(group_.replies);
    return made;
}

bool batch::group_request::is_divided_after(const error& why) noexcept try {
    const clients::once_call* const refused = call() != nullptr ? *call() : nullptr;
    if (refused == nullptr || !refused->is_worth_splitting(why)) return false;
    if (group_.parts.empty() && !features::is_proxy_error(why.text())) return false;
    std::vector<features::once_member> members;
    std::forward_list<std::string> scripts;
    members.reserve(group_.commands.size());
    for (const auto index : group_.commands) members.push_back(of_.member_at(index, scripts));
    auto& pieces =
        of_.divided_.emplace_front(features::divide(group_, members, clients::once_of(*of_.engine_).key_places()));

    const std::uint64_t number = first().number();
    of_.open_.hold();  // the pipeline must not end within the loop
    of_.first_open_ = 0;
    for (features::once_group& piece : pieces) {
        const auto nth = std::ranges::lower_bound(group_.commands, piece.commands.front()) - group_.commands.begin();
        group_request{of_, piece}.start_after(*refused, why, number + static_cast<std::uint64_t>(nth));
    }
    of_.one_done();
    return true;
} catch (const std::bad_alloc&) {
    return false;  // The group fails with the refusal.
}

// The commands have been admitted and counted with the refused group, and the observer has seen their start.
void batch::group_request::start_after(const clients::once_call& refused, const error& why,
                                       std::uint64_t number) noexcept {
    clients::engine& e = *of_.engine_;
    part& sent = first();
    of_.prepare(group_.commands.front());
    sent.set_number(number);
    for (const auto index : group_.commands) restore(index).join(group_);
    clients::once_call* const made = substitute();
    if (made == nullptr) return;
    made->take_uncounted();  // They have their numbers.
    e.proceed(sent, [&] {
        if (!e.preparer().prepare(sent)) return;
        sent.move_to(clients::request::place::substituted);
        made->start_after(refused, why);
    });
}

void batch::group_request::replied(reply_view replies) noexcept {
    if (replies.size() != group_.commands.size()) {
        return failed(error{{.code = errc::unexpected_reply, .executed = executed::yes}});
    }
    auto reply = replies.begin();
    for (const auto index : group_.commands) store(index, *reply++);
}

void batch::group_request::failed(const error& why) noexcept {
    if (!is_divided_after(why)) store_failure(why);
}

// The server may have run the reads and refused the writes, or have run all commands without confirmation.
void batch::group_request::store_failure(const error& why) noexcept {
    const auto replies = std::exchange(group_.replies, std::nullopt);
    const bool have_run = why.may_have_run();
    const bool all_wait = of_.engine_->settings().min_replicas_acknowledging != 0;
    auto reply = replies ? replies->view().begin() : reply_view::iterator{};
    for (const auto index : group_.commands) {
        const bool reads = facts_of(index).info->has(command_flags::readonly);
        if (replies && (reads || (have_run && ((*reply).is_error() || (!all_wait && of_.replicas_for(index) == 0))))) {
            store(index, *reply);
        } else {
            store(index, why, why.executed());
        }
        if (replies) ++reply;
    }
}

batch::part& batch::group_request::restore(std::size_t index) noexcept {
    part& p = of_.parts_[index];
    p.facts() = facts_of(index);
    if (p.facts().how == handling::blocks) p.facts().how = handling::ordinary;  // XREADGROUP without BLOCK
    if (&p != &first()) p.route.attempt = first().route.attempt;
    return p;
}

void batch::group_request::store(std::size_t index, reply_view reply) noexcept {
    clients::engine& e = *of_.engine_;
    if (const auto failure = clients::failure_of_member(e, first(), of_.parts_[index].bytes(), reply))
        return store(index, failure->why, failure->ran);
    if (e.report().wants_commands()) e.report().ended(restore(index), nullptr);
    of_.store(index, reply);
}

void batch::group_request::store(std::size_t index, const error& why, executed ran) noexcept {
    clients::engine& e = *of_.engine_;
    part& p = restore(index);
    error own = e.with_circumstances(p, why, ran);
    if (e.report().wants_commands()) e.report().ended(p, &own);
    of_.store(index, std::move(own));
}

}  // namespace valkeyxx::detail
