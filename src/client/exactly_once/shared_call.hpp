// One request and one record for several separate calls. Like a group of a pipeline, it is a once_call with several
// commands. But each of its members has its own deadline, and may be given up by itself. See decision 048. Requires the
// engine's lock.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "client/exactly_once/once_call.hpp"

namespace valkeyxx::clients {

class shared_call;

/// The substitute of a write while it is in gathered_writes, and while it is a member of a shared_call.
class sharing_write final : public substitute {
  public:
    sharing_write(engine& e, request& whole) noexcept : engine_{e}, whole_{whole}, facts_{whole.facts()} {}

    [[nodiscard]] request& whole() const noexcept { return whole_; }
    [[nodiscard]] features::once_member command() const noexcept { return {whole_.bytes(), &facts_}; }

    /// The write gets a request of its own instead.
    /// @param is_for_any_slot  see record_choice
    void start_alone(bool is_for_any_slot) noexcept;
    void fail_unsent(const error& why) noexcept;

    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override;
    [[nodiscard]] bool unnoticed() const noexcept override;
    [[nodiscard]] connection* awaited() const noexcept override;

  private:
    friend class shared_call;

    // These end the write. @param sent  has the attempts that were made for it
    void deliver(const request& sent, reply_view reply) noexcept;
    void fail(const request& sent, const error& why, executed ran) noexcept;
    void leave(const request& sent) noexcept;

    engine& engine_;
    request& whole_;
    const command_facts facts_;  // of the whole request, before it had this substitute
    std::shared_ptr<shared_call> in_;
    std::size_t nth_ = 0;
};

/// Stands for its members as the whole request of the once_call. It never enters the engine itself.
///
/// The members are fixed, since an attempt may find the record of an earlier one. A member that is given up is left out
/// of later attempts. The deadline of this request is the earliest of the remaining members, and the server runs no
/// attempt after it. The once_call goes on until the latest.
class shared_call final : public request, private sharing_calls {
  public:
    /// @param members         at least two, in the order of their calls
    /// @param is_for_any_slot  see record_choice
    static void start(engine& e, std::span<sharing_write* const> members, bool is_for_any_slot) noexcept;

    shared_call(engine& e, std::span<sharing_write* const> members, bool is_for_any_slot);

    void give_up(std::size_t nth, giving_up why) noexcept;
    /// The deadlines of the members have changed.
    void review_deadlines() noexcept;
    [[nodiscard]] const once_call& call() const noexcept { return *call_; }

  private:
    void on_reply(reply_view replies) noexcept override;
    void on_error(error why) noexcept override;

    [[nodiscard]] std::size_t open_calls() const noexcept override { return left_; }
    [[nodiscard]] bool end_failed_calls(reply_view replies) noexcept override;

    // Returns the member, which the caller ends. Requires that it is not the last. Changes nothing if it throws.
    sharing_write& take_out(std::size_t nth);
    void split(const error& why) noexcept;
    // Calls `use` with each element of `members_`. None is left afterwards.
    template <class Use>
    void end_each(Use use) noexcept;
    void count_for_shard(std::size_t members) noexcept;

    std::vector<sharing_write*> members_;  // nullptr: it has left
    std::size_t left_;
    once_call* call_;         // its substitute, which outlives the result
    routing::node_id shard_;  // for which the members count
    std::size_t counted_ = 0;
};

}  // namespace valkeyxx::clients
