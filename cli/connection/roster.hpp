// The nodes that a command for several nodes is meant for, including those that clients are not told about.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/connection/first_contact.hpp"

namespace valkeyxx::cli {

/// For each address that a command was meant for: why it was not reached; nullopt if it was.
using deliveries = std::map<endpoint, std::optional<error>>;

/// @param failure  of the command; nullptr: none
void note_delivery(deliveries& all, const endpoint& address, const error* failure);

struct reach {
    std::vector<std::string> sentences{};  ///< how many nodes were reached, and then each one that was not

    [[nodiscard]] bool is_complete() const noexcept { return sentences.size() == 1; }
    [[nodiscard]] int exit_code() const noexcept { return is_complete() ? 0 : 1; }
};

class roster {
  public:
    /// Asks the servers, within a part of the limit. Do this before the command, which may stop or pause them.
    /// @param settings  see any_client::settings()
    /// @param group     all primaries, replicas or nodes
    roster(client& nodes, const config& settings, target group, const time_limit& limit);

    /// Whether the node is of the group, but clients do not reach it. It then counts as being at its named address.
    bool adopt(const named_node& named);
    /// For a command about the shards, whose result is complete without the primaries that have no slots.
    void excuse_spares() noexcept { needs_spares_ = false; }
    /// An address of the group that leads to another server than the topology says, or that two nodes announce.
    [[nodiscard]] const std::optional<endpoint>& wrong_address() const noexcept { return wrong_address_; }
    /// The group, without such deliveries.
    [[nodiscard]] target checked_target() const { return wrong_address_ ? on(addresses_) : group_; }
    [[nodiscard]] reach compare(std::string_view command, const deliveries& made) const;

  private:
    void identify(client& nodes, const time_limit& limit);
    void check_addresses(const shard_map& known);
    void list_cluster(client& nodes, const time_limit& limit);
    void list_service(const config& settings, const time_limit& limit);
    void list_unnamed(client& server, const time_limit& limit);
    [[nodiscard]] bool is_of_group(const listed_node& node) const;
    [[nodiscard]] bool is_another_at(const listed_node& member) const;

    target group_;
    bool needs_spares_ = true;
    std::vector<endpoint> addresses_;
    std::optional<endpoint> wrong_address_;
    std::vector<listed_node> members_;
    std::vector<std::string> unnamed_;     // the servers that replicate with a single one
    std::map<endpoint, std::string> ids_;  // of the servers that answer there; empty: it is in no cluster
    std::optional<error> unlisted_;        // why members may be missing
};

/// Says on stderr which nodes of the group this client does not reach now, and returns whether there are any.
/// @param also  a node that the caller has reached by itself
bool tell_unreached(client& nodes, const config& settings, const target& group, std::string_view command,
                    const time_limit& limit, const std::optional<endpoint>& also = std::nullopt);

}  // namespace valkeyxx::cli
