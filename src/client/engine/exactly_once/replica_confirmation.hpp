// Waits until replicas have the effect of a command that takes effect once.
//
// The request is sent again on the connection of a replica_wait, where the server finds it done and writes its record
// again. If a failover has lost the effect meanwhile, the request runs at the new primary, after those before it in its
// once_order. While the server refuses writes, WAIT would be about none, so the client tries again later.
//
// The owner of the whole request checks its deadline, and then calls give_up(). Requires the engine's lock.
#pragma once

#include "client/engine/replication/replica_wait.hpp"
#include "client/engine/requests/child_request.hpp"
#include "client/engine/turns/pause.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::clients {

class replica_confirmation final : private child_request::parent, private replica_wait::owner, private pause {
  public:
    /// The parent of the request as it was sent before.
    class owner : public child_request::parent {
      public:
        /// Its result, perhaps of another run than before.
        virtual void repeated(reply_view result, routing::node_id by) = 0;
        /// Called once, at the end. @param why  nullptr: enough replicas have it
        virtual void confirmed(const error* why) noexcept = 0;

      protected:
        ~owner() = default;
    };

    /// @param like  the request as it was sent before; it must exist until the end
    replica_confirmation(engine& e, const request& like, int replicas, owner& who);

    void start() noexcept;
    void give_up(giving_up why) noexcept;
    void postpone(io::time_point deadline) noexcept;

  private:
    void start_later() noexcept;
    void passed() noexcept override;
    void replied(child_request& repeat, reply_view result) noexcept override;
    void failed(child_request& repeat, error why) noexcept override;
    [[nodiscard]] features::once_dialogue* dialogue() noexcept override { return owner_.dialogue(); }
    void on_write(const request& repeat, routing::node_id to, int protocol) noexcept override {
        owner_.on_write(repeat, to, protocol);
    }
    void replicas_counted() noexcept override;
    void end(const error* why) noexcept;

    engine& engine_;
    owner& owner_;
    const request& like_;
    int replicas_;
    replica_wait wait_;
    child_request repeat_{engine_, *this};
};

}  // namespace valkeyxx::clients
