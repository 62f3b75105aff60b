// The attempts of a once_call as the engine sees them. Translates between wrapped_command and features::once_dialogue.
// Requires the engine's lock.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "client/connection/wrapped_command.hpp"
#include "client/engine/order/once_order.hpp"
#include "features/exactly_once/once_dialogue.hpp"
#include "features/exactly_once/once_records.hpp"
#include "features/exactly_once/once_sharing.hpp"

namespace valkeyxx::clients {

/// Separate calls that share a request: see shared_call.
class sharing_calls {
  public:
    /// How many have no result yet.
    [[nodiscard]] virtual std::size_t open_calls() const noexcept = 0;
    /// The request has its replies. The calls that have failed end now, since replicas have nothing to confirm for
    /// them. False: all have failed, and none has ended.
    [[nodiscard]] virtual bool end_failed_calls(reply_view replies) noexcept = 0;

  protected:
    ~sharing_calls() = default;
};

class once_attempts final : public wrapped_command {
  public:
    using reservation = features::once_records::reservation;

    /// @param place     names the request that is sent, and the one that it stands for
    /// @param reserved  the record or the mark of the call; empty if it only has a record that the user has named
    once_attempts(engine& e, const once_order::place& place, const std::optional<reservation>& reserved,
                  features::once_dialogue dialogue) noexcept
        : engine_{e}, place_{place}, reserved_{reserved}, dialogue_{std::move(dialogue)} {}

    [[nodiscard]] features::once_dialogue& dialogue() noexcept { return dialogue_; }
    [[nodiscard]] bool is_single() const noexcept {
        return dialogue_.form() == features::once_form::one || dialogue_.form() == features::once_form::named;
    }
    /// The result of the script, if replicas have not confirmed the last attempt; otherwise nullptr.
    [[nodiscard]] const value* unconfirmed_result() const noexcept { return unconfirmed_.get(); }
    /// The error that limit_to_record() was given.
    [[nodiscard]] const std::optional<error>& overtaken() const noexcept { return overtaken_; }

    /// Gives back the records of the earlier calls that the last attempt has named: see once_records::keep().
    void release_earlier_records() noexcept;

    /// For a call with a name: see features::once_head::mark.
    void set_mark(features::once_record mark) { mark_ = std::make_unique<features::once_record>(std::move(mark)); }
    /// The server has kept the record.
    void note_record() const noexcept;
    /// The request is sent for these.
    void share_among(sharing_calls& calls) noexcept { shared_by_ = &calls; }
    /// nullptr: it is sent for one call.
    [[nodiscard]] const sharing_calls* shared_by() const noexcept { return shared_by_; }
    /// Its record may be in another slot than its keys.
    void note_record_elsewhere() noexcept { has_record_elsewhere_ = true; }
    [[nodiscard]] bool has_record_elsewhere() const noexcept { return has_record_elsewhere_; }
    /// Whether one of these two may be the reason for the error, or that its commands have different keys. The request
    /// then fails without having run.
    [[nodiscard]] bool is_due_to_sharing(std::string_view error) const noexcept;
    /// The last refusal was one that another attempt in this form cannot avoid.
    [[nodiscard]] bool is_refused() const noexcept { return is_refused_; }

    [[nodiscard]] std::string_view digest() const override { return dialogue_.script().digest; }
    [[nodiscard]] std::array<std::string_view, 2> begin_attempt(routing::node_id node, int protocol,
                                                                bool is_whole) override;
    [[nodiscard]] std::span<const routing::key_id> keys() const noexcept override { return dialogue_.request().keys(); }
    [[nodiscard]] std::span<const request* const> earlier() override;
    void limit_to_record(error otherwise) noexcept override { overtaken_ = std::move(otherwise); }
    [[nodiscard]] std::optional<std::string_view> refusal_in(reply_view reply) noexcept override;
    [[nodiscard]] bool is_refusal(std::string_view error) const noexcept override;
    [[nodiscard]] next_step refused(std::string_view error) override;
    [[nodiscard]] effect effect_of(reply_view reply) noexcept override;
    void repeats_after_reply() override;
    void not_confirmed(std::unique_ptr<value> reply) noexcept override { unconfirmed_ = std::move(reply); }
    [[nodiscard]] bool is_loss(std::string_view error) const noexcept override;

  private:
    [[nodiscard]] std::size_t history_of(routing::node_id node) const noexcept;

    engine& engine_;
    const once_order::place& place_;
    const std::optional<reservation>& reserved_;
    std::vector<reservation> earlier_records_;
    features::once_dialogue dialogue_;
    sharing_calls* shared_by_ = nullptr;
    std::unique_ptr<value> unconfirmed_;
    std::unique_ptr<features::once_record> mark_;
    std::optional<error> overtaken_;
    std::size_t history_ = 0;    // of the node, at the last attempt or reply: see offset_memory::history()
    bool names_others_ = false;  // the last attempt does
    bool is_refused_ = false;
    bool has_record_elsewhere_ = false;
};

/// The time until the deadline, but at most a day.
[[nodiscard]] std::chrono::milliseconds time_left(io::time_point deadline) noexcept;

}  // namespace valkeyxx::clients
