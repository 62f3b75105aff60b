// Clients, subscribers, sessions, locks and streams are made, shared, used, moved, closed and destroyed at random by
// several threads, on real servers. Every handler is called exactly once, every call ends, and says why.
//
// VALKEYXX_LIFE_SECONDS=600 for a longer run, VALKEYXX_INPUT_SEED=2 for other choices.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/bind_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/environment.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::life_and_death_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;
using clock = std::chrono::steady_clock;
using dice = std::mt19937_64;

struct servers {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = stretched(5s)}};
    valkey_server one;
    void wait() {
        one.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

/// How often handlers were called, and what calls ended with.
class ledger {
  public:
    /// To be called once; counts any further call as well.
    auto handler(std::function<void()> then = {}) {
        ++begun_;
        return [this, called = std::make_shared<std::atomic<bool>>(false), then = std::move(then)](auto&&... outcome) {
            if (called->exchange(true)) ++twice_;
            (note(outcome), ...);
            if (then) then();
            ++over_;
        };
    }
    template <class R>
    void note(const result<R>& r) {
        if (r) {
            ++answered_;
        } else {
            note(r.error());
        }
    }
    void note(const error& why) {
        if (why == errc::client_closed) {
            ++closed_;
            return;
        }
        const std::lock_guard lock{mutex_};
        if (others_.size() < 20) others_.push_back(why.message());
    }
    void note(const std::exception_ptr& why) {
        if (!why) {
            ++answered_;
            return;
        }
        try {
            std::rethrow_exception(why);
        } catch (const exception& e) {
            note(e.error());
        }
    }
    template <class T>
    void note(const T& /*value beside an exception_ptr*/) {}

    void expect_all_once() {
        poll_until("the last handler", [this] { return begun_ == over_; });
        EXPECT_EQ(twice_, 0);
        for (const std::string& why : others_) ADD_FAILURE() << why;
        EXPECT_GT(answered_, 0);
        EXPECT_GT(closed_, 0);
        std::cout << begun_ << " handlers; " << answered_ << " calls were answered, " << closed_ << " closed\n";
    }

  private:
    std::atomic<std::int64_t> begun_ = 0;
    std::atomic<std::int64_t> over_ = 0;
    std::atomic<std::int64_t> twice_ = 0;
    std::atomic<std::int64_t> answered_ = 0;
    std::atomic<std::int64_t> closed_ = 0;
    std::mutex mutex_;
    std::vector<std::string> others_;
};

/// Places from which any thread takes a share of something, or puts something else there.
template <class T>
class shelf {
  public:
    std::shared_ptr<T> share(dice& d) {
        const std::lock_guard lock{mutex_};
        return places_[d() % places_.size()];
    }
    /// What was there before.
    std::shared_ptr<T> put(dice& d, std::shared_ptr<T> made) {
        const std::lock_guard lock{mutex_};
        return std::exchange(places_[d() % places_.size()], std::move(made));
    }
    void clear() {
        for (auto& place : places_) {
            std::unique_lock lock{mutex_};
            const auto last = std::exchange(place, nullptr);
            lock.unlock();
        }
    }

  private:
    std::mutex mutex_;
    std::array<std::shared_ptr<T>, 3> places_;
};

class world_of_clients {
  public:
    world_of_clients() {
        for (int i = 0; i < 2; ++i) runners_.emplace_back([this] { loop_.run(); });
    }
    ~world_of_clients() {
        busy_.reset();
        for (std::thread& t : runners_) t.join();
    }

    void live(std::uint64_t seed, clock::time_point until) {
        dice d{seed};
        while (clock::now() < until) {
            if (d() % 2 == 0) {
                step_waiting(d);
            } else {
                step_started(d);
            }
        }
    }
    void end() {
        clients_.clear();
        started_.clear();
        feeds_.clear();
        started_feeds_.clear();
        book_.expect_all_once();
    }

  private:
    static config settings(bool clustered) {
        config c = clustered ? with_usual_timers(config_for(world<servers>().nodes))
                             : config{.seeds = {{"127.0.0.1", world<servers>().one.port()}}};
        c.command_timeout = stretched(20s);
        c.connect_timeout = stretched(5s);
        return c;
    }
    static std::string key(dice& d) { return "life:" + std::to_string(d() % 100); }
    static subscriber_options wishes(dice& d) {
        constexpr std::array policies{overflow::drop_oldest, overflow::drop_newest, overflow::wait};
        return {.max_messages = d() % 2 == 0 ? 5U : 10'000U, .when_full = policies.at(d() % policies.size())};
    }
    template <class Feed>
    static void subscribe(Feed& to, dice& d) {
        if (d() % 2 == 0) to.subscribe("news", "life");
        if (d() % 2 == 0 && server_has("sharded Pub/Sub")) to.ssubscribe("news");
        if (d() % 4 == 0) to.unsubscribe("news");
    }
    template <class Call>
    void try_to(Call call) {
        try {
            call();
        } catch (const exception& e) {
            book_.note(e.error());
        }
    }

    void step_waiting(dice& d) {
        const auto c = clients_.share(d);
        if (!c || d() % 50 == 0) {
            const bool clustered = d() % 2 == 0;
            clients_.put(
                d, clustered ? std::make_shared<cluster>(settings(true)) : std::make_shared<client>(settings(false)));
            return;
        }
        switch (d() % 12) {
            case 0:
                if (d() % 10 == 0) c->close();
                break;
            case 1:
                feeds_.put(d, std::make_shared<subscriber>(c->subscriber(wishes(d))));
                break;
            case 2:
                try_to([&] {
                    session s = c->new_session();
                    const std::string one = key(d);
                    s.execute(get(one));
                    if (d() % 2 == 0) s.execute(raw("WATCH", one));
                });
                break;
            case 3:
                try_to([&] {
                    valkeyxx::lock held{*c, "held:" + key(d)};
                    if (!held.try_acquire() || d() % 2 != 0) return;
                    // Its renewal may have found the client closed.
                    const auto released = held.release();
                    if (released || !released.error().text().contains("client was closed")) book_.note(released);
                });
                break;
            case 4: {
                int left = 20;
                execute_stream(
                    *c,
                    [&]() -> std::optional<command<std::int64_t>> {
                        return left-- > 0 ? std::optional{incr(key(d))} : std::nullopt;
                    },
                    [&](std::size_t, const result<std::int64_t>& r) { book_.note(r); }, {.chunk = 7});
                break;
            }
            case 5:
                book_.note(c->try_execute(publish("news", "today")));
                if (server_has("sharded Pub/Sub")) book_.note(c->try_execute(spublish("news", "today")));
                break;
            default:
                book_.note(c->try_execute(incr(key(d))));
        }
        if (const auto feed = feeds_.share(d)) use(feed, d);
    }

    void use(const std::shared_ptr<subscriber>& feed, dice& d) {
        subscribe(*feed, d);
        try_to([&] {
            if (d() % 2 == 0) static_cast<void>(feed->next(1ms));
            static_cast<void>(feed->try_next());
            if (d() % 16 == 0) {  // its own reason is none of this test's
                if (const auto r = feed->ready(1ms); !r && r.error() != errc::timed_out) book_.note(r);
            }
        });
        if (d() % 64 == 0) feed->close();
    }

    void step_started(dice& d) {
        const auto c = started_.share(d);
        if (!c || d() % 50 == 0) {
            const config clustered = settings(true);
            const config single = settings(false);
            switch (d() % 4) {
                case 0:
                    started_.put(d, std::make_shared<async_cluster>(clustered));
                    break;
                case 1:
                    started_.put(d, std::make_shared<async_cluster>(loop_, clustered));
                    break;
                case 2:
                    started_.put(d, std::make_shared<async_client>(single));
                    break;
                default:
                    started_.put(d, std::make_shared<async_client>(loop_, single));
            }
            return;
        }
        const auto keeps = [&]() -> std::function<void()> {  // perhaps the last one who does
            if (d() % 4 != 0) return {};
            return [c] {};
        };
        switch (d() % 10) {
            case 0:
                if (d() % 10 == 0) c->close();
                break;
            case 1:
                started_feeds_.put(d, std::make_shared<async_subscriber>(c->subscriber(wishes(d))));
                break;
            case 2: {
                auto s = std::make_shared<async_session>(c->new_session());
                s->execute(get(key(d)), book_.handler([c, s] {}));
                break;
            }
            case 3: {
                transaction t;
                const std::string one = key(d);
                t.add(incr(one));
                t.add(incr(one));
                c->execute(std::move(t), book_.handler(keeps()));
                break;
            }
            case 4:
                c->execute(incr(key(d)), asio::bind_executor(loop_.get_executor(), book_.handler(keeps())));
                break;
            case 5: {
                std::function<void()> last;
                if (d() % 16 == 0) last = [c] { c->close(); };
                c->execute(publish("news", "today"), book_.handler(std::move(last)));
                break;
            }
            default:
                for (int i = 0; i < 10; ++i) c->execute(incr(key(d)), book_.handler(keeps()));
        }
        if (auto feed = started_feeds_.share(d)) use(feed, d);
    }

    void use(std::shared_ptr<async_subscriber>& feed, dice& d) {
        subscribe(*feed, d);
        switch (d() % 8) {
            case 0:
                feed->next(book_.handler([feed] {}));
                break;
            case 1:
                feed->next(asio::bind_executor(loop_.get_executor(), book_.handler()));
                break;
            case 2:
                feed->ready(book_.handler());
                break;
            case 3:
                try_to([&] { static_cast<void>(feed->try_next()); });
                break;
            case 4:
                if (d() % 16 == 0) feed->close();
                break;
            case 5: {  // nobody else has this one
                const auto c = started_.share(d);
                if (!c) break;
                async_subscriber first = c->subscriber();
                first.subscribe("news");
                first.next(book_.handler());
                async_subscriber second = std::move(first);
                second.next(book_.handler());
                second.listen([](const message&) {});
                break;
            }
            default:
                feed->next(book_.handler());
        }
    }

    ledger book_;
    asio::io_context loop_;
    asio::executor_work_guard<asio::io_context::executor_type> busy_{loop_.get_executor()};
    std::vector<std::thread> runners_;
    shelf<client> clients_;
    shelf<async_client> started_;
    shelf<subscriber> feeds_;
    shelf<async_subscriber> started_feeds_;
};

TEST(life_and_death, of_all_that_a_program_can_have_ends_each_call_once) {
    const std::uint64_t seed = input_seed();
    const std::chrono::seconds time{number_from_environment("VALKEYXX_LIFE_SECONDS", 20)};
    std::cout << "VALKEYXX_INPUT_SEED=" << seed << '\n';
    world_of_clients all;
    {
        const auto until = clock::now() + time;
        std::vector<std::jthread> threads;
        for (std::uint64_t i = 0; i < 4; ++i) threads.emplace_back([&, i] { all.live(seed * 4 + i, until); });
    }
    all.end();
}

}  // namespace
}  // namespace valkeyxx::testing::life_and_death_test
