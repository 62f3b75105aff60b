// Our asynchronous client, on a loop that the driver runs, with each way to get a result.
#include <chrono>
#include <coroutine>
#include <exception>
#include <optional>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/commands/connection.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/coroutine.hpp>

#include "async_load.hpp"
#include "own_client.hpp"

namespace valkeyxx::bench {
namespace {

// A coroutine that starts immediately and cannot be awaited.
struct detached {
    // NOLINTBEGIN(readability-convert-member-functions-to-static): the compiler calls them on an object
    struct promise_type {
        detached get_return_object() noexcept { return {}; }
        std::suspend_never initial_suspend() noexcept { return {}; }
        std::suspend_never final_suspend() noexcept { return {}; }
        void return_void() noexcept {}
        [[noreturn]] void unhandled_exception() noexcept { std::terminate(); }
    };
    // NOLINTEND(readability-convert-member-functions-to-static)
};

// Each of the functions with_...() starts a chain of GETs, of which one is in flight at a time.
class async_run {
  public:
    explicit async_run(job& j) : job_{j}, load_{j}, client_{loop_, settings(j)} {}

    void run(void (async_run::*start_chain)()) {
        bool connected = false;
        client_.execute(commands::ping(), [&connected](const result<std::string>& r) {
            if (!r) die_of(r.error());
            connected = true;
        });
        while (!connected) loop_.run_one();

        load_.start();
        while (load_.wants_more()) (this->*start_chain)();
        while (load_.in_flight() != 0) loop_.run_one();
        load_.stop();
    }

    void with_callback() {
        const async_load::request r = load_.next();
        client_.execute(get(r), [this, r](const result<std::optional<std::string>>& value) {
            if (!value) die_of(value.error());
            finished(r, *value);
            if (load_.wants_more()) with_callback();
        });
    }

    // A command with its own time limit takes the general path through the client.
    void with_own_limit() {
        const async_load::request r = load_.next();
        client_.execute(get(r).within(std::chrono::seconds{50}),
                        [this, r](const result<std::optional<std::string>>& value) {
                            if (!value) die_of(value.error());
                            finished(r, *value);
                            if (load_.wants_more()) with_own_limit();
                        });
    }

    // The string is moved out of the client, so its memory cannot be used again.
    void with_taking_callback() {
        const async_load::request r = load_.next();
        client_.execute(get(r), [this, r](result<std::optional<std::string>> value) {
            if (!value) die_of(value.error());
            finished(r, *value);
            if (load_.wants_more()) with_taking_callback();
        });
    }

    void with_visit() {
        const async_load::request r = load_.next();
        client_.visit(get(r), [this, r](const result<reply_view>& reply) {
            if (!reply) die_of(reply.error());
            load_.finished(r, reply->text());
            if (load_.wants_more()) with_visit();
        });
    }

    void with_coroutine() { coroutine(); }

    void with_asio() {
        boost::asio::co_spawn(loop_, asio_coroutine(load_.next()), [](const std::exception_ptr& why) {
            if (why) std::rethrow_exception(why);
        });
    }

  private:
    [[nodiscard]] command<std::optional<std::string>> get(const async_load::request& r) const {
        return commands::get(job_.keys.key(r.key));
    }
    void finished(const async_load::request& r, const std::optional<std::string>& value) {
        if (!value) job_.wrong_reply(r.key);
        load_.finished(r, std::string_view{*value});
    }

    detached coroutine() {
        while (load_.wants_more()) {
            const async_load::request r = load_.next();
            const std::optional<std::string> value = co_await co_execute(client_, get(r));
            finished(r, value);
        }
    }

    // It begins later, in the event loop, so its first command is counted before.
    boost::asio::awaitable<void> asio_coroutine(async_load::request r) {
        for (;; r = load_.next()) {
            const std::optional<std::string> value = co_await client_.execute(get(r), boost::asio::use_awaitable);
            finished(r, value);
            if (!load_.wants_more()) co_return;
        }
    }

    job& job_;
    async_load load_;
    boost::asio::io_context loop_{1};
    async_cluster client_;
};

template <void (async_run::*StartChain)()>
void run(job& j) {
    async_run{j}.run(StartChain);
}

constexpr driver callbacks = run<&async_run::with_callback>;

// NOLINTBEGIN(cert-err58-cpp): a program that runs out of memory while it starts may end
const registration by_callback{"valkeyxx", {"async64", "async1024", "casync64", "casync1024"}, callbacks};
const registration limited{"valkeyxx", {"casync1024_within"}, run<&async_run::with_own_limit>};
const registration by_taking{"valkeyxx+take", {"casync1024"}, run<&async_run::with_taking_callback>};
const registration by_visit{"valkeyxx+visit", {"async1024", "casync1024"}, run<&async_run::with_visit>};
const registration by_coroutine{"valkeyxx+coroutine", {"casync1024"}, run<&async_run::with_coroutine>};
const registration by_asio{"valkeyxx+awaitable", {"casync1024"}, run<&async_run::with_asio>};
const registration undelayed{"valkeyxx+nodelay", {"casync64", "casync1024"}, without_delays<callbacks>};
const registration async_metrics{"valkeyxx+metrics", {"casync64"}, with_metrics<callbacks>};
const registration async_log{"valkeyxx+log", {"casync64"}, with_log<callbacks>};
// NOLINTEND(cert-err58-cpp)

}  // namespace
}  // namespace valkeyxx::bench
