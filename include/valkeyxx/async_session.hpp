// Sessions for asynchronous clients; see session.hpp.
//
//   vk::async_session s = cluster.new_session();
//   co_await s.execute(raw("WATCH", "stock"), asio::use_awaitable);
#pragma once

#include <memory>
#include <utility>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/detail/same_asio.hpp>

namespace valkeyxx {

namespace detail {
class optimistic_course;
}

/// The asynchronous form of `session`: an exclusive connection to one node. Any thread may start commands, but only one
/// at a time: until it has completed, others fail with `invalid_argument`.
///
/// The destructor does not interrupt a command: the session gives its connection back when the command has completed.
/// The client must outlive the command. Cancelling a command that was sent closes the connection and ends the session,
/// unless it was the first command and has failed.
class async_session : detail::of_clients::calls_without_handler {
  public:
    async_session(async_session&&) noexcept;
    async_session& operator=(async_session&&) noexcept;
    ~async_session();

    /// As in async_client.
    template <class R, class Handler>
    auto execute(command<R> c, Handler&& handler) {
        if constexpr (detail::takes_result<std::decay_t<Handler>, R>) {
            return try_execute(std::move(c), std::forward<Handler>(handler));
        } else {
            return detail::token_call<result<R>, Handler, R>::execute(*this, std::move(c),
                                                                      std::forward<Handler>(handler));
        }
    }
    template <class R, class Handler>
    auto try_execute(command<R> c, Handler&& handler) {
        if constexpr (detail::callback<std::decay_t<Handler>, result<R>>) {
            using owned = detail::call<command<R>, kept<std::decay_t<Handler>>>;
            auto* started = detail::new_call<owned>(keep(std::forward<Handler>(handler)), std::move(c));
            run(started->sent().encoded(), *started, started->storage(), started->ticket());
        } else {
            return detail::token_call<result<R>, Handler>::execute(*this, std::move(c), std::forward<Handler>(handler));
        }
    }
    template <class Handler>
    auto execute(transaction t, Handler&& handler) {
        if constexpr (detail::takes_result<std::decay_t<Handler>, pipeline_result>) {
            return try_execute(std::move(t), std::forward<Handler>(handler));
        } else {
            return detail::execute_transaction(*this, std::move(t), std::forward<Handler>(handler));
        }
    }
    template <class Handler>
    auto try_execute(transaction t, Handler&& handler) {
        if constexpr (detail::callback<std::decay_t<Handler>, result<pipeline_result>>) {
            detail::start_transaction(*this, std::move(t), keep(std::forward<Handler>(handler)));
        } else {
            return detail::try_execute_transaction(*this, std::move(t), std::forward<Handler>(handler));
        }
    }
    // The forms without a handler, which do not compile.
    using detail::of_clients::calls_without_handler::execute;
    using detail::of_clients::calls_without_handler::try_execute;

    /// See session::harmless().
    [[nodiscard]] bool harmless() const;
    /// The io_context of the client.
    [[nodiscard, VALKEYXX_SAME_ASIO]] boost::asio::io_context& context() const;

  private:
    friend class async_client;
    friend class detail::optimistic_course;
    template <class Client, class Handler>
    friend void detail::start_transaction(Client&, transaction, Handler&&);

    struct state;

    /// A handler that keeps the session's connection until it has been called.
    template <class Handler>
    struct kept {
        using allocator_type = detail::allocator_for<Handler>;

        std::shared_ptr<state> session;
        Handler handler;

        template <class Outcome>
        void operator()(Outcome outcome) {
            handler(std::move(outcome));
        }
        [[nodiscard]] detail::cancel_ticket* ticket() const noexcept { return detail::ticket_of(handler); }
        [[nodiscard]] allocator_type get_allocator() const noexcept { return detail::allocator_of(handler); }
    };

    template <class Handler>
    kept<std::decay_t<Handler>> keep(Handler&& handler) const {
        return {state_ ? state_.pointer() : nullptr, std::forward<Handler>(handler)};
    }

    explicit async_session(std::shared_ptr<state> s) noexcept;
    void run(const encoded_command& c, detail::receiver& r, detail::call_storage& storage,
             detail::cancel_ticket* ticket);
    void run(const transaction& t, detail::receiver& r, detail::call_storage& storage, detail::cancel_ticket* ticket);
    [[nodiscard]] const config& settings() const noexcept;

    detail::movable_state<std::shared_ptr<state>> state_;
};

}  // namespace valkeyxx
