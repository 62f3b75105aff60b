// Requests that take effect once, however often they are sent. Each is sent as a call of routing::once_script, for
// which the server keeps a record.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "client/connection/request.hpp"
#include "client/engine/exactly_once/eviction_check.hpp"
#include "client/engine/exactly_once/replica_confirmation.hpp"
#include "client/engine/order/once_order.hpp"
#include "routing/exactly_once/once_records.hpp"
#include "routing/exactly_once/once_request.hpp"

namespace valkeyxx::clients {

/// What the calls of one client share.
class once_calls {
  public:
    once_calls(engine& e, std::uint64_t client) : records{client}, eviction{e} {}

    /// How far the node's clock is ahead of ours.
    [[nodiscard]] std::chrono::milliseconds ahead(routing::node_id node) const noexcept {
        return node < ahead_.size() ? ahead_[node] : std::chrono::milliseconds{0};
    }
    void learn_clock(routing::node_id node, std::chrono::milliseconds ahead) {
        if (node >= ahead_.size()) ahead_.resize(node + std::size_t{1});
        ahead_[node] = ahead;
    }

    /// The script for a script of the user.
    std::shared_ptr<const routing::once_script> script_with(std::string_view program);

    routing::once_records records;
    eviction_check eviction;

  private:
    std::vector<std::chrono::milliseconds> ahead_;                                             // by node
    std::map<std::string, std::shared_ptr<const routing::once_script>, std::less<>> scripts_;  // by the user's
};

class once_call final : public substitute, public replica_confirmation::owner {
  public:
    /// @param whole     gets the reply; for `several` and `transaction`, the array of replies
    /// @param commands  in the slot of `whole`; copied
    /// @param name      of the record, as the user has chosen it; nullptr: the client chooses one
    once_call(engine& e, request& whole, routing::once_request::form how,
              std::span<const routing::once_member> commands, const routing::once_name* name = nullptr);
    ~once_call() override;

    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override;
    [[nodiscard]] bool unnoticed() const noexcept override;
    [[nodiscard]] connection* awaited() const noexcept override;

  private:
    class call;

    [[nodiscard]] routing::once_record record_for(const routing::once_name* name) const;
    [[nodiscard]] const routing::once_script& script() const noexcept {
        return program_ ? *program_ : routing::the_once_script();
    }
    void replied(reply_view reply) noexcept;
    void deliver(reply_view inner) noexcept;
    const routing::once_script* prepare(routing::node_id node, int protocol) noexcept override;
    void repeated(reply_view reply) override;
    void confirmed(const error* why) noexcept override;
    /// The call has failed.
    void refused(error why) noexcept;
    void failed(error why) noexcept;
    void leave_order() noexcept;
    // The whole request has ended. Its observer learns where its substitute ran.
    void end(const error* why) noexcept;

    engine& engine_;
    request& whole_;
    const routing::once_request::form form_;
    bool has_record_;
    routing::once_records::reservation reserved_;
    std::shared_ptr<const routing::once_script> program_;  // nullptr: the request calls the_once_script()
    routing::once_request request_;
    std::unique_ptr<call> call_;
    once_order::place place_;
    std::unique_ptr<replica_confirmation> confirmation_;  // while the client waits for replicas
    value reply_;                                         // meanwhile
};

}  // namespace valkeyxx::clients
