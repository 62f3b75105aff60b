// The attempts of a once_call as the engine sees them. Translates between wrapped_command and features::once_dialogue.
// Requires the engine's lock.
#pragma once

#include <chrono>
#include <memory>
#include <utility>

#include "client/connection/wrapped_command.hpp"
#include "client/engine/order/once_order.hpp"
#include "features/exactly_once/once_dialogue.hpp"

namespace valkeyxx::clients {

class once_attempts final : public wrapped_command {
  public:
    /// @param place  names the request that is sent, and the one that it stands for
    once_attempts(engine& e, const once_order::place& place, features::once_dialogue dialogue) noexcept
        : engine_{e}, place_{place}, dialogue_{std::move(dialogue)} {}

    [[nodiscard]] features::once_dialogue& dialogue() noexcept { return dialogue_; }
    [[nodiscard]] bool is_single() const noexcept {
        return dialogue_.form() == features::once_form::one || dialogue_.form() == features::once_form::named;
    }
    /// The result of the script, if replicas have not confirmed the last attempt; otherwise nullptr.
    [[nodiscard]] const value* unconfirmed_result() const noexcept { return unconfirmed_.get(); }

    [[nodiscard]] script_call begin_attempt(routing::node_id node, int protocol) override;
    [[nodiscard]] std::pair<std::string, std::string_view> with_script() const override;
    void run_after(const wrapped_command& earlier) override;
    [[nodiscard]] std::optional<std::string_view> refusal_in(reply_view reply) noexcept override;
    [[nodiscard]] bool is_refusal(std::string_view error) const noexcept override;
    [[nodiscard]] next_step refused(std::string_view error) override;
    [[nodiscard]] effect effect_of(reply_view reply) const noexcept override;
    void repeats_after_reply() override;
    void not_confirmed(std::unique_ptr<value> reply) noexcept override { unconfirmed_ = std::move(reply); }
    [[nodiscard]] bool is_loss(std::string_view error) const noexcept override;

  private:
    engine& engine_;
    const once_order::place& place_;
    features::once_dialogue dialogue_;
    std::unique_ptr<value> unconfirmed_;
};

/// The time until the deadline, but at most a day.
[[nodiscard]] std::chrono::milliseconds time_left(io::time_point deadline) noexcept;

}  // namespace valkeyxx::clients
