// A handler of any type, for calls of several steps that the compiled part of the library runs. Internal.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

#include <valkeyxx/detail/cancel_ticket.hpp>
#include <valkeyxx/detail/handler_memory.hpp>

namespace valkeyxx::detail {

/// Either told() or discard() is called, once. Both free the listener.
template <class Outcome>
class listener {
  public:
    virtual void told(Outcome outcome) = 0;
    virtual void discard() noexcept = 0;
    /// nullptr: the call cannot be cancelled.
    [[nodiscard]] virtual cancel_ticket* ticket() const noexcept = 0;

  protected:
    ~listener() = default;
};

struct discard_listener {
    template <class Outcome>
    void operator()(listener<Outcome>* unused) const noexcept {
        unused->discard();
    }
};

template <class Outcome>
using listener_ptr = std::unique_ptr<listener<Outcome>, discard_listener>;

/// Passes the outcome to a callback as it is.
template <class Outcome, class Handler>
class callback_listener final : public listener<Outcome> {
  public:
    explicit callback_listener(Handler h) : handler_{std::move(h)} {}

    [[nodiscard]] Handler& handler() noexcept { return handler_; }

    void told(Outcome outcome) override { detail::finish_call(this, outcome); }
    void discard() noexcept override { discard_call{}(this); }
    [[nodiscard]] cancel_ticket* ticket() const noexcept override { return ticket_of(handler_); }

  private:
    Handler handler_;
};

template <class Outcome, class Handler>
[[nodiscard]] listener_ptr<Outcome> listener_for(Handler&& handler) {
    using owned = callback_listener<Outcome, std::decay_t<Handler>>;
    return listener_ptr<Outcome>{detail::new_call<owned>(std::forward<Handler>(handler))};
}

}  // namespace valkeyxx::detail
