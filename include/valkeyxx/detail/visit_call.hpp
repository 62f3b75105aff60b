// An asynchronous call whose handler gets the reply as a view: see async_client::visit(). Internal.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/call_memory.hpp>
#include <valkeyxx/detail/handler_memory.hpp>
#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::detail {

/// Deletes itself after it has called its handler.
template <class R, class Handler>
class visit_call final : public receiver, public in_call_memory {
  public:
    template <class H>
    visit_call(command<R>&& sent, H&& h) : receiver{true}, sent_{std::move(sent)}, handler_{std::forward<H>(h)} {}

    [[nodiscard]] const encoded_command& encoded() const noexcept { return sent_.encoded(); }
    [[nodiscard]] call_storage& storage() noexcept { return storage_; }
    [[nodiscard]] Handler& handler() noexcept { return handler_; }

    // These replies are in a buffer that only the client's lock protects, so the handler gets a copy.
    void deliver(reply_view reply) noexcept override { note_misread(copy_.emplace(decode_safely<value>(reply))); }
    void deliver_text(std::string text) noexcept override {
        note_misread(copy_.emplace(decode_text<value>(std::move(text))));
    }
    void fail(error why) noexcept override { copy_.emplace(std::move(why)); }
    void finish() override {
        result<value> got = *std::move(copy_);
        auto use = detail::release_call(this);
        use(got ? result<reply_view>{got->view()} : result<reply_view>{std::move(got).error()});
    }

    bool complete(reply_view reply, spare_text& /*spare*/) override {
        const resp::node scalar = *reply.node();  // which is in `storage_`, unlike the nodes of an array
        auto use = detail::release_call(this);    // first, so that a command which it starts gets this memory
        use(result<reply_view>{reply_view{reply.bytes(), scalar.span == 1 ? &scalar : reply.node()}});
        return true;
    }

  private:
    command<R> sent_;
    Handler handler_;
    std::optional<result<value>> copy_;
    call_storage storage_;
};

}  // namespace valkeyxx::detail
