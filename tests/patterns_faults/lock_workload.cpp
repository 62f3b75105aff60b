// held() of a confirmed lock is never true in two places, and its fencing numbers grow.
#include <algorithm>
#include <array>
#include <cstdint>
#include <future>
#include <map>
#include <set>
#include <thread>
#include <utility>

#include <boost/asio/co_spawn.hpp>

#include "patterns_faults/workload.hpp"

#include <valkeyxx/asio/lock.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::patterns_faults {
namespace lock_load {
namespace {

using namespace std::chrono_literals;

// Several in one slot, so that one of them changes its holder in the last moments of a primary.
constexpr int lock_count = 6;
constexpr auto tag = "{leader}";
constexpr auto step = 50ms;  // of the holder's work

// A short lease ends in a failover, and a long term outlasts it.
bool holds_long(const worker& self) {
    return self.number % 4 >= 2;
}

std::chrono::milliseconds lease_of(const worker& self) {
    return holds_long(self) ? 6s : 600ms;
}

lock_options options_of(const worker& self) {
    return {.lease = lease_of(self),
            .retry_every = 200ms,
            .renew = true,
            .confirmed_by = self.replicas,
            .fencing = true,
            .wake_waiters = true};
}

// Records a time during all of which held() was true: it does not become true again by itself.
class term {
  public:
    term(worker& self, basic_lock& mine, int which) : self_{self}, mine_{mine}, which_{which} {
        self.log.record("acquired", {which, mine.fencing_number()});
        if (!listens_) return;
        mine.on_loss([&self, which, number = mine.fencing_number()](const error&) {
            self.log.record("told", {which, number});
        });
    }
    bool goes_on() {
        const std::int64_t before = now_us();
        if (!mine_.held()) {
            if (listens_) self_.log.record("awaits_signal", {which_, mine_.fencing_number()});
            return false;
        }
        if (std::chrono::microseconds{before - since_} > lease_of(self_)) self_.log.record("renewed");
        self_.log.record("held", {which_, mine_.fencing_number(), since_, before});
        return --steps_ > 0 && !self_.stop.cancelled();
    }

  private:
    worker& self_;
    basic_lock& mine_;
    int which_;
    bool listens_ = random_below(2) == 0;
    std::int64_t since_ = now_us();
    int steps_ = random_below(holds_long(self_) ? 60 : 20);
};

void note(worker& self, const error& why) {
    if (why == errc::invalid_argument || why == errc::unexpected_reply || why == errc::client_closed)
        throw exception{why};
    self.log.record(why == errc::lock_lost ? "lost" : "failed");
}

// acquire() may only fail when its patience is over.
constexpr auto patience = 2s;
void note_failed_acquire(worker& self, const error& why, std::int64_t began_us) {
    if (std::chrono::microseconds{now_us() - began_us} < patience) throw exception{why};
    note(self, why);
}

void compete(worker& self, client& servers, int which) {
    lock mine{servers, tag + std::to_string(which), options_of(self)};
    while (!self.stop.cancelled()) {
        const std::int64_t began = now_us();
        try {
            if (!mine.acquire(patience)) continue;
        } catch (const exception& e) {
            note_failed_acquire(self, e.error(), began);
            continue;
        }
        for (term leading{self, mine, which}; leading.goes_on();) std::this_thread::sleep_for(step);
        if (const auto released = mine.release(); !released) note(self, released.error());
        std::this_thread::sleep_for(step * random_below(holds_long(self) ? 60 : 20));
    }
}

boost::asio::awaitable<void> compete(worker& self, async_client& servers, int which) {
    async_lock mine{servers, tag + std::to_string(which), options_of(self)};
    while (!self.stop.cancelled()) {
        const std::int64_t began = now_us();
        bool acquired = false;
        try {
            acquired = co_await mine.acquire(patience);
        } catch (const exception& e) {
            note_failed_acquire(self, e.error(), began);
        }
        if (!acquired) continue;
        for (term leading{self, mine, which}; leading.goes_on();) co_await rest(step);
        const auto released = co_await mine.release();
        if (!released) note(self, released.error());
        co_await rest(step * random_below(holds_long(self) ? 60 : 20));
    }
}

void synchronous(worker& self, client& servers) {
    std::array<std::future<void>, lock_count> threads;
    for (int which = 0; auto& one : threads) {
        one = std::async(std::launch::async, [&, n = which++] { compete(self, servers, n); });
    }
    for (auto& one : threads) one.get();
    self.log.record("ended");
}

boost::asio::awaitable<void> coroutine(worker& self, async_client& servers) {
    int running = lock_count;
    for (int which = 0; which < lock_count; ++which) {
        boost::asio::co_spawn(servers.context(), compete(self, servers, which), [&](const std::exception_ptr& failure) {
            if (failure) std::rethrow_exception(failure);
            --running;
        });
    }
    while (running > 0) co_await rest(200ms);
    self.log.record("ended");
}

// Only some terms are longer than their lease, and the faults of a short run may end all of those early.
void await_renewal(journal& log, client& /*servers*/) {
    const auto is_renewal = [](const event& e) { return e.what == "renewed"; };
    testing::poll_until(
        "a lock to be held for longer than its lease", [&] { return std::ranges::any_of(log.read(), is_renewal); },
        60s);
}

// A worker that was killed may have had no time for its signal.
void check_signals(const history& all) {
    std::set<int> ended;
    std::set<std::vector<std::int64_t>> told;
    for (const event& e : all) {
        if (e.what == "ended") ended.insert(e.worker);
        if (e.what == "told") told.insert(e.numbers);
    }
    for (const event& e : all) {
        if (e.what == "awaits_signal" && ended.contains(e.worker) && !told.contains(e.numbers)) {
            throw std::runtime_error{"a loss was not signalled: " + e.text()};
        }
    }
}

std::string check(const history& all) {
    check_signals(all);
    std::map<std::string, int> counts;
    using lock_and_number = std::pair<std::int64_t, std::int64_t>;
    std::map<lock_and_number, int> acquisitions;
    std::map<lock_and_number, const event*> terms;  // the last event of each
    for (const event& e : all) {
        ++counts[e.what];
        if (e.what == "acquired" && ++acquisitions[{e.numbers.at(0), e.numbers.at(1)}] > 1) {
            throw std::runtime_error{"a fencing number was given twice: " + e.text()};
        }
        if (e.what == "held") terms[{e.numbers.at(0), e.numbers.at(1)}] = &e;
    }
    const event* earlier = nullptr;
    for (const auto& [id, later] : terms) {
        if (earlier != nullptr && earlier->numbers.at(0) == id.first && later->numbers.at(2) < earlier->numbers.at(3)) {
            throw std::runtime_error{"two holders, or a fencing number that fell:\n" + earlier->text() + '\n' +
                                     later->text()};
        }
        earlier = later;
    }
    return std::to_string(terms.size()) + " holders one after the other, of which " + std::to_string(counts["lost"]) +
           " lost the lock; " + std::to_string(counts["failed"]) + " calls failed";
}

}  // namespace
}  // namespace lock_load

workload lock_workload() {
    return {.name = "lock",
            .keys = {lock_load::tag},
            .progress = "held",
            .synchronous = lock_load::synchronous,
            .coroutine = lock_load::coroutine,
            .settle = lock_load::await_renewal,
            .check = lock_load::check};
}

}  // namespace valkeyxx::patterns_faults
