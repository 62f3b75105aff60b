// The runner for asynchronous clients. Its tasks continue in their callbacks, and in handlers of their event loop.
#include <mutex>

#include <boost/intrusive/list.hpp>
#include <boost/smart_ptr/intrusive_ptr.hpp>

#include "io/context.hpp"
#include "patterns/common/client_share.hpp"
#include "patterns/common/failures.hpp"
#include "patterns/common/runner.hpp"
#include "patterns/common/wake_up.hpp"

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/async_subscriber.hpp>

namespace valkeyxx::patterns::looping {
namespace {

// Awaits work that has been started, and that calls finish().
struct arrival : continuation {
    struct awaiter : std::suspend_always {
        explicit awaiter(continuation& c) noexcept : of{&c} {}
        [[gnu::noinline]] bool await_suspend(std::coroutine_handle<> waiting) const noexcept {
            return of->suspend(waiting);
        }
        continuation* of;
    };
    awaiter operator co_await() noexcept { return awaiter{*this}; }
};

// A handler that continues a task. If its event loop is destroyed, it first closes the runner, so that the task ends.
class resumer {
  public:
    /// Passes a resumer to `start`. If that throws, the task is not continued.
    template <class Start>
    static void give_to(runner& owner, continuation& next, const Start& start) {
        struct scope {
            scope() noexcept { is_starting = true; }
            ~scope() { is_starting = false; }
        } const starting;
        start(resumer{owner, next});
    }

    resumer(resumer&& other) noexcept : owner_{other.owner_}, next_{std::exchange(other.next_, nullptr)} {}
    ~resumer() {
        if (next_ == nullptr || is_starting) return;
        owner_->close();
        next_->finish();
    }
    void operator()(const boost::system::error_code& /*cancelled*/ = {}) { std::exchange(next_, nullptr)->finish(); }

  private:
    resumer(runner& owner, continuation& next) noexcept : owner_{&owner}, next_{&next} {}

    static inline thread_local bool is_starting = false;

    runner* owner_;
    continuation* next_;
};

// Lets any thread cancel a timer, also before it has started or after it has ended.
class interruption {
  public:
    interruption() = default;
    interruption(const interruption&) = delete;
    ~interruption() {
        const std::lock_guard guard{state_->mutex};
        state_->cancel = nullptr;
    }

    [[nodiscard]] event::watch upon(const event& e) const {
        return {e, [shared = state_] {
                    const std::lock_guard guard{shared->mutex};
                    shared->requested = true;
                    if (shared->cancel) shared->cancel();
                }};
    }
    void started(std::function<void()> cancel) const noexcept {
        const std::lock_guard guard{state_->mutex};
        state_->cancel = std::move(cancel);
        if (state_->requested) state_->cancel();
    }

  private:
    struct state {
        std::mutex mutex;
        bool requested = false;
        std::function<void()> cancel;
    };
    std::shared_ptr<state> state_ = std::make_shared<state>();
};

class subscription final : public channel_watch {
  public:
    subscription(async_client& c, const std::string& channel) : feed_{c.subscriber()} { feed_.ssubscribe(channel); }

    task<result<void>> wait(runner& run, time_point until, event stop) override {
        for (;;) {
            if (!next_) listen();
            auto waited = co_await run.wait(until, stop, next_->arrived);
            if (!waited || !next_->arrived.is_set()) co_return waited;
            const auto received = std::exchange(next_, nullptr);
            if (!received->first) co_return received->first.error();
            // One wake-up stands for all that have arrived.
            bool woken = take_wake_up(feed_, *received->first);
            while (const auto m = feed_.try_next()) woken = take_wake_up(feed_, *m) || woken;
            if (woken) co_return waited;
        }
    }

  private:
    struct delivery {
        result<message> first = message{};
        event arrived;
    };

    void listen() {
        next_ = std::make_shared<delivery>();
        feed_.next([into = next_](result<message> m) {
            into->first = std::move(m);
            into->arrived.set();
        });
    }

    async_subscriber feed_;
    std::shared_ptr<delivery> next_;
};

class loop_runner final : public async_runner, public std::enable_shared_from_this<loop_runner> {
  public:
    explicit loop_runner(async_client& c) : client_{&c}, share_{client_share::of_client(c)} {}

    task<result<void>> wait(time_point until, event stop, event wake) override {
        if (is_inherited()) co_return inherited_error();
        arrival due;
        std::optional<io::timer> timer;
        const interruption early;
        const auto on_stop = early.upon(stop);
        const auto on_wake = early.upon(wake);
        const auto on_close = early.upon(closed_);
        const auto on_client_close = early.upon(share_->client_closed);
        with_loop([&](io::context& loop) {
            if (!client_->usable()) return;
            io::timer& set = timer.emplace(loop.get_executor(), until);
            resumer::give_to(*this, due, [&](resumer handler) { set.async_wait(std::move(handler)); });
            early.started([&set] { set.cancel(); });
        });
        if (timer) co_await due;
        if (!timer || closed_.is_set() || share_->client_closed.is_set()) co_return closed_error();
        if (stop.is_set()) co_return cancelled_error();
        co_return result<void>{};
    }

    task<> join(event done) override {
        arrival set;
        const event::watch watch{done, [&set] { set.finish(); }};
        co_await set;
        co_await to_loop{*this};
    }

    void start(command<value> c, const event& stop, reply_function then) override {
        if (auto ended = try_start(std::move(c), stop, then)) spawn(pass_on(*std::move(ended), std::move(then)));
    }

    void spawn(task<> work) override { run(shared_from_this(), std::move(work)); }
    void spawn_for_user(task<> work) override { spawn(std::move(work)); }
    [[nodiscard]] bool may_call_user() const noexcept override { return true; }
    [[nodiscard]] waiting_lines& lines() const noexcept override { return share_->lines; }
    [[nodiscard]] replica_memory& replicas() const noexcept override { return share_->replicas; }

    detail::client_extension::shard shard_of(std::uint16_t slot) override {
        const std::lock_guard guard{mutex_};
        return client_ != nullptr ? client_share::shard_of(*client_, slot) : detail::client_extension::shard{};
    }

    std::shared_ptr<const shard_map> topology() override {
        const std::lock_guard guard{mutex_};
        return client_ != nullptr && client_->usable() ? client_->topology() : nullptr;
    }

    std::unique_ptr<channel_watch> subscribe(const std::string& channel) override {
        const std::lock_guard guard{mutex_};
        if (client_ == nullptr) throw exception{closed_error()};
        return std::make_unique<subscription>(*client_, channel);
    }

    void close() noexcept override {
        if (is_inherited()) return;
        {
            const std::lock_guard guard{mutex_};
            client_ = nullptr;
            for (const call& one : calls_) one.ticket->cancel(false);
        }
        closed_.set();
    }

  private:
    // A command in progress. Its handler deletes it.
    struct call : boost::intrusive::list_base_hook<>, detail::in_call_memory {
        explicit call(std::shared_ptr<loop_runner> of) : owner{std::move(of)} {}

        std::shared_ptr<loop_runner> owner;
        boost::intrusive_ptr<detail::cancel_ticket> ticket{new detail::cancel_ticket};
        std::optional<event::watch> on_stop;
        // These require the mutex.
        std::optional<result<value>>* early_reply = nullptr;  // not null while it is being started
        reply_function then;
    };

    struct reply_handler {
        call* of;

        [[nodiscard]] detail::cancel_ticket* ticket() const noexcept { return of->ticket.get(); }
        void operator()(result<value> reply) const {
            loop_runner& owner = *of->owner;
            std::unique_lock guard{owner.mutex_};
            if (!reply && owner.client_ == nullptr) reply = closed_error(reply.error());
            if (of->early_reply != nullptr) {
                *of->early_reply = std::move(reply);
                return;
            }
            const reply_function then = std::move(of->then);
            owner.calls_.erase(owner.calls_.iterator_to(*of));
            guard.unlock();
            delete of;
            then(std::move(reply));
        }
    };

    // Continues in a handler of the event loop; at once, if there is none or memory is short.
    class to_loop : public std::suspend_always {
      public:
        explicit to_loop(loop_runner& owner) noexcept : owner_{&owner} {}
        [[gnu::noinline]] bool await_suspend(std::coroutine_handle<> waiting) noexcept {
            const auto kept = owner_->shared_from_this();  // the task may end before post() returns
            static_cast<void>(next_.suspend(waiting));     // first, so that only the handler can continue it
            try {
                return kept->with_loop([&](io::context& loop) {
                    resumer::give_to(*kept, next_, [&](resumer handler) { io::post(loop, std::move(handler)); });
                });
            } catch (const std::exception&) {  // the task's next command reports it
                return false;
            }
        }

      private:
        loop_runner* owner_;
        continuation next_;
    };

    static detached run(std::shared_ptr<loop_runner> self, task<> work) {
        co_await to_loop{*self};
        try {
            co_await work;
        } catch (...) {
            const auto rethrow = [thrown = std::current_exception()] { std::rethrow_exception(thrown); };
            if (!self->with_loop([&](io::context& loop) { io::post(loop, rethrow); })) throw;
        }
    }

    // Returns false if the loop may be gone, or belongs to the parent process.
    template <class Use>
    bool with_loop(const Use& use) {
        if (is_inherited()) return false;
        const std::lock_guard guard{mutex_};
        if (client_ == nullptr) return false;
        if (detail::is_forked_child()) {
            if (const auto usable = client_->usable(); !usable && usable.error() == errc::after_fork) return false;
        }
        use(client_->context());
        return true;
    }

    // Returns the outcome if the call has ended at once. Otherwise it takes `then`.
    std::optional<result<value>> try_start(command<value>&& c, const event& stop, reply_function& then) {
        if (is_inherited()) return inherited_error();
        if (stop.is_set()) return cancelled_error();
        auto made = std::make_unique<call>(shared_from_this());
        if (stop.can_be_set()) {
            made->on_stop.emplace(stop, [self = made->owner, ticket = made->ticket] {
                const std::lock_guard guard{self->mutex_};  // not while the call is being started
                ticket->cancel(false);
            });
        }
        const std::lock_guard guard{mutex_};
        if (client_ == nullptr) return closed_error();
        std::optional<result<value>> early_reply;
        made->early_reply = &early_reply;
        client_->try_execute(std::move(c), reply_handler{made.get()});
        made->early_reply = nullptr;
        if (early_reply) return early_reply;
        if (made->ticket->requested() || client_ == nullptr) made->ticket->cancel(false);
        made->then = std::move(then);
        calls_.push_back(*made.release());
        return std::nullopt;
    }

    static task<> pass_on(result<value> reply, reply_function then) {
        then(std::move(reply));
        co_return;
    }

    task<result<value>> execute(command<value> c, std::optional<event> stop) override {
        arrival replied;
        result<value> reply = value{};
        reply_function then = [&](result<value> got) {
            reply = std::move(got);
            replied.finish();
        };
        if (auto ended = try_start(std::move(c), stop.value_or(event::never()), then)) co_return *std::move(ended);
        co_await replied;
        co_return reply;
    }

    std::recursive_mutex mutex_;  // a closed client may run callbacks while it starts a call
    async_client* client_;        // null after close()
    std::shared_ptr<client_share> share_;
    event closed_;
    boost::intrusive::list<call> calls_;
};

}  // namespace
}  // namespace valkeyxx::patterns::looping

namespace valkeyxx::patterns {

std::shared_ptr<async_runner> runner_for(async_client& c) {
    return std::make_shared<looping::loop_runner>(c);
}

}  // namespace valkeyxx::patterns
