#include "client/fanout/round.hpp"

#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "routing/reads/primary_rule.hpp"

namespace valkeyxx::clients {

void round::start(engine& e, features::scan_round what, io::time_point deadline, owner& who, bool own_clock) {
    engine_ = &e;
    owner_ = &who;
    parts_.clear();
    what_ = std::move(what);
    parts_.reserve(what_.requests.size());
    child_request::parent& self = *this;
    for (std::size_t i = 0; i < what_.requests.size(); ++i) {
        parts_.push_back(std::make_unique<child_request>(e, self, i, own_clock));
    }
    // From here on, nothing throws.
    const bool only_pause = what_.requests.empty();
    open_.begin(only_pause ? 1 : what_.requests.size());
    if (only_pause) {
        e.turns().start_pause(*this, io::clock::now() + what_.pause);
    }
    for (std::size_t i = 0; i < what_.requests.size(); ++i) {
        try {
            start_part(i, deadline);
        } catch (const std::bad_alloc&) {  // thrown before the request was submitted
            parts_[i]->on_error(base::no_memory(executed::no));
        }
    }
    one_done();
}

void round::start_part(std::size_t index, io::time_point deadline) {
    const features::scan_request& r = what_.requests[index];
    child_request& p = *parts_[index];
    p.set_deadline(deadline);
    if (r.is_question) p.ask_for_call();
    command_facts facts = r.command.facts();
    if (!r.node) {
        p.set_command(r.command.bytes(), facts);
        if (r.by_replica) {
            engine_->topology().want_replicas();
            p.prefer_replica();
        } else if (facts.info->reach == command_reach::cursor || engine_->layout() != detail::layout::one_server ||
                   !routing::reads_at_named_server(engine_->settings())) {
            p.insist_on_primary();
        }
        engine_->submit(p);
        return;
    }
    auto& router = engine_->router();
    const auto whom =
        r.node->by_cluster ? router.named(router.meant(r.node->at, r.node->told_by)) : router.intern(r.node->at);
    if (whom == routing::no_node) {
        p.on_error(error{errc::unknown_node, r.node->at.text() + " is not a node of the cluster"});
        return;
    }
    facts.route = key_route::any;  // it goes to this node, whatever its keys are
    facts.repeatable = true;       // it only reads
    p.set_command(r.command.bytes(), facts);
    p.pin(whom, router.is_replica(whom) && (r.by_replica || engine_->uses_sentinel()));
    if (router.is_replica(whom) && facts.info->id == command_id::scan) {
        engine_->topology().want_replicas();
        p.prefer_replica();
    }
    engine_->submit(p);
}

void round::replied(child_request& part, reply_view reply) noexcept {
    // No node has answered a command without keys. The first node stands in for it.
    const routing::node_id by = part.answered_by() != routing::no_node ? part.answered_by() : 0;
    const connection* const on = part.answered_by() != routing::no_node ? part.wire.on : nullptr;
    if (on != nullptr && part.is_question()) engine_->connect_state_of(by).questions.replied(part.facts().info->id);
    const auto number = on != nullptr ? on->ready_at().time_since_epoch().count() : 0;
    owner_->on_reply(part.index(), reply, {.node = engine_->router().at(by), .connection = number});
    one_done();
}

void round::failed(child_request& part, error why) noexcept {
    owner_->on_error(part.index(), std::move(why));
    one_done();
}

void round::one_done() noexcept {
    if (open_.one_done()) owner_->round_over();
}

connection* round::awaited() noexcept {
    for (const auto& p : parts_) {
        if (p->under_way()) return p->in_flight_on();
    }
    return nullptr;
}

void round::give_up(giving_up why) noexcept {
    open_.hold();  // the owner is notified after the loop, not within it
    for (const auto& p : parts_) p->give_up(why);
    if (scheduled()) {
        turn_runner::cancel(*this);
        static_cast<void>(open_.one_done());  // not the end: hold() was called
    }
    one_done();
}

}  // namespace valkeyxx::clients
