// Scans of synchronous clients: each round of commands is one blocking call.
#include <mutex>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/api/client_state.hpp"
#include "client/api/scan/scan_source.hpp"

#include <valkeyxx/scan.hpp>

namespace valkeyxx::detail {

class waiting_scan::running {
  public:
    template <class Plan>
    running(client::state& on, const Plan& plan, scan_sink& into)
        : state_{on}, course_{source_of(plan, *on.engine, into), into} {}

    result<bool> fill(bool one_step) {
        try {
            while (course_.must_ask()) {
                if (!clients::caller_cancelled()) run_round();
                if (clients::caller_cancelled()) return course_.cancelled();
                if (one_step && course_.must_ask()) return true;
            }
            return course_.outcome();
        } catch (const std::bad_alloc&) {
            return base::no_memory(executed::no);  // the next call continues the scan
        }
    }
    [[nodiscard]] const scan_course& course() const noexcept { return course_; }

  private:
    // A round that a thread waits for. The object is on the thread's stack.
    class waiting_round final : public clients::round::owner, public clients::waiter {
      public:
        waiting_round(scan_source& source, clients::round& of, clients::leader_follower& b)
            : source_{source}, round_{of}, leader_follower_{b} {}

        void on_reply(std::size_t request, reply_view reply, features::scan_origin from) noexcept override {
            source_.on_reply(request, reply, from);
        }
        void on_error(std::size_t request, error why) noexcept override { source_.on_error(request, std::move(why)); }
        void round_over() noexcept override { leader_follower_.finish(*this); }
        clients::connection* awaited() noexcept override { return round_.awaited(); }

      private:
        scan_source& source_;
        clients::round& round_;
        clients::leader_follower& leader_follower_;
    };

    void run_round() {
        clients::engine& engine = *state_.engine;
        waiting_round waiting{course_.source(), round_, state_.waiters};
        clients::allow_cancelling(waiting);
        {
            std::unique_lock lock{engine.mutex()};
            const auto deadline = state_.arrive(lock) + engine.settings().command_timeout;
            round_.start(engine, course_.source().next_round(engine.topology().current()), deadline, waiting, true);
            engine.flush_soon();
            if (!state_.waiters.wait(lock, waiting, deadline)) {
                round_.give_up(clients::caller_cancelled() ? clients::giving_up::cancelled
                                                           : clients::giving_up::expired);
                engine.flush_soon();  // others may wait for its room
            }
        }
        course_.round_over();
    }

    client::state& state_;
    scan_course course_;
    clients::round round_;
};

waiting_scan::waiting_scan(client& c, const key_scan_options& options, scan_sink& into)
    : running_{std::make_unique<running>(*c.state_, options, into)} {}
waiting_scan::waiting_scan(client& c, const member_scan_plan& plan, scan_sink& into)
    : running_{std::make_unique<running>(*c.state_, plan, into)} {}
waiting_scan::waiting_scan(waiting_scan&&) noexcept = default;
waiting_scan& waiting_scan::operator=(waiting_scan&&) noexcept = default;
waiting_scan::~waiting_scan() = default;

result<bool> waiting_scan::fill(bool one_step) {
    return running_->fill(one_step);
}

std::string waiting_scan::cursor() const {
    return running_->course().cursor();
}

bool waiting_scan::finished() const {
    return running_->course().finished();
}

std::size_t waiting_scan::slots_done() const {
    return running_->course().slots_done();
}

std::size_t waiting_scan::starts() const {
    return running_->course().starts();
}

}  // namespace valkeyxx::detail
