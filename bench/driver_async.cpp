// Our asynchronous client, on a loop that the driver runs, with each way to get a result.
#include <algorithm>
#include <array>
#include <chrono>
#include <coroutine>
#include <exception>
#include <latch>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/coroutine.hpp>

#include "async_load.hpp"
#include "own_client.hpp"
#include "service.hpp"
#include "threads.hpp"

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
    explicit async_run(job& j) : job_{j}, load_{j}, client_{loop_, settings(j)} {
        warm_up_by(j, [this](const pipeline& gets) {
            std::optional<pipeline_result> replies;
            client_.execute(gets, [&replies](pipeline_result all) { replies = std::move(all); });
            while (!replies) loop_.run_one();
            return *std::move(replies);
        });
    }

    void run(void (async_run::*start_chain)()) {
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

    void with_cache() {
        const async_load::request r = load_.next();
        client_.execute(cached_get(job_, r.key), [this, r](const result<std::optional<std::string>>& value) {
            if (!value) die_of(value.error());
            finished(r, *value);
            if (load_.wants_more()) with_cache();
        });
    }

    void with_coroutine() { coroutine(); }

    void with_asio() { spawn(asio_coroutine(load_.next())); }
    void with_asio_alone() { spawn(idle_coroutine(load_.next())); }
    void with_service() { spawn(service_coroutine(load_.next())); }

  private:
    void spawn(boost::asio::awaitable<void> chain) {
        boost::asio::co_spawn(loop_, std::move(chain), [](const std::exception_ptr& why) {
            if (why) std::rethrow_exception(why);
        });
    }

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
            if (service::is_hash(r.key) && service::is_written(r.key)) {
                co_await client_.execute(write(hash), use_awaitable);
            } else if (service::is_hash(r.key)) {
                const auto all = co_await client_.execute(commands::hgetall(hash.name()), use_awaitable);
                const auto is_right = [&hash](const auto& field) { return hash.holds(field.first, field.second); };
                if (all.size() != service::fields.size() || !std::ranges::all_of(all, is_right))
                    job_.wrong_reply(r.key);
            } else if (service::is_written(r.key)) {
                co_await client_.execute(commands::set(job_.keys.key(r.key), job_.keys.value(r.key)), use_awaitable);
            } else {
                const auto value = co_await client_.execute(get(r), use_awaitable);
                if (value != job_.keys.value(r.key)) job_.wrong_reply(r.key);
            }
            load_.finished(r);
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

// Each thread has an event loop and a client.
void run_cached_loops(job& j) {
    std::latch filled{static_cast<std::ptrdiff_t>(j.what.width)};
    in_threads(j, [&filled](job& part) {
        async_run one{part};
        filled.arrive_and_wait();
        one.run(&async_run::with_cache);
    });
}

constexpr driver callbacks = run<&async_run::with_callback>;

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration by_callback{
    "valkeyxx",
    {"async64", "async1024", "casync64", "casync1024", "replica_async1024", "tls_async1", "tls_async64"},
    callbacks};
const registration limited{"valkeyxx", {"casync1024_within"}, run<&async_run::with_own_limit>};
const registration by_taking{"valkeyxx+take", {"casync1024"}, run<&async_run::with_taking_callback>};
const registration by_visit{"valkeyxx+visit", {"async1024", "casync1024"}, run<&async_run::with_visit>};
const registration by_coroutine{"valkeyxx+coroutine", {"casync1024"}, run<&async_run::with_coroutine>};
const registration by_asio{"valkeyxx+awaitable", {"casync64", "casync1024"}, run<&async_run::with_asio>};
const registration asio_alone{"asio-post", {"casync64", "casync1024"}, run<&async_run::with_asio_alone>};
const registration as_service{"valkeyxx", {"service"}, with_metrics<run<&async_run::with_service>>};
const registration from_cache{"valkeyxx", {"cached_async1", "cached_async64"}, run<&async_run::with_cache>};
const registration from_caches{"valkeyxx+loops", {"cached_threads8_1node"}, run_cached_loops};
const registration async_cache{"valkeyxx+cache", {"casync1024"}, with<unused_cache, callbacks>};
const registration async_once{"valkeyxx+once", {"casync1024"}, with<writes_once, callbacks>};
const registration async_tracing{"valkeyxx+tracing", {"casync1024"}, with_tracing<callbacks>};
const registration async_replicas{"valkeyxx+replicas", {"replica_async1024"}, with_replica_reads<callbacks>};
const registration undelayed{"valkeyxx+nodelay", {"casync64", "casync1024"}, with<no_delays, callbacks>};
const registration async_metrics{"valkeyxx+metrics", {"casync64"}, with_metrics<callbacks>};
const registration async_log{"valkeyxx+log", {"casync64"}, with_log<callbacks>};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
