#include "backlog/backlog_run.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <memory>
#include <thread>
#include <tuple>
#include <utility>

#include "backlog/backlog_faults.hpp"
#include "backlog/many_connections.hpp"
#include "backlog/many_subscribers.hpp"
#include "backlog/open_calls.hpp"
#include "backlog/open_slots.hpp"
#include "laws/tested_client.hpp"
#include "machine/work.hpp"
#include "routing/retry/attempt.hpp"
#include "watcher.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::backlog {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t size_factor = 4;
constexpr double most_growth = 6;
constexpr std::uint64_t growth_that_stops = 9;
// The sizes are not compared if the shares of their failed commands differ by more.
constexpr double most_difference = 0.2;

// In basic blocks. Without the optimizer, each small function of the standard library counts.
#ifdef __OPTIMIZE__
constexpr std::uint64_t unit = 1;
#else
constexpr std::uint64_t unit = 20;
#endif
constexpr std::uint64_t work_without_calls = 5'000'000 * unit;
constexpr std::uint64_t work_of_rare_event = 1'000'000 * unit;  // that only the large size may meet
constexpr std::uint64_t work_for_command_and_fault = 30'000 * unit;
constexpr std::uint64_t work_for_retry = 2'500 * unit;  // with its ASK
constexpr std::uint64_t work_to_close = 100'000 * unit;
constexpr std::uint64_t work_to_close_command = 2'000 * unit;
constexpr std::uint64_t work_to_drop_reply = 50 * unit;  // of a command that has timed out

constexpr duration time_for_other_key = 1s;
constexpr std::size_t other_keys = 2;

std::shared_ptr<surroundings> surroundings_for(const backlog_plan& p, std::size_t calls, trace::mode m) {
    auto around = std::make_shared<surroundings>(p.servers, m);
    around->keys = keyspace{p.servers.chunks, std::max(p.keys, p.commands_in(calls)) + other_keys};
    around->random.fix();  // so that both sizes meet the same delays, and no script fails by chance
    return around;
}

class sized_run {
  public:
    sized_run(const backlog_plan& p, std::size_t calls, trace::mode m)
        : plan_{p}, size_{calls}, world_{p.servers, surroundings_for(p, calls + p.pattern.size(), m)} {}

    outcome go(std::uint64_t budget) {
        constexpr std::uint64_t most_events_at_once = 200'000;  // in a millisecond
        scheduler::set_client_clock({});
        world_.nodes.start();
        world_.sentinels.start();
        world_.computer.start_thread([this, budget] { main_thread(budget); });
        while (world_.computer.unfinished_threads() != 0 && world_.judgement.good() && !client_work.is_exhausted) {
            if (!world_.time.step(scheduler::start + 1h)) world_.judgement.fail("a thread never ends");
            if (world_.time.events_at_once() > most_events_at_once) world_.judgement.fail("time stands still");
        }
        if (client_work.is_exhausted) {
            world_.judgement.fail("the client was stopped after " + std::to_string(budget) + " blocks, with " +
                                  std::to_string(calls_.open_commands()) + " open commands");
        }
        calls_.check_order();
        calls_.check_records();
        return {.violation = world_.judgement.good() ? std::nullopt : std::optional{world_.judgement.what()},
                .trace = world_.log.lines(),
                .commands = calls_.commands(),
                .failed = calls_.failed_commands(),
                .work = client_work.blocks,
                .fingerprint = world_.net.observed().value()};
    }

  private:
    // Half of the calls start at first, and the others after each fault, since it may end those that were open.
    void main_thread(std::uint64_t budget) {
        config settings = plan_.servers.client;
        settings.watcher = watcher_;  // also without a trace, for the same work
        client_ = laws::make_asynchronous_client(std::move(settings));
        use_other_key(raw("GET", calls_.spare_key()));
        if (plan_.warms_up) calls_.start(*client_, plan_.pattern.size());
        calls_.wait_for_all();
        client_work.blocks = 0;  // what it costs to start would hide the growth of a small backlog
        client_work.limit = budget;
        faults_.hold();
        const std::size_t share = size_ / 2 / plan_.rounds;
        calls_.start(*client_, size_ - share * plan_.rounds);
        for (std::size_t round = 0; round < plan_.rounds; ++round) {
            let_gap_pass();
            faults_.strike();
            calls_.start(*client_, share);
        }
        let_gap_pass();
        if (plan_.end == ending::release) faults_.release();
        if (plan_.end != ending::close) calls_.wait_for_all();
        close();
    }

    void let_gap_pass() {
        if (!plan_.servers.single) use_other_key(raw("SET", "a", "in the last shard"));
        world_.computer.sleep_for(plan_.gap);  // in virtual time
    }

    void use_other_key(const command<value>& c) {
        other_reply_.reset();
        client_->start(c, [this](const result<value>& reply) {
            other_reply_ = reply;
            has_other_reply_.notify();
        });
        has_other_reply_.wait_until(scheduler::now() + time_for_other_key, [this] { return other_reply_.has_value(); });
        if (other_reply_ && *other_reply_) return;
        world_.judgement.fail("a call for a key that the fault does not concern " +
                              (other_reply_ ? "has failed: " + other_reply_->error().message() : "waits"));
    }

    void close() {
        const std::size_t open = calls_.open_commands();
        const std::uint64_t before = client_work.blocks;
        const time_point begin = scheduler::now();
        client_->close();
        const std::uint64_t work = client_work.blocks - before;
        if (calls_.open_commands() != 0) world_.judgement.fail("close() has left commands open");
        if (scheduler::now() > begin + 10ms) world_.judgement.fail("close() has waited");
        if (work > work_to_close + (open * work_to_close_command) + (calls_.commands() * work_to_drop_reply)) {
            world_.judgement.fail("close() has taken " + std::to_string(work) + " blocks for " + std::to_string(open) +
                                  " commands");
        }
        client_.reset();
    }

    const backlog_plan plan_;
    std::size_t size_;
    world world_;
    std::shared_ptr<watcher> watcher_ = std::make_shared<watcher>(world_.log);
    open_calls calls_{world_, plan_, size_ + plan_.pattern.size()};
    backlog_faults faults_{world_, plan_, calls_.spare_key(),
                           [this] { use_other_key(raw("GET", calls_.spare_key())); }};
    std::unique_ptr<laws::tested_client> client_;
    std::optional<result<value>> other_reply_;
    wakeup has_other_reply_;
};

// While slots move, a write with a record gets TRYAGAIN. Each slot is then tried again after pauses that average two
// fifths of the longest one, so that work grows with the length of the migration.
std::uint64_t work_for_retries(const backlog_plan& p, std::size_t commands) {
    if (p.fault != trouble::slow_migration || p.writes == writes_are::plain) return 0;
    const std::size_t slots = std::min(commands, p.hash_tags != 0 ? p.hash_tags : p.keys != 0 ? p.keys : commands);
    const duration pause = routing::retry_policy{}.max_delay * 2 / 5;
    return p.rounds * slots * static_cast<std::uint64_t>(length_of_slow_migration / pause) * work_for_retry;
}

std::uint64_t budget_for(const backlog_plan& p, std::size_t calls) {
    const std::size_t commands = p.commands_in(calls);
    return work_without_calls + (commands * (p.rounds + 1) * work_for_command_and_fault) +
           work_for_retries(p, commands);
}

// In a new thread: see work_meter::limit.
outcome run_size(const backlog_plan& p, std::size_t calls, std::uint64_t budget, trace::mode m) {
    outcome result;
    std::thread{[&] {
        auto one = std::make_unique<sized_run>(p, calls, m);
        result = one->go(budget);
        // Threads that have not ended still hold its parts, and the client's locks.
        if (machine::current().unfinished_threads() != 0) std::ignore = one.release();
    }}.join();
    if (result.violation) result.violation->insert(0, "with " + std::to_string(calls) + " calls, ");
    if (m == trace::mode::all) {
        std::printf("%zu calls: %zu commands, %zu failed, %s blocks\n", calls, result.commands, result.failed,
                    std::to_string(result.work).c_str());
    }
    return result;
}

double share_failed(const outcome& o) {
    return static_cast<double>(o.failed) / static_cast<double>(o.commands);
}

void compare(const outcome& small, outcome& large) {
    if (!large.violation && std::abs(share_failed(small) - share_failed(large)) > most_difference) return;
    const std::uint64_t for_calls = large.work - std::min(large.work, work_of_rare_event);
    const double growth = static_cast<double>(for_calls) / static_cast<double>(small.work);
    large.was_compared = !large.violation;
    if (large.was_compared) large.growth = growth;
    if (growth <= most_growth) return;
    large.has_grown_too_much = true;
    const std::string text =
        "four times the calls cost " + std::to_string(std::lround(100 * growth)) + " % of the work";
    large.violation = large.violation ? text + ", or more: " + *large.violation : text;
}

outcome run_beside(const outcome& small, const backlog_plan& p, std::size_t calls, trace::mode m) {
    const std::uint64_t budget = std::min(work_without_calls + growth_that_stops * small.work, budget_for(p, calls));
    outcome large = run_size(p, calls, budget, m);
    compare(small, large);
    return large;
}

// Two sizes can meet the fault differently: the larger one may fill a socket's buffer, get TRYAGAIN, or draw a pause
// that costs it another attempt. Such a step in the work ends, although it may spread over two sizes. Work that grows
// faster than the calls only up to some limit looks the same, and is not found.
outcome run_sizes(const backlog_plan& p, trace::mode m) {
    outcome small = run_size(p, p.calls / size_factor, budget_for(p, p.calls / size_factor), m);
    if (small.violation) return small;
    outcome large = run_beside(small, p, p.calls, m);
    for (const std::size_t calls : {p.calls, p.calls * size_factor}) {
        if (!large.has_grown_too_much) break;
        outcome whole = run_size(p, calls, budget_for(p, calls), m);  // `large` may have been stopped early.
        if (whole.violation) return whole;
        outcome larger = run_beside(whole, p, calls * size_factor, m);
        if (!larger.violation && !larger.was_compared) break;
        large = std::move(larger);
    }
    return large;
}

}  // namespace

outcome run(const backlog_plan& p, trace::mode m) {
    if (outcome crowd = run_steps(plan_connections(p.servers.seed), m); crowd.violation) return crowd;
    if (m == trace::mode::all) std::puts(p.text().c_str());
    outcome result = run_sizes(p, m);
    if (result.violation) result.violation->append(" [" + p.text() + "]");
    if (result.violation) return result;
    const std::uint64_t seed = p.servers.seed;
    const outcome other = run_steps(seed % 4 == 0 ? plan_open_slots(seed) : plan_subscribers(seed), m);
    return other.violation ? other : result;
}

}  // namespace valkeyxx::simulation::backlog
