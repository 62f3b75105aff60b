// A client under the load of a benchmark.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include <valkeyxx/config.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/stats.hpp>
#include <valkeyxx/target.hpp>

#include "cli/bench/bench_tally.hpp"
#include "cli/bench/written_keys.hpp"
#include "cli/connection/connect.hpp"

namespace valkeyxx::cli {

/// What all threads of one measurement share.
struct bench_run {
    const bench_plan& plan;
    written_keys& written;
    bench_schedule schedule;
    bench_gaps gaps;
    bench_timeline* timeline;  ///< null unless the plan asks for it
};

class bench_driver {
  public:
    virtual ~bench_driver() = default;

    /// Throws `exception` if the client finds no topology.
    virtual std::vector<node_result<value>> execute_each(const command<value>& c, const target& nodes) = 0;
    virtual pipeline_result execute(const pipeline& batch) = 0;
    [[nodiscard]] virtual std::shared_ptr<const shard_map> topology() const = 0;
    [[nodiscard]] virtual stats statistics() const = 0;

    /// Calls `ready` when all threads have started. Then runs operations until the schedule ends and each has its
    /// outcome.
    virtual bench_tally run(bench_run& run, const std::function<void()>& ready) = 0;
    /// Makes the driver check the schedule again after it was stopped. Can be called from any thread.
    virtual void wake() {}
};

/// The client for the URL, once it has found out whether that is a cluster. Throws `exception`.
any_client reached(const config& settings);

std::unique_ptr<bench_driver> make_thread_driver(const config& settings);
std::unique_ptr<bench_driver> make_async_driver(const config& settings);

}  // namespace valkeyxx::cli
