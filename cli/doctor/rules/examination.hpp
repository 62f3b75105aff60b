// All that was collected from the nodes: the input of the rules. Times are in seconds.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/connection/survey.hpp"
#include "cli/doctor/rules/fields.hpp"

namespace valkeyxx::cli::doctor {

enum class contact : std::uint8_t {
    answers,
    unreachable,
    silent,
    paused,  ///< it holds all commands back
    busy,
    loading,
    full,
    login_refused,
    certificate_refused,
};

/// Without its arguments, which may be secrets.
struct slow_command {
    std::string name{};  ///< in lower case
    std::string client{};
    double seconds = 0;
    double age = 0;
};

struct connected_client {
    std::string id{};
    std::string name{};
    std::string address{};
    std::string flags{};
    std::string last_command{};
    std::string user{};
    double bytes = 0;
};

/// What a sentinel says about the service.
struct sentinel_report {
    fields primary{};
    bool is_unknown = false;  ///< it does not monitor this service
    std::string no_quorum{};  ///< the error of SENTINEL CKQUORUM
    std::string own_id{};
};

/// A command that sentinels need for a failover, and that a server or another sentinel would refuse.
struct refused_command {
    std::string name{};  ///< as in an ACL rule
    std::string user{};  ///< who lacks the right; empty: the command is renamed
};

/// What keeps the user who writes from running the commands that confirmations and records need.
struct writer_rights {
    bool lacks_user = false;          ///< or it is off
    std::set<std::string> missing{};  ///< as ACL rules
    std::set<std::string> renamed{};  ///< commands that the server does not know
    std::string why_unknown{};        ///< empty if it has told
};

/// What a line for a shell needs to log in at a node. Never contains a password.
struct shell_login {
    std::string variables{};  ///< before the program, each followed by a space
    std::string options{};    ///< each after a space
};

/// What cannot be checked without INFO.
inline constexpr const char* subject_of_info = "memory, saves, clients and replication";
/// What cannot be checked without CLIENT LIST and ACL DRYRUN.
inline constexpr const char* subject_of_sentinel_rights = "the rights of sentinels";

inline double key_count(const fields& info) {
    double keys = 0;
    for (const auto& db : info.starting_with("db")) keys += fields::of_list(db.second).number("keys");
    return keys;
}

/// The server at one address. What it has not told is empty.
struct examined_node {
    endpoint address{};
    bool is_seed = false;
    bool is_sentinel = false;
    contact state = contact::answers;
    std::string problem{};  ///< the error that has led to `state`
    bool was_late = false;  ///< it has missed the time limit of a look
    std::string ping_error{};
    bool holds_writes = false;
    bool expects_tls = false;  ///< and the URL does not use it
    shell_login exec_login{};
    shell_login valkey_cli_login{};

    std::string id{};
    shared_list<listed_node> view{};
    fields cluster{};                    ///< CLUSTER INFO
    shared_list<std::string> callers{};  ///< IDs of the nodes that have connected to its cluster bus
    /// By ID: how long it has waited for a PONG on the bus, from nodes that it does not mark as failing.
    std::map<std::string, double> open_pings{};
    std::map<std::uint16_t, std::uint64_t> stranded_keys{};  ///< how many it has in slots of other nodes
    sentinel_report watched{};
    std::vector<refused_command> refused_to_sentinels{};
    writer_rights rights{.why_unknown = "it does not answer"};  ///< asked only if the URL makes a promise

    fields info{};
    fields earlier{};     ///< INFO at the first look, which ended for all nodes a second before the next began
    double interval = 0;  ///< between both
    fields settings{};    ///< contains passwords
    std::map<std::string, std::set<std::string>> users{};  ///< their ACL rules, with digests of passwords
    std::vector<slow_command> slow_log{};                  ///< the newest first
    std::vector<connected_client> clients{};

    std::optional<double> round_trip{};  ///< the best of several
    double clock_ahead = 0;              ///< of this machine, beyond what the round trip can explain
    std::optional<double> certificate_left{};
    std::map<std::string, std::string> unanswered{};  ///< why a subject cannot be checked

    [[nodiscard]] std::string name() const { return address.text(); }
    [[nodiscard]] bool is_replica() const { return info.text("role") == "slave"; }
    [[nodiscard]] double keys() const { return key_count(info); }
    /// Of a counter in INFO between both looks; 0 if there was only one.
    /// @param part  of a value such as "calls=1,usec=5"
    [[nodiscard]] double growth(std::string_view field, std::string_view part = {}) const {
        const auto in = [&](const fields& all) {
            return part.empty() ? all.number(field) : fields::of_list(all.text(field)).number(part);
        };
        return interval > 0 ? std::max(0.0, in(info)-in(earlier)) : 0;
    }
};

struct examination {
    deployment_kind kind = deployment_kind::single_server;
    std::vector<examined_node> nodes{};  ///< those of the URL first. A server may appear under several addresses
};

}  // namespace valkeyxx::cli::doctor
