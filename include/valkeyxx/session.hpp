// Sessions: exclusive connections, for commands that depend on the state of their connection.
//
//   vk::session s = cluster.new_session();
//   s.execute(raw("WATCH", "stock"));
//   const auto left = s.execute(get("stock").as<std::int64_t>());
//   vk::transaction t;
//   t.add(decr("stock"));
//   if (left > 0) s.execute(t);                   // fails with transaction_conflict if `stock` has changed
//
// optimistic.hpp does the same in one call, with retries.
#pragma once

#include <concepts>
#include <memory>
#include <optional>
#include <string_view>

#include <valkeyxx/client.hpp>
#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/detail/movable_state.hpp>

namespace valkeyxx {

namespace detail {
class optimistic_course;
}

/// An exclusive connection to one node. Commands that change the state of their connection (WATCH, MULTI, SELECT,
/// CLIENT TRACKING ...) or that count its writes (WAIT, WAITAOF) can only run in a session.
///
/// The first command determines the node, as it would without a session; one that would run on several nodes runs on
/// one of them. The session then stays on one of its connections (see config::max_exclusive_connections). Later
/// commands do not follow redirects: MOVED is returned as a `server_error`. If the connection breaks, the session is
/// over, and all later commands fail with `connection_lost`.
///
/// Only one command can run at a time; others fail with `invalid_argument`. The session must not outlive its client.
/// When it ends, state that remains on the connection (WATCH, MULTI, SELECT) is discarded. For any other state than
/// watches, that closes the connection.
class session {
  public:
    session(session&&) noexcept;
    session& operator=(session&&) noexcept;
    /// Gives the connection back.
    ~session();

    /// As in client.
    template <class R>
    R execute(const command<R>& c) {
        return try_execute(c).value();
    }
    template <class R = value, std::convertible_to<std::string_view> Name, class... Words>
    R execute(const Name& name, const Words&... words) {
        return try_execute<R>(name, words...).value();
    }
    template <class T, class R>
        requires(!std::same_as<T, R>)
    T execute(const command<R>& c) {
        return try_execute<T>(c).value();
    }
    template <class R>
    result<R> try_execute(const command<R>& c) {
        detail::result_receiver<R> call{detail::hint_for(c)};
        run(c.encoded(), call);
        return call.take();
    }
    template <class R = value, std::convertible_to<std::string_view> Name, class... Words>
    result<R> try_execute(const Name& name, const Words&... words) {
        VALKEYXX_TRY {
            return try_execute(raw<R>(name, words...));
        }
        VALKEYXX_CATCH(const exception&) {  // the type does not fit the command
            return detail::caught_error();
        }
    }
    template <class T, class R>
        requires(!std::same_as<T, R>)
    result<T> try_execute(const command<R>& c) {
        VALKEYXX_TRY {
            return try_execute(c.template as<T>());
        }
        VALKEYXX_CATCH(const exception&) {  // the type does not fit the command
            return detail::caught_error();
        }
    }
    pipeline_result execute(const transaction& t) { return try_execute(t).value(); }
    /// As client::try_execute(), and `transaction_conflict` if a key was changed that this session watches: the
    /// transaction did not run.
    result<pipeline_result> try_execute(const transaction& t);

    /// True if everything that may have run in this session can safely run again in another one.
    [[nodiscard]] bool harmless() const;

  private:
    friend class client;
    friend class detail::optimistic_course;

    explicit session(client::state& of);
    void run(const encoded_command& c, detail::receiver& r);
    [[nodiscard]] const config& settings() const noexcept;

    struct state;
    detail::movable_state<std::unique_ptr<state>> state_;
};

}  // namespace valkeyxx
