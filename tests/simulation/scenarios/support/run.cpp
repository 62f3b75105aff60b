#include "scenarios/support/run.hpp"

#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

namespace valkeyxx::scenarios {
namespace {

using namespace std::chrono_literals;
using simulation::scheduler;

constexpr std::uint64_t most_events_at_once = 200'000;  // in a millisecond
constexpr std::size_t most_keys = 256;

struct scenario_run {
    std::shared_ptr<simulation::surroundings> around;
    std::optional<simulation::world> servers;
};

std::unique_ptr<scenario_run> running;
auto trace_mode = simulation::trace::mode::tail;

std::shared_ptr<simulation::surroundings> make_surroundings() {
    simulation::plan p;
    p.seed = static_cast<std::uint64_t>(GTEST_FLAG_GET(random_seed));
    p.wire.kernel_timeouts = true;
    auto around = std::make_shared<simulation::surroundings>(p, trace_mode);
    around->random.fix();
    return around;
}

// Ends a scenario whose failure has been reported.
struct reported_failure : std::exception {};

// False: it has thrown.
bool fail_if_it_throws(const std::function<void()>& work) {
    try {
        work();
        return true;
    } catch (const reported_failure&) {
        return false;
    } catch (const std::exception& thrown) {
        ADD_FAILURE() << "at " << now().count() << " ms: " << thrown.what();
        return false;
    }
}

void run_next_event() {
    scheduler& time = running->around->time;
    if (!time.step(scheduler::start + 10min)) throw std::runtime_error{"the scenario hangs: a thread has not ended"};
    if (time.events_at_once() > most_events_at_once) throw std::runtime_error{"the scenario hangs: no time passes"};
    if (running->servers && !running->servers->judgement.good()) {
        throw std::runtime_error{running->servers->judgement.what()};
    }
}

int failures_so_far() {
    return ::testing::UnitTest::GetInstance()->current_test_info()->result()->total_part_count();
}

// It is never destroyed: its threads still hold its parts, and the client's locks.
void abandon(std::unique_ptr<scenario_run> hanging) {
    static auto* const abandoned = new std::vector<std::unique_ptr<scenario_run>>;
    abandoned->push_back(std::move(hanging));
}

void print_trace() {
    const auto& lines = running->around->log.lines();
    if (!lines.empty()) std::cout << "Before that failure (--verbose shows all):\n";
    for (const std::string& line : lines) std::cout << line << '\n';
}

}  // namespace

void pass(virtual_time time) {
    running->around->computer.sleep_for(std::chrono::round<simulation::duration>(time));
}

virtual_time pass_until(const std::string& what, const std::function<bool()>& holds) {
    const auto begun = scheduler::now();
    for (; !holds(); pass(1ms)) {
        if (scheduler::now() - begun < 30s) continue;
        // Before the exception, whose way out may wait for a call that never ends.
        ADD_FAILURE() << "at " << now().count() << " ms: waited 30 s for " << what;
        throw reported_failure{};
    }
    return scheduler::now() - begun;
}

void note(const std::string& text) {
    running->around->log([&text] { return "scenario: " + text; });
}

void run_scenario(const std::function<void()>& body) {
    running = std::make_unique<scenario_run>();
    running->around = make_surroundings();
    simulation::machine& computer = running->around->computer;
    computer.start_thread([&body] { fail_if_it_throws(body); });
    const int earlier_failures = failures_so_far();
    bool has_printed = false;
    for (bool goes_on = true; goes_on && computer.unfinished_threads() != 0;) {
        goes_on = fail_if_it_throws(run_next_event);
        if (failures_so_far() != earlier_failures && !std::exchange(has_printed, true)) print_trace();
    }
    if (computer.unfinished_threads() != 0) abandon(std::move(running));
    running.reset();
}

simulation::world& make_world(simulation::plan servers) {
    if (running->servers) throw std::logic_error{"a scenario can have only one deployment"};
    running->around->keys = simulation::keyspace{servers.chunks, most_keys};
    return running->servers.emplace(std::move(servers), running->around);
}

void print_whole_traces() {
    trace_mode = simulation::trace::mode::all;
}

}  // namespace valkeyxx::scenarios
