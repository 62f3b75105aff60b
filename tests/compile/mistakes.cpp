// Frequent mistakes. The first error for each line has to contain the words behind it, and what the compiler says has
// to be short; check_mistakes.py compares. Compiled without the headers for Asio, and with them (VALKEYXX_WITH_ASIO).
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this code, and the compiler would warn of that
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/valkeyxx.hpp>

#ifdef VALKEYXX_WITH_ASIO
#    include <valkeyxx/asio/lock.hpp>
#    include <valkeyxx/patterns/asio.hpp>

#    include <boost/asio/bind_executor.hpp>
#endif

using namespace valkeyxx;
using namespace valkeyxx::commands;

struct person {};
void takes_value(std::int64_t value);

void wrong_callbacks(async_client& c, async_session& s, async_subscriber& feed, async_sentinel& sentinels) {
    c.execute(incr("k"), [](std::int64_t) {});                     // says: takes a valkeyxx::result<T>, by value
    c.execute(incr("k"), takes_value);                             // says: takes a valkeyxx::result<T>, by value
    c.execute(incr("k"), [](result<std::string>) {});              // says: takes a valkeyxx::result<T>, by value
    c.execute(incr("k"), [](result<std::int64_t>&) {});            // says: as a const reference
    c.execute(incr("k"), [](result<std::int64_t>) { return 1; });  // says: returns nothing
    c.execute(incr("k"), [](auto&) {});                            // says: valkeyxx::result<T>
    c.try_execute(get("k"), [] {});                                // says: takes a valkeyxx::result<T>, by value
    c.execute(dbsize(), on_all_nodes(), [](int) {});               // says: takes a valkeyxx::result<T>, by value
    c.execute_each(dbsize(), on_all_nodes(), [](int) {});          // says: takes a valkeyxx::result<T>, by value
    c.execute(get("a"), get("b"), [](int, int) {});                // says: takes a valkeyxx::result<T>, by value
    c.try_execute(get("a"), get("b"), [](int, int) {});            // says: std::tuple with a valkeyxx::result<T>
    c.visit(get("k"), [](reply_view) {});                          // says: takes a valkeyxx::result<reply_view>
    c.execute(pipeline{}, [](int) {});                             // says: takes a valkeyxx::pipeline_result
    c.execute(transaction{}, [](const pipeline_result&) {});       // says: takes a valkeyxx::result<T>, by value
    s.execute(incr("k"), [](int) {});                              // says: takes a valkeyxx::result<T>, by value
    s.try_execute(transaction{}, [](int) {});                      // says: takes a valkeyxx::result<T>, by value
    scan(c).next([](const std::string&) {});                       // says: takes a valkeyxx::result<T>, by value
    scan(c).try_next_page([](int) {});                             // says: takes a valkeyxx::result<T>, by value
    feed.next([](const message&) {});                              // says: takes a valkeyxx::result<T>, by value
    feed.ready([] {});                                             // says: takes a valkeyxx::result<T>, by value
    c.command_monitor().next([](int) {});                          // says: takes a valkeyxx::result<T>, by value
    sentinels.find_primary("s", [](const endpoint&) {});           // says: takes a valkeyxx::result<T>, by value
}

void wrong_callbacks(client& c, async_rate_limiter& limiter, async_cache_aside<std::string>& pages) {
    limiter.take("ada", [](rate_decision) {});                           // says: takes a valkeyxx::result<T>, by value
    pages.invalidate("k", [] {});                                        // says: takes a valkeyxx::result<T>, by value
    execute_stream(c, std::vector{incr("k")}, [](std::size_t, int) {});  // says: and a valkeyxx::result<T>
}

#ifdef VALKEYXX_WITH_ASIO
void with_asio(async_client& c, async_lock& lock) {
    const auto bound = boost::asio::bind_executor(c.context(), [](int) {});
    c.execute(incr("k"), bound);    // says with Asio: takes a valkeyxx::result<T>, by value
    lock.try_acquire([](bool) {});  // says with Asio: takes a valkeyxx::result<T>, by value
}
#else
struct token {};
void without_asio(async_client& c, async_rate_limiter& limiter) {
    c.execute(incr("k"), token{});                          // says without Asio: #include <valkeyxx/asio.hpp>
    c.execute(incr("k"), [](std::exception_ptr, long) {});  // says without Asio: #include <valkeyxx/asio.hpp>
    limiter.take("ada", token{});                           // says without Asio: #include <valkeyxx/patterns/asio.hpp>
}
#endif

void no_callback(async_cluster& c, async_session& s) {
    c.execute(get("k"));                  // says: needs a callback
    c.try_execute(get("k"));              // says: needs a callback
    c.execute(pipeline{});                // says: needs a callback
    s.execute(transaction{});             // says: needs a callback
    c.execute(dbsize(), on_all_nodes());  // says: the last argument must be a callback
    c.execute(get("a"), get("b"));        // says: the last argument must be a callback
    c.execute("GET", "k");                // says: takes a command and a callback
}

void no_codec(client& c, std::chrono::seconds time) {
    c.execute(set("k", person{}));                      // says: specialize codec<T>
    c.execute(set("k", std::vector{1}));                // says: specialize codec<T>
    c.execute(set("k", person{}, time));                // says: specialize codec<T>
    c.execute(set("k", person{}, {.keep_ttl = true}));  // says: specialize codec<T>
    c.execute(set("k", time));                          // says: in_milliseconds{t}
    c.execute(hset("k", "f", person{}));                // says: specialize codec<T>
    c.execute(hset("k", person{}));                     // says: fields_of(object)
    c.execute(rpush("k", person{}));                    // says: specialize codec<T>
    c.execute(sadd("k", "m", time));                    // says: specialize codec<T>
    c.execute(zadd("k", 1.5, person{}));                // says: specialize codec<T>
    c.execute(zadd("k", person{}, 1));                  // says: specialize codec<T>
    c.execute("SET", "k", person{});                    // says: specialize codec<T>
}

// `true` would only mean that the call has succeeded.
bool answers(client& c, const rate_limiter& limiter, const pipeline_result& done, pipeline::handle<bool> member) {
    if (c.try_execute(sismember("admins", "eve"))) return true;          // says: also true if the answer is no
    if (!c.try_execute(set("k", "v"))) return true;                      // says: has_value()
    if (c.try_execute(get("k").as<std::optional<bool>>())) return true;  // says: also true if the answer is no
    if (done[member]) return true;                                       // says: also true if the answer is no
    if (limiter.try_take("ada")) return true;                            // says: also true if the answer is no
    if (auto named = limiter.try_take("ada")) return named->allowed;
    if (auto named = c.try_execute(sismember("admins", "eve"))) return *named;
    return c.try_execute(incr("k")) && limiter.try_take("ada").has_value() && limiter.take("ada");
}
// NOLINTEND(misc-use-internal-linkage)
