// Requests that take effect once, however often they are sent. Each is sent as a call of features::once_script, for
// which the server keeps a record.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "client/engine/requests/child_request.hpp"
#include "client/exactly_once/once_attempts.hpp"
#include "features/exactly_once/once_records.hpp"

namespace valkeyxx::clients {

class once_call final : public substitute, public child_request::parent {
  public:
    /// @param whole     gets the reply; for several commands, the array of replies.
    /// @param commands  in the slot of `whole`, unless its route is not key_route::slot; copied
    /// @param observed  the requests whose attempts the observer is told of
    /// @param name      of the record, as the user has chosen it; nullptr: the client chooses one
    once_call(engine& e, request& whole, features::once_form how, std::span<const features::once_member> commands,
              std::vector<request*> observed, const features::once_name* name = nullptr);
    ~once_call() override;

    /// If the user has no right to the record, the command or transaction is sent as it is.
    /// @param is_safe  see features::is_safe_write()
    void make_record_optional(bool is_safe) noexcept;
    /// If the writes of a group are refused or not confirmed, `into` gets the replies before the request gets the
    /// error.
    void keep_replies_in(std::optional<value>& into) noexcept { replies_ = &into; }

    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override;
    [[nodiscard]] bool unnoticed() const noexcept override;
    [[nodiscard]] connection* awaited() const noexcept override;

  private:
    [[nodiscard]] features::once_dialogue dialogue_for(features::once_form how,
                                                       std::span<const features::once_member> commands,
                                                       const features::once_name* name) const;
    void replied(child_request& child, reply_view result) noexcept override;
    void failed(child_request& child, error why) noexcept override;
    [[nodiscard]] void* started() const noexcept override { return whole_.started(); }
    [[nodiscard]] std::span<request* const> stands_for() const noexcept override;
    void deliver(reply_view reply) noexcept;
    wrapped_command* wrapped() noexcept override { return &attempts_; }
    void keep_replies(reply_view replies);
    // True: the whole request has been sent without a record.
    [[nodiscard]] bool does_without_record(const error& why) noexcept;
    // False: it has failed, since a later write may have run.
    [[nodiscard]] bool keep_order(child_request& again, const error& why);
    void enter_order();
    void fail(error why) noexcept;
    void trim_record() noexcept;
    void leave_order() noexcept;
    // The whole request has ended. Its observer learns where its substitute ran.
    void end(const error* why) noexcept;

    engine& engine_;
    request& whole_;
    const key_route route_;     // of the whole request, before it had this substitute
    bool has_record_;           // `reserved_` is its record or its mark
    bool is_optional_ = false;  // its record
    features::once_records::reservation reserved_;
    once_order::place place_;
    once_attempts attempts_;
    features::once_dialogue& dialogue_ = attempts_.dialogue();
    std::vector<command_id> commands_;
    std::vector<request*> observed_;
    child_request call_{engine_, *this};
    std::unique_ptr<child_request> unrecorded_;  // after the record was refused
    child_request* sent_ = &call_;               // the later of these
    std::optional<value>* replies_ = nullptr;
    routing::node_id answered_by_ = routing::no_node;
};

}  // namespace valkeyxx::clients
