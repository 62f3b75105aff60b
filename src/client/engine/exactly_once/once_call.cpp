#include "client/engine/exactly_once/once_call.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "resp/server_error.hpp"
#include "routing/replication/replication.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

// The server keeps a record for this long after its last use, or for four times as long as a call may take.
constexpr std::chrono::milliseconds least_kept = 10min;
constexpr std::chrono::milliseconds longest_call = 24h;

// A request may run this long after its deadline, so that small differences between the clocks do not matter.
constexpr std::chrono::milliseconds tolerance = 100ms;

std::chrono::milliseconds left(io::time_point deadline) noexcept {
    return std::min(std::chrono::duration_cast<std::chrono::milliseconds>(deadline - io::clock::now()), longest_call);
}

}  // namespace

std::shared_ptr<const routing::once_script> once_calls::script_with(std::string_view program) {
    constexpr std::size_t most = 500;
    const auto known = scripts_.find(program);
    if (known != scripts_.end()) return known->second;
    if (scripts_.size() == most) scripts_.clear();
    return scripts_.emplace(program, std::make_shared<const routing::once_script>(routing::once_script_with(program)))
        .first->second;
}

class once_call::call final : public request {
  public:
    explicit call(once_call& of) : request{of.engine_, true}, of_{of} {}

    const routing::once_script* on_write(routing::node_id where, int protocol) noexcept override {
        return of_.prepare(where, protocol);
    }
    void on_reply(reply_view reply) noexcept override {
        if (order.caller != nullptr && order.caller->waiting != 0) of_.engine_.order().fail_overtaken(*this);
        of_.place_.answered = true;
        of_.replied(reply);
    }
    void on_error(error why) noexcept override { of_.refused(std::move(why)); }

  private:
    once_call& of_;
};

once_call::once_call(engine& e, request& whole, routing::once_request::form how,
                     std::span<const routing::once_member> commands, const routing::once_name* name)
    : engine_{e},
      whole_{whole},
      form_{how},
      has_record_{name == nullptr},
      reserved_{has_record_ ? e.once().records.take(whole.facts().slot)
                            : routing::once_records::reservation{.number = 1}},
      program_{how == routing::once_request::form::script
                   ? e.once().script_with(routing::words_of(commands.front().bytes)[1])
                   : nullptr},
      request_{how, record_for(name), commands, script()},
      call_{std::make_unique<call>(*this)} {
    call& c = *call_;
    c.set_command(request_.bytes(), whole.facts());
    c.facts().how = handling::once_script;
    c.facts().route = key_route::slot;
    c.facts().repeatable = true;
    c.stand_for(whole);
    c.order.named = name != nullptr;
    c.insist_on_primary();  // a group may begin with a read, and the record is written in any case
    place_.call = &c;
    place_.whole = &whole;
    place_.sent = &request_;
}

routing::once_record once_call::record_for(const routing::once_name* name) const {
    const std::uint16_t slot = whole_.facts().slot;
    return {.name = name != nullptr ? routing::once_records::name_of(slot, name->text)
                                    : engine_.once().records.name_of(reserved_),
            .number = reserved_.number,
            .kept_for = std::max({least_kept, 4 * left(whole_.deadline()),
                                  name != nullptr ? name->kept_for : std::chrono::milliseconds{0}})};
}

once_call::~once_call() {
    leave_order();
    if (has_record_) engine_.once().records.give_back(reserved_);
}

void once_call::start() {
    engine_.limits().count_substitute_of(whole_);
    call_->set_deadline(whole_.deadline());
    engine_.order().once_calls().enter(place_);
    call_->set_command(request_.bytes(), call_->facts());
    call_->set_number(whole_.number());  // if it has to wait, it takes the place of the whole command
    engine_.submit(*call_);
}

void once_call::leave_order() noexcept {
    if (!place_.entered()) return;  // the engine may be gone
    engine_.order().once_calls().leave(place_);
}

void once_call::give_up(giving_up why) noexcept {
    if (confirmation_) {
        confirmation_->give_up(why);
    } else {
        engine_.give_up(*call_, why);
    }
}

void once_call::postpone(io::time_point deadline) noexcept {
    call_->postpone(deadline);
    if (confirmation_) confirmation_->postpone(deadline);
}

bool once_call::unnoticed() const noexcept {
    return !confirmation_ && is_unnoticed(*call_);
}

connection* once_call::awaited() const noexcept {
    return call_->in_flight_on();
}

const routing::once_script* once_call::prepare(routing::node_id node, int protocol) noexcept {
    const auto latest = io::unix_time() + left(whole_.deadline()) + engine_.once().ahead(node) + tolerance;
    request_.set_terms(latest, protocol, once_order::follows(place_));
    return &script();
}

void once_call::replied(reply_view reply) noexcept {
    if (reply.kind() != value_kind::array || reply.empty()) {
        failed(base::brief_error(errc::unexpected_reply, "the script that runs it once has returned something else"));
        return;
    }
    if (reply[0].text() != "0") {
        ++engine_.counters().found_done;
        engine_.report().tell(
            &observer::happened,
            {.name = "found_done", .level = log_level::debug, .node = &engine_.router().at(call_->answered_by())});
    }
    const routing::node_id node = call_->answered_by();
    int replicas = std::max(engine_.settings().min_replicas_acknowledging, whole_.own().replicas());
    replica_wait* const of_whole = call_->confirmation();
    if (of_whole != nullptr && of_whole->asks_replicas()) {  // the pipeline or split command waits for them
        of_whole->require(engine_.settings().min_replicas_acknowledging);
        if (routing::has_not_renewed(reply)) {
            of_whole->cannot_confirm(node, base::brief_error(errc::server_error, "the server refuses writes now"));
        }
        replicas = 0;
    }
    try {
        engine_.once().eviction.check(node);
        if (replicas != 0) {
            repeated(reply);
            confirmation_ = std::make_unique<replica_confirmation>(engine_, *call_, replicas, *this);
            confirmation_->start();
            return;
        }
    } catch (const std::bad_alloc&) {
        if (replicas != 0) {
            failed(base::no_memory(executed::yes));
            return;
        }
    }
    deliver(reply.size() > 1 ? reply[1] : reply_view{});  // Lua cuts off a null at the end
}

void once_call::repeated(reply_view reply) {
    reply_ = reply.size() > 1 ? value{reply[1]} : value{};
}

void once_call::confirmed(const error* why) noexcept {
    if (why != nullptr) {
        failed(engine_.with_circumstances(*call_, *why, executed::yes));
    } else {
        deliver(reply_);
    }
}

void once_call::deliver(reply_view inner) noexcept {
    if (inner.is_error() && form_ == routing::once_request::form::script) {
        failed(engine_.with_circumstances(*call_, resp::read_server_error(inner.text()), executed::yes));
        return;
    }
    end(nullptr);
    whole_.facts().how = handling::once_script;  // tells runs_again() who has answered
    if (form_ == routing::once_request::form::one) {
        resp::node counter{};
        whole_.on_reply(routing::as_counter(*whole_.facts().info, inner, counter));
    } else {
        whole_.on_reply(inner);
    }
}

void once_call::refused(error why) noexcept {
    // If an error comes instead of the replies to a transaction, none of its commands has run.
    const bool none_ran = form_ == routing::once_request::form::transaction && why.executed() == executed::yes &&
                          !why.server_code().empty();
    failed(none_ran ? engine_.with_circumstances(*call_, why,
                                                 call_->route.attempt.may_have_run() ? executed::unknown : executed::no)
                    : std::move(why));
}

void once_call::failed(error why) noexcept {
    end(&why);
    whole_.on_error(std::move(why));
}

void once_call::end(const error* why) noexcept {
    leave_order();
    if (std::exchange(has_record_, false)) engine_.once().records.give_back(reserved_);
    whole_.route.attempt = call_->route.attempt;
    whole_.facts().route = key_route::slot;  // again: the cache drops what the commands have changed
    whole_.move_to(request::place::nowhere);
    engine_.end_substitute(whole_, why);
}

}  // namespace valkeyxx::clients
