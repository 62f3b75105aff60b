// The interface of a request that calls a script in place of the user's command. The script decides at the server
// whether the command runs, so the request may be sent again at any time. The engine knows neither the script nor the
// format of its replies. Requires the engine's lock.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "routing/node_id.hpp"
#include "routing/retry/order_key.hpp"

#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class request;

class wrapped_command {
  public:
    // --- sending ---

    /// Of the script.
    [[nodiscard]] virtual std::string_view digest() const = 0;
    /// Returns the next attempt in two pieces, which are written at once.
    /// @param protocol  2 or 3
    /// @param is_whole  with the text of the script instead of its digest
    [[nodiscard]] virtual std::array<std::string_view, 2> begin_attempt(routing::node_id node, int protocol,
                                                                        bool is_whole) = 0;

    // --- order ---

    /// Those of the user's command, each once.
    [[nodiscard]] virtual std::span<const routing::key_id> keys() const noexcept = 0;
    /// The wrapped requests that the server must have run before it runs this one: see once_order. Valid until the next
    /// call.
    [[nodiscard]] virtual std::span<const request* const> earlier() = 0;
    /// A later command has passed it, so it must not run any more. It gets the result of an earlier attempt if the
    /// server has recorded one, and otherwise this error.
    virtual void limit_to_record(error otherwise) noexcept = 0;

    // --- replies ---

    /// The error, if this reply says that the command has not run, although the reply is no error itself.
    [[nodiscard]] virtual std::optional<std::string_view> refusal_in(reply_view reply) noexcept = 0;
    /// Whether this error comes from the script and not from the command, so that the command has not run.
    [[nodiscard]] virtual bool is_refusal(std::string_view error) const noexcept = 0;

    enum class next_step : std::uint8_t {
        as_usual,    ///< The error means the same as for any command.
        start_over,  ///< Another attempt can succeed, and the error tells a user nothing.
        retry,       ///< The same, but it is the call's error if a later write has overtaken the call.
        not_run,     ///< The request fails without having run.
    };
    /// Called for each error reply and each refusal.
    [[nodiscard]] virtual next_step refused(std::string_view error) = 0;

    // --- confirmation ---

    enum class effect : std::uint8_t {
        none,            ///< Nothing has changed, so there is nothing to confirm.
        replicated,      ///< WAIT counts for the command.
        perhaps_none,    ///< WAIT may not count, and the reply may depend on the writes of others.
        not_replicated,  ///< The command has run earlier, and WAIT would not count for it. It has to be sent again.
    };
    [[nodiscard]] virtual effect effect_of(reply_view reply) noexcept = 0;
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
