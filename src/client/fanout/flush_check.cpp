#include "client/fanout/flush_check.hpp"

#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "features/membership/arrived_slots.hpp"

namespace valkeyxx::clients {

flush_check::flush_check(engine& e, const request& whole, std::function<void()> done)
    : engine_{e},
      whole_{whole},
      done_{std::move(done)},
      before_{e.topology().current()},
      keyspace_{raw("INFO", "KEYSPACE").encoded()},
      nodes_{raw("CLUSTER", "NODES").encoded()} {}

void flush_check::flushed(routing::node_id primary) noexcept try {
    primaries_.push_back(primary);
} catch (const std::bad_alloc&) {
    failure_ = base::no_memory(executed::unknown);
}

// The reply to CLUSTER NODES is long, so only a primary that has keys is asked for it.
void flush_check::begin() noexcept {
    has_begun_ = true;
    open_.begin(0);
    for (const routing::node_id primary : primaries_) ask(primary, keyspace_);
    one_done();
}

void flush_check::ask(routing::node_id primary, const encoded_command& question) noexcept try {
    child_request::parent& self = *this;
    child_request& sent = questions_.emplace_back(engine_, self);
    sent.set_command(question.bytes(), question.facts());
    sent.follow(whole_, whole_.deadline());
    sent.ask_for_call();
    sent.pin(primary);
    open_.hold();
    engine_.submit(sent);
} catch (const std::bad_alloc&) {
    failure_ = base::no_memory(executed::unknown);
}

void flush_check::replied(child_request& question, reply_view reply) noexcept {
    try {
        if (question.facts().info->id == command_id::info) {
            if (features::lists_keys(reply.text())) ask(question.route.pinned, nodes_);
        } else if (const auto slot = features::arrived_slot(reply, *before_)) {
            fail(question, "slot " + std::to_string(*slot) +
                               " is moving to this node, or has just moved, and the node has keys: repeat the command "
                               "when the migration has ended");
        }
    } catch (const std::bad_alloc&) {
        failure_ = base::no_memory(executed::unknown);
    }
    one_done();
}

// A user who may ask neither question gets no check.
void flush_check::failed(child_request& question, error why) noexcept {
    try {
        if (!routing::is_declined(routing::outcome_of(why))) {
            fail(question, "the node has not said whether a slot has moved to it: " + why.text());
        } else if (question.facts().info->id == command_id::info) {
            ask(question.route.pinned, nodes_);
        }
    } catch (const std::bad_alloc&) {
        failure_ = base::no_memory(executed::unknown);
    }
    one_done();
}

void flush_check::fail(const child_request& question, const std::string& why) {
    failure_ = error{errc::partly_failed, "each primary has run it, but keys may have escaped: " + why}.with(
        whole_.name(), engine_.router().at(question.route.pinned).text(), 1, executed::unknown);
}

void flush_check::give_up(giving_up why) noexcept {
    if (!has_begun_ || open_.over()) return;
    open_.hold();
    for (child_request& question : questions_) question.give_up(why);
    one_done();
}

void flush_check::one_done() noexcept {
    if (open_.one_done()) done_();
}

}  // namespace valkeyxx::clients
