// The interface of a request that calls a script in place of the user's command. The script decides at the server
// whether the command runs, so the request may be sent again at any time. The engine knows neither the script nor the
// format of its replies. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "routing/node_id.hpp"

#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class wrapped_command {
  public:
    // --- sending ---

    struct script_call {
        std::string_view digest;  ///< of the script
        std::string_view bytes;   ///< of the request that calls the script by this digest
    };
    /// Returns the next attempt, which is written at once. @param protocol  2 or 3
    [[nodiscard]] virtual script_call begin_attempt(routing::node_id node, int protocol) = 0;
    /// The same attempt with the text of the script, in two pieces.
    [[nodiscard]] virtual std::pair<std::string, std::string_view> with_script() const = 0;
    /// From now on, the server runs this command only after `earlier`. Both objects must have the same type.
    virtual void run_after(const wrapped_command& earlier) = 0;

    // --- replies ---

    /// The error, if this reply says that the command has not run, although the reply is no error itself.
    [[nodiscard]] virtual std::optional<std::string_view> refusal_in(reply_view reply) noexcept = 0;
    /// Whether this error comes from the script and not from the command, so that the command has not run.
    [[nodiscard]] virtual bool is_refusal(std::string_view error) const noexcept = 0;

    enum class next_step : std::uint8_t {
        as_usual,    ///< The error means the same as for any command.
        start_over,  ///< Another attempt can succeed.
        not_run,     ///< The request fails without having run.
    };
    /// Called for each error reply and each refusal.
    [[nodiscard]] virtual next_step refused(std::string_view error) = 0;

    // --- confirmation ---

    enum class effect : std::uint8_t {
        none,            ///< Nothing has changed, so there is nothing to confirm.
        replicated,      ///< WAIT counts for the command.
        not_replicated,  ///< The command has run earlier, and WAIT would not count for it. It has to be sent again.
    };
    [[nodiscard]] virtual effect effect_of(reply_view reply) const noexcept = 0;
    /// The last attempt has its reply, and the request will be sent again.
    virtual void repeats_after_reply() = 0;
    /// Replicas have not confirmed the last attempt. @param reply  nullptr: it is no aggregate
    virtual void not_confirmed(std::unique_ptr<value> reply) noexcept = 0;
    /// Whether this error says that the server may have lost what an earlier attempt has done.
    [[nodiscard]] virtual bool is_loss(std::string_view error) const noexcept = 0;

  protected:
    ~wrapped_command() = default;
};

}  // namespace valkeyxx::clients
