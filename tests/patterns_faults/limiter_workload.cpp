// In no period does a confirmed rate limiter allow more than its bound.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <thread>

#include <boost/asio/use_awaitable.hpp>

#include "patterns_faults/workload.hpp"

#include <valkeyxx/patterns/asio.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>

namespace valkeyxx::patterns_faults {
namespace limiter_load {
namespace {

using namespace std::chrono_literals;

// The bound is tight only from a full bucket on. So there is a new subject every half second, which is used for six.
constexpr std::int64_t per_second = 1;
constexpr std::int64_t burst = 6;
constexpr auto name = "{api}";
constexpr auto pace = 40ms;

rate_limiter_options options_of(const worker& self) {
    return {.limit = per_second, .burst = burst, .confirmed_by = self.replicas};
}

// The bound holds by the clock of the servers. The steady clock would not show that it was set.
std::int64_t server_time_us() {
    return std::chrono::system_clock::now().time_since_epoch() / 1us;
}

struct call {
    rate_request request{.cost = 1 + random_below(3)};
    std::int64_t began = server_time_us();
    std::int64_t number = began / 500'000 - random_below(12);
    std::string subject = std::to_string(number);

    void ended(worker& self, const rate_decision& decision) const {
        const char* const refusal = decision.outage ? "down" : "refused";
        self.log.record(decision ? "allowed" : refusal, {began, server_time_us(), request.cost, number});
    }
};

void synchronous(worker& self, client& servers) {
    const rate_limiter limiter{servers, name, options_of(self)};
    while (!self.stop.cancelled()) {
        const call one;
        one.ended(self, limiter.take(one.subject, one.request));
        std::this_thread::sleep_for(pace);
    }
}

boost::asio::awaitable<void> coroutine(worker& self, async_client& servers) {
    const async_rate_limiter limiter{servers, name, options_of(self)};
    while (!self.stop.cancelled()) {
        const call one;
        const rate_decision decision = co_await limiter.take(one.subject, one.request, boost::asio::use_awaitable);
        one.ended(self, decision);
        co_await rest(pace);
    }
}

struct grant {
    std::int64_t began, ended, cost;  // the times in microseconds since the start of the first allowed call
};

std::string text_of(const std::vector<grant>& grants) {
    std::string text;
    for (const grant& g : grants)
        text += "\n  " + std::to_string(g.cost) + " from " + std::to_string(g.began) + " to " + std::to_string(g.ended);
    return text;
}

// For each period from the start of one call to the end of another, counts the calls that lie within it.
void check_subject(std::vector<grant> grants) {
    std::ranges::sort(grants, {}, &grant::ended);
    for (const grant& first : grants) {
        std::int64_t tokens = 0;
        for (const grant& last : grants) {
            if (last.began < first.began) continue;
            tokens += last.cost;
            const std::int64_t length = last.ended - first.began;
            if ((tokens - burst) * 1'000'000 > per_second * length) {
                throw std::runtime_error{std::to_string(tokens) + " tokens were allowed in " + std::to_string(length) +
                                         " us; the subject has got:" + text_of(grants)};
            }
        }
    }
}

std::string check(const history& all) {
    std::map<std::int64_t, std::vector<grant>> subjects;
    std::int64_t start = 0;
    for (const event& e : all) {
        if (e.what != "allowed") continue;
        if (start == 0) start = e.numbers.at(0);
        subjects[e.numbers.at(3)].push_back({e.numbers.at(0) - start, e.numbers.at(1) - start, e.numbers.at(2)});
    }
    for (const auto& [number, grants] : subjects) check_subject(grants);
    const auto refused = std::ranges::count(all, "refused", &event::what);
    if (refused == 0) throw std::runtime_error{"the load never reached the limit"};
    return std::to_string(std::ranges::count(all, "allowed", &event::what)) + " requests allowed within the bound, " +
           std::to_string(refused) + " refused, " + std::to_string(std::ranges::count(all, "down", &event::what)) +
           " in outages";
}

}  // namespace
}  // namespace limiter_load

workload limiter_workload() {
    return {.name = "limiter",
            .keys = {limiter_load::name},
            .progress = "allowed",
            .synchronous = limiter_load::synchronous,
            .coroutine = limiter_load::coroutine,
            .check = limiter_load::check};
}

}  // namespace valkeyxx::patterns_faults
