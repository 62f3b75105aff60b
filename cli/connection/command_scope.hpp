// Decides on which nodes a command runs, and which commands need the user's choice of nodes. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include <valkeyxx/config.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx::cli {

/// The only server of a command line; nullopt for several, and for a Sentinel service.
std::optional<endpoint> named_address(const config& settings);

/// What the command line has led to. With --node there is nothing to decide.
struct situation {
    bool is_cluster = false;
    bool is_service = false;
    std::optional<endpoint> named{};
    bool named_has_slots = true;
    bool named_is_listed = true;    ///< the clients of its cluster know it
    std::optional<target> group{};  ///< of an --all-... option
    bool is_sequence = false;       ///< the option is for many commands, of which those with keys go to their slots
    bool is_pipe = false;           ///< of the options that choose nodes, it has only --all-primaries
};

enum class place : std::uint8_t {
    usual,              ///< where the client sends it
    named,              ///< the named node of a cluster, or nowhere
    named_unless_keys,  ///< the same, unless has_keys(): it may be a renamed FLUSHALL or SHUTDOWN
    usual_and_named,    ///< it loads code, which the named node needs for scripts without keys
    group,              ///< each node of situation::group
    refused,
};

struct placement {
    place where = place::usual;
    std::string refusal{};  ///< with its remedies
};

/// Later commands of the same input may depend on the refused one, so they must not run either.
class refused_command : public std::invalid_argument {
  public:
    using std::invalid_argument::invalid_argument;
};

// These functions require at least one word.

/// @param in_transaction  the result is then neither `group` nor `usual_and_named`
placement place_of(std::span<const std::string_view> words, const situation& now, bool in_transaction = false);
/// What to tell the user if a command for all nodes has run at the primary of a deployment that is no cluster, and has
/// replicas; else empty.
std::string note_on_replicas(std::span<const std::string_view> words, const config& settings);

}  // namespace valkeyxx::cli
