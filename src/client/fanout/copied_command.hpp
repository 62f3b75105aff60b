// A command that changes scripts or users outside a cluster, which replicas do not get from their primary. It runs at
// the primary, whose reply is the result. If it has succeeded there, each verified replica gets a copy. If a replica
// is left out, a change of users fails: see routing::must_reach_all().
#pragma once

#include <list>
#include <optional>
#include <vector>

#include "client/engine/requests/child_request.hpp"
#include "client/fanout/open_parts.hpp"
#include "client/fanout/replica_checks.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::clients {

class copied_command final : public substitute, private child_request::parent {
  public:
    copied_command(engine& e, request& whole) noexcept;

    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override { at_primary_.postpone(deadline); }
    [[nodiscard]] bool unnoticed() const noexcept override { return !reply_ && is_unnoticed(at_primary_); }

  private:
    class copy final : public replica_checks::waiter, private child_request::parent {
      public:
        copy(copied_command& of, routing::node_id replica) noexcept;

        void checked(const error* objection) noexcept override;
        void give_up(giving_up why) noexcept;
        [[nodiscard]] routing::node_id replica() const noexcept { return replica_; }

      private:
        void replied(child_request& /*sent*/, reply_view /*reply*/) noexcept override { of_.one_done(); }
        void failed(child_request& sent, error why) noexcept override;
        [[nodiscard]] void* started() const noexcept override { return of_.started(); }

        copied_command& of_;
        child_request sent_;
        routing::node_id replica_;
    };

    void replied(child_request& part, reply_view reply) noexcept override;
    void failed(child_request& part, error why) noexcept override;
    [[nodiscard]] void* started() const noexcept override { return whole_.started(); }
    void ask_sentinels();
    // For each replica that has none yet.
    void make_copies();
    void submit_beside(child_request& part, routing::node_id replica) noexcept;
    void one_done() noexcept;
    // @param replica  empty: it is not known
    void missed(const endpoint& replica, const error& why) noexcept;
    // nullopt: the reply of the primary is the result.
    [[nodiscard]] std::optional<error> outcome();

    engine& engine_;
    request& whole_;
    routing::verdict_need need_;
    child_request at_primary_;
    child_request refresh_;
    std::optional<command<void>> refresh_command_;
    std::list<copy> copies_;
    std::optional<value> reply_;  // of the primary
    std::vector<error> missed_;
    open_parts open_;
    bool no_memory_ = false;
};

}  // namespace valkeyxx::clients
