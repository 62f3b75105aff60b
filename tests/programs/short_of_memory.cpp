// Each allocation of a scenario fails once alone, and once together with the next two, in a process of its own: every
// call ends in time with a result or an error, every handler is called once, and the client works afterwards.
//
//   short_of_memory SCENARIO URL          some of the allocations, others each time; all: VALKEYXX_ALL_ALLOCATIONS=1
//   short_of_memory SCENARIO URL 123      number 123 alone
//   short_of_memory SCENARIO URL 123 3    numbers 123 to 125
//
// tests/integration/client/short_of_memory_test.cpp runs it.
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <memory>
#include <new>
#include <optional>
#include <random>
#include <semaphore>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace {

using std::chrono::seconds;
using std::chrono::steady_clock;

std::atomic<bool> counts = false;
std::atomic<long> made = 0;       // allocations, while it counts
std::atomic<long> fails_at = -1;  // the first one that fails
std::atomic<long> in_a_row = 1;   // how many fail

[[maybe_unused]] bool fails() noexcept {
    if (!counts.load(std::memory_order_relaxed)) return false;
    const long number = made.fetch_add(1);
    return number >= fails_at && number < fails_at + in_a_row;
}

}  // namespace

// Clang's thread sanitizer brings an operator new that cannot be replaced: none fails then.
#if defined(__has_feature)
#    if __has_feature(thread_sanitizer)
#        define VALKEYXX_NONE_FAILS
#    endif
#endif
#ifndef VALKEYXX_NONE_FAILS
[[gnu::noinline]] void* operator new(std::size_t size) {
    if (fails()) throw std::bad_alloc{};
    if (void* memory = std::malloc(std::max<std::size_t>(size, 1))) return memory;
    throw std::bad_alloc{};
}
[[gnu::noinline]] void operator delete(void* memory) noexcept {
    std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept {
    std::free(memory);
}
#endif

namespace {

namespace asio = boost::asio;
namespace vk = valkeyxx;
using namespace vk::commands;

constexpr seconds deadline{10};  // of each command
constexpr seconds patience{15};  // longer than any call may take

const std::string text(300, 'x');  // longer than what a command has room for by itself

// Some allocations that fail one after the other.
struct failure {
    long first;
    long length;
};

void complain(const failure& of, const char* what) {
    // In one write, since several processes share the output. If it fails, the exit code still tells.
    static_cast<void>(std::fprintf(stderr, "allocation %ld, %ld in a row: %s\n", of.first, of.length, what));
}

void require(bool right, const char* what) {
    if (right) return;
    complain({fails_at, in_a_row}, what);
    std::_Exit(1);
}

// A call may end with an error, but not late.
template <class Call>
void attempt(const char* what, Call call) {
    const auto begun = steady_clock::now();
    try {
        call();
    } catch (const vk::exception& e) {
        require(e.error() != vk::errc::timed_out, what);
    } catch (const std::bad_alloc&) {
        // It has not begun.
    }
    require(steady_clock::now() - begun < patience, what);
}

// Without memory, the command is not added. The others can be executed all the same.
template <class Together, class Command>
void add_if_possible(Together& all, const Command& c) {
    const std::size_t before = all.size();
    try {
        all.add(c);
    } catch (const std::bad_alloc&) {
        require(all.size() == before, "a command was added in part");
    }
}

vk::config settings(std::string_view url) {
    vk::config c = vk::parse_url(url).value();
    c.command_timeout = deadline;
    return c;
}

// --- clients that block ----------------------------------------------------------------------------------------------

void ask(vk::client& c) {
    attempt("SET", [&] { c.execute(set("k", text)); });
    attempt("GET", [&] { c.execute(get("k")); });
    attempt("a pipeline", [&] {
        vk::pipeline batch;
        for (int i = 0; i < 5; ++i) add_if_possible(batch, set("k" + std::to_string(i), text));
        const auto done = c.execute(batch);
        for (std::size_t i = 0; i < done.size(); ++i) {
            require(!done.failed(i) || done.failure(i) != vk::errc::timed_out, "a command of a pipeline");
        }
    });
}

void run_transaction(vk::client& c) {
    attempt("a transaction", [&] {
        vk::transaction t;
        add_if_possible(t, set("k", text));
        add_if_possible(t, get("k"));
        const auto done = c.try_execute(t).value();
        require(done.size() == t.size(), "a transaction with another number of replies");
    });
}

void subscribe(vk::client& c) {
    attempt("a subscription", [&] {
        auto news = c.subscriber();
        news.subscribe("news");
        news.ready(patience).value();
        c.execute(publish("news", text));
        static_cast<void>(news.next(seconds{2}));
    });
}

void scan_keys(vk::client& c) {
    attempt("a scan", [&] {
        for (const auto& key : vk::scan(c)) static_cast<void>(key);
    });
}

// The client asks the server about this command.
void use_unknown_command(vk::client& c) {
    attempt("X.SET", [&] { c.execute(vk::raw("X.SET", "k", text)); });
    attempt("X.SET again", [&] { c.execute(vk::raw("X.SET", "k", text)); });
    attempt("GET after it", [&] { c.execute(get("k")); });
}

void lock_something(vk::client& c) {
    attempt("a lock", [&] {
        vk::lock held{c, "lock:" + std::to_string(::getpid())};
        if (held.try_acquire()) held.extend(seconds{30}).value();
    });
}

template <class Client>
void check(Client& c) {
    const std::string key = "after:" + std::to_string(::getpid());
    const auto written = c.try_execute(set(key, "value"));
    require(written.has_value(), written ? "" : written.error().message().c_str());
    const auto read = c.try_execute(get(key));
    require(read && *read == "value", read ? "another value afterwards" : read.error().message().c_str());
}

template <class Client>
void blocking(const std::string& url, const std::function<void(vk::client&)>& scenario) {
    std::optional<Client> c;
    counts = true;
    attempt("the client", [&] { c.emplace(settings(url)); });
    if (c) scenario(*c);
    if (made <= fails_at) {  // its end may need some
        c.reset();
        counts = false;
        return;
    }
    counts = false;
    if (!c) c.emplace(settings(url));
    check(*c);
}

// --- clients with a cache --------------------------------------------------------------------------------------------

void use_cache(const std::string& url) {
    vk::config caching = settings(url);
    caching.cache.enabled = true;
    vk::client c{caching};
    check(c);
    const auto read = get("cached:" + text).cached(seconds{60});
    counts = true;
    attempt("a cached GET", [&] { c.execute(read); });
    ask(c);
    counts = false;
    const auto hits = c.cache_statistics().hits;
    const auto end = steady_clock::now() + patience;
    while (c.cache_statistics().hits == hits) {
        require(steady_clock::now() < end, "the reply is not cached afterwards");
        c.execute(read);
    }
    check(c);
}

// --- subscriptions on the connection for commands --------------------------------------------------------------------

void expect_own_replies(vk::client& c) {
    for (int i = 0; i < 3; ++i) {
        attempt("GET", [&] { require(c.execute(get("k")) == "value", "GET got the reply to another command"); });
    }
    counts = false;
    check(c);
}

// The server refuses the subscriptions, with an error and the reply to a PING for each. They arrive when the subscriber
// has gone.
void subscribe_in_vain(const std::string& url) {
    vk::client c{settings(url)};
    check(c);
    counts = true;
    attempt("subscriptions", [&] {
        auto news = c.subscriber();
        news.subscribe("news");
        news.psubscribe("news.*");
    });
    expect_own_replies(c);
}

// The server refuses the subscription. So there are two replies: the error, and that to a PING.
void be_refused(const std::string& url) {
    vk::cluster c{settings(url)};
    check(c);
    std::optional<vk::subscriber> feed;
    counts = true;
    attempt("a subscription", [&] {
        feed.emplace(c.subscriber());
        feed->ssubscribe("news");
    });
    expect_own_replies(c);
}

// The confirmations are slow, so the client begins again while some are still to come.
void subscribe_slowly(const std::string& url) {
    struct : vk::observer {
        void disconnected(const vk::endpoint& /*node*/, const vk::error& why) override {
            require(why != vk::errc::protocol_error, "replies were taken for those to later commands");
        }
    } watcher;
    vk::config watched = settings(url);
    watched.watcher = std::shared_ptr<vk::observer>{std::shared_ptr<void>{}, &watcher};
    vk::client c{watched};
    check(c);
    counts = true;
    attempt("subscriptions", [&] {
        auto news = c.subscriber();
        news.subscribe("news");
        news.psubscribe("news.*");
        news.ready(patience).value();
    });
    expect_own_replies(c);
}

// --- clients that share their connections to sentinels ---------------------------------------------------------------

void share_sentinels(const std::string& url) {
    vk::config sharing = settings(url);
    sharing.shared_sentinels = std::make_shared<vk::sentinel_link>(sharing);
    std::optional<vk::client> c;
    counts = true;
    attempt("the client", [&] { c.emplace(sharing); });
    if (c) ask(*c);
    counts = false;
    if (!c) c.emplace(sharing);
    check(*c);
}

// --- clients with callbacks ------------------------------------------------------------------------------------------

// Counts the handlers that were called.
class handlers {
  public:
    // `start` gets a function that is to be the handler.
    template <class Start>
    void call(const char* what, Start start) {
        try {
            start([this](const auto&) { called_.release(); });
        } catch (const std::bad_alloc&) {
            return;  // it has not begun
        }
        require(called_.try_acquire_for(patience), what);
    }
    [[nodiscard]] bool called_again() { return called_.try_acquire(); }

  private:
    std::counting_semaphore<> called_{0};
};

void asynchronous(const std::string& url) {
    handlers all;
    std::optional<vk::async_client> c;
    counts = true;
    attempt("the client", [&] { c.emplace(settings(url)); });
    if (c) {
        all.call("SET", [&](auto done) { c->try_execute(set("k", text), done); });
        all.call("GET", [&](auto done) { c->try_execute(get("k"), done); });
        all.call("a pipeline", [&](auto done) {
            vk::pipeline batch;
            for (int i = 0; i < 5; ++i) batch.add(set("k" + std::to_string(i), text));
            c->execute(std::move(batch), done);
        });
        all.call("a transaction", [&](auto done) {
            vk::transaction t;
            t.add(set("k", text));
            t.add(get("k"));
            c->try_execute(std::move(t), done);
        });
        attempt("a subscription", [&] {
            auto news = c->subscriber();
            news.subscribe("news");
            all.call("ready", [&](auto done) { news.ready(done); });
            all.call("PUBLISH", [&](auto done) { c->try_execute(publish("news", text), done); });
        });
    }
    if (made <= fails_at) c.reset();
    counts = false;
    require(!all.called_again(), "a handler was called twice");
    if (made <= fails_at) return;
    if (!c) c.emplace(settings(url));
    std::optional<std::string> value;
    all.call("SET afterwards", [&](auto done) {
        c->try_execute(set("after", "value"), [done](const auto& r) {
            require(r.has_value(), "SET fails afterwards");
            done(r);
        });
    });
    all.call("GET afterwards", [&](auto done) {
        c->try_execute(get("after"), [done](const auto& r) {
            require(r && *r == "value", "GET fails afterwards");
            done(r);
        });
    });
    c.reset();
    require(!all.called_again(), "a handler was called twice");
}

// --- results for the event loop of another thread --------------------------------------------------------------------

class other_loop {
  public:
    // `start` gets an Asio token. Runs the loop until its handler has been called.
    template <class Start>
    void call(const char* what, Start start) {
        call(what, start, loop_.get_executor());
        call(what, start, asio::any_io_executor{loop_.get_executor()});
    }

  private:
    template <class Start, class Executor>
    void call(const char* what, const Start& start, const Executor& executor) {
        int called = 0;
        int expected = 1;
        try {
            start(asio::bind_executor(executor, [&called](const auto&...) { ++called; }));
        } catch (const std::bad_alloc&) {
            expected = 0;  // it has not begun
        }
        loop_.restart();
        loop_.run_for(patience);  // ends when nobody keeps the loop for a result
        require(called == expected, what);
    }

    asio::io_context loop_;
};

void with_tokens(const std::string& url) {
    other_loop here;
    std::optional<vk::async_client> c;
    counts = true;
    attempt("the client", [&] { c.emplace(settings(url)); });
    if (c) {
        here.call("SET", [&](auto done) { c->try_execute(set("k", text), done); });
        here.call("GET", [&](auto done) { c->execute(get("k"), done); });
        attempt("a subscription", [&] {
            auto news = c->subscriber({.events = false});
            news.subscribe("news");
            here.call("ready", [&](auto done) { news.ready(done); });
        });
    }
    counts = false;
    if (!c) c.emplace(settings(url));
    here.call("SET afterwards", [&](auto done) { c->try_execute(set("k", text), done); });
}

// --- calls that events wake ------------------------------------------------------------------------------------------

// @param to_handler  makes a handler for next_message() from a function
template <class ToHandler>
void wait_for_messages(const std::string& url, ToHandler to_handler) {
    // next_message() drops an event and waits again. A deque of libstdc++ needs memory for its 64th pointer.
    constexpr int calls = 63;
    std::counting_semaphore<> ended{0};
    handlers all;
    vk::async_client c{settings(url)};
    auto news = c.subscriber();
    news.subscribe("first");
    all.call("ready", [&](auto done) { news.ready(done); });
    require(!news.try_next_message(), "a message that nobody has sent");
    for (int i = 0; i < calls; ++i) news.next_message(to_handler(c, [&ended](const auto&...) { ended.release(); }));
    counts = true;
    attempt("another subscription", [&] {
        news.subscribe("second");
        all.call("ready again", [&](auto done) { news.ready(done); });
    });
    counts = false;
    news.close();
    for (int i = 0; i < calls; ++i) require(ended.try_acquire_for(patience), "next_message");
    require(!ended.try_acquire() && !all.called_again(), "a handler was called twice");
}

void events(const std::string& url) {
    wait_for_messages(url, [](vk::async_client&, auto done) { return done; });
}

void events_and_tokens(const std::string& url) {
    wait_for_messages(
        url, [](vk::async_client& c, auto done) { return asio::bind_executor(c.context().get_executor(), done); });
}

// --- clients that ask for their credentials --------------------------------------------------------------------------

void renew_credentials(const std::string& url) {
    std::atomic<int> asked = 0;
    vk::config asking = settings(url);
    asking.credentials = std::make_shared<vk::credential_source>([&](const vk::endpoint&, const auto& answer) {
        ++asked;
        asked.notify_all();
        answer(vk::credentials{.username = "default", .password = "any"});
    });
    handlers all;
    std::optional<vk::client> waiting;
    std::optional<vk::async_client> started;
    counts = true;
    attempt("the clients", [&] {
        waiting.emplace(asking);
        started.emplace(asking);
    });
    for (int i = 0; started && i < 2; ++i) {
        attempt("PING", [&] { waiting->execute(ping()); });
        all.call("PING with a callback", [&](auto done) { started->try_execute(ping(), done); });
        asking.credentials->changed();
    }
    counts = false;
    require(!all.called_again(), "a handler was called twice");
    if (!waiting) waiting.emplace(asking);
    if (!started) started.emplace(asking);
    check(*waiting);
    all.call("PING afterwards", [&](auto done) {
        started->try_execute(ping(), [done](const auto& r) {
            require(r.has_value(), "PING fails afterwards");
            done(r);
        });
    });
    const int before = asked;
    asking.credentials->changed();
    asked.wait(before);  // as long as the process may take
}

const std::map<std::string_view, void (*)(const std::string& url)> scenarios{
    {"commands", [](const std::string& url) { blocking<vk::client>(url, ask); }},
    {"transaction", [](const std::string& url) { blocking<vk::client>(url, run_transaction); }},
    {"subscription", [](const std::string& url) { blocking<vk::client>(url, subscribe); }},
    {"refused_subscription", subscribe_in_vain},
    {"slow_subscription", subscribe_slowly},
    {"scan", [](const std::string& url) { blocking<vk::client>(url, scan_keys); }},
    {"lock", [](const std::string& url) { blocking<vk::client>(url, lock_something); }},
    {"cache", use_cache},
    {"redirect", [](const std::string& url) { blocking<vk::cluster>(url, ask); }},
    {"unknown", [](const std::string& url) { blocking<vk::cluster>(url, use_unknown_command); }},
    {"refused_shard_subscription", be_refused},
    {"shared_sentinels", share_sentinels},
    {"callbacks", asynchronous},
    {"events", events},
    {"events_and_tokens", events_and_tokens},
    {"credentials", renew_credentials},
    {"tokens", with_tokens},
};

// --- one process for each failure ------------------------------------------------------------------------------------

int run(void (*scenario)(const std::string&), const std::string& url, const failure& failing) {
    ::alarm(60);
    fails_at = failing.first;
    in_a_row = failing.length;
    try {
        scenario(url);
        return 0;
    } catch (const std::exception& e) {
        complain(failing, e.what());
        return 1;
    }
}

pid_t begin(void (*scenario)(const std::string&), const std::string& url, const failure& failing) {
    const pid_t child = ::fork();
    if (child == 0) std::_Exit(run(scenario, url, failing));
    return child;
}

// How many there are if none fails.
long count(void (*scenario)(const std::string&), const std::string& url) {
    void* const shared = ::mmap(nullptr, sizeof(long), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) return 0;
    const pid_t child = ::fork();
    if (child == 0) {
        const int failed = run(scenario, url, {1'000'000'000, 1});
        *static_cast<long*>(shared) = made;
        std::_Exit(failed);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    return status == 0 ? *static_cast<long*>(shared) : 0;
}

}  // namespace

int main(int argc, char** argv) {
    const auto found = argc < 3 ? scenarios.end() : scenarios.find(argv[1]);
    if (found == scenarios.end()) return 2;
    const std::string url = argv[2];
    if (argc > 3) return run(found->second, url, {std::stol(argv[3]), argc > 4 ? std::stol(argv[4]) : 1});

    const long total = count(found->second, url);
    if (total == 0) {
        std::cerr << "the scenario fails even with enough memory\n";
        return 1;
    }
    constexpr long some = 100;
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
    const long step = std::getenv("VALKEYXX_ALL_ALLOCATIONS") != nullptr ? 1 : std::max(1L, total / some);
    std::vector<failure> all;
    for (const long length : {1L, 3L}) {
        for (long n = static_cast<long>(std::random_device{}()) % step; n < total; n += step)
            all.push_back({n, length});
    }
    const std::size_t side_by_side = 2 * std::max(2U, std::thread::hardware_concurrency());
    std::map<pid_t, failure> under_way;
    bool good = true;
    for (auto next = all.begin(); next != all.end() || !under_way.empty();) {
        if (next != all.end() && under_way.size() < side_by_side) {
            under_way.emplace(begin(found->second, url, *next), *next);
            ++next;
            continue;
        }
        int status = 0;
        const pid_t over = ::wait(&status);
        const failure which = under_way.extract(over).mapped();
        if (WIFSIGNALED(status)) complain(which, ("ended by signal " + std::to_string(WTERMSIG(status))).c_str());
        good = good && status == 0;
    }
    return good ? 0 : 1;
}
