// Asynchronous calls in progress. Each deletes itself after it has called its handler. Internal.
#pragma once

#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/attributes.hpp>
#include <valkeyxx/detail/call_memory.hpp>
#include <valkeyxx/detail/cancel_ticket.hpp>
#include <valkeyxx/detail/handler_kinds.hpp>
#include <valkeyxx/detail/handler_memory.hpp>
#include <valkeyxx/detail/prefetch.hpp>
#include <valkeyxx/detail/receiver.hpp>
#include <valkeyxx/detail/spare_text.hpp>
#include <valkeyxx/detail/wrong_handler.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/transaction.hpp>

namespace boost::asio {
class io_context;
}

namespace valkeyxx::detail {

/// Starts a call for a handler that is no plain callback; defined in <valkeyxx/asio.hpp>.
template <class Kind, class Token>
struct asio_call;
/// @tparam Parameter  what a callback would take
template <class Parameter, class Handler, class Kind = Parameter>
using token_call = call_or_advice<asio_call<Kind, std::decay_t<Handler>>, Parameter, std::decay_t<Handler>>;

/// Stands for the result type of a call that takes a listener for its result, in asio_call.
template <class T>
struct started_call;

/// The io_context behind an executor; defined in <valkeyxx/asio.hpp>.
template <class Executor>
boost::asio::io_context& context_of(const Executor& executor);

template <class R>
result<R> read_reply(const command<R>& to, reply_view reply) noexcept {
    return decode_safely<R>(reply, detail::hint_for(to));
}
/// The same, but a string may be one that `spare` owns.
template <class R>
[[VALKEYXX_ALWAYS_INLINE]] inline decltype(auto) read_reply(const command<R>& to, reply_view reply,
                                                            spare_text& spare) noexcept {
    if constexpr (is_text<R>) {
        return spare.decode<R>(reply);
    } else {
        return decode_safely<R>(reply, detail::hint_for(to));
    }
}
inline result<pipeline_result> read_reply(const transaction& to, reply_view reply) {
    return read_transaction(to, reply);
}
/// The same for a bulk string whose memory the result may take over.
template <class R>
result<R> read_text(const command<R>& to, std::string text) noexcept {
    return decode_text<R>(std::move(text), detail::hint_for(to));
}
inline result<pipeline_result> read_text(const transaction& to, const std::string& text) {
    return read_transaction(to, text_reply{text});
}

/// Types whose reply_to belongs to this library. With others, decoding may run code of the user.
template <class R>
inline constexpr bool is_known = std::is_arithmetic_v<R> || std::is_void_v<R>;
template <>
inline constexpr bool is_known<std::string> = true;
template <>
inline constexpr bool is_known<value> = true;
template <class T>
inline constexpr bool is_known<std::optional<T>> = is_known<T>;
template <class T>
inline constexpr bool is_known<std::vector<T>> = is_known<T>;
template <class A, class B>
inline constexpr bool is_known<std::pair<A, B>> = is_known<A> && is_known<B>;

template <class Sent>
inline constexpr bool decodes_unlocked = false;
template <class R>
inline constexpr bool decodes_unlocked<command<R>> = is_known<R>;

/// The handler has `frame_hints`.
template <class Handler>
concept knows_frames = requires(const Handler& handler) { handler.awaiting_frames.prefetch(); };

/// A request with a single reply: a command or a transaction.
template <class Sent, class Handler>
class call final : public receiver, public in_call_memory {
  public:
    template <class H>
    call(Sent&& sent, H&& h)
        : receiver{detail::decodes_unlocked<Sent>}, sent_{std::move(sent)}, handler_{std::forward<H>(h)} {}

    [[nodiscard]] const Sent& sent() const noexcept { return sent_; }
    [[nodiscard]] call_storage& storage() noexcept { return storage_; }
    [[nodiscard]] Handler& handler() noexcept { return handler_; }
    [[nodiscard]] cancel_ticket* ticket() const noexcept { return ticket_of(handler_); }

    void deliver(reply_view reply) noexcept override { keep(read_reply(sent_, reply)); }
    void deliver_text(std::string text) noexcept override { keep(read_text(sent_, std::move(text))); }
    void fail(error why) noexcept override { out_.emplace(std::move(why)); }
    void finish() override { detail::finish_call(this, *out_); }
    void prefetch() const noexcept override {
        if constexpr (knows_frames<Handler>) {
            handler_.awaiting_frames.prefetch();
            // The next call of the coroutine gets this memory, and writes the storage and the members before it.
            prefetch_range<-80, call_storage::size>(address_number(&storage_));
        }
    }
    bool complete(reply_view reply, spare_text& spare) override {
        if constexpr (detail::decodes_unlocked<Sent>) {
            if constexpr (knows_frames<Handler>) prefetch_follower(storage_);
            auto&& outcome = read_reply(sent_, reply, spare);
            if (!outcome) [[unlikely]] {
                note_misread(out_.emplace(std::move(outcome)));
                return false;
            }
            auto done = detail::release_call(this);  // first, so that a command which it starts gets this memory
            done(std::move(outcome));
            return true;
        } else {
            return receiver::complete(reply, spare);
        }
    }

  private:
    using outcome_type = decltype(read_reply(std::declval<const Sent&>(), std::declval<reply_view>()));

    void keep(outcome_type&& got) noexcept {
        out_.emplace(std::move(got));
        if constexpr (!std::is_same_v<Sent, transaction>) note_misread(*out_);  // a transaction adds the context itself
    }

    Sent sent_;
    Handler handler_;
    std::optional<outcome_type> out_;
    call_storage storage_;
};

/// One command for several nodes.
template <class R, class Handler>
class each_call final : public part_collector<R, node_result<R>> {
  public:
    template <class H>
    each_call(command<R> c, H&& h)
        : part_collector<R, node_result<R>>{detail::hint_for(c)},
          command_{std::move(c)},
          handler_{std::forward<H>(h)} {}

    [[nodiscard]] const encoded_command& encoded() const noexcept { return command_.encoded(); }
    [[nodiscard]] call_storage& storage() noexcept { return storage_; }
    [[nodiscard]] Handler& handler() noexcept { return handler_; }
    [[nodiscard]] cancel_ticket* ticket() const noexcept { return ticket_of(handler_); }

    void finish() override {
        auto outcome = this->take();
        detail::finish_call(this, outcome);
    }

  private:
    command<R> command_;
    Handler handler_;
    call_storage storage_;
};

template <class Handler>
class pipeline_call final : public receiver {
  public:
    template <class H>
    pipeline_call(pipeline batch, H&& h) : batch_{std::move(batch)}, handler_{std::forward<H>(h)} {}

    [[nodiscard]] const pipeline& commands() const noexcept { return batch_; }
    [[nodiscard]] pipeline_result& into() noexcept { return result_; }
    [[nodiscard]] Handler& handler() noexcept { return handler_; }
    [[nodiscard]] cancel_ticket* ticket() const noexcept { return ticket_of(handler_); }

    void deliver(reply_view) noexcept override {}  // the results are written directly to result_
    void fail(error) noexcept override {}
    void finish() override { detail::finish_call(this, result_); }

  private:
    pipeline batch_;
    pipeline_result result_;
    Handler handler_;
};

template <class Client, class Handler>
void start_transaction(Client& client, transaction t, Handler&& handler) {
    using owned = call<transaction, std::decay_t<Handler>>;
    auto* started = detail::new_call<owned>(std::forward<Handler>(handler), std::move(t));
    client.run(started->sent(), *started, started->storage(), started->ticket());
}

/// How a token receives the result of a transaction: as value or exception, or as `result`.
struct transaction_or_throw;
struct transaction_outcome;

template <class Client, class Handler>
auto try_execute_transaction(Client& client, transaction t, Handler&& handler) {
    if constexpr (callback<std::decay_t<Handler>, result<pipeline_result>>) {
        start_transaction(client, std::move(t), std::forward<Handler>(handler));
    } else {
        return token_call<result<pipeline_result>, Handler, transaction_outcome>::execute(
            client, std::move(t), std::forward<Handler>(handler));
    }
}

template <class Client, class Handler>
auto execute_transaction(Client& client, transaction t, Handler&& handler) {
    if constexpr (takes_result<std::decay_t<Handler>, pipeline_result>) {
        return try_execute_transaction(client, std::move(t), std::forward<Handler>(handler));
    } else {
        return token_call<result<pipeline_result>, Handler, transaction_or_throw>::execute(
            client, std::move(t), std::forward<Handler>(handler));
    }
}

}  // namespace valkeyxx::detail
