// Scans of asynchronous clients: sends rounds of commands until there is a result.
#include <mutex>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/api/async_client_state.hpp"
#include "client/api/scan/scan_source.hpp"
#include "client/engine/requests/cancellable.hpp"

#include <valkeyxx/async_scan.hpp>

namespace valkeyxx::detail {

class scan_operation::refused_call final : public clients::completion {
  public:
    explicit refused_call(caller who) noexcept : listener_{std::move(who)} {}

    void run() override {
        const std::unique_ptr<refused_call> self{this};
        listener_.release()->told(base::brief_error(errc::invalid_argument, "a call of this scan is under way"));
    }

  private:
    caller listener_;
};

class scan_operation::running final : public clients::round::owner,
                                      public clients::completion,
                                      public clients::cancellable<scan_operation::running> {
  public:
    template <class Plan>
    running(const async_client::state& on, const Plan& plan, scan_sink& into)
        : engine_{on.engine}, course_{source_of(plan, *on.engine, into), into} {}

    void fill(caller who, std::shared_ptr<void> keep) {
        listener_ = std::move(who);
        keep_ = std::move(keep);
        if (course_.must_ask()) {
            ticket_ = listener_->ticket();
            begin();
            return;
        }
        // Not immediately: a handler that starts the next call would be nested ever deeper.
        const clients::engine::call_scope locked{*engine_};
        engine_->defer(*this);
    }
    void refuse(caller who) const {
        auto* const refused = new refused_call{std::move(who)};  // deletes itself
        const clients::engine::call_scope locked{*engine_};
        engine_->defer(*refused);
    }

    [[nodiscard]] const scan_course& course() const noexcept { return course_; }
    [[nodiscard]] io::context& loop() const noexcept { return engine_->loop(); }

    void on_reply(std::size_t request, reply_view reply, features::scan_origin from) noexcept override {
        course_.source().on_reply(request, reply, from);
    }
    void on_error(std::size_t request, error why) noexcept override {
        course_.source().on_error(request, std::move(why));
    }
    void round_over() noexcept override {
        asked_ = true;
        engine_->defer(*this);
    }

    // Scans only read, so they can always be cancelled.
    void cancel(bool /*only_unnoticed*/) noexcept {
        cancelled_ = true;
        if (round_.under_way()) round_.give_up(clients::giving_up::cancelled);
    }

    // In the thread of the event loop, without the lock.
    void run() override {
        try {
            if (std::exchange(asked_, false)) course_.round_over();
            if (!no_memory_ && course_.must_ask() && goes_on()) return;
        } catch (const std::bad_alloc&) {
            no_memory_ = true;
        }
        auto more = outcome();
        const auto keep = std::move(keep_);
        listener_.release()->told(std::move(more));
    }

  private:
    result<bool> outcome() {
        if (was_cancelled()) return course_.cancelled();
        if (std::exchange(no_memory_, false)) return base::no_memory(executed::no);  // the next call continues the scan
        return course_.outcome();
    }
    void begin() {
        const clients::engine::call_scope locked{*engine_};
        if (ticket_ != nullptr) begins(*engine_, *ticket_);
        try {
            begin_round();
        } catch (const std::bad_alloc&) {
            no_memory_ = true;
            engine_->defer(*this);
        }
    }
    // False: the scan was cancelled.
    bool goes_on() {
        const clients::engine::call_scope locked{*engine_};
        if (cancelled_) return false;
        begin_round();
        return true;
    }
    void begin_round() {
        clients::engine& engine = *engine_;
        round_.start(engine, course_.source().next_round(engine.topology().current()), engine.default_deadline(), *this,
                     false);
    }
    // Called at the end of a call, which cannot be cancelled afterwards.
    bool was_cancelled() {
        if (std::exchange(ticket_, nullptr) == nullptr) return false;
        const std::lock_guard lock{engine_->mutex()};
        ends();
        return std::exchange(cancelled_, false);
    }

    std::shared_ptr<clients::engine> engine_;
    scan_course course_;
    clients::round round_;
    caller listener_;
    std::shared_ptr<void> keep_;       // this object and the sink
    cancel_ticket* ticket_ = nullptr;  // of the current call; nullptr if it cannot be cancelled
    bool cancelled_ = false;           // guarded by the engine's lock
    bool asked_ = false;               // a round has ended, and its result was not processed yet
    bool no_memory_ = false;           // to start another round
};

scan_operation::scan_operation(async_client& c, const key_scan_options& options, scan_sink& into)
    : running_{std::make_shared<running>(*c.state_, options, into)} {}
scan_operation::scan_operation(async_client& c, const member_scan_plan& plan, scan_sink& into)
    : running_{std::make_shared<running>(*c.state_, plan, into)} {}
scan_operation::scan_operation(scan_operation&&) noexcept = default;
scan_operation& scan_operation::operator=(scan_operation&&) noexcept = default;
scan_operation::~scan_operation() = default;

void scan_operation::fill(caller who, std::shared_ptr<void> keep) {
    running_->fill(std::move(who), std::move(keep));
}

void scan_operation::refuse(caller who) const {
    running_->refuse(std::move(who));
}

std::string scan_operation::cursor() const {
    return running_->course().cursor();
}

bool scan_operation::finished() const noexcept {
    return running_->course().finished();
}

std::size_t scan_operation::slots_done() const noexcept {
    return running_->course().slots_done();
}

std::size_t scan_operation::starts() const noexcept {
    return running_->course().starts();
}

boost::asio::io_context& scan_operation::context() const noexcept {
    return running_->loop();
}

}  // namespace valkeyxx::detail
