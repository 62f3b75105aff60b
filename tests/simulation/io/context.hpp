// The event loop of the simulation, in the place of that of src/io: the same names and contracts, in virtual time.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "io/clock.hpp"
#include "io/forward.hpp"
#include "machine/event_loop.hpp"

#include <boost/asio/error.hpp>

namespace boost::asio {

/// The public headers only declare this class, and no file of the simulation includes Asio's.
class io_context {
  public:
    using handlers = valkeyxx::simulation::event_loop;

    explicit io_context(handlers::run_by who) : loop_{std::make_shared<handlers>(who)} {}
    io_context() : io_context{handlers::run_by::threads} {}
    explicit io_context(int /*threads*/) : io_context{} {}
    io_context(const io_context&) = delete;
    io_context& operator=(const io_context&) = delete;
    ~io_context() { loop_->shut_down(); }

    void run() {
        while (run_one_until(valkeyxx::io::time_point::max()) != 0) continue;
    }
    std::size_t run_one_until(valkeyxx::io::time_point deadline) { return loop_->run_one_until(deadline) ? 1 : 0; }
    std::size_t run_one_for(valkeyxx::io::clock::duration time) {
        return run_one_until(valkeyxx::io::clock::now() + time);
    }
    std::size_t poll_one() { return loop_->poll_one() ? 1 : 0; }
    std::size_t poll() {
        std::size_t count = 0;
        while (poll_one() != 0) ++count;
        return count;
    }
    void stop() { loop_->stop(); }
    [[nodiscard]] bool stopped() const noexcept { return loop_->stopped(); }

    /// For sockets and timers, whose events may come after the end of this object.
    [[nodiscard]] const std::shared_ptr<handlers>& loop() const noexcept { return loop_; }

  private:
    std::shared_ptr<handlers> loop_;
};

}  // namespace boost::asio

namespace valkeyxx::io {

/// A simulated loop only ends by stop().
class work_guard {
  public:
    explicit work_guard(context& /*loop*/) noexcept {}
    void reset() noexcept {}
};

/// Runs `piece` once, from the loop.
template <class Piece>
void post(context& loop, Piece&& piece) {
    loop.loop()->post(std::forward<Piece>(piece));
}

/// The same with what `make()` returns.
template <class Make>
void post_made(context& loop, Make make) {
    loop.loop()->post(make());
}

class timer {
  public:
    explicit timer(context& loop) : state_{std::make_shared<state>()} { state_->loop = loop.loop(); }
    timer(const timer&) = delete;
    timer& operator=(const timer&) = delete;
    ~timer() { cancel(); }

    void expires_at(time_point when) {
        cancel();
        when_ = when;
    }
    /// One wait at a time, which is all that the client needs.
    template <class Handler>
    void async_wait(Handler&& handler) {
        state_->handler = std::forward<Handler>(handler);
        simulation::machine::current().time().at(when_, [waiting = state_, round = ++state_->round] {
            if (waiting->round != round) return;
            waiting->loop->timer_is_due([waiting, round] {
                if (waiting->round != round) return;
                auto ready = std::move(waiting->handler);
                ready({});
            });
        });
    }
    void cancel() {
        if (!state_->handler) return;
        ++state_->round;
        state_->loop->post(
            [cancelled = std::move(state_->handler)]() mutable { cancelled(boost::asio::error::operation_aborted); });
    }

  private:
    struct state {
        std::shared_ptr<simulation::event_loop> loop;
        simulation::task<boost::system::error_code> handler;
        std::uint64_t round = 0;
    };

    std::shared_ptr<state> state_;
    time_point when_{};
};

inline bool finds_scheduler(context& /*loop*/) {
    return true;
}

}  // namespace valkeyxx::io
