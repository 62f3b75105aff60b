// Callers that write in all ways, and keep what the client has said about each write.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "support/features.hpp"

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::mixed_writes {

namespace asio = boost::asio;
using clock = std::chrono::steady_clock;

inline constexpr std::chrono::milliseconds pause_between_calls{20};
// In a cluster of three shards, each has one of these.
inline constexpr std::array<const char*, 3> tags{"{a}", "{b}", "{c}"};

/// One change of a key that can be found afterwards. All callers share the counters, lists and hashes.
struct change {
    enum class kind : std::uint8_t { set, increment, push, field };
    enum class outcome : std::uint8_t { acknowledged, may_have_run, has_not_run };

    kind what;
    std::string key;
    std::string token;  ///< unique: the value, element or field
    outcome how = outcome::has_not_run;
    std::int64_t reply = 0;  ///< of INCR and HSET
};

/// Makes calls one after the other, and keeps what the client has said about each change.
class caller {
  public:
    using call = std::variant<command<value>, pipeline, transaction>;

    explicit caller(std::size_t number) : number_{number}, random_{static_cast<std::uint32_t>(number + 1)} {}

    [[nodiscard]] bool is_thread() const { return number_ % 2 == 0; }

    call begin() {
        first_open_ = changes_.size();
        waits_since_ = clock::now();
        const std::string tag = any_tag();
        switch (random_() % 7) {
            case 0:
                return add(change::kind::set, random_() % 2 == 0 ? tag : "");
            case 1:
                return add(change::kind::increment, tag);
            case 2:
                return add(change::kind::push, tag);
            case 3:
                return add(change::kind::field, tag);
            case 4:
                return scripted(tag);
            case 5:
                if (has_transactions_) return batch<transaction>(tag, tag, tag);
                [[fallthrough]];
            default: {
                const std::string second = any_tag();
                return batch<pipeline>(tag, second, any_tag());
            }
        }
    }

    void end(const result<value>& done) {
        for (std::size_t i = first_open_; i < changes_.size(); ++i) note(changes_[i], done);
        count_call();
    }
    void end(const pipeline_result& done) {
        for (std::size_t i = 0; i < done.size(); ++i) note(changes_[first_open_ + i], done.get<value>(i));
        count_call();
    }
    void end(const result<pipeline_result>& done) {
        if (done) return end(*done);
        end(result<value>{done.error()});
    }

    /// These two may be called by any thread.
    [[nodiscard]] std::size_t calls() const { return calls_; }
    [[nodiscard]] bool has_waited(clock::duration time) const { return waits_since_.load() < clock::now() - time; }

    [[nodiscard]] const std::vector<change>& changes() const { return changes_; }
    [[nodiscard]] clock::duration longest_call() const { return longest_call_; }
    /// Those that a failover does not excuse.
    [[nodiscard]] const std::vector<error>& errors() const { return errors_; }

  private:
    std::string any_tag() { return tags.at(random_() % tags.size()); }

    command<value> add(change::kind what, const std::string& tag) {
        const std::string token = std::to_string(number_) + '.' + std::to_string(changes_.size());
        const auto key = [&](const std::string& name) {
            return changes_.emplace_back(change{.what = what, .key = tag + name, .token = token}).key;
        };
        if (what == change::kind::set) return raw<value>("SET", key(token), token);
        if (what == change::kind::increment) return raw<value>("INCR", key("counter"));
        if (what == change::kind::push) return raw<value>("RPUSH", key("list"), token);
        return raw<value>("HSET", key("hash"), token, token);
    }

    command<value> scripted(const std::string& tag) {
        static const script push_and_count{"redis.call('RPUSH', KEYS[1], ARGV[1]) return redis.call('INCR', KEYS[2])"};
        static_cast<void>(add(change::kind::push, tag));
        static_cast<void>(add(change::kind::increment, tag));
        const change& push = changes_[first_open_];
        return push_and_count.call<value>({push.key, changes_.back().key}, push.token);
    }

    template <class Batch>
    Batch batch(const std::string& first, const std::string& second, const std::string& third) {
        Batch all;
        all.add(add(change::kind::set, first));
        all.add(add(change::kind::increment, second));
        all.add(add(change::kind::push, third));
        return all;
    }

    void note(change& one, const result<value>& done) {
        if (done) {
            one.how = change::outcome::acknowledged;
            one.reply = done->view().as_integer().value_or(0);
            return;
        }
        one.how = done.error().may_have_run() ? change::outcome::may_have_run : change::outcome::has_not_run;
        // A second run of a SET could undo a later write for its key. Only the single call of a thread has no order
        // with such a write.
        const bool has_order = !is_thread() || changes_.size() - first_open_ > 1;
        const bool is_excused = one.what == change::kind::set && has_order && done.error().may_have_run() &&
                                done.error() != errc::timed_out;
        if (!is_excused) errors_.push_back(done.error());
    }

    void count_call() {
        longest_call_ = std::max(longest_call_, clock::now() - waits_since_.load());
        waits_since_ = clock::time_point::max();
        ++calls_;
    }

    std::size_t number_;
    std::minstd_rand random_;
    bool has_transactions_ = server_has("exactly-once transactions");
    std::vector<change> changes_;
    std::size_t first_open_ = 0;  // the first change of the call in progress
    std::vector<error> errors_;
    clock::duration longest_call_{};
    std::atomic<std::size_t> calls_ = 0;
    std::atomic<clock::time_point> waits_since_ = clock::time_point::max();
};

/// All callers at work. The threads share one client, and the callbacks another one.
template <class Client, class AsyncClient>
class load {
  public:
    /// @param callers  half of them are threads, the others chains of callbacks
    load(const std::string& url, std::size_t callers) : client_{url}, async_client_{loop_, url} {
        for (std::size_t i = 0; i < callers; ++i) callers_.emplace_back(i);
        for (caller& who : callers_) {
            if (who.is_thread()) {
                threads_.emplace_back([this, &who] { run_thread(who); });
            } else {
                run_callbacks(who, timers_.emplace_back(loop_));
            }
        }
        threads_.emplace_back([this] { loop_.run(); });
    }
    load(const load&) = delete;
    load& operator=(const load&) = delete;
    ~load() {
        stopping_ = true;
        client_.close();
        loop_.stop();
        for (auto& one : threads_) one.join();
        async_client_.close();
    }

    [[nodiscard]] std::size_t calls() const {
        std::size_t sum = 0;
        for (const caller& one : callers_) sum += one.calls();
        return sum;
    }
    [[nodiscard]] bool have_all_waited(clock::duration time) const {
        return std::ranges::all_of(callers_, [time](const caller& one) { return one.has_waited(time); });
    }
    /// Throws if the call of a caller does not end.
    void await_calls_of_each(std::size_t count) const {
        std::vector<std::size_t> before;
        for (const caller& one : callers_) before.push_back(one.calls());
        for (std::size_t i = 0; i < callers_.size(); ++i) {
            poll_until(
                "caller " + std::to_string(i) + " to go on", [&] { return callers_[i].calls() >= before[i] + count; },
                std::chrono::seconds{30});
        }
    }
    /// Lets the calls in progress end.
    const std::deque<caller>& finish() {
        stopping_ = true;
        poll_until("the last calls to end", [this] { return stopped_ == callers_.size(); });
        return callers_;
    }
    [[nodiscard]] std::uint64_t found_done() const {
        return client_.statistics().found_done + async_client_.statistics().found_done;
    }

  private:
    void run_thread(caller& who) {
        while (!stopping_) {
            std::visit([&](const auto& call) { who.end(run(call)); }, who.begin());
            std::this_thread::sleep_for(pause_between_calls);  // part of the load
        }
        ++stopped_;
    }
    pipeline_result run(const pipeline& call) { return client_.execute(call); }
    template <class Call>
    auto run(const Call& call) {
        return client_.try_execute(call);
    }

    void run_callbacks(caller& who, asio::steady_timer& timer) {
        if (stopping_) {
            ++stopped_;
            return;
        }
        const auto go_on = [this, &who, &timer](const auto& done) {
            who.end(done);
            timer.expires_after(pause_between_calls);
            timer.async_wait([this, &who, &timer](boost::system::error_code) { run_callbacks(who, timer); });
        };
        caller::call next = who.begin();
        if (auto* const one = std::get_if<command<value>>(&next)) {
            async_client_.execute(std::move(*one), [go_on](const result<value>& done) { go_on(done); });
        } else if (auto* const several = std::get_if<pipeline>(&next)) {
            async_client_.execute(std::move(*several), [go_on](const pipeline_result& done) { go_on(done); });
        } else {
            async_client_.execute(std::get<transaction>(std::move(next)),
                                  [go_on](const result<pipeline_result>& done) { go_on(done); });
        }
    }

    asio::io_context loop_;
    std::deque<caller> callers_;
    std::deque<asio::steady_timer> timers_;
    std::atomic<bool> stopping_ = false;
    std::atomic<std::size_t> stopped_ = 0;
    Client client_;
    AsyncClient async_client_;
    std::vector<std::thread> threads_;
};

}  // namespace valkeyxx::testing::mixed_writes
