#include "servers/refusals.hpp"

#include <algorithm>
#include <array>

#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

using namespace std::string_view_literals;

std::string upper(std::string_view word) {
    std::string text{word};
    std::transform(text.begin(), text.end(), text.begin(),
                   [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; });
    return text;
}

}  // namespace

bool needs_login(const call& c, const known_command& k) {
    const bool has_password = !c.w.settings.client.password.empty() || c.n.suffers(fault::locked_out);
    return has_password && !c.s.authenticated && (k.traits & before_login) == 0;
}

std::optional<std::string> forbidden(const call& c, const known_command& k) {
    const auto& never = c.w.settings.forbidden;
    if (never.empty() && c.n.forbidden.empty()) return std::nullopt;
    if ((k.traits & before_login) != 0) return std::nullopt;  // every user has the right to these
    std::string name{k.name};
    if (name == "CLUSTER" || name == "CLIENT" || name == "COMMAND") name += "|" + upper(c.word(1));
    if (std::find(never.begin(), never.end(), name) == never.end() && !c.n.forbidden.contains(name)) {
        return std::nullopt;
    }
    return "NOPERM User default has no permissions to run the '" + name + "' command";
}

// In the order of processCommand() in Valkey's server.c.
std::optional<std::string> refusal(const call& c, unsigned traits) {
    if ((traits & needs_memory) != 0 && c.n.suffers(fault::memory_full)) {
        return "OOM command not allowed when used memory > 'maxmemory'.";
    }
    const bool write = (traits & writes) != 0;
    if ((write || c.words[0] == "PING") && c.n.suffers(fault::disk_full)) {
        return "MISCONF Valkey is configured to save RDB snapshots, but it's currently unable to persist to disk.";
    }
    if (write && c.n.suffers(fault::few_replicas)) return "NOREPLICAS Not enough good replicas to write.";
    if (write && (c.n.suffers(fault::read_only) || !c.n.is_primary()))
        return "READONLY You can't write against a read only replica.";
    const bool stale = !c.n.acts_as_primary() && !c.n.linked && !c.w.settings.stale_reads;
    if (stale && (traits & while_stale) == 0) {
        return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
    }
    if (c.n.loading() && (traits & while_loading) == 0) return "LOADING Valkey is loading the dataset in memory";
    if ((traits & while_busy) == 0 && c.n.suffers(fault::script_runs)) {
        return "BUSY Valkey is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
    }
    return std::nullopt;
}

bool passes(std::string_view words) {
    static constexpr std::array passing{"TRYAGAIN "sv,   "CLUSTERDOWN "sv, "LOADING "sv,
                                        "MASTERDOWN "sv, "READONLY "sv,    "NOREPLICAS "sv};
    return std::any_of(passing.begin(), passing.end(), [words](auto word) { return words.starts_with(word); });
}

}  // namespace valkeyxx::simulation
