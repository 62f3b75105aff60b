#include "cli/bench/bench_timeline.hpp"

#include <algorithm>
#include <cmath>

namespace valkeyxx::cli {

namespace {

// With a rate, each period has the same number of scheduled starts: otherwise a steady load would look uneven.
std::chrono::nanoseconds first_period_length(const bench_plan& plan) {
    double seconds = 0.01;
    if (plan.rate > 0) {
        const double between_starts = (plan.mode == bench_mode::pipeline ? plan.pipeline : 1) / plan.rate;
        seconds = std::min(std::ceil(seconds / between_starts) * between_starts, 3600.0);
    }
    return std::chrono::round<std::chrono::nanoseconds>(std::chrono::duration<double>{seconds});
}

}  // namespace

bench_timeline::bench_timeline(const bench_plan& plan) : length_{first_period_length(plan)} {}

void bench_timeline::start(bench_clock::time_point at) {
    const std::lock_guard lock{mutex_};
    start_ = at;
}

void bench_timeline::add(std::span<const outcome> outcomes) {
    const std::lock_guard lock{mutex_};
    for (const outcome& one : outcomes) {
        counts& then = counts_at(one.at - start_);
        if (one.succeeded) {
            then.latency.add(one.latency);
        } else {
            ++then.errors;
        }
    }
}

bench_timeline::counts& bench_timeline::counts_at(std::chrono::nanoseconds time) {
    for (; time / length_ >= most_periods; length_ *= 2) {
        for (std::size_t i = 0; i + 1 < periods_.size(); ++i) join_with_next(i);
    }
    const auto index = static_cast<std::size_t>(std::max<std::int64_t>(time / length_, 0));
    while (periods_.size() <= index) periods_.push_back(std::make_unique<counts>());
    return *periods_[index];
}

void bench_timeline::join_with_next(std::size_t index) {
    periods_[index]->latency.add(periods_[index + 1]->latency);
    periods_[index]->errors += periods_[index + 1]->errors;
    periods_.erase(periods_.begin() + static_cast<std::ptrdiff_t>(index) + 1);
}

std::vector<bench_period> bench_timeline::periods(std::chrono::nanoseconds lasted) {
    const std::lock_guard lock{mutex_};
    if (lasted.count() <= 0) return {};
    counts_at(lasted);
    // The last one is incomplete, and may be too short for a rate.
    if (periods_.size() > 1) join_with_next(periods_.size() - 2);
    std::vector<bench_period> all;
    for (const auto& one : periods_) {
        const std::chrono::nanoseconds from = length_ * std::ssize(all);
        all.push_back({.from = from,
                       .to = one == periods_.back() ? lasted : from + length_,
                       .ops = one->latency.total(),
                       .errors = one->errors,
                       .p50 = one->latency.percentile(0.5),
                       .p99 = one->latency.percentile(0.99),
                       .max = one->latency.max()});
    }
    return all;
}

}  // namespace valkeyxx::cli
