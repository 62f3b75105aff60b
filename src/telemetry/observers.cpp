// Several observers behind one. Those that want the starts of commands get back what they have returned themselves.
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <string_view>
#include <vector>

#include <valkeyxx/observer.hpp>

namespace valkeyxx {
namespace {

// What the observers have returned at one start, in their order.
struct values {
    std::vector<void*> each;
    std::exception_ptr thrown;  // by the first of them that threw; its value is nullptr
};

// Calls `tell(i)` for each i below `count`. Returns the first exception: it must not keep the others from being called,
// since they may count what they hear, or have to free what they returned.
template <class Tell>
std::exception_ptr tell_each(std::size_t count, Tell tell) {
    std::exception_ptr first;
    for (std::size_t i = 0; i < count; ++i) {
        try {
            tell(i);
        } catch (...) {
            if (!first) first = std::current_exception();
        }
    }
    return first;
}

template <class Tell>
void tell_all(std::size_t count, Tell tell) {
    if (const std::exception_ptr why = tell_each(count, tell)) std::rethrow_exception(why);
}

// Calls a function of each observer.
template <class Event, class... What>
void pass_on(const std::vector<std::shared_ptr<observer>>& all, Event event, const What&... what) {
    tell_all(all.size(), [&](std::size_t i) { (all[i].get()->*event)(what...); });
}

template <class Start>
void* start_each(std::size_t count, Start start) {
    auto all = std::make_unique<values>();
    all->each.resize(count);
    all->thrown = tell_each(count, [&](std::size_t i) { all->each[i] = start(i); });
    return all.release();
}

// nullptr if the start had no memory, or if there was none.
void* value_at(void* all, std::size_t i) noexcept {
    return all == nullptr ? nullptr : static_cast<const values*>(all)->each[i];
}

// Calls `end(i)` for each i below `count`, and frees `started`. An exception of the start is thrown only here, where
// the values are not needed any more.
template <class End>
void end_each(std::size_t count, void* started, End end) {
    const std::unique_ptr<values> all{static_cast<values*>(started)};
    std::exception_ptr why = tell_each(count, end);
    if (all && all->thrown) why = all->thrown;
    if (why) std::rethrow_exception(why);
}

}  // namespace

void observers::attached(const monitor& client) {
    pass_on(all_, &observer::attached, client);
}

void observers::connected(const endpoint& node, int protocol) {
    pass_on(all_, &observer::connected, node, protocol);
}

void observers::reconnected(const endpoint& node) {
    pass_on(all_, &observer::reconnected, node);
}

void observers::disconnected(const endpoint& node, const error& why) {
    pass_on(all_, &observer::disconnected, node, why);
}

void observers::closed(const endpoint& node) {
    pass_on(all_, &observer::closed, node);
}

void observers::authentication_failed(const endpoint& node, const error& why) {
    pass_on(all_, &observer::authentication_failed, node, why);
}

void observers::redirected(redirect_kind kind, std::uint16_t slot, const endpoint& from, const endpoint& to) {
    pass_on(all_, &observer::redirected, kind, slot, from, to);
}

void observers::retried(std::string_view command, std::string_view reason) {
    pass_on(all_, &observer::retried, command, reason);
}

void observers::unverified(const endpoint& node) {
    pass_on(all_, &observer::unverified, node);
}

void observers::certificates_not_renewed(const error& why) {
    pass_on(all_, &observer::certificates_not_renewed, why);
}

void observers::not_tracked(const endpoint& node, const error& why) {
    pass_on(all_, &observer::not_tracked, node, why);
}

void observers::suspected(const endpoint& node) {
    pass_on(all_, &observer::suspected, node);
}

void observers::recovered(const endpoint& node) {
    pass_on(all_, &observer::recovered, node);
}

void observers::refresh_started() {
    pass_on(all_, &observer::refresh_started);
}

void observers::topology_changed(const shard_map& now) {
    pass_on(all_, &observer::topology_changed, now);
}

void observers::topology_replaced(const shard_map& before, const shard_map& now) {
    pass_on(all_, &observer::topology_replaced, before, now);
}

void observers::refresh_failed(const endpoint& node, const error& why) {
    pass_on(all_, &observer::refresh_failed, node, why);
}

void observers::primary_switched(std::string_view service, const endpoint& from, const endpoint& to) {
    pass_on(all_, &observer::primary_switched, service, from, to);
}

void observers::subscription_changed(const subscription_event& what) {
    pass_on(all_, &observer::subscription_changed, what);
}

void observers::writes_confirmed(const endpoint& node, std::size_t writes, std::chrono::nanoseconds took) {
    pass_on(all_, &observer::writes_confirmed, node, writes, took);
}

void observers::happened(const client_event& what) {
    pass_on(all_, &observer::happened, what);
}

void* observers::command_started(const started_command& what) {
    if (starters_.size() == 1) return starters_.front()->command_started(what);
    return start_each(starters_.size(), [&](std::size_t i) {
        started_command own = what;
        own.whole = value_at(what.whole, i);
        return starters_[i]->command_started(own);
    });
}

void observers::command_sent(const sent_command& what) {
    if (starters_.size() == 1) {
        starters_.front()->command_sent(what);
        return;
    }
    tell_all(starters_.size(), [&](std::size_t i) {
        starters_[i]->command_sent({.started = value_at(what.started, i), .peer = what.peer});
    });
}

void observers::command_repeated(const repeated_command& what) {
    if (starters_.size() == 1) {
        starters_.front()->command_repeated(what);
        return;
    }
    tell_all(starters_.size(), [&](std::size_t i) {
        repeated_command own = what;
        own.started = value_at(what.started, i);
        starters_[i]->command_repeated(own);
    });
}

void* observers::pipeline_started(const started_pipeline& what) {
    if (starters_.size() == 1) return starters_.front()->pipeline_started(what);
    return start_each(starters_.size(), [&](std::size_t i) { return starters_[i]->pipeline_started(what); });
}

void observers::pipeline_ended(void* started) {
    if (starters_.size() == 1) {
        starters_.front()->pipeline_ended(started);
        return;
    }
    end_each(starters_.size(), started, [&](std::size_t i) { starters_[i]->pipeline_ended(value_at(started, i)); });
}

void observers::command_ended(const ended_command& what) {
    const bool several = starters_.size() > 1;
    std::size_t starter = 0;
    end_each(all_.size(), several ? what.started : nullptr, [&](std::size_t i) {
        if (!curious_[i]) return;
        ended_command own = what;
        own.started = nullptr;
        if (starter < starters_.size() && all_[i].get() == starters_[starter]) {
            own.started = several ? value_at(what.started, starter) : what.started;
            ++starter;
        }
        all_[i]->command_ended(own);
    });
}

}  // namespace valkeyxx
