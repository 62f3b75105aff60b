// One command that a thread waits for. The object is on the stack of that thread.
#pragma once

#include <string>
#include <utility>

#include "client/connection/plain_io.hpp"
#include "client/connection/request.hpp"
#include "client/engine/exclusive/session_binding.hpp"
#include "client/engine/requests/buffer_delivery.hpp"
#include "client/engine/threads/leader_follower.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

class waiting_request final : public request, public waiter {
  public:
    /// @param queued  for leader_follower::leave_to_thread()
    [[gnu::always_inline]] waiting_request(engine& e, leader_follower& b, detail::receiver& r, bool queued = false)
        : request{e, !queued}, leader_follower_{b}, receiver_{r} {
        allow_plain();
    }

    void on_reply(reply_view reply) noexcept override {
        if (session() != nullptr) session()->replied(*this, reply);
        fills_buffer() ? deliver_to_buffer(owner(), *this, reply, receiver_) : receiver_.deliver(reply);
        delivered();
    }
    taken take_replies(const unread_replies& offered) noexcept override {
        resp::node reply;
        const std::size_t size = offered.decoder.parse_value(offered.bytes, reply);
        if (size == 0) return {};
        if (const engine& e = owner(); e.report().wants_commands()) [[unlikely]]
            e.report().answered(facts(), 1, offered.from, io::clock::now() - e.time_of_call(*this), trace.started);
        owner().plain().answered(offered, 1);
        const taken one{.replies = 1, .bytes = size, .request_bytes = bytes().size()};
        route.attempt.was_sent_to(offered.from);
        receiver_.deliver({offered.bytes.data(), &reply});
        delivered();
        return one;
    }
    void on_text(std::string text) noexcept override {
        if (session() != nullptr) session()->replied(*this, detail::text_reply{text});
        receiver_.deliver_text(std::move(text));
        delivered();
    }
    void on_error(error why) noexcept override {
        if (session() != nullptr) session()->failed(*this, why);
        receiver_.fail(std::move(why));
        leader_follower_.finish(*this);
    }
    void on_part(const endpoint& by, reply_view reply) noexcept override { receiver_.deliver_part(by, reply); }
    void on_part_error(const endpoint& by, error why) noexcept override { receiver_.fail_part(by, std::move(why)); }
    connection* awaited() noexcept override { return in_flight_on(); }
    [[nodiscard]] const request* only_request() const noexcept override { return this; }

  private:
    void delivered() noexcept {
        if (const error* const why = receiver_.misread()) [[unlikely]]
            receiver_.fail(owner().with_circumstances(*this, *why, executed::yes));
        leader_follower_.finish(*this);
    }

    leader_follower& leader_follower_;
    detail::receiver& receiver_;
};

}  // namespace valkeyxx::clients
