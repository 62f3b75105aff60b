// Requests that take effect once, however often they are sent. Each is sent as a call of features::once_script, for
// which the server keeps a record.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "client/engine/requests/child_request.hpp"
#include "client/exactly_once/once_attempts.hpp"
#include "features/exactly_once/once_records.hpp"

namespace valkeyxx::clients {

/// Which record a once_call has. By default, the client chooses one in the slot of the commands.
struct record_choice {
    const features::once_name* name = nullptr;  ///< that the user has chosen
    /// The server takes any keys in one script. The calls for all slots then use the same few records.
    bool is_for_any_slot = false;
};

class once_call final : public substitute, public child_request::parent {
  public:
    /// @param whole     gets the reply; for several commands, the array of replies.
    /// @param commands  in the slot of `whole`, unless its route is not key_route::slot; copied
    /// @param observed  the requests whose attempts the observer is told of
    once_call(engine& e, request& whole, features::once_form how, std::span<const features::once_member> commands,
              std::vector<request*> observed, record_choice record = {});
    ~once_call() override;

    /// If the writes of a group are refused or not confirmed, `into` gets the replies before the request gets the
    /// error.
    void keep_replies_in(std::optional<value>& into) noexcept { replies_ = &into; }

    /// For a group: how many commands it has after the first. Only the first call returns that, and later ones 0.
    std::size_t take_uncounted() noexcept { return std::exchange(is_counted_, true) ? 0 : commands_.size() - 1; }

    // --- for calls that share it, see shared_call, and for groups of a pipeline that are divided ---

    void share_among(sharing_calls& calls) noexcept { attempts_.share_among(calls); }
    /// Later attempts do not run this command, and the observer hears no more of `of`. Changes nothing if it throws.
    void leave_out(std::size_t nth, const request& of);
    /// The request that is sent.
    [[nodiscard]] request& sent() const noexcept { return *sent_; }
    /// For its error: whether the commands have not run, and should each try with a request of their own.
    [[nodiscard]] bool is_worth_splitting(const error& why) const noexcept;
    /// In place of start(), for a command of the request that has got this error. Later calls do not overtake it.
    void start_after(const once_call& refused, const error& why) noexcept;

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
    // True: it is the call of a pattern, and has been sent without a record.
    [[nodiscard]] bool does_without_record(const error& why) noexcept;
    [[nodiscard]] bool is_split_by_cluster(const error& why) noexcept;
    // The error, with what the user can do if it is the refusal of the record.
    [[nodiscard]] error with_remedy(const error& why) const;
    // False: it has failed, since a later write may have run.
    [[nodiscard]] bool keep_order(child_request& again, const error& why) const;
    void start_with_own_record(const error& why) noexcept;
    void prepare_call();
    void enter_order();
    void fail(error why) noexcept;
    void trim_record() noexcept;
    void leave_order() noexcept;
    // Leaves the order, and gives its record back.
    void release() noexcept;
    // The whole request has ended. Its observer learns where its substitute ran.
    void end(const error* why) noexcept;

    engine& engine_;
    request& whole_;
    const key_route route_;  // of the whole request, before it had this substitute
    bool is_counted_ = false;
    std::optional<features::once_records::reservation> reserved_;  // its record or its mark
    once_order::place place_;
    once_attempts attempts_;
    features::once_dialogue& dialogue_ = attempts_.dialogue();
    boost::container::small_vector<command_id, 4> commands_;
    std::vector<request*> observed_;
    child_request call_{engine_, *this};
    std::unique_ptr<child_request> unrecorded_;  // of a pattern, after its record was refused
    child_request* sent_ = &call_;               // the later of these
    std::optional<value>* replies_ = nullptr;
    routing::node_id answered_by_ = routing::no_node;
};

/// Gives the request a once_call as its substitute, in place of any other. Changes nothing if it throws.
once_call& substitute_once(engine& e, request& whole, features::once_form how,
                           std::span<const features::once_member> commands, std::vector<request*> observed,
                           record_choice record = {});
/// The `observed` of a once_call that stands for one request.
[[nodiscard]] std::vector<request*> observed_alone(engine& e, request& r);

/// Replaces the substitute of a write for one slot that has not run by a once_call for that write alone, which the
/// caller starts. The write keeps its substitute if this throws.
[[nodiscard]] once_call& substitute_alone(engine& e, request& write, record_choice record = {});

struct member_failure {
    error why;
    executed ran;
};
/// Reads the reply to one command of a group, and counts an error for the node. nullopt: the reply is its result.
/// @param sent  the request of the group
[[nodiscard]] std::optional<member_failure> failure_of_member(engine& e, const request& sent, std::string_view command,
                                                              reply_view reply) noexcept;

/// For commands that fail independently of each other, and have the policy of this request.
[[nodiscard]] features::once_form form_of_group(const engine& e, const request& r) noexcept;

}  // namespace valkeyxx::clients
