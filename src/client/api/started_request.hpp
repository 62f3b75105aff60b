// One command of an asynchronous client. It is constructed in the storage that its receiver provides.
#pragma once

#include <new>
#include <string>
#include <type_traits>
#include <utility>

#include "base/brief_error.hpp"
#include "client/api/cancellable.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/transaction.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

class started_request : public request, public completion {
  public:
    started_request(engine& e, detail::receiver& r) : request{e, false}, receiver_{r} {}

    /// Called before submission, under the engine's lock.
    void begins() noexcept {}
    void on_reply(reply_view reply) noexcept override {
        if (session() != nullptr) session()->replied(*this, reply);
        receiver_.deliver(reply);
        delivered();
    }
    void on_text(std::string text) noexcept override {
        if (session() != nullptr) session()->replied(*this, detail::text_reply{text});
        receiver_.deliver_text(std::move(text));
        delivered();
    }
    void on_error(error why) noexcept override {
        if (session() != nullptr) session()->failed(*this, why);
        receiver_.fail(std::move(why));
        owner().defer(*this);
    }
    void on_part(const endpoint& by, reply_view reply) noexcept override { receiver_.deliver_part(by, reply); }
    void on_part_error(const endpoint& by, error why) noexcept override { receiver_.fail_part(by, std::move(why)); }
    void run() override { end(*this); }

  protected:
    template <class Kind>
    static void end(Kind& r) {
        detail::receiver& receiver = r.receiver_;
        r.Kind::~Kind();  // the receiver frees its storage
        receiver.finish();
    }

  private:
    void delivered() noexcept {
        if (const error* const why = receiver_.misread()) [[unlikely]]
            receiver_.fail(owner().with_circumstances(*this, *why, executed::yes));
        owner().defer(*this);
    }

    detail::receiver& receiver_;
};

/// The same for a command that may be cancelled.
class cancellable_request final : public started_request, public cancellable<cancellable_request> {
  public:
    using started_request::started_request;

    void begins(detail::cancel_ticket& ticket) noexcept { cancellable::begins(owner(), ticket); }
    void cancel(bool only_unnoticed) noexcept {
        if (!only_unnoticed || owner().unnoticed(*this)) owner().give_up(*this, giving_up::cancelled);
    }
    void on_reply(reply_view reply) noexcept override {
        ends();
        started_request::on_reply(reply);
    }
    void on_text(std::string text) noexcept override {
        ends();
        started_request::on_text(std::move(text));
    }
    void on_error(error why) noexcept override {
        ends();
        started_request::on_error(std::move(why));
    }
    void run() override { end(*this); }
};

static_assert(sizeof(cancellable_request) <= detail::call_storage::size);

/// Starts a request in the storage that its receiver provides. Takes the engine's lock.
/// @param submit  sets the command and passes the request to the engine; called with the deadline set
/// @param ticket  none: the request cannot be cancelled
template <class Submit, class... Ticket>
void start(engine& e, detail::receiver& r, detail::call_storage& storage, Submit submit, Ticket&... ticket) {
    using kind = std::conditional_t<sizeof...(Ticket) == 0, started_request, cancellable_request>;
    const engine::visit visit{e};
    auto* request = new (storage.bytes) kind{e, r};
    request->set_deadline(e.default_deadline());
    request->begins(ticket...);
    try {
        submit(*request);
    } catch (const std::bad_alloc&) {  // before the engine got the request
        e.refuse(*request, base::no_memory(executed::no));
    }
}

/// Starts a transaction.
/// @param session  runs the transaction; nullptr: none
/// @param ticket   nullptr: the transaction cannot be cancelled
void start(engine& e, const transaction& t, detail::receiver& r, detail::call_storage& storage,
           session_binding* session, detail::cancel_ticket* ticket);

}  // namespace valkeyxx::clients
