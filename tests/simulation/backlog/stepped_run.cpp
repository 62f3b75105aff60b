#include "backlog/stepped_run.hpp"

#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <ranges>
#include <thread>
#include <tuple>
#include <utility>

#include "machine/work.hpp"

namespace valkeyxx::simulation::backlog {
namespace {

// In basic blocks. Without the optimizer, each small function of the standard library counts.
#ifdef __OPTIMIZE__
constexpr std::uint64_t work_beside_step = 100'000;  // for a refresh or a check that only the large size meets
#else
constexpr std::uint64_t work_beside_step = 2'000'000;
#endif

outcome run_steps_once(const stepped_plan& p, std::size_t size, step_log& log, trace::mode m) {
    auto around = std::make_shared<surroundings>(p.servers, m);
    around->keys = keyspace{p.servers.chunks, size > p.size ? p.keys * (size / p.size) : p.keys};
    around->random.fix();  // so that both sizes meet the same delays
    auto w = std::make_unique<world>(p.servers, std::move(around));
    scheduler::set_client_clock({});
    w->nodes.start();
    w->computer.start_thread([&] { p.use_client(*w, size, log); });
    while (w->computer.unfinished_threads() != 0 && w->judgement.good()) {
        if (!w->time.step(scheduler::start + std::chrono::hours{1})) w->judgement.fail("a thread never ends");
    }
    outcome result{.violation = w->judgement.good() ? std::nullopt : std::optional{w->judgement.what()},
                   .trace = w->log.lines(),
                   .work = client_work.blocks,
                   .fingerprint = w->net.observed().value()};
    // Threads that have not ended still hold its parts, and the client's locks.
    if (w->computer.unfinished_threads() != 0) std::ignore = w.release();
    return result;
}

// In a new thread, which has a work_meter of its own.
outcome run_steps_with(const stepped_plan& p, std::size_t size, step_log& log, trace::mode m) {
    outcome result;
    std::thread{[&] { result = run_steps_once(p, size, log, m); }}.join();
    if (m != trace::mode::all) return result;
    for (const step_log::step& each : log.steps())
        std::printf("size %zu, %s: %s blocks\n", size, each.name.c_str(), std::to_string(each.work).c_str());
    return result;
}

std::optional<std::string> excess_of(const step_log& small, const step_log& large) {
    for (const auto& [few, many] : std::views::zip(small.steps(), large.steps())) {
        if (many.work <= (few.work * few.most_percent / 100) + work_beside_step) continue;
        return "the step \"" + many.name + "\" costs " + std::to_string(many.work) + " blocks, and " +
               std::to_string(few.work) + " for a quarter of the size";
    }
    return std::nullopt;
}

}  // namespace

void step_log::end(std::string_view name, std::uint64_t most_percent) {
    const std::uint64_t so_far = client_work.blocks;
    steps_.push_back(
        {.name = std::string{name}, .work = so_far - std::exchange(counted_, so_far), .most_percent = most_percent});
}

plan quick_servers(std::uint64_t seed, bool is_single) {
    using namespace std::chrono_literals;
    plan p;
    p.seed = seed;
    p.single = is_single;
    p.shards = is_single ? 1 : 3;
    p.chunks = 2 * p.shards;
    p.node_timeout = 15s;
    p.gossip = 100ms;
    p.gossip_percent = 100;
    p.near = p.far = 100us;
    p.wire.window = std::size_t{1} << 24U;
    p.client.seeds = {{.host = "seed.sim", .port = 6379}};
    p.client.cluster = !is_single;
    return p;
}

outcome run_steps(const stepped_plan& p, trace::mode m) {
    const std::string text = std::to_string(p.size) + " " + p.things;
    if (m == trace::mode::all) std::puts(text.c_str());
    step_log small;
    step_log large;
    outcome result = run_steps_with(p, p.size / 4, small, m);
    if (!result.violation) result = run_steps_with(p, p.size, large, m);
    if (!result.violation && p.has_fault && excess_of(small, large)) {
        small = std::exchange(large, {});
        result = run_steps_with(p, p.size * 4, large, m);
    }
    if (!result.violation) result.violation = excess_of(small, large);
    if (result.violation) result.violation->append(" [" + text + "]");
    return result;
}

}  // namespace valkeyxx::simulation::backlog
