// All that top shows at one moment.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/endpoint.hpp>

#include "cli/connection/server_replies.hpp"

namespace valkeyxx::cli::top {

using role = node_role;
enum class condition : std::uint8_t {
    up,
    unknown,
    silent,
    loading,
    syncing,
    no_link,
    paused,
    full,
    failed,
    refuses,
    bad_address,
    wrong_id,
    down
};
/// What a text means, and so its colour.
enum class tone : std::uint8_t { plain, faint, heading, good, warning, bad, notice, ops, ping, memory, lag };

std::string_view name_of(role one);
std::string_view name_of(condition one);
tone tone_of(condition one);

/// nullopt: not known now.
using figure = std::optional<double>;

struct figures {
    figure ops{};   ///< per second
    figure ping{};  ///< seconds
    figure memory{};
    figure memory_limit{};
    figure lag{};  ///< bytes
    figure keys{};
    figure clients{};
    figure blocked{};
    figure errors{};  ///< error replies per second
};

inline constexpr std::size_t longest_history = 40;

struct row {
    endpoint address{};
    endpoint asked_at{};      ///< differs if the node only answers at an address of the URL
    int shard = 0;            ///< a number for each group of rows
    bool is_in_shard = true;  ///< false for sentinels, and for groups without slots
    role is = role::primary;
    condition state = condition::unknown;
    std::string reason{};
    int slots = 0;
    int open_slots = 0;
    std::vector<figures> history{figures{}};  ///< never empty; the newest is last

    [[nodiscard]] const figures& now() const { return history.back(); }
    [[nodiscard]] bool has_problem() const { return state > condition::unknown; }
};

struct event {
    std::string_view kind;
    tone weight;
    std::string text;
    std::string time{};
};

struct board {
    std::string title{};
    std::string time{};
    bool is_cluster = false;
    bool is_cluster_down = false;  ///< a primary with slots says so
    int served_slots = 0;
    int open_slots = 0;
    std::vector<row> rows{};      ///< by shard, its primary first
    std::vector<event> events{};  ///< the newest is last
    std::size_t new_events = 0;   ///< since the previous board

    [[nodiscard]] std::span<const event> news() const { return std::span{events}.last(new_events); }
    [[nodiscard]] int nodes_up() const;
    /// A shard has no primary that runs commands. False while that is not known.
    [[nodiscard]] bool lacks_primary() const;
    /// Clients and errors of all servers. The rest is only of primaries, since replicas repeat their data and writes.
    [[nodiscard]] figures totals() const;
};

/// "-" if it is not known.
std::string text_of(figure amount, std::string (*format)(double));

}  // namespace valkeyxx::cli::top
