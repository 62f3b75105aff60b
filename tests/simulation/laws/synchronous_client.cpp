// A `client` behind the interface of the callers.
#include <chrono>
#include <utility>

#include "laws/tested_client.hpp"
#include "machine/machine.hpp"

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/client.hpp>
#include <valkeyxx/command_monitor.hpp>
#include <valkeyxx/session.hpp>

namespace valkeyxx::simulation::laws {
namespace {

// A thread that takes what arrives for a subscriber or a monitor.
template <class Source>
class reading_thread {
  public:
    template <class Use>
    reading_thread(Source from, Use use) : source{std::move(from)} {
        thread_ = machine::current().start_thread([this, use = std::move(use)] {
            while (!over_) {
                auto received = source.next(std::chrono::milliseconds{500});
                if (received) use(*received);
                if (received && received->what == decltype(received->what)::ended) return;
            }
        });
    }
    reading_thread(const reading_thread&) = delete;
    reading_thread& operator=(const reading_thread&) = delete;
    ~reading_thread() {
        over_ = true;
        thread_->join_until(time_point::max());
    }

    Source source;

  private:
    std::shared_ptr<simulated_thread> thread_;
    bool over_ = false;
};

class synchronous_subscriber final : public tested_subscriber {
  public:
    synchronous_subscriber(valkeyxx::subscriber from, message_handler use) : reader_{std::move(from), std::move(use)} {}

    basic_subscriber& subscriptions() override { return reader_.source; }
    result<void> ping() override {
        const auto answer = reader_.source.ping();
        return answer ? result<void>{} : answer.error();
    }

  private:
    reading_thread<valkeyxx::subscriber> reader_;
};

class synchronous_session final : public tested_session {
  public:
    explicit synchronous_session(session s) noexcept : session_{std::move(s)} {}

    void start(const command<value>& c, on_result<value> done) override { done(session_.try_execute(c)); }
    void start(const transaction& t, on_result<pipeline_result> done) override { done(session_.try_execute(t)); }

  private:
    session session_;
};

struct stop_at {
    [[nodiscard]] bool stop_requested() const noexcept { return scheduler::now() >= when; }

    time_point when;
};

class synchronous_client final : public tested_client {
  public:
    explicit synchronous_client(config settings) : client_{std::move(settings)} {}

    void start(const command<value>& c, on_result<value> done) override { done(client_.try_execute(c)); }
    void start(const command<value>& c, duration cancel_after, on_result<value> done) override {
        const cancel_scope scope{stop_at{scheduler::now() + cancel_after}};
        start(c, std::move(done));
    }
    void start(const transaction& t, on_result<pipeline_result> done) override { done(client_.try_execute(t)); }
    void start(const command<value>& c, const target& to, on_result<value> done) override {
        done(client_.try_execute(c, to));
    }
    void start(const pipeline& batch, on_result<pipeline_result> done) override { done(client_.execute(batch)); }
    void start_on_each_primary(const command<value>& c, on_result<value> done) override {
        result<value> outcome = value{};
        try {
            outcome = first_failure_or_last(client_.execute_each(c, on_all_primaries()));
        } catch (const exception& failure) {
            outcome = failure.error();
        }
        done(outcome);
    }

    std::unique_ptr<tested_session> new_session() override {
        return std::make_unique<synchronous_session>(client_.new_session());
    }
    std::unique_ptr<tested_subscriber> subscriber(const subscriber_options& options, message_handler use) override {
        return std::make_unique<synchronous_subscriber>(client_.subscriber(options), std::move(use));
    }
    std::shared_ptr<void> monitor(std::function<void()> use) override {
        return std::make_shared<reading_thread<command_monitor>>(client_.command_monitor(),
                                                                 [use = std::move(use)](const monitored_command& c) {
                                                                     if (!c.words.empty()) use();
                                                                 });
    }

    void perform(chore what, std::string_view key) override { perform_chore(client_, what, key); }
    void close() override { client_.close(); }

  private:
    client client_;
};

}  // namespace

std::unique_ptr<tested_client> make_synchronous_client(config settings) {
    return std::make_unique<synchronous_client>(std::move(settings));
}

}  // namespace valkeyxx::simulation::laws
