// One command of an asynchronous client. It is constructed in the storage that its receiver provides.
#pragma once

#include <new>
#include <string>

#include "client/connection/completion.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/requests/cancellable.hpp"
#include "resp/decoder.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

/// Passes the result to the receiver, after the engine's lock was released. It is at the front of the request, since
/// the end of a plain request needs nothing else.
class async_result : public completion {
  protected:
    explicit async_result(detail::receiver& r) noexcept : receiver_{r} {}
    ~async_result() = default;

    detail::receiver& receiver_;
    stored_replies* among_ = nullptr;  // set when a plain request has its reply, which is decoded in run()
    resp::node reply_;                 // the same; otherwise not initialized
    routing::node_id by_;              // the same
    bool decodes_unlocked_;            // set by make_plain(); false: the request is tracked when its reply arrives
};

class async_request : public async_result, public cancellable<async_request>, public request {
  public:
    [[gnu::always_inline]] async_request(engine& e, detail::receiver& r) noexcept
        : async_result{r}, request{e, false} {}

    /// Whether the command may be a plain request.
    [[nodiscard]] static bool suits(const encoded_command& c) noexcept {
        const bool is_usual = detail::is_plain(c.facts(), {}) && c.options().none_but_within();
        return is_usual || routing::may_be_plain(c.facts(), c.options(), c.memory());
    }
    /// Makes the request for a command that suits(), and is called now. Does not require the engine's lock.
    [[nodiscard, gnu::always_inline]] static async_request& make_plain(engine& e, const encoded_command& c,
                                                                       detail::receiver& r,
                                                                       detail::call_storage& storage) noexcept {
        // Read first, so that the compiler can leave out their initial values.
        const std::string_view bytes = c.bytes();
        const command_facts facts = c.facts();
        const bool decodes_unlocked = r.decodes_unlocked();
        auto* const made = new (storage.bytes) async_request{e, r};
        made->allow_plain();
        made->decodes_unlocked_ = decodes_unlocked;
        made->set_command(bytes, facts);
        const detail::call_options own = c.options();
        if (own.any()) [[unlikely]] {
            made->set_own(own);
            made->set_memory(c.memory());
        }
        made->set_deadline(own.has_limit() ? io::clock::now() + own.within() : e.times().deadline());
        return *made;
    }

    /// Called before the start. Does not require the lock.
    void allow_cancelling(detail::cancel_ticket& ticket) noexcept { begins(owner(), ticket); }
    void cancel(bool only_unnoticed) noexcept;

    void on_reply(reply_view reply) noexcept override;
    void on_text(std::string text) noexcept override;
    void on_error(error why) noexcept override;
    void on_part(const endpoint& by, reply_view reply) noexcept override { receiver_.deliver_part(by, reply); }
    void on_part_error(const endpoint& by, error why) noexcept override;
    taken take_replies(const unread_replies& offered) noexcept final;
    void take_cached(reply_view reply) noexcept final;
    void run() final;
    void prefetch() const noexcept final { receiver_.prefetch(); }
    /// While run() decodes its reply.
    void prefetch_follower() const noexcept {
        if (!among_->left->empty()) among_->left->front().prefetch();
    }

  private:
    void delivered() noexcept;
    void report_answered(const unread_replies& offered, std::size_t count) const noexcept;
    void decode(detail::spare_text& spare);
    void decode_with_own_spare();
    void end_misread();
    void end();
};

static_assert(sizeof(async_request) <= detail::call_storage::size);

}  // namespace valkeyxx::clients
