// An `async_client` with threads of its own behind the interface of the callers.
#include <utility>

#include <boost/intrusive_ptr.hpp>

#include "laws/tested_client.hpp"
#include "machine/machine.hpp"

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/async_command_monitor.hpp>
#include <valkeyxx/async_session.hpp>
#include <valkeyxx/async_subscriber.hpp>

namespace valkeyxx::simulation::laws {
namespace {

// Callbacks must take their result by value.
template <class T, class Outcome = result<T>>
struct result_callback {
    on_result<T> done;
    boost::intrusive_ptr<detail::cancel_ticket> cancels = {};  // as the handlers of <valkeyxx/asio.hpp> have it

    [[nodiscard]] detail::cancel_ticket* ticket() const noexcept { return cancels.get(); }
    void operator()(Outcome outcome) const { done(std::move(outcome)); }
};

class asynchronous_subscriber final : public tested_subscriber {
  public:
    // With a bounded queue it asks for each message, so that both ways of receiving are used.
    asynchronous_subscriber(async_subscriber from, message_handler use, bool listens)
        : subscriber_{std::move(from)}, use_{std::make_shared<message_handler>(std::move(use))} {
        if (listens) {
            subscriber_.listen(*use_);
        } else {
            ask();
        }
    }

    basic_subscriber& subscriptions() override { return subscriber_; }
    result<void> ping() override {
        struct answer {
            std::optional<result<void>> outcome;
            wakeup arrived;
        };
        const auto pong = std::make_shared<answer>();
        subscriber_.ping([pong](result<std::chrono::microseconds> r) {
            pong->outcome = r ? result<void>{} : r.error();
            pong->arrived.notify();
        });
        pong->arrived.wait_until(scheduler::now() + std::chrono::seconds{5}, [&] { return pong->outcome.has_value(); });
        return pong->outcome.value_or(error{errc::timed_out, "no answer to the subscriber's PING"});
    }

  private:
    void ask() {
        subscriber_.next([this, alive = std::weak_ptr{use_}](result<message> received) {
            const auto use = alive.lock();
            if (!use || !received) return;
            (*use)(*received);
            if (received->what != message_kind::ended) ask();
        });
    }

    async_subscriber subscriber_;
    std::shared_ptr<message_handler> use_;
};

class asynchronous_session final : public tested_session {
  public:
    explicit asynchronous_session(async_session s) noexcept : session_{std::move(s)} {}

    void start(const command<value>& c, on_result<value> done) override {
        session_.try_execute(c, result_callback<value>{std::move(done)});
    }
    void start(const transaction& t, on_result<pipeline_result> done) override {
        session_.try_execute(t, result_callback<pipeline_result>{std::move(done)});
    }

  private:
    async_session session_;
};

class asynchronous_client final : public tested_client {
  public:
    explicit asynchronous_client(config settings) : client_{std::move(settings)} {}

    void start(const command<value>& c, on_result<value> done) override {
        client_.try_execute(c, result_callback<value>{std::move(done)});
    }
    void start(const command<value>& c, duration cancel_after, on_result<value> done) override {
        const boost::intrusive_ptr<detail::cancel_ticket> ticket{new detail::cancel_ticket};
        client_.try_execute(c, result_callback<value>{std::move(done), ticket});
        machine::current().start_thread([ticket, cancel_after] {
            machine::current().sleep_for(cancel_after);  // the scenario has drawn this time
            ticket->cancel(false);
        });
    }
    void start(const transaction& t, on_result<pipeline_result> done) override {
        client_.try_execute(t, result_callback<pipeline_result>{std::move(done)});
    }
    void start(const command<value>& c, const target& to, on_result<value> done) override {
        client_.try_execute(c, to, result_callback<value>{std::move(done)});
    }
    void start(const pipeline& batch, on_result<pipeline_result> done) override {
        client_.execute(batch, result_callback<pipeline_result, pipeline_result>{std::move(done)});
    }
    void start_on_each_primary(const command<value>& c, on_result<value> done) override {
        client_.execute_each(c, on_all_primaries(),
                             [done = std::move(done)](result<std::vector<node_result<value>>> r) {
                                 done(r ? first_failure_or_last(*r) : r.error());
                             });
    }

    std::unique_ptr<tested_session> new_session() override {
        return std::make_unique<asynchronous_session>(client_.new_session());
    }
    std::unique_ptr<tested_subscriber> subscriber(const subscriber_options& options, message_handler use) override {
        const bool listens = options.max_messages == subscriber_options{}.max_messages;
        return std::make_unique<asynchronous_subscriber>(client_.subscriber(options), std::move(use), listens);
    }
    std::shared_ptr<void> monitor(std::function<void()> use) override {
        auto made = std::make_shared<async_command_monitor>(client_.command_monitor());
        made->listen([use = std::move(use)](const monitored_command& c) {
            if (!c.words.empty()) use();
        });
        return made;
    }

    void perform(chore what, std::string_view key) override { perform_chore(client_, what, key); }
    void close() override { client_.close(); }

  private:
    async_client client_;
};

}  // namespace

std::unique_ptr<tested_client> make_asynchronous_client(config settings) {
    return std::make_unique<asynchronous_client>(std::move(settings));
}

}  // namespace valkeyxx::simulation::laws
