// Asynchronous scans: of all keys of a cluster or server, and of all members of a large set, hash or sorted set.
//
//   auto keys = vk::scan(cluster, "user:*");                                       // cluster: an async_cluster
//   while (auto key = co_await keys.next(asio::use_awaitable)) use(*key);          // needs <valkeyxx/asio.hpp>
//
//   keys.next_page([](vk::result<std::optional<std::vector<std::string>>> page) { ... });
#pragma once

#include <atomic>
#include <concepts>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/detail/listener.hpp>
#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/detail/scan_run.hpp>
#include <valkeyxx/scan_options.hpp>

namespace valkeyxx {

namespace detail {

/// Runs a scan for asynchronous callers.
class scan_operation {
  public:
    /// Gets the outcome of a call. True: there are items in the sink. False: the scan has ended.
    using caller = listener_ptr<result<bool>>;

    scan_operation(async_client& c, const key_scan_options& options, scan_sink& into);
    scan_operation(async_client& c, const member_scan_plan& plan, scan_sink& into);
    scan_operation(scan_operation&&) noexcept;
    scan_operation& operator=(scan_operation&&) noexcept;
    ~scan_operation();

    /// Continues the scan until there are items in the sink, and then calls the listener on the event loop's thread.
    /// Keeps `keep` alive until then.
    void fill(caller who, std::shared_ptr<void> keep);
    /// Another call is in progress: the listener gets this error, also on the event loop's thread.
    void refuse(caller who) const;
    [[nodiscard]] std::string cursor() const;
    [[nodiscard]] bool finished() const noexcept;
    [[nodiscard]] std::size_t slots_done() const noexcept;
    [[nodiscard]] std::size_t starts() const noexcept;
    [[nodiscard]] boost::asio::io_context& context() const noexcept;

  private:
    class running;
    class refused_call;
    std::shared_ptr<running> running_;
};

/// The state of a stream, which a call in progress keeps alive.
template <class Item>
struct scan_stream_state {
    template <class Plan>
    scan_stream_state(async_client& c, const Plan& plan) : run{c, plan, page} {}

    scan_page<Item> page{};
    scan_operation run;
    std::atomic<bool> busy{false};
};

/// Stands for the result type of a scan in asio_call.
template <class T>
struct scan_outcome;

}  // namespace detail

/// The results of a scan as an asynchronous stream, one item or one page at a time. Items that exist during the whole
/// scan are returned at least once, even if the topology changes. Items that are added or removed during the scan may
/// or may not be returned. See docs/scans.md.
///
/// Each function takes a callback, which is called with a `result` on a thread that runs the event loop, or an Asio
/// completion token. Only one call may be in progress; another one fails with `invalid_argument`. Any thread may call.
/// After an error or a cancellation, the next call continues the scan, and no items are lost. The client must outlive
/// the scan.
template <class Item>
class async_item_scan {
  public:
    /// The next item; nullopt at the end. The signature of a token is `void(std::exception_ptr, std::optional<Item>)`.
    template <class Handler>
    auto next(Handler&& handler) {
        return start<std::optional<Item>>(std::forward<Handler>(handler), take_item);
    }
    /// The items of one step, or those that next() has left of it; never empty. nullopt at the end.
    template <class Handler>
    auto next_page(Handler&& handler) {
        return start<std::optional<std::vector<Item>>>(std::forward<Handler>(handler), take_page);
    }
    /// The same, but the signature of a token is `void(result<std::optional<Item>>)`.
    template <class Handler>
    auto try_next(Handler&& handler) {
        return start_result<std::optional<Item>>(std::forward<Handler>(handler), take_item);
    }
    template <class Handler>
    auto try_next_page(Handler&& handler) {
        return start_result<std::optional<std::vector<Item>>>(std::forward<Handler>(handler), take_page);
    }

  protected:
    template <class Plan>
    async_item_scan(async_client& c, const Plan& plan)
        : state_{std::make_shared<detail::scan_stream_state<Item>>(c, plan)} {}

    [[nodiscard]] const detail::scan_operation& run() const { return state_->run; }
    [[nodiscard]] const detail::scan_page<Item>& page() const { return state_->page; }

  private:
    using state = detail::scan_stream_state<Item>;
    template <class T, class Token>
    friend struct detail::asio_call;

    static std::optional<Item> take_item(state& s) { return s.page.next(); }
    static std::optional<std::vector<Item>> take_page(state& s) { return s.page.rest(); }

    template <class T, class Handler>
    class call final : public detail::listener<result<bool>> {
      public:
        call(std::shared_ptr<state> of, T (*take)(state&), Handler h)
            : state_{std::move(of)}, take_{take}, handler_{std::move(h)} {}

        [[nodiscard]] Handler& handler() noexcept { return handler_; }
        [[nodiscard]] detail::cancel_ticket* ticket() const noexcept override { return detail::ticket_of(handler_); }
        /// False: another call of the scan is in progress.
        [[nodiscard]] bool begins() noexcept { return begun_ = !state_->busy.exchange(true); }
        void told(result<bool> more) override {
            auto take = [kept = state_, from = take_, begun = begun_, more = std::move(more)](bool cancelled) mutable {
                const auto of = std::move(kept);  // not kept alive by the handler
                result<T> outcome = !more       ? result<T>{more.error()}
                                    : !*more    ? result<T>{T{}}
                                    : cancelled ? result<T>{error{errc::cancelled, "the scan was cancelled"}}
                                                : result<T>{from(*of)};
                if (begun) of->busy = false;
                return outcome;
            };
            auto done = detail::release_call(this);
            if constexpr (requires { done.complete_late(std::move(take)); }) {
                done.complete_late(std::move(take));
            } else {
                done(take(false));
            }
        }
        void discard() noexcept override { detail::discard_call{}(this); }

      private:
        std::shared_ptr<state> state_;
        T (*take_)(state&);
        Handler handler_;
        bool begun_ = false;
    };

    template <class T, class Handler>
    static void begin(const std::shared_ptr<state>& s, Handler&& handler, T (*take)(state&)) {
        auto* const started = detail::new_call<call<T, std::decay_t<Handler>>>(std::forward<Handler>(handler), s, take);
        detail::scan_operation::caller waiting{started};
        if (!started->begins()) return s->run.refuse(std::move(waiting));
        s->run.fill(std::move(waiting), s);
    }

    template <class T, class Handler>
    void call_back(Handler&& handler, T (*take)(state&)) {
        if (state_) {
            begin(state_.pointer(), std::forward<Handler>(handler), take);
        } else {
            std::forward<Handler>(handler)(result<T>{detail::moved_from()});
        }
    }

    template <class T, class Handler>
    auto start(Handler&& handler, T (*take)(state&)) {
        if constexpr (detail::prefers_result<std::decay_t<Handler>, T>) {
            start_result<T>(std::forward<Handler>(handler), take);
        } else {
            return detail::token_call<result<T>, Handler, detail::scan_outcome<T>>::execute(
                *this, state_.pointer(), std::forward<Handler>(handler), take);
        }
    }
    template <class T, class Handler>
    auto start_result(Handler&& handler, T (*take)(state&)) {
        if constexpr (detail::callback<std::decay_t<Handler>, result<T>>) {
            call_back(std::forward<Handler>(handler), take);
        } else {
            return detail::token_call<result<T>, Handler, detail::scan_outcome<result<T>>>::execute(
                *this, state_.pointer(), std::forward<Handler>(handler), take);
        }
    }

    detail::movable_state<std::shared_ptr<state>> state_;
};

/// An asynchronous scan of all keys, created by scan().
class async_key_scan : public async_item_scan<std::string> {
  public:
    async_key_scan(async_client& c, const key_scan_options& options) : async_item_scan{c, options} {}

    /// As in key_scan. None of these functions may be called while a call of the scan is in progress.
    [[nodiscard]] std::string cursor() const { return run().cursor(); }
    [[nodiscard]] bool finished() const { return page().empty() && run().finished(); }
    [[nodiscard]] std::size_t slots_done() const { return run().slots_done(); }
    [[nodiscard]] std::size_t starts() const { return run().starts(); }
};

/// Scans all keys of a cluster or server; as scan(client&, ...).
[[nodiscard]] inline async_key_scan scan(async_client& c, const key_scan_options& options = {}) {
    return async_key_scan{c, options};
}
/// Scans the keys that match a glob pattern. Example: `scan(client, "user:*")`
template <std::convertible_to<std::string_view> Pattern>
[[nodiscard]] async_key_scan scan(async_client& c, const Pattern& match) {
    return async_key_scan{c, {.match = match}};
}

/// An asynchronous scan of the members of a key, created by sscan(), hscan() and zscan().
template <class Item>
class async_member_scan : public async_item_scan<Item> {
  public:
    async_member_scan(async_client& c, const detail::member_scan_plan& plan) : async_item_scan<Item>{c, plan} {}
};

/// Scans the members of a set; there are none if the key does not exist. Errors: WRONGTYPE.
[[nodiscard]] inline async_member_scan<std::string> sscan(async_client& c, std::string_view key,
                                                          member_scan_options options = {}) {
    return {c, {command_id::sscan, key, options}};
}
/// Scans the fields and values of a hash.
[[nodiscard]] inline async_member_scan<std::pair<std::string, std::string>> hscan(async_client& c, std::string_view key,
                                                                                  member_scan_options options = {}) {
    return {c, {command_id::hscan, key, options}};
}
/// Scans the fields of a hash without their values. Servers before Valkey 8.0 send them, and the client drops them.
[[nodiscard]] inline async_member_scan<std::string> hscan_fields(async_client& c, std::string_view key,
                                                                 member_scan_options options = {}) {
    return {c, {command_id::hscan, key, options, true}};
}
/// Scans the members of a sorted set and their scores.
[[nodiscard]] inline async_member_scan<std::pair<std::string, double>> zscan(async_client& c, std::string_view key,
                                                                             member_scan_options options = {}) {
    return {c, {command_id::zscan, key, options}};
}

}  // namespace valkeyxx
