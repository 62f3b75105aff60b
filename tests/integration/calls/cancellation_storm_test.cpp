// Thousands of calls that are cancelled at random moments: each ends once, and says truly whether it has run.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>

#include "integration/fixtures/clients/cancellation_world.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cancellation_storm_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

using boost::asio::cancellation_type;

/// Starts one call after the other and cancels at random moments, all on a strand of its own.
class disturber : public std::enable_shared_from_this<disturber> {
  public:
    struct totals {
        std::atomic<int> started = 0;  // increments
        std::atomic<int> confirmed = 0;
        std::atomic<int> may_have_run = 0;
        std::atomic<int> calls = 0;
        std::atomic<int> ends = 0;
        std::atomic<int> cancelled = 0;
        std::atomic<int> strange = 0;  // neither answered nor cancelled
    };

    disturber(asio::io_context& loop, async_cluster& client, totals& all, unsigned seed, int calls)
        : strand_{asio::make_strand(loop)}, timer_{strand_}, client_{client}, all_{all}, random_{seed}, left_{calls} {}

    void start() {
        asio::post(strand_, [self = shared_from_this()] { self->next(); });
    }

  private:
    template <class Outcome>
    auto then(void (disturber::*look)(const Outcome&)) {
        auto handler = [self = shared_from_this(), look](Outcome o) {
            ++self->all_.ends;
            ((*self).*look)(o);
            self->next();
        };
        return asio::bind_executor(strand_, asio::bind_cancellation_slot(stop_.slot(), std::move(handler)));
    }

    void next() {
        if (left_-- == 0) {
            timer_.cancel();
            return;
        }
        ++all_.calls;
        switch (random_() % 5) {
            case 0:
                client_.try_execute(across_slots(mget("a", "b", "c")),
                                    then<result<std::vector<std::optional<std::string>>>>(&disturber::count_read));
                break;
            case 1:
                client_.try_execute(blpop({"nothing"}, 1ms),
                                    then<result<std::optional<popped_element>>>(&disturber::count_read));
                break;
            case 2: {
                pipeline both;
                both.add(incr("n"));
                both.add(incr("n"));
                all_.started += 2;
                client_.execute(std::move(both), then<pipeline_result>(&disturber::count_pipeline));
                break;
            }
            default:
                ++all_.started;
                client_.try_execute(incr("n"), then<result<std::int64_t>>(&disturber::count_increment));
        }
        const auto delay = std::chrono::microseconds{random_() % 400};
        if (delay < 50us) {
            stop_.emit(cancellation_type::all);  // before it got to the loop, perhaps
        } else {
            timer_.expires_after(delay);
            timer_.async_wait([self = shared_from_this()](boost::system::error_code) {
                self->stop_.emit(cancellation_type::terminal);  // whatever is under way by then
            });
        }
    }

    void count(const error* why) {
        if (why == nullptr) return;
        ++(*why == errc::cancelled ? all_.cancelled : all_.strange);
    }
    void count_increment(const error* why) {
        count(why);
        if (why == nullptr) {
            ++all_.confirmed;
        } else if (why->may_have_run()) {
            ++all_.may_have_run;
        }
    }
    template <class R>
    void count_read(const result<R>& r) {
        count(r ? nullptr : &r.error());
    }
    void count_increment(const result<std::int64_t>& r) { count_increment(r ? nullptr : &r.error()); }
    void count_pipeline(const pipeline_result& done) {
        for (std::size_t i = 0; i < done.size(); ++i) count_increment(done.failed(i) ? &done.failure(i) : nullptr);
    }

    asio::strand<asio::io_context::executor_type> strand_;
    asio::steady_timer timer_;
    async_cluster& client_;
    totals& all_;
    std::minstd_rand random_;
    asio::cancellation_signal stop_;
    int left_;
};

void storm(bool on_the_same_loop) {
    nodes().flush_all();
    constexpr int strands = 16;
    constexpr int calls = 400;
    config c = with_usual_timers(config_for(nodes()));
    c.command_timeout = stretched(20s);
    c.max_in_flight = 12;
    c.max_in_flight_per_shard = 10'000;  // what was given up counts until its reply comes
    c.when_full = full_policy::wait;
    asio::io_context loop;
    auto client = on_the_same_loop ? async_cluster{loop, c} : async_cluster{c};
    disturber::totals all;
    for (unsigned i = 0; i < strands; ++i) std::make_shared<disturber>(loop, client, all, i + 1, calls)->start();
    {
        const auto work = asio::make_work_guard(loop);
        std::vector<std::jthread> pool;
        for (int i = 0; i < 4; ++i) pool.emplace_back([&] { loop.run(); });
        poll_until(
            "all calls to end", [&] { return all.ends == strands * calls; }, 120s);
        client.close();
        loop.stop();
    }
    EXPECT_EQ(all.calls, all.ends);
    EXPECT_EQ(all.strange, 0);
    EXPECT_GT(all.cancelled, 0);
    EXPECT_GT(all.confirmed, 0);
    EXPECT_EQ(client.statistics().under_way, 0U);
    const auto text = nodes().node_serving(key_slot("n")).admin()({"GET", "n"});
    const int ran = text.empty() ? 0 : std::stoi(text);
    EXPECT_GE(ran, all.confirmed);
    EXPECT_LE(ran, all.confirmed + all.may_have_run) << "one ran of which it was said that it did not";
    EXPECT_LE(ran, all.started);
}

TEST_F(cancellation, storm_of_signals_on_the_loop_of_the_client) {
    storm(true);
}

TEST_F(cancellation, storm_of_signals_in_other_threads_than_the_client) {
    storm(false);
}

}  // namespace
}  // namespace valkeyxx::testing::cancellation_storm_test
