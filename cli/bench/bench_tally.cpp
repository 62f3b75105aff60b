// Adds up outcomes.
#include "cli/bench/bench_tally.hpp"

#include <algorithm>

#include "cli/output/error_kind.hpp"

namespace valkeyxx::cli {

void bench_tally::add(const bench_tally& other) {
    ops += other.ops;
    incr_acknowledged += other.incr_acknowledged;
    errors += other.errors;
    may_have_run += other.may_have_run;
    for (const auto& [kind, more] : other.by_kind) {
        auto& here = entry_of(kind, by_kind);
        here.count += more.count;
        if (here.example.empty()) here.example = more.example;
    }
    latency.add(other.latency);
    last_outcome = std::max(last_outcome, other.last_outcome);
}

void bench_tally::add_error(const std::string& kind, const std::string& example, bool unsure) {
    ++errors;
    may_have_run += unsure;
    auto& here = entry_of(kind, by_kind);
    if (here.count++ == 0) here.example = example;
}

void bench_scorer::succeeded(const bench_operation& operation, std::string_view key, bench_clock::time_point due,
                             bench_clock::time_point now) {
    ++tally_.ops;
    tally_.incr_acknowledged += operation.what == bench_operation::kind::incr;
    tally_.latency.add(now - due);
    add_to_timeline(true, now - due);
    // After the end, no operations are started, so gaps would mean nothing.
    if (now <= schedule_.end()) gaps_.success(key, now);
}

void bench_scorer::failed(const error& why) {
    tally_.add_error(kind_of(why), why.message(), why.may_have_run());
    add_to_timeline(false);
}

void bench_scorer::wrong_value(std::string_view key) {
    tally_.add_error("wrong_value", std::string{key} + ": this is not the value that was set", false);
    add_to_timeline(false);
}

void bench_scorer::add_to_timeline(bool succeeded, std::chrono::nanoseconds latency) {
    constexpr std::size_t at_once = 256;
    if (timeline_ == nullptr) return;
    recent_.push_back({tally_.last_outcome, latency, succeeded});
    if (recent_.size() < at_once) return;
    timeline_->add(recent_);
    recent_.clear();
}

const bench_tally& bench_scorer::finish() {
    if (timeline_ != nullptr) timeline_->add(recent_);
    recent_.clear();
    return tally_;
}

}  // namespace valkeyxx::cli
