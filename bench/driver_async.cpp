// Our asynchronous client with each way to get a result that needs no completion token.
#include <chrono>
#include <latch>
#include <optional>
#include <string>

#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/coroutine.hpp>

#include "async_run.hpp"
#include "detached.hpp"
#include "own_client.hpp"
#include "threads.hpp"

namespace valkeyxx::bench {
namespace {

class callback_run : public async_run {
  public:
    using async_run::async_run;

    void with_callback() {
        const async_load::request r = load_.next();
        client_.execute(get(r), [this, r](const result<std::optional<std::string>>& value) {
            if (!value) die_of(value.error());
            finished(r, *value);
            if (load_.wants_more()) with_callback();
        });
    }

    template <bool Varies>
    void with_own_limit() {
        const async_load::request r = load_.next();
        client_.execute(get(r).within(Varies ? time_left(r) : std::chrono::seconds{50}),
                        [this, r](const result<std::optional<std::string>>& value) {
                            if (!value) die_of(value.error());
                            finished(r, *value);
                            if (load_.wants_more()) with_own_limit<Varies>();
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

  private:
    detached coroutine() {
        while (load_.wants_more()) {
            const async_load::request r = load_.next();
            const std::optional<std::string> value = co_await co_execute(client_, get(r));
            finished(r, value);
        }
    }
};

template <void (callback_run::*StartChain)()>
void run(job& j) {
    callback_run{j}.run(StartChain);
}

// Each thread has an event loop and a client.
void run_cached_loops(job& j) {
    std::latch filled{static_cast<std::ptrdiff_t>(j.what.width)};
    in_threads(j, [&filled](job& part) {
        callback_run one{part};
        filled.arrive_and_wait();
        one.run(&callback_run::with_cache);
    });
}

constexpr driver callbacks = run<&callback_run::with_callback>;

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration by_callback{
    "valkeyxx",
    {"async64", "async1024", "casync64", "casync1024", "replica_async1024", "tls_async1", "tls_async64"},
    callbacks};
const registration limited{"valkeyxx", {"casync1024_within"}, run<&callback_run::with_own_limit<false>>};
const registration varied{"valkeyxx", {"casync1024_deadlines"}, run<&callback_run::with_own_limit<true>>};
const registration by_taking{"valkeyxx+take", {"casync1024"}, run<&callback_run::with_taking_callback>};
const registration by_visit{"valkeyxx+visit", {"async1024", "casync1024"}, run<&callback_run::with_visit>};
const registration by_coroutine{"valkeyxx+coroutine", {"casync1024"}, run<&callback_run::with_coroutine>};
const registration from_cache{"valkeyxx", {"cached_async1", "cached_async64"}, run<&callback_run::with_cache>};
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
