// Everything about a run with a backlog that is decided before it begins.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "plan.hpp"

namespace valkeyxx::simulation::backlog {

enum class kind : std::uint8_t { set, incr, script, pipeline, transaction, get, mget };

/// The fault that repeats.
enum class trouble : std::uint8_t {
    reset,           ///< the server closes all connections
    silence,         ///< they are dead, and nobody is told
    restart,         ///< the server loses connections and scripts, and keeps its data
    loading,         ///< it refuses all commands
    few_replicas,    ///< it refuses writes
    read_only,       ///< the same, with READONLY
    lost_scripts,    ///< SCRIPT FLUSH
    no_records,      ///< the user may not run scripts
    failover,        ///< a replica becomes the primary
    migration,       ///< the slots move quickly, to a node that pauses writes
    slow_migration,  ///< they move for seconds, and no node pauses writes meanwhile
};

constexpr duration length_of_slow_migration = std::chrono::seconds{2};

enum class ending : std::uint8_t {
    release,   ///< the server goes on
    deadline,  ///< it does not
    close,     ///< the client is closed
};

enum class writes_are : std::uint8_t { plain, exactly_once, stored };

struct backlog_plan {
    plan servers;  ///< with the client's configuration
    writes_are writes = writes_are::plain;

    std::size_t calls = 0;      ///< of the larger run
    std::vector<kind> pattern;  ///< the calls follow it, again and again; it begins with a write
    std::vector<kind> batch;    ///< the commands of each pipeline; transactions have the first two
    std::size_t keys = 0;       ///< 0: each command has its own
    std::size_t hash_tags = 0;  ///< 0: the keys have none
    bool warms_up = true;       ///< the server knows the scripts before the backlog begins

    trouble fault = trouble::reset;
    std::size_t rounds = 1;
    duration gap{};  ///< between the steps of the fault
    ending end = ending::release;

    [[nodiscard]] bool has(kind k) const;
    [[nodiscard]] std::size_t commands_of(kind k) const;
    [[nodiscard]] std::size_t commands_in(std::size_t first_calls) const;
    [[nodiscard]] std::string text() const;
};

std::string name_of(kind k);
/// The names of all faults, with a space before each.
std::string trouble_names();
bool is_trouble(std::string_view name);

/// @param profile  the name of the fault; empty: as the seed says
backlog_plan make_backlog_plan(std::uint64_t seed, std::string_view profile);

}  // namespace valkeyxx::simulation::backlog
