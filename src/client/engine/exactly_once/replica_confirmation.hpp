// Waits until replicas have the effect of a command that takes effect once.
//
// The request is sent again on the connection of a replica_wait, where the server finds it done and writes its record
// again. If a failover has lost the effect meanwhile, the request runs at the new primary, after those before it in its
// once_order. While the server refuses writes, WAIT would be about none, so the client tries again later.
//
// The owner of the whole request checks its deadline, and then calls give_up(). Requires the engine's lock.
#pragma once

#include <memory>

#include "client/connection/request.hpp"
#include "client/engine/replication/replica_wait.hpp"
#include "features/exactly_once/once_dialogue.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::clients {

class replica_confirmation final : private replica_wait::owner {
  public:
    class owner {
      public:
        [[nodiscard]] virtual features::once_dialogue& dialogue() noexcept = 0;
        /// The request, before it is written: see request::on_write().
        virtual void prepare(const request& attempt, routing::node_id node, int protocol) noexcept = 0;
        /// Its result, perhaps of another run than before.
        virtual void repeated(reply_view result, routing::node_id by) = 0;
        /// Called once, at the end. @param why  nullptr: enough replicas have it
        virtual void confirmed(const error* why) noexcept = 0;

      protected:
        ~owner() = default;
    };

    /// @param like  the request as it was sent before; its bytes must exist until the end
    replica_confirmation(engine& e, const request& like, int replicas, owner& who);
    ~replica_confirmation();

    void start() noexcept;
    void give_up(giving_up why) noexcept;
    void postpone(io::time_point deadline) noexcept;

  private:
    class step;
    class delay;

    void start_later() noexcept;
    void repeated(const result<reply_view>& answer) noexcept;
    void replicas_counted() noexcept override;
    void end(const error* why) noexcept;

    engine& engine_;
    owner& owner_;
    int replicas_;
    replica_wait wait_;
    std::unique_ptr<step> repeat_;
    std::unique_ptr<delay> delay_;  // before the next try
};

}  // namespace valkeyxx::clients
