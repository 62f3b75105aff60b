// A command or transaction with confirmed_by(): sends it on the connections of a replica_wait, and keeps its reply
// until the replicas have confirmed it. Commands that take effect once use a replica_confirmation instead.
#pragma once

#include <optional>

#include "client/engine/replication/replica_wait.hpp"
#include "client/engine/requests/child_request.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

class confirmed_call final : public substitute, private child_request::parent, private replica_wait::owner {
  public:
    /// @param to  nullptr: the keys of the command decide
    confirmed_call(engine& e, request& whole, const target* to);

    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override;
    [[nodiscard]] bool unnoticed() const noexcept override;
    [[nodiscard]] connection* awaited() const noexcept override;

  private:
    void send() noexcept;
    void replied(child_request& write, reply_view reply) noexcept override;
    void failed(child_request& write, error why) noexcept override;
    [[nodiscard]] void* started() const noexcept override { return whole_.started(); }
    void replicas_counted() noexcept override;
    void end(const error* why) noexcept;

    engine& engine_;
    request& whole_;
    command_facts facts_;  // of the whole request, before it had a substitute
    std::optional<target> to_;
    child_request write_{engine_, *this};
    replica_wait wait_;
    value reply_;
    int repeats_ = 0;  // since the connection was lost during WAIT, or the primary was replaced
    bool has_run_ = false;
    bool given_up_ = false;
};

}  // namespace valkeyxx::clients
