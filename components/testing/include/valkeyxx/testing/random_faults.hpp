// Runs code from several threads under seeded faults, and then checks an invariant.
//
//   run_under_faults(servers, [&](int) { bank.transfer("a", "b", 1); }, [&] { return bank.total() == 100; });
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/testing/deployment.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::testing {

/// The faults of a run. Most are the function of `deployment` with that name.
enum class fault_kind : std::uint8_t {
    lose_next_reply,    ///< of the next three commands
    cut_connections,    ///< to all nodes
    delay,              ///< of a primary, by up to 100 ms
    hang_primary,       ///< for up to 3 s, so that it is replaced at times
    kill_primary,       ///< for up to 3 s
    fail_over,          ///< while the primary runs
    move_slot,          ///< half, and later all of it
    stall_replication,  ///< for up to 0.5 s
    lose_writes,        ///< replication stalls, and then the primary is killed and replaced
    fill_memory,        ///< for up to 0.5 s
};

struct random_fault_options {
    int threads = 4;  ///< 1 to 1,000
    /// Faults begin until this time has passed, and each kind has come once.
    time_span duration = {};
    /// The environment variable VALKEYXX_TEST_SEED has precedence. Without both, the seed is random.
    std::optional<std::uint64_t> seed{};
    /// Empty: all that the deployment allows, except fill_memory, and except kill_primary if there are no replicas.
    std::vector<fault_kind> faults{};
    /// Each fault hits the shard or slot of one of these keys. Empty: of a key that commands of the run have used.
    /// Name the keys if a seed must always select the same shards and slots.
    std::vector<std::string> keys{};
};

/// What has happened in a run.
struct fault_report {
    struct event {
        std::chrono::milliseconds time;  ///< from the start of the run
        std::string text;
    };

    std::uint64_t seed = 0;
    std::uint64_t calls = 0;  ///< of `work` that have returned
    std::vector<event> events;

    /// The seed, and a line for each event.
    [[nodiscard]] std::string text() const;
};

/// Each thread calls `work` again and again, with its number from 0. Meanwhile, one fault after the other begins and is
/// healed. Then the threads end, and `check` runs with healthy servers.
///
/// If `check` returns false, or either function throws, this throws std::runtime_error with the reason and the text of
/// the report. So `work` catches the errors that the code under test may have in an outage. The same seed gives the
/// same faults, but not the same timing of threads. Throws std::invalid_argument for options that the deployment does
/// not allow.
///
/// The run also fails if a fault cannot be caused or healed, or if no command has succeeded at a server. If no command
/// comes for a lost reply, the run only adds a note to the report and prints it to stderr.
fault_report run_under_faults(deployment& servers, const std::function<void(int thread)>& work,
                              const std::function<bool()>& check, const random_fault_options& options = {});

}  // namespace valkeyxx::testing
