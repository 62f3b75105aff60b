// Sends the queries about one service to its sentinels, on the connections of one engine.
//
// Everything here requires the engine's lock.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "io/clock.hpp"
#include "routing/node_id.hpp"
#include "topology/sentinel_reply.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::clients {

class engine;

/// The answers of one sentinel in one round.
struct sentinel_answer {
    endpoint sentinel;
    std::uint64_t round = 0;  ///< in which the queries were sent
    io::time_point asked_at = {};
    topology::sentinel_report report = {};
    std::string problem = {};           ///< empty: all answers have arrived, and `report` is valid
    std::optional<error> refusal = {};  ///< the sentinel's error reply, if that is the problem
    bool listening = false;             ///< announcements are being received from at least one sentinel
    bool is_silent = false;             ///< the problem is that it was not reached
    bool lost_connection = false;       ///< it is silent on a connection that has ended, so a new one may work
};

class sentinel_queries final {
  public:
    class reader {
      public:
        virtual void told(sentinel_answer answer) = 0;
        /// There was no memory for an answer, or to process it.
        virtual void lost_answer() noexcept {}
        /// Whether others get what they need from the sentinel at this node, on the same connection.
        [[nodiscard]] virtual bool shares(routing::node_id /*sentinel*/) const noexcept { return false; }

      protected:
        ~reader() = default;
    };

    sentinel_queries(engine& e, std::string service, reader& told);
    ~sentinel_queries();
    sentinel_queries(const sentinel_queries&) = delete;
    sentinel_queries& operator=(const sentinel_queries&) = delete;

    /// Sends the queries to a sentinel, unless earlier ones are in progress. In that case, their answers belong to the
    /// earlier round.
    /// @param seed  the address comes from the user; otherwise a sentinel has reported it
    void ask(const endpoint& sentinel, bool seed, io::time_point deadline, std::uint64_t round);
    /// Forgets all other sentinels, except those with queries in progress, and closes their connections: from then on,
    /// their nodes do not count as sentinels, and would get the password of the servers. Must not be called by told().
    void keep_only(const std::vector<endpoint>& sentinels);
    [[nodiscard]] bool idle() const noexcept;
    /// The sentinel that has queries at this node, by the address that ask() got; nullptr: none.
    [[nodiscard]] const endpoint* sentinel_at(routing::node_id node) const noexcept;
    [[nodiscard]] bool listens() const noexcept;
    /// Whether the sentinel at this node has answered the last queries.
    [[nodiscard]] bool answered_by(routing::node_id node) const noexcept;
    /// The connection to the node was lost. True if the node had answered the last queries.
    bool lost(routing::node_id node) noexcept;

  private:
    class sentinel_query;

    engine& engine_;
    std::string service_;
    reader& reader_;
    std::vector<std::unique_ptr<sentinel_query>> all_;  // one for each sentinel that has had queries
};

}  // namespace valkeyxx::clients
