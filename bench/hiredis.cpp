// hiredis: one context for each server. For cluster scenarios its user routes by hand, as the library has no cluster.
#include <hiredis/async.h>
#include <hiredis/hiredis.h>
#ifdef VALKEYXX_BENCH_HIREDIS_TLS
#    include <hiredis/hiredis_ssl.h>
#endif

#include <algorithm>
#include <optional>

#include "c_client.hpp"
#include "c_random_times.hpp"
#include "everyday.hpp"
#include "increments.hpp"
#include "large_value.hpp"
#include "service.hpp"
#include "threads.hpp"

namespace valkeyxx::bench {
namespace {

struct hiredis_api {
    using context = redisContext;
    using reply = redisReply;
    using async_context = redisAsyncContext;
    using node_context = redisAsyncContext;
    static constexpr int string_type = REDIS_REPLY_STRING;
    static constexpr int status_type = REDIS_REPLY_STATUS;

    static std::vector<c_context<hiredis_api>> connect(const job& j) {
        std::vector<c_context<hiredis_api>> contexts;
        for (const std::uint16_t port : j.ports()) {
            contexts.emplace_back(redisConnect("127.0.0.1", port));
            if (!contexts.back() || contexts.back()->err) die("hiredis cannot connect");
        }
        return contexts;
    }
    static void disconnect(context* c) { redisFree(c); }
    static void free_reply(reply* r) { freeReplyObject(r); }

    static reply* command(context* c, c_arguments& a) {
        return static_cast<reply*>(redisCommandArgv(c, a.count(), a.bytes(), a.sizes()));
    }
    static bool append(context* c, c_arguments& a) {
        return redisAppendCommandArgv(c, a.count(), a.bytes(), a.sizes()) == REDIS_OK;
    }
    static bool flush(context* c) {
        for (int done = 0; !done;)
            if (redisBufferWrite(c, &done) != REDIS_OK) return false;
        return true;
    }
    static reply* next(context* c) {
        void* r = nullptr;
        return redisGetReply(c, &r) == REDIS_OK ? static_cast<reply*>(r) : nullptr;
    }
    static void end_batch(context*) {}

    static std::vector<async_context*> async_connect(const job& j, auto& loop) {
        std::vector<async_context*> contexts;
        for (const std::uint16_t port : j.ports()) {
            async_context* c = redisAsyncConnect("127.0.0.1", port);
            if (!c || c->err) die("hiredis cannot connect");
            loop.attach(c);
            redisAsyncSetConnectCallback(c, [](const redisAsyncContext*, int status) {
                if (status != REDIS_OK) die("hiredis cannot connect");
            });
            contexts.push_back(c);
        }
        return contexts;
    }
    static bool connected(const std::vector<async_context*>& contexts, auto& /*loop*/) {
        for (const async_context* c : contexts)
            if (!(c->c.flags & REDIS_CONNECTED)) return false;
        return true;
    }
    static void async_disconnect(async_context* c) { redisAsyncFree(c); }
    static bool async_command(async_context* c, redisCallbackFn* on_reply, void* data, auto& a) {
        return redisAsyncCommandArgv(c, on_reply, data, a.count(), a.bytes(), a.sizes()) == REDIS_OK;
    }
    static void handle_read(node_context* c) { redisAsyncHandleRead(c); }
    static void handle_write(node_context* c) { redisAsyncHandleWrite(c); }
};

#define VALKEYXX_BENCH_TEXT_OF(x) #x
#define VALKEYXX_BENCH_VERSION(a, b, c) \
    VALKEYXX_BENCH_TEXT_OF(a) "." VALKEYXX_BENCH_TEXT_OF(b) "." VALKEYXX_BENCH_TEXT_OF(c)
const peer_version version{"hiredis", VALKEYXX_BENCH_VERSION(HIREDIS_MAJOR, HIREDIS_MINOR, HIREDIS_PATCH)};

const registration sync_scenarios{"hiredis", {"get16", "set16", "get1k", "cget16"}, run_c_sync<hiredis_api>};
const registration each_its_own{"hiredis", thread_scenarios, [](job& j) { in_threads(j, run_c_sync<hiredis_api>); }};
const registration pipelines{
    "hiredis", {"pipe100", "pipe1000", "pipe1000_1k", "cpipe1000", "cmget100"}, run_c_pipeline<hiredis_api>};
const registration async_scenarios{"hiredis",
                                   {"async64", "async1024", "casync64", "casync1024", "casync1024_within",
                                    "casync1024_deadlines", "casync1024_cancellable"},
                                   run_c_async<hiredis_api>};

/// Confirmed writes by hand: each node gets its part of a batch and one WAIT, and then all replies are read.
void run_batches_with_wait(job& j, const increments& load, std::size_t size) {
    const auto contexts = hiredis_api::connect(j);
    std::vector<std::vector<std::uint32_t>> keys(contexts.size());
    const auto append = [&](std::size_t at, auto... words) {
        std::array bytes{std::string_view{words}.data()...};
        const std::array sizes{std::string_view{words}.size()...};
        if (redisAppendCommandArgv(contexts[at].get(), sizeof...(words), bytes.data(), sizes.data()) != REDIS_OK)
            die("a command could not be queued");
    };
    const auto next = [&](std::size_t at) {
        c_reply<hiredis_api> r{hiredis_api::next(contexts[at].get())};
        if (!r) die(contexts[at]->errstr);
        return r;
    };
    const auto is_written = [&](const redisReply& r) {
        return j.what.write == small_write::incr ? r.integer > 0 : r.type != REDIS_REPLY_ERROR;
    };
    const auto batch = [&] {
        for (std::size_t i = 0; i < size; ++i) {
            const std::uint32_t key = j.pick();
            const std::size_t at = j.what.cluster ? owner_of(slot_of(load.key(key))) : 0;
            if (j.what.write == small_write::hset) {
                append(at, "HSET", load.key(key), increments::field, j.keys.value(key));
            } else if (j.what.write == small_write::set) {
                append(at, "SET", load.key(key), j.keys.value(key));
            } else {
                append(at, std::string_view{load.is_read(key) ? "GET" : "INCR"}, load.key(key));
            }
            keys[at].push_back(key);
        }
        for (std::size_t at = 0; at < keys.size(); ++at) {
            if (keys[at].empty()) continue;
            append(at, "WAIT", "1", "60000");
            if (!hiredis_api::flush(contexts[at].get())) die("a batch could not be sent");
        }
        for (std::size_t at = 0; at < keys.size(); ++at) {
            if (keys[at].empty()) continue;
            for (const std::uint32_t key : keys[at]) {
                const auto r = next(at);
                const bool right = load.is_read(key) ? c_gets<hiredis_api>::is_right(j, key, *r) : is_written(*r);
                if (!right) j.wrong_reply(key);
            }
            if (next(at)->integer < 1) die("no replica has confirmed a batch");
            keys[at].clear();
        }
    };

    batch();
    j.clock.start();
    while (j.clock.running()) {
        batch();
        j.clock.completed(size);
    }
    j.clock.stop();
}

void run_with_wait(job& j) {
    const increments load{j};
    if (j.what.shape == shape::threads)
        in_threads(j, [&load](job& part) { run_batches_with_wait(part, load, 1); });
    else
        run_batches_with_wait(j, load, j.what.width);
}

const registration confirmed_by_hand{"hiredis+wait", increment_scenarios, run_with_wait};

void run_large(job& j) {
    const large_value value{j};
    const auto contexts = hiredis_api::connect(j);
    std::array words{j.what.writes ? "SET" : "GET", value.key.c_str(), value.bytes.data()};
    const std::array<std::size_t, 3> sizes{3, value.key.size(), value.bytes.size()};
    j.repeat([&] {
        const c_reply<hiredis_api> reply{static_cast<redisReply*>(
            redisCommandArgv(contexts.front().get(), j.what.writes ? 3 : 2, words.data(), sizes.data()))};
        if (!reply || reply->type != (j.what.writes ? REDIS_REPLY_STATUS : REDIS_REPLY_STRING)) j.wrong_reply(0);
        if (!j.what.writes) value.check({reply->str, reply->len});
    });
}

const registration large{"hiredis", large_scenarios, run_large};

void run_many_large(job& j) {
    auto blocks = large_blocks(j);
    std::vector<std::vector<c_context<hiredis_api>>> of_thread(large_readers);
    for (auto& contexts : of_thread) {
        contexts = hiredis_api::connect(j);
        for (const auto& context : contexts) context->reader->maxbuf = 0;  // keeps its memory for the next value
    }
    j.repeat([&] {
        read_by_threads(blocks, [&](std::size_t thread, large_block& block) {
            const c_reply<hiredis_api> reply{static_cast<redisReply*>(
                redisCommand(of_thread[thread][block.value.node].get(), "GET %s", block.value.key.c_str()))};
            if (!reply || reply->type != REDIS_REPLY_STRING || reply->len > block.buffer.size()) j.wrong_reply(0);
            std::copy_n(reply->str, reply->len, block.buffer.data());
            return reply->len;
        });
    });
}

const registration many_large{"hiredis", {"large_many"}, run_many_large};

/// What a program keeps of a reply, since the reply itself is freed.
struct copied_reply {
    void add(const redisReply& r) {
        if (r.type == REDIS_REPLY_ERROR) die(r.str);
        if (r.type == REDIS_REPLY_INTEGER) {
            numbers.push_back(r.integer);
        } else if (r.str != nullptr) {
            texts.emplace_back(r.str, r.len);
        }
    }

    std::vector<std::string> texts;
    std::vector<std::int64_t> numbers;
};

void run_everyday(job& j) {
    const everyday load{j};
    const auto contexts = hiredis_api::connect(j);
    redisContext* const server = contexts.front().get();
    const auto append = [server](everyday::words command) {
        std::array<const char*, 5> bytes{};
        std::array<std::size_t, 5> sizes{};
        std::ranges::transform(command, bytes.begin(), &std::string_view::data);
        std::ranges::transform(command, sizes.begin(), &std::string_view::size);
        if (redisAppendCommandArgv(server, static_cast<int>(command.size()), bytes.data(), sizes.data()) != REDIS_OK)
            die("a command could not be queued");
    };
    const auto next = [server] {
        c_reply<hiredis_api> r{hiredis_api::next(server)};
        if (!r) die(server->errstr);
        return r;
    };
    append({"SCRIPT", "LOAD", load.script_text()});
    const std::string digest = next()->str;
    std::vector<std::uint32_t> keys(j.what.width);
    copied_reply copy;

    j.repeat([&] {
        for (std::uint32_t& key : keys) load.commands(key = j.pick(), digest, append);
        for (const std::uint32_t key : keys) {
            for (std::size_t i = 1; i < load.replies(); ++i) next();
            const auto reply = next();
            copy.texts.clear();
            copy.numbers.clear();
            copy.add(*reply);
            for (const redisReply* const element : std::span{reply->element, reply->elements}) copy.add(*element);
            if (!load.is_reply(key, copy.texts, copy.numbers)) j.wrong_reply(key);
        }
    });
}

const registration everyday_commands{"hiredis+copy", everyday_scenarios, run_everyday};
const registration random_sync{"hiredis+copy", random_sync_scenarios, run_c_random_sync<hiredis_api>};
const registration random_loop{"hiredis+copy", random_loop_scenarios, run_c_random_loop<hiredis_api>};
const registration random_async{"hiredis+copy", random_async_scenarios, run_c_random_async<hiredis_api>};

#ifdef VALKEYXX_BENCH_HIREDIS_TLS

using tls_settings = std::unique_ptr<redisSSLContext, decltype(&redisFreeSSLContext)>;

/// @param authority  a file; nullptr: those of the system
tls_settings trusting(const char* authority) {
    tls_settings made{redisCreateSSLContext(authority, nullptr, nullptr, nullptr, nullptr, nullptr),
                      redisFreeSSLContext};
    if (!made) die("hiredis cannot read the certificates");
    return made;
}

void start_tls(redisContext* c, const tls_settings& how) {
    if (redisInitiateSSLWithContext(c, how.get()) != REDIS_OK) die(c->errstr);
}

struct hiredis_tls_api : hiredis_api {
    static std::vector<c_context<hiredis_tls_api>> connect(const job& j) {
        std::vector<c_context<hiredis_tls_api>> contexts;
        for (auto& c : hiredis_api::connect(j))
            start_tls(contexts.emplace_back(c.release()).get(), trusting(j.servers.authority.c_str()));
        return contexts;
    }
    static std::vector<async_context*> async_connect(const job& j, epoll_loop<hiredis_tls_api>& loop) {
        const auto contexts = hiredis_api::async_connect(j, loop);
        for (async_context* c : contexts) start_tls(&c->c, trusting(j.servers.authority.c_str()));
        // The handshakes are no part of the measurement.
        std::size_t open = contexts.size();
        const auto count = [](async_context*, void*, void* left) { --*static_cast<std::size_t*>(left); };
        for (async_context* c : contexts) redisAsyncCommand(c, count, &open, "PING");
        while (open != 0) loop.turn();
        return contexts;
    }
};

void connect_and_get(job& j, const tls_settings& how) {
    const auto contexts = hiredis_api::connect(j);
    start_tls(contexts[0].get(), how);
    const std::uint32_t key = j.pick();
    c_arguments get{j};
    get.use(key);
    check<hiredis_api>(j, key, c_reply<hiredis_api>{hiredis_api::command(contexts[0].get(), get)}.get());
}

void run_reconnects(job& j) {
    const tls_settings how = trusting(j.servers.authority.c_str());
    j.repeat([&] { connect_and_get(j, how); });
}

void run_new_clients(job& j) {
    j.repeat([&] { connect_and_get(j, trusting(nullptr)); });
}

/// As c_gets, for the scenario `service`.
class service_commands {
  public:
    explicit service_commands(const job& j) : keys_{j.keys} {}

    void use(std::uint32_t key) {
        const bool writes = service::is_written(key);
        bytes_.clear();
        sizes_.clear();
        if (service::is_hash(key)) {
            add({writes ? "HSET" : "HGETALL", hash_.emplace(keys_, key).name()});
            for (std::size_t i = 0; writes && i < service::fields.size(); ++i)
                add({service::fields[i], hash_->value(i)});
        } else {
            add({writes ? "SET" : "GET", keys_.key(key)});
            if (writes) add({keys_.value(key)});
        }
    }
    int count() const { return static_cast<int>(bytes_.size()); }
    const char** bytes() { return bytes_.data(); }
    const std::size_t* sizes() const { return sizes_.data(); }
    std::size_t node_of(const job&, std::uint32_t) const { return owner_of(slot_of({bytes_[1], sizes_[1]})); }

    static bool is_right(const job& j, std::uint32_t key, const redisReply& r) {
        if (service::is_written(key)) return r.type != REDIS_REPLY_ERROR;
        if (!service::is_hash(key)) return c_gets<hiredis_api>::is_right(j, key, r);
        if (r.elements != 2 * service::fields.size()) return false;
        const service::hash hash{j.keys, key};
        const auto text = [&r](std::size_t i) { return std::string_view{r.element[i]->str, r.element[i]->len}; };
        for (std::size_t i = 0; i < r.elements; i += 2)
            if (!hash.holds(text(i), text(i + 1))) return false;
        return true;
    }

  private:
    void add(std::initializer_list<std::string_view> words) {
        for (const std::string_view word : words) {
            bytes_.push_back(word.data());
            sizes_.push_back(word.size());
        }
    }

    const keyspace& keys_;
    std::optional<service::hash> hash_;
    std::vector<const char*> bytes_;
    std::vector<std::size_t> sizes_;
};

const registration sync_tls{"hiredis", {"tls_get16"}, run_c_sync<hiredis_tls_api>};
const registration async_tls{"hiredis", {"tls_async1", "tls_async64"}, run_c_async<hiredis_tls_api>};
const registration tls_reconnects{"hiredis", {"tls_reconnect"}, run_reconnects};
const registration tls_new_clients{"hiredis", {"tls_new_client"}, run_new_clients};
const registration tls_service{"hiredis", {"service"}, run_c_async<hiredis_tls_api, service_commands>};

#endif

}  // namespace
}  // namespace valkeyxx::bench
