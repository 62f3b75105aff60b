// Parses the error replies that matter for routing.
//
//   redirect r = read_redirect("MOVED 866 10.0.0.7:7001");   // r.kind == rejection::moved, r.slot == 866, r.target
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/retry_on.hpp>

namespace valkeyxx::routing {

/// Why a server did not run a command, if the client can react to it.
enum class rejection : std::uint8_t {
    none,          ///< any other error, which the caller gets
    moved,         ///< another node serves the slot now
    ask,           ///< the slot is migrating, and another node has the key: send this one command there
    try_again,     ///< a migration has split the keys of the command
    cluster_down,  ///< the node regards the cluster as down, or the slot as not served
    loading,       ///< the node is still loading its data
    master_down,   ///< a replica without a link to its primary
    read_only,     ///< a write was sent to a replica
    redirect,      ///< a replica outside a cluster names its primary, after CLIENT CAPA redirect: see `target`
    no_replicas,   ///< a write at a primary that has fewer good replicas than its configuration requires
    unblocked,     ///< a blocking command ended because its primary became a replica
    no_script,     ///< the server does not know the script with this digest
    busy,          ///< a script occupies the server: see read_condition()
    no_resources,  ///< the server has no memory, or cannot save its data: see read_condition()
};

/// Whether the client looks for the successor of a single server: see topology::primary_search.
enum class successor : std::uint8_t {
    not_sought,  ///< the server is not the client's primary any more, or no single server
    sought,      ///< a search begins or is in progress. Its end releases the commands that wait
    missing,     ///< the last searches have found none
};

struct redirect {
    rejection kind = rejection::none;
    std::uint16_t slot = 0;  ///< moved, ask
    std::optional<endpoint>
        target;  ///< moved, ask, redirect; an empty host means the node that replied; nullopt: unusable

    bool by_replica = false;      ///< a single server has refused it as a replica does
    bool hides_redirect = false;  ///< read_only: for a script or a transaction; another command may get REDIRECT
    successor next = successor::not_sought;

    /// Whether a node of a cluster has named the one that serves the slot, or has the key.
    [[nodiscard]] bool by_cluster() const noexcept { return kind == rejection::moved || kind == rejection::ask; }
    /// Whether the server names another one for the command.
    [[nodiscard]] bool sends_on() const noexcept { return by_cluster() || kind == rejection::redirect; }

    bool operator==(const redirect&) const = default;
};

/// Reads the text of an error reply (without the leading '-'). The input is not trusted: if the slot or target of a
/// MOVED or ASK is invalid, the result has no target. Source: https://valkey.io/topics/cluster-spec (Redirection and
/// resharding).
redirect read_redirect(std::string_view error);
/// Only its `kind`, which needs no memory.
rejection read_rejection(std::string_view error) noexcept;

/// Reads what concerns the server and not the command, and passes, too: `busy` or `no_resources`, else `none`. A
/// command is only tried again after it if that is asked for (retry_on).
rejection read_condition(std::string_view error) noexcept;

/// Whether a proxy may have sent this error in place of a reply that it has not got from the server. The command may
/// have run, or may still run.
/// @param may_be_proxy  then this holds for every error that is not known as a refusal
bool is_lost_by_proxy(std::string_view error, bool may_be_proxy = false) noexcept;

/// What `config::retries` must contain for a retry after this rejection.
retry_on retry_needs(rejection kind) noexcept;
/// Whether a client with these `config::retries` goes on with a command after this error, until its deadline. This does
/// not say whether the command has run.
bool is_waited_out(const error& why, retry_on retries);

/// Whether another attempt may succeed after this error: a server has refused it for a temporary reason, the connection
/// was lost or could not be made, or a watched key was changed. This does not say whether the command has run.
bool passes_by_itself(const error& why);
/// Whether a replica has refused WAIT.
bool is_wait_at_replica(const error& why) noexcept;
/// Whether a server that has replied with this error may answer later. This includes servers that are busy with a
/// script.
bool may_answer_later(const error& why);

/// Whether the server has refused a command, or a handshake, because it runs a script.
[[nodiscard]] bool is_busy(const error& why) noexcept;

}  // namespace valkeyxx::routing
