// held() of a confirmed lock is never true in two places, and its fencing numbers grow.
#include <cstdint>
#include <map>
#include <thread>

#include "patterns_faults/workload.hpp"

#include <valkeyxx/asio/lock.hpp>

namespace valkeyxx::patterns_faults {
namespace lock_load {
namespace {

using namespace std::chrono_literals;

constexpr auto name = "leader";
constexpr auto step = 25ms;  // of the holder's work

// A short lease ends in a failover, and a long one outlasts it.
lock_options options_of(const worker& self) {
    return {.lease = self.number % 4 < 2 ? 1s : 4s,
            .retry_every = 100ms,
            .renew = true,
            .confirmed_by = self.replicas,
            .fencing = true,
            .wake_waiters = true};
}

// Records a time during all of which held() was true: it does not become true again by itself.
class term {
  public:
    term(worker& self, basic_lock& mine) : self_{self}, mine_{mine} {
        self.log.record("acquired", {mine.fencing_number()});
        if (random_below(2) == 0) mine.on_loss([&self](const error&) { self.log.record("told"); });
    }
    bool goes_on() {
        const std::int64_t before = now_us();
        if (!mine_.held()) return false;
        self_.log.record("held", {mine_.fencing_number(), since_, before});
        return --steps_ > 0 && !self_.stop.cancelled();
    }

  private:
    worker& self_;
    basic_lock& mine_;
    std::int64_t since_ = now_us();
    int steps_ = random_below(random_below(12) == 0 ? 120 : 8);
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

void synchronous(worker& self, client& servers) {
    lock mine{servers, name, options_of(self)};
    while (!self.stop.cancelled()) {
        const std::int64_t began = now_us();
        try {
            if (!mine.acquire(patience)) continue;
        } catch (const exception& e) {
            note_failed_acquire(self, e.error(), began);
            continue;
        }
        for (term leading{self, mine}; leading.goes_on();) std::this_thread::sleep_for(step);
        if (const auto released = mine.release(); !released) note(self, released.error());
        std::this_thread::sleep_for(step * random_below(8));
    }
}

boost::asio::awaitable<void> coroutine(worker& self, async_client& servers) {
    async_lock mine{servers, name, options_of(self)};
    while (!self.stop.cancelled()) {
        const std::int64_t began = now_us();
        bool acquired = false;
        try {
            acquired = co_await mine.acquire(patience);
        } catch (const exception& e) {
            note_failed_acquire(self, e.error(), began);
        }
        if (!acquired) continue;
        for (term leading{self, mine}; leading.goes_on();) co_await rest(step);
        const auto released = co_await mine.release();
        if (!released) note(self, released.error());
        co_await rest(step * random_below(8));
    }
}

std::string check(const history& all) {
    std::map<std::string, int> counts;
    std::map<std::int64_t, int> acquisitions;
    std::map<std::int64_t, const event*> terms;  // the last event for each fencing number
    for (const event& e : all) {
        ++counts[e.what];
        if (e.what == "acquired" && ++acquisitions[e.numbers.at(0)] > 1) {
            throw std::runtime_error{"a fencing number was given twice: " + e.text()};
        }
        if (e.what == "held") terms[e.numbers.at(0)] = &e;
    }
    const event* earlier = nullptr;
    for (const auto& [number, later] : terms) {
        if (earlier != nullptr && later->numbers.at(1) < earlier->numbers.at(2)) {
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
            .keys = {lock_load::name},
            .progress = "held",
            .synchronous = lock_load::synchronous,
            .coroutine = lock_load::coroutine,
            .check = lock_load::check};
}

}  // namespace valkeyxx::patterns_faults
