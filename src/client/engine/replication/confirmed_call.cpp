#include "client/engine/replication/confirmed_call.hpp"

#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {

confirmed_call::confirmed_call(engine& e, request& whole, const target* to)
    : engine_{e},
      whole_{whole},
      facts_{whole.facts()},
      to_{to != nullptr ? std::optional{*to} : std::nullopt},
      wait_{e, *this, whole.own().replicas(), false} {}

void confirmed_call::start() {
    facts_.how = whole_.facts().how;  // the engine may have looked at the arguments since
    engine_.limits().count_substitute_of(whole_);
    send();
}

void confirmed_call::send() noexcept try {
    write_.take_over(whole_, facts_);
    write_.run_on(wait_);
    if (to_) {
        engine_.preparer().submit_to(write_, *to_, false);
    } else {
        engine_.submit(write_);
    }
} catch (const std::bad_alloc&) {
    failed(write_, base::no_memory(executed::no));
}

void confirmed_call::give_up(giving_up why) noexcept {
    given_up_ = true;
    if (write_.under_way()) {
        write_.give_up(why);
    } else {
        wait_.give_up(why);
    }
}

void confirmed_call::postpone(io::time_point deadline) noexcept {
    write_.postpone(deadline);
    wait_.postpone(deadline);
}

bool confirmed_call::unnoticed() const noexcept {
    return !has_run_ && is_unnoticed(write_);
}

connection* confirmed_call::awaited() const noexcept {
    return write_.in_flight_on();
}

void confirmed_call::replied(child_request& /*write*/, reply_view reply) noexcept {
    // A watched key has changed, or the time to block is over.
    const bool has_not_run = reply.is_null() && (facts_.how == handling::transaction || facts_.how == handling::blocks);
    if (has_not_run) {
        end(nullptr);
        whole_.on_reply(reply);
        return;
    }
    has_run_ = true;
    try {
        reply_ = value{reply};
    } catch (const std::bad_alloc&) {
        failed(write_, base::no_memory(executed::yes));
        return;
    }
    wait_.all_written();
}

void confirmed_call::replicas_counted() noexcept {
    constexpr int most_repeats = 3;  // they follow without a pause
    const auto why = wait_.failure(routing::no_node, whole_.own().replicas());
    if (!why) {
        end(nullptr);
        whole_.on_reply(reply_);
        return;
    }
    const bool has_time = !given_up_ && io::clock::now() < whole_.deadline();
    const bool repeats = has_time && wait_.may_succeed_again() && routing::is_replicated_each_time(facts_);
    ++repeats_;
    if (repeats && whole_.session() == nullptr && repeats_ <= most_repeats &&
        engine_.dispatcher().may_send_again(write_, repeats_)) {
        wait_.reset();
        send();
        return;
    }
    failed(write_, engine_.with_circumstances(write_, *why, executed::yes));
}

void confirmed_call::failed(child_request& /*write*/, error why) noexcept {
    if (has_run_ && why.executed() != executed::yes) why = engine_.with_circumstances(write_, why, executed::yes);
    end(&why);
    whole_.on_error(std::move(why));
}

void confirmed_call::end(const error* why) noexcept {
    wait_.reset();
    whole_.facts() = facts_;  // again: the cache drops what the command has changed
    engine_.end_substitute(whole_, why);
}

}  // namespace valkeyxx::clients
