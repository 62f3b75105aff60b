// The client for a URL: of a cluster, of a service that sentinels monitor, or of a single server.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/client.hpp>
#include <valkeyxx/cluster.hpp>

#include "cli/connection/command_scope.hpp"
#include "cli/connection/first_contact.hpp"
#include "cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

/// What the client of a single server does if that is a replica, and names its primary. Whatever writes must refuse.
enum class redirects : std::uint8_t { followed, refused };

/// A URL with one host does not say whether it is a node of a cluster or a single server. The first use asks it, on a
/// connection of which the observer learns only if it fails. All functions that connect throw `exception`.
class any_client {
  public:
    /// Does not connect.
    /// @param limit  of with(), if it runs a single command. Finding out what the server is, is part of it
    explicit any_client(config settings, std::optional<time_limit> limit = std::nullopt,
                        redirects rule = redirects::followed);
    any_client(config settings, redirects rule) : any_client{std::move(settings), std::nullopt, rule} {}

    /// Returns the result of `use(client&)`.
    template <class Use>
    decltype(auto) with(Use use) {
        return use(get(limit_.value_or(time_limit{settings_.command_timeout})));
    }
    client& get(const time_limit& limit);
    /// nullptr unless the URL names exactly one node of a cluster.
    /// @param command  the name of the one that fails if the server cannot be used
    const named_node* named(const time_limit& limit, const std::string& command = {});

    /// Requires that named() or get() has succeeded. @param address  named_address() of the command line
    [[nodiscard]] situation situation_for(std::optional<endpoint> address) const;
    /// nullptr if it is not a cluster, or has not been used yet.
    [[nodiscard]] cluster* of_cluster() noexcept { return nodes_ ? &*nodes_ : nullptr; }
    /// After the first use: the settings for more clients of the same kind, which reach the same nodes.
    [[nodiscard]] const config& settings() const noexcept { return settings_; }
    /// Returns the client. Do not use this object afterwards.
    [[nodiscard]] client take() &&;

  private:
    config settings_;
    std::optional<time_limit> limit_;
    redirects redirects_;
    std::optional<named_node> named_{};
    std::optional<node_link> unasked_{};  // to the only host, until it has answered
    std::optional<cluster> nodes_{};
    std::optional<client> server_{};
};

/// An any_client that is connected. Throws `exception`.
any_client connected(const config& settings, redirects rule = redirects::followed);

}  // namespace valkeyxx::cli
