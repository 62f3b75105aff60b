// A command or transaction with confirmed_by(): sends it on the connections of a replica_wait, and keeps its reply
// until the replicas have confirmed it. Commands that take effect once use a replica_confirmation instead.
#pragma once

#include <memory>
#include <optional>

#include "client/connection/request.hpp"
#include "client/engine/replication/replica_wait.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

class confirmed_call final : public substitute, private replica_wait::owner {
  public:
    /// @param to  nullptr: the keys of the command decide
    confirmed_call(engine& e, request& whole, const target* to);
    ~confirmed_call() override;

    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override;
    [[nodiscard]] bool unnoticed() const noexcept override;
    [[nodiscard]] connection* awaited() const noexcept override;

  private:
    class write;

    void send() noexcept;
    void replied(reply_view reply) noexcept;
    void replicas_counted() noexcept override;
    void failed(error why) noexcept;
    void end(const error* why) noexcept;

    engine& engine_;
    request& whole_;
    command_facts facts_;  // of the whole request, before it had a substitute
    std::optional<target> to_;
    std::unique_ptr<write> write_;
    replica_wait wait_;
    value reply_;
    int repeats_ = 0;  // since the connection was lost during WAIT, or the primary was replaced
    bool has_run_ = false;
    bool given_up_ = false;
};

}  // namespace valkeyxx::clients
