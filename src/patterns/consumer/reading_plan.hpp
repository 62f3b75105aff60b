// What a consumer asks one stream for next: how many entries, and whether it checks the pending ones. Without I/O.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "base/later.hpp"
#include "patterns/consumer/group_commands.hpp"

namespace valkeyxx::patterns::consuming {

/// A check goes through all pending entries of the group, in as many scripts as that takes.
class reading_plan {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    explicit reading_plan(std::chrono::milliseconds check_interval) : check_interval_{check_interval} {}

    /// The most entries for the next request.
    [[nodiscard]] int batch() const noexcept { return std::min(batch_, fitting_); }
    [[nodiscard]] time_point next_check() const noexcept { return next_check_; }
    /// Whether a check is worth it as soon as a suspect entry has ended.
    [[nodiscard]] bool awaits_suspect() const noexcept { return met_suspect_ && !is_checking_; }
    [[nodiscard]] bool is_checking() const noexcept { return is_checking_; }

    [[nodiscard]] take_request request(int count, time_point now) const {
        take_request next = next_;
        next.count = count;
        next.check = count > 0 && now >= next_check_;
        return next;
    }

    void answered(const take_request& asked, const take_reply& reply, time_point now) {
        batch_ = next_batch(batch(), true);
        if (++answers_ % answers_before_growth == 0) fitting_ = std::min(2 * fitting_, largest_batch);
        next_.creates_group = reply.group == group_state::missing;
        next_.first_step = first_step_after(reply.taken);
        for (const auto& one : reply.taken) {
            if (one->is_known_by_id) next_.highest_id = one->entry.id;
        }
        if (next_.creates_group) next_.delivered_id = "0-0";
        if (!reply.taken.empty()) next_.delivered_id = reply.taken.back()->entry.id;
        if (!reply.last_id.empty()) next_.delivered_id = reply.last_id;
        if (asked.check) checked(reply, now);
    }

    /// The next request finds the entries of a lost reply.
    void failed() noexcept {
        batch_ = next_batch(batch_, false);
        check_now();
    }
    void was_too_large(int count) noexcept {
        fitting_ = std::max(1, count / 2);
        answers_ = 0;
        check_now();
    }
    void check_now() noexcept { next_check_ = {}; }

  private:
    static constexpr unsigned answers_before_growth = 256;

    // As many as have come, but only a megabyte of such entries, and few enough for the next ones to be larger.
    static int first_step_after(const held_jobs& taken) noexcept {
        std::size_t step = std::min<std::size_t>(taken.size(), 16);
        for (const auto& one : taken) {
            std::size_t bytes = 1;
            for (const auto& [name, text] : one->entry.fields) bytes += name.size() + text.size();
            step = std::min(step, 1 + 1'000'000 / bytes);
        }
        return std::max(1, static_cast<int>(step));
    }

    void checked(const take_reply& reply, time_point now) {
        met_suspect_ = reply.met_suspect || (is_checking_ && met_suspect_);
        // While the jobs of a check have run, entries that it had passed may have become free.
        const bool has_waited_for_jobs = is_checking_ && has_taken_;
        has_taken_ = has_waited_for_jobs || !reply.taken.empty();
        is_checking_ = reply.check_goes_on.has_value();
        next_.from = reply.check_goes_on.value_or(check_position{});
        if (!is_checking_ && !has_waited_for_jobs) next_check_ = base::later(now, check_interval_);
    }

    std::chrono::milliseconds check_interval_;
    take_request next_;
    int batch_ = 0;
    int fitting_ = largest_batch;  // into one reply
    unsigned answers_ = 0;
    time_point next_check_;
    bool is_checking_ = false;
    // In the current or last check.
    bool has_taken_ = false;
    bool met_suspect_ = false;
};

}  // namespace valkeyxx::patterns::consuming
