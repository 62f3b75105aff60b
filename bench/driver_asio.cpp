// Our asynchronous client in Asio's coroutines.
#include <algorithm>
#include <array>
#include <deque>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/commands/hashes.hpp>

#include "async_run.hpp"
#include "service.hpp"

namespace valkeyxx::bench {
namespace {

// A base class, since they must outlive the event loop.
struct with_signals {
    std::deque<boost::asio::cancellation_signal> signals;
};

class asio_run : private with_signals, public async_run {
  public:
    using async_run::async_run;

    void with_asio() { spawn(asio_coroutine(load_.next())); }
    void with_cancellation() { spawn(asio_coroutine(load_.next()), signals.emplace_back().slot()); }
    void with_asio_alone() { spawn(idle_coroutine(load_.next())); }
    void with_service() { spawn(service_coroutine(load_.next())); }

  private:
    void spawn(boost::asio::awaitable<void> chain, boost::asio::cancellation_slot slot = {}) {
        const auto ended = [](const std::exception_ptr& why) {
            if (why) std::rethrow_exception(why);
        };
        boost::asio::co_spawn(loop_, std::move(chain), boost::asio::bind_cancellation_slot(slot, ended));
    }

    // It begins later, in the event loop, so its first command is counted before.
    boost::asio::awaitable<void> asio_coroutine(async_load::request r) {
        for (;; r = load_.next()) {
            const std::optional<std::string> value = co_await client_.execute(get(r), boost::asio::use_awaitable);
            finished(r, value);
            if (!load_.wants_more()) co_return;
        }
    }

    // What Asio takes for an operation that does nothing.
    boost::asio::awaitable<void> idle_coroutine(async_load::request r) {
        for (;; r = load_.next()) {
            co_await boost::asio::post(loop_, boost::asio::use_awaitable);
            load_.finished(r);
            if (!load_.wants_more()) co_return;
        }
    }

    static command<std::int64_t> write(const service::hash& hash) {
        std::array<std::pair<std::string_view, std::string_view>, service::fields.size()> all;
        for (std::size_t i = 0; i < all.size(); ++i) all[i] = {service::fields[i], hash.value(i)};
        return commands::hset(hash.name(), all);
    }

    boost::asio::awaitable<void> service_coroutine(async_load::request r) {
        using boost::asio::use_awaitable;
        for (;; r = load_.next()) {
            const service::hash hash{job_.keys, r.key};
            const auto limit = time_left(r);
            if (service::is_hash(r.key) && service::is_written(r.key)) {
                co_await client_.execute(write(hash).within(limit), use_awaitable);
            } else if (service::is_hash(r.key)) {
                const auto all = co_await client_.execute(commands::hgetall(hash.name()).within(limit), use_awaitable);
                const auto is_right = [&hash](const auto& field) { return hash.holds(field.first, field.second); };
                if (all.size() != service::fields.size() || !std::ranges::all_of(all, is_right))
                    job_.wrong_reply(r.key);
            } else if (service::is_written(r.key)) {
                co_await client_.execute(commands::set(job_.keys.key(r.key), job_.keys.value(r.key)).within(limit),
                                         use_awaitable);
            } else {
                const auto value = co_await client_.execute(get(r).within(limit), use_awaitable);
                if (value != job_.keys.value(r.key)) job_.wrong_reply(r.key);
            }
            load_.finished(r);
            if (!load_.wants_more()) co_return;
        }
    }
};

template <void (asio_run::*StartChain)()>
void run(job& j) {
    asio_run{j}.run(StartChain);
}

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration by_asio{"valkeyxx+awaitable", {"casync64", "casync1024"}, run<&asio_run::with_asio>};
const registration cancellable{"valkeyxx", {"casync1024_cancellable"}, run<&asio_run::with_cancellation>};
const registration asio_alone{"asio-post", {"casync64", "casync1024"}, run<&asio_run::with_asio_alone>};
const registration as_service{"valkeyxx", {"service"}, with_metrics<run<&asio_run::with_service>>};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
