// One command of a pipeline as a request.
#pragma once

#include <cstddef>
#include <utility>

#include "client/pipeline/batch.hpp"
#include "client/pipeline/group_request.hpp"

namespace valkeyxx::detail {

inline void batch::one_done() noexcept {
    ended(1);
}

inline void batch::ended(std::size_t requests) noexcept {
    if (stage_ == stage::with_blocking) [[unlikely]]
        return_connections_early();
    if (!open_.some_done(requests)) return;
    if (stage_ != stage::last) [[unlikely]]
        return return_connections();
    engine_->order().end_caller();
    clients::timer_queue::remove(*this);
    large_call::unlink();
    owner_->batch_done();
}

class batch::part final : public clients::request {
  public:
    part() : request{true} {}

    /// Called once.
    void belong_to(batch& of, std::size_t index) noexcept {
        of_ = &of;
        index_ = index;
    }
    void prepare() noexcept {
        group_ = nullptr;
        has_result_ = false;
        request::prepare(*of_->engine_);
        order.caller = of_->caller_;
        room.waits = of_->let_in_;
    }
    taken take_replies(const clients::unread_replies& offered) noexcept override { return of_->take_replies(offered); }
    void before_tracking(const clients::connection& on) noexcept override { of_->before_tracking(index_, &on); }

    void on_reply(reply_view reply) noexcept override {
        if (group_ != nullptr) [[unlikely]] {
            group_request{*of_, *group_}.replied(reply);
        } else {
            of_->store(index_, reply);
        }
    }
    void on_error(error why) noexcept override {
        if (group_ != nullptr) {
            group_request{*of_, *group_}.failed(why);
        } else {
            of_->store(index_, std::move(why));
        }
    }
    [[nodiscard]] void* whole_started() noexcept override { return of_->started(); }
    [[nodiscard]] std::string_view grouped(std::size_t nth) const noexcept override {
        return nth < group_->commands.size() ? of_->parts_[group_->commands[nth]].bytes() : std::string_view{};
    }
    /// The first command of a group is sent for all of them.
    void join(features::once_group& group) noexcept { group_ = &group; }
    [[nodiscard]] features::once_group* group() const noexcept { return group_; }
    [[nodiscard]] bool under_way() const noexcept { return where() != place::nowhere; }
    /// Unlike under_way(), this is also right while the engine moves the request, as from a lost connection.
    [[nodiscard]] bool has_result() const noexcept { return has_result_; }
    void note_result() noexcept { has_result_ = true; }

  private:
    batch* of_ = nullptr;
    std::size_t index_ = 0;
    features::once_group* group_ = nullptr;
    bool has_result_ = false;
};

inline void batch::store(std::size_t index, reply_view reply) noexcept {
    parts_[index].fills_buffer() ? store_in_buffer(index, reply) : out_.store(index, reply);
    parts_[index].note_result();
    one_done();
}

}  // namespace valkeyxx::detail
