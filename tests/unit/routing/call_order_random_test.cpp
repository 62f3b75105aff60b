// Under random refusals and moves, all calls end, those for one key run in their order, and few are looked at in vain.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <deque>
#include <random>
#include <string_view>
#include <vector>

#include "call_order_fixture.hpp"
#include "support/environment.hpp"

namespace valkeyxx::routing::call_order_random_test {
namespace {

using call = call_order::call;

// Two nodes, of which one serves all keys.
class model : public call_order_fixture::calls {
  public:
    model(std::uint64_t seed, std::size_t size) : random_{seed}, size_{size} {}

    void run(int faults) {
        const std::size_t between_faults = size_ / static_cast<std::size_t>(faults);
        while (ended_ != size_) {
            const bool starts = all.size() != size_ && random_() % 4 != 0;
            if (starts) start();
            if (starts && all.size() % between_faults == 0) cause_fault();
            const bool has_answered = !starts && answer();
            while (order.has_woken()) go_on(order.take_woken());
            ASSERT_TRUE(starts || has_answered || all.size() != size_) << "calls wait for nothing";
        }
    }

    std::size_t attempts = 0;
    std::size_t looks = 0;
    std::size_t successes = 0;

  private:
    static constexpr std::array<std::string_view, 5> names{"a", "b", "c", "d", "e"};
    struct facts {
        std::vector<std::size_t> keys;
        bool reads = false;
        std::vector<std::uint64_t> seen{};  // by its last run: the last write for each key
    };

    void start() {
        facts own{.keys = {random_() % names.size()}, .reads = random_() % 3 == 0};
        if (random_() % 8 == 0) own.keys.push_back((own.keys.front() + 1) % names.size());
        call_order_fixture::description made{.keys = {}, .one_shard = true};
        for (const std::size_t key : own.keys) made.keys.push_back(names.at(key));
        made.slot = own.keys.size() == 1 ? static_cast<order_key>(own.keys.front()) : every_slot;
        if (own.reads) made.traits.push_back(call_trait::reads);
        facts_.push_back(std::move(own));
        go_on(add(made));
    }

    void cause_fault() {
        if (random_() % 2 == 0) {
            primary_ = 1 - primary_;
        } else {
            refusals_ = 1 + (random_() % (1 + sent_.at(primary_).size()));
        }
    }

    void go_on(call& c) {
        ++looks;
        if (c.awaits_verdict()) {
            const call_order::verdict found = order.judge(c);
            if (found == call_order::verdict::open) return;
            if (found != call_order::verdict::goes_on) return end(c, found == call_order::verdict::first_reply);
        }
        if (!order.may_send(c, {.way = {.node = primary_}})) return;
        ++attempts;
        sent_.at(primary_).push_back(&c);
    }

    bool answer() {
        auto node = static_cast<node_id>(random_() % 2);
        if (sent_.at(node).empty()) node = 1 - node;
        if (sent_.at(node).empty()) return false;
        call& c = *sent_.at(node).front();
        sent_.at(node).pop_front();
        const bool is_refused = node != primary_ || refusals_ != 0;
        if (node == primary_ && is_refused) --refusals_;
        if (is_refused) {
            order.returned(c, node != primary_ ? comeback::redirected : comeback::refused, false);
            order.wake(c);
        } else {
            execute(c);
        }
        return true;
    }

    void execute(call& c) {
        facts& own = facts_[c.number() - 1];
        own.seen.clear();
        for (const std::size_t key : own.keys) {
            EXPECT_LT(last_write_.at(key), c.number()) << "it runs after a later write";
            own.seen.push_back(last_write_.at(key));
            if (own.reads) continue;
            EXPECT_LT(last_read_.at(key), c.number()) << "a later read has missed it";
            last_write_.at(key) = c.number();
        }
        if (!own.reads) order.may_have_run(c);
        if (own.reads && order.has_run_early(c)) return order.wake(c);
        end(c, true);
    }

    void end(call& c, bool has_succeeded) {
        const facts& own = facts_[c.number() - 1];
        for (std::size_t i = 0; has_succeeded && own.reads && i < own.keys.size(); ++i) {
            const std::size_t key = own.keys[i];
            EXPECT_TRUE(last_write_.at(key) == own.seen[i] || last_write_.at(key) > c.number());
            last_read_.at(key) = std::max(last_read_.at(key), c.number());
        }
        successes += has_succeeded ? 1 : 0;
        ++ended_;
        order.leave(c);
    }

    std::mt19937_64 random_;
    std::size_t size_;
    std::size_t ended_ = 0;
    std::size_t refusals_ = 0;
    node_id primary_ = 0;
    std::vector<facts> facts_;
    std::array<std::deque<call*>, 2> sent_;
    std::array<std::uint64_t, names.size()> last_write_{};
    std::array<std::uint64_t, names.size()> last_read_{};
};

TEST(call_order_at_random, ends_all_calls_in_their_order) {
    std::size_t successes = 0;
    for (std::uint64_t run = 0; run < 500; ++run) {
        model calls{testing::input_seed() + run, 60};
        calls.run(6);
        ASSERT_FALSE(HasFailure()) << "in run " << run;
        successes += calls.successes;
    }
    EXPECT_GT(successes, 500U * 30);
}

TEST(call_order_at_random, looks_at_a_call_only_a_few_times_for_each_attempt) {
    for (const std::size_t size : {500U, 8000U}) {
        model calls{testing::input_seed(), size};
        calls.run(5);
        EXPECT_LT(calls.looks, 6 * calls.attempts) << size << " calls";
    }
}

}  // namespace
}  // namespace valkeyxx::routing::call_order_random_test
