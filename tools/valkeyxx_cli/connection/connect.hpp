// The client for a URL: of a cluster, of a service that sentinels monitor, or of a single server.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include <valkeyxx/client.hpp>
#include <valkeyxx/cluster.hpp>

#include "valkeyxx_cli/connection/held_events.hpp"
#include "valkeyxx_cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

/// A URL with hosts does not say whether they are a cluster or a single server, unless it has `replicas`. The first
/// command finds out. The observer learns nothing of the attempt to use a single server as a cluster.
class any_client {
  public:
    /// Does not connect.
    /// @param limit  of with(), if it runs a single command. Finding out that the server is no cluster is part of it
    explicit any_client(config settings, std::optional<time_limit> limit = std::nullopt);

    /// Returns the result of `use(client&)`. If it throws because the server is not a cluster, no command has run, and
    /// `use` is called again with a client of that single server.
    template <class Use>
    decltype(auto) with(Use use) {
        if (nodes_) {
            try {
                return use(static_cast<client&>(*nodes_));
            } catch (const exception& failure) {
                if (!is_one_server(failure.error())) {
                    if (events_) events_->release();
                    throw;
                }
            }
            use_one_server();
        }
        return use(*server_);
    }
    /// nullptr if it is not a cluster, as far as is known.
    [[nodiscard]] cluster* of_cluster() noexcept { return nodes_ ? &*nodes_ : nullptr; }
    /// Returns the client. Do not use this object afterwards.
    [[nodiscard]] client take() && { return nodes_ ? client{*std::move(nodes_)} : *std::move(server_); }

  private:
    bool is_one_server(const error& failure);
    void use_one_server();

    config settings_;
    std::optional<time_limit> limit_;
    std::shared_ptr<held_events> events_{};  // of nodes_; nullptr: there is no observer
    std::optional<cluster> nodes_{};
    std::optional<client> server_{};
};

/// The same, connected. Throws `exception`.
any_client connected(const config& settings);

}  // namespace valkeyxx::cli
