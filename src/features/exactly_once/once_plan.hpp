// How a command or a transaction takes effect once, or why it cannot.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "features/exactly_once/once_member.hpp"
#include "features/exactly_once/once_script.hpp"
#include "protocol/peer_evidence.hpp"

namespace valkeyxx::features {

/// Refers to the bytes and facts of its request.
class once_plan {
  public:
    /// @param named       a name follows the command in its bytes
    /// @param one_server  the server has no cluster mode
    once_plan(std::string_view request, const command_facts& facts, bool named, bool one_server);
    once_plan(const once_plan&) = delete;
    once_plan& operator=(const once_plan&) = delete;

    /// Why it cannot take effect once; nullptr: it can. The other functions require that.
    [[nodiscard]] const char* obstacle() const noexcept { return obstacle_; }
    /// Why it cannot take effect once if the peer divides the keys among servers; nullptr: it can.
    [[nodiscard]] const char* obstacle_behind(protocol::peer_kind peer) const;
    [[nodiscard]] once_form form() const noexcept { return form_; }
    [[nodiscard]] std::span<const once_member> commands() const noexcept {
        return queued_.empty() ? std::span{&single_, 1} : std::span{queued_};
    }
    /// nullptr: the client chooses the name of the record.
    [[nodiscard]] const once_name* name() const noexcept { return name_.text.empty() ? nullptr : &name_; }

  private:
    [[nodiscard]] const char* plan_command(bool named, bool one_server);
    [[nodiscard]] const char* plan_transaction(bool one_server);

    once_member single_;
    std::vector<command_facts> queued_facts_;
    std::vector<once_member> queued_;  // between MULTI and EXEC
    once_name name_;
    once_form form_ = once_form::transaction;
    const char* obstacle_ = nullptr;
};

}  // namespace valkeyxx::features
