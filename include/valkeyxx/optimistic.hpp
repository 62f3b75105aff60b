// Optimistic locking (WATCH ... MULTI ... EXEC): reads keys, writes in a transaction, and repeats this if the keys have
// changed.
//
//   auto done = vk::optimistic(cluster, {"stock"}, [&](vk::session& s, vk::transaction& t) {
//       const auto left = s.execute(get("stock").as<std::optional<std::int64_t>>());
//       if (left.value_or(0) > 0) t.add(decr("stock"));
//   });
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <exception>
#include <optional>
#include <utility>

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/session.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx {

struct optimistic_options {
    /// The number of attempts that may end in a conflict, at least 1. Attempts that fail for a reason that the client
    /// waits out for any command (a redirect, `config::retries`) do not count: `config::command_timeout` limits them.
    int tries = 100;
};

namespace detail {

/// Decides whether and when to make another attempt, for the synchronous and the coroutine form.
class optimistic_course {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    optimistic_course(const optimistic_options& options, const command<void>& watch) noexcept
        : left_{options.tries}, watched_{watch.encoded().facts().slot} {}

    /// The attempt sends this transaction, whose commands may have retry().
    void sends(const transaction& t) noexcept;
    /// `build` has thrown. An `exception` becomes the result. True: inconsistent reads may be the reason, so the
    /// attempt has to run an empty transaction, and pass its result to checked().
    /// Called in the handler for it. @param harmless  as for again()
    bool threw(bool harmless, result<pipeline_result>& done);
    template <class Session>
    bool threw_in(const Session& in, result<pipeline_result>& done) {
        return threw(in.harmless(), done);
    }
    /// A conflict replaces what `build` has thrown. Otherwise throws that again, unless it is in `done`.
    void checked(result<pipeline_result> check, result<pipeline_result>& done);
    /// Whether the attempt has failed and another one has to follow after delay(). Replaces a redirect for keys of
    /// another slot with `cross_slot`, and a temporary failure that has lasted for too long with `timed_out`.
    /// @param harmless  what the attempt has done can safely be repeated
    bool again(result<pipeline_result>& done, bool harmless, const config& settings, time_point now);
    /// The same for an attempt that has just ended in this session.
    template <class Session>
    bool again(result<pipeline_result>& done, const Session& in) {
        return again(done, in.harmless(), in.settings(), std::chrono::steady_clock::now());
    }
    /// The pause before the next attempt. Grows with their number and is random, so that competing clients diverge.
    [[nodiscard]] std::chrono::microseconds delay() const noexcept { return delay_; }

  private:
    bool wait_out(result<pipeline_result>& done, const config& settings, time_point now);
    bool use_try();

    int left_;
    int tried_ = 0;
    int retries_ = 0;        // failures that were waited out since the last conflict
    time_point deadline_{};  // for them
    std::chrono::microseconds delay_{};
    std::uint16_t watched_;                // the slot
    std::optional<retry_on> own_retries_;  // of the last transaction
    bool is_empty_ = false;                // the last transaction
    std::exception_ptr thrown_;            // between threw() and checked()
};

/// WATCH for these keys.
command<void> watch(const strings& keys);

}  // namespace detail

/// Watches the keys, which must be in one slot. Then calls `build(session&, transaction&)`, which reads in the session
/// and fills the transaction, and runs the transaction. If a watched key has changed in the meantime, it starts again
/// with a new session. It also does so after a redirect, a lost connection or another temporary failure, unless
/// a write may have run. What `build` writes in the session is written again by each attempt. The result is that of the
/// last attempt, so `build` should forget the handles of earlier ones.
///
/// A changed key also counts if `build` leaves the transaction empty or throws, since it may have decided so from
/// inconsistent reads. If it may have written in the session, it is not called again: its exception is passed on, and
/// a conflict fails the call, which may have run.
///
/// Errors: `transaction_conflict` after the last attempt; `timed_out` if temporary failures last for
/// `config::command_timeout`; `cross_slot` if other keys are in other slots; errors of the transaction and of commands
/// in the session. Other exceptions that `build` throws are passed on.
template <std::invocable<session&, transaction&> Build>
result<pipeline_result> try_optimistic(client& c, const strings& watched, Build build,
                                       optimistic_options options = {}) {
    const auto watch = detail::watch(watched);
    detail::optimistic_course course{options, watch};
    for (;;) {
        std::optional<session> s;
        VALKEYXX_TRY {
            s.emplace(c.new_session());
        }
        VALKEYXX_CATCH(const exception&) {  // the client was moved from
            return detail::caught_error();
        }
        transaction t;
        result<pipeline_result> done = pipeline_result{};
        if (auto watching = s->try_execute(watch); !watching) {
            done = watching.error();
        } else {
            VALKEYXX_TRY {
                build(*s, t);
                course.sends(t);
                done = s->try_execute(t);
            }
            VALKEYXX_CATCH(...) {
                if (course.threw_in(*s, done)) course.checked(s->try_execute(transaction{}), done);
            }
        }
        if (!course.again(done, *s)) return done;
        detail::pause(c, course.delay());
    }
}

/// As try_optimistic(), but throws `exception`.
template <std::invocable<session&, transaction&> Build>
pipeline_result optimistic(client& c, const strings& watched, Build build, optimistic_options options = {}) {
    return try_optimistic(c, watched, std::move(build), options).value();
}

}  // namespace valkeyxx
