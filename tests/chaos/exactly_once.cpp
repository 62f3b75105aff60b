#include "chaos/exactly_once.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <exception>
#include <iostream>
#include <mutex>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "chaos/faults.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::chaos {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr std::size_t threads = 16;

std::string counter_of(std::size_t tag) {
    return "counter" + tag_text(tag);
}
std::string list_of(std::size_t tag) {
    return "list" + tag_text(tag);
}

// What the callers were told of the keys of one hash tag.
struct told {
    std::vector<std::int64_t> counts;  // replies to INCR
    std::vector<std::string> tokens;   // appended to the list
};
using everything_told = std::array<told, tag_count>;

class counting_thread {
  public:
    counting_thread(std::size_t number, cluster& waiting, async_cluster& async, std::uint64_t seed)
        : name_{"t" + std::to_string(number) + "."}, waiting_{waiting}, async_{async}, random_{seed} {}

    void run(const std::atomic<bool>& over, std::atomic<std::uint64_t>& calls) {
        try {
            while (!over) {
                calls += random_.below(4) == 0 ? pipeline_call() : single_call();
            }
        } catch (const exception& e) {
            failure_ = e.error().message() + (e.error().may_have_run() ? " (it may have run)" : "");
        }
    }
    [[nodiscard]] const std::string& failure() const { return failure_; }
    [[nodiscard]] const everything_told& heard() const { return heard_; }

  private:
    std::uint64_t single_call() {
        const std::size_t tag = random_.below(tag_count);
        const bool by_loop = random_.below(2) == 0;
        if (random_.below(2) == 0) {
            const auto c = incr(counter_of(tag));
            heard_[tag].counts.push_back(by_loop ? async_.execute(c, boost::asio::use_future).get()
                                                 : waiting_.execute(c));
        } else {
            const auto c = rpush(list_of(tag), heard_[tag].tokens.emplace_back(next_token()));
            by_loop ? async_.execute(c, boost::asio::use_future).get() : waiting_.execute(c);
        }
        return 1;
    }
    std::uint64_t pipeline_call() {
        pipeline batch;
        std::vector<std::size_t> tags;
        for (int i = 0; i < 10; ++i) {
            tags.push_back(random_.below(tag_count));
            batch.add(incr(counter_of(tags.back())));
            batch.add(rpush(list_of(tags.back()), heard_[tags.back()].tokens.emplace_back(next_token())));
        }
        const auto done = waiting_.execute(batch);
        done.throw_first_error();
        for (std::size_t i = 0; i < tags.size(); ++i) {
            heard_[tags[i]].counts.push_back(done.get<std::int64_t>(2 * i).value());
        }
        return 2 * tags.size();
    }
    std::string next_token() { return name_ + std::to_string(++tokens_); }

    std::string name_;
    cluster& waiting_;
    async_cluster& async_;
    base::random random_;
    std::uint64_t tokens_ = 0;
    everything_told heard_;
    std::string failure_;
};

std::string how_many(std::size_t found, std::size_t expected) {
    return std::to_string(found) + " instead of " + std::to_string(expected);
}

// @param complete  no server has lost what it had acknowledged
void check(std::size_t tag, const told& all, cluster& client, bool complete) {
    const auto fail = [tag](const std::string& what) {
        throw std::runtime_error("keys with " + tag_text(tag) + ": " + what);
    };
    const auto list = client.execute(lrange(list_of(tag), 0, -1));
    const std::set<std::string> tokens{list.begin(), list.end()};
    if (tokens.size() != list.size()) fail("a value was appended twice");
    const auto count = client.execute(get(counter_of(tag)).as<std::optional<std::int64_t>>()).value_or(0);
    if (count > static_cast<std::int64_t>(all.counts.size())) fail("counted twice");
    if (!complete) return;
    if (tokens.size() != all.tokens.size()) fail("the list has " + how_many(tokens.size(), all.tokens.size()));
    if (count != static_cast<std::int64_t>(all.counts.size())) {
        fail("the counter is " + how_many(static_cast<std::size_t>(count), all.counts.size()));
    }
    const std::set<std::int64_t> counts{all.counts.begin(), all.counts.end()};
    if (counts.size() != all.counts.size()) fail("two calls got the same count");
}

}  // namespace

void run_exactly_once(const once_plan& plan) {
    base::random random{plan.seed};
    risks losses;
    cluster_under_test nodes{losses, random.next()};
    config settings = nodes.settings();
    settings.repeat = repeat_policy::exactly_once;
    settings.command_timeout = testing::stretched(2min);  // longer than any fault
    settings.retries = retry_on::everything;              // full memory is one of them
    settings.min_replicas_acknowledging = plan.confirmed ? 1 : 0;
    cluster waiting{settings};
    async_cluster async{settings};

    std::vector<counting_thread> users;
    users.reserve(threads);
    for (std::size_t i = 0; i < threads; ++i) users.emplace_back(i, waiting, async, random.next());
    std::atomic<bool> over = false;
    std::atomic<std::uint64_t> calls = 0;
    std::vector<std::thread> running;
    running.reserve(threads);
    for (auto& user : users) running.emplace_back([&] { user.run(over, calls); });

    std::exception_ptr problem;
    try {
        const auto faults = nodes.faults();
        for (int i = 0; i < plan.faults; ++i) {
            const fault& next = faults[random.below(faults.size())];
            std::cout << calls << " calls: " << next.name << '\n' << std::flush;
            next.happen();
        }
        nodes.heal();
        testing::poll_until(
            "enough calls", [&] { return calls >= plan.calls; }, 10min);
    } catch (...) {
        problem = std::current_exception();
    }
    over = true;
    for (auto& each : running) each.join();
    if (problem) std::rethrow_exception(problem);

    std::size_t complete = 0;
    for (const auto& user : users) {
        if (!user.failure().empty()) throw std::runtime_error("a call has failed: " + user.failure());
    }
    for (std::size_t tag = 0; tag < tag_count; ++tag) {
        told all;
        for (const auto& user : users) {
            const told& one = user.heard()[tag];
            all.counts.insert(all.counts.end(), one.counts.begin(), one.counts.end());
            all.tokens.insert(all.tokens.end(), one.tokens.begin(), one.tokens.end());
        }
        const bool kept_all = plan.confirmed || !losses.since(0, tag);
        complete += kept_all ? 1 : 0;
        check(tag, all, waiting, kept_all);
    }
    std::cout << calls << " calls, each took effect once; "
              << waiting.statistics().found_done + async.statistics().found_done
              << " replies came from the record; no server had to lose anything for " << complete << " of " << tag_count
              << " slots\n";
}

}  // namespace valkeyxx::chaos
