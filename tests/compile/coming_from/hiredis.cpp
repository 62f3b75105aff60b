// hiredis and valkeyxx side by side, for
// docs/porting.md.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this
// code, and the compiler would warn of that
#include <iostream>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/valkeyxx.hpp>

#if __has_include(<hiredis/hiredis.h>)
#    include <hiredis/hiredis.h>

namespace from_hiredis {

redisContext* connect() {
    redisContext* c = redisConnect("127.0.0.1", 6379);
    if (c == nullptr || c->err != 0) {
        std::cerr << (c ? c->errstr : "no memory");
    }
    return c;
}

void set_and_get(redisContext* c) {
    void* ok = redisCommand(c, "SET user:1 %s", "ada");
    freeReplyObject(ok);
    auto* r = (redisReply*)redisCommand(c, "GET user:1");
    if (r && r->type == REDIS_REPLY_STRING) {
        std::cout << std::string_view{r->str, r->len};
    }
    freeReplyObject(r);
}

void pipeline(redisContext* c) {
    redisAppendCommand(c, "INCR visits");
    redisAppendCommand(c, "INCR users");
    for (int i = 0; i < 2; ++i) {
        void* r = nullptr;
        if (redisGetReply(c, &r) != REDIS_OK) break;
        std::cout << ((redisReply*)r)->integer << '\n';
        freeReplyObject(r);
    }
}

void transaction(redisContext* c) {
    freeReplyObject(redisCommand(c, "MULTI"));
    freeReplyObject(redisCommand(c, "DECR stock"));
    freeReplyObject(redisCommand(c, "INCR sold"));
    auto* r = (redisReply*)redisCommand(c, "EXEC");
    if (r && r->type == REDIS_REPLY_ARRAY) {
        std::cout << r->element[1]->integer << " sold\n";
    }
    freeReplyObject(r);
}

void subscribe(redisContext* c) {
    freeReplyObject(redisCommand(c, "SUBSCRIBE news"));
    void* r = nullptr;
    while (redisGetReply(c, &r) == REDIS_OK) {
        const auto* message = (redisReply*)r;
        std::cout << message->element[2]->str << '\n';
        freeReplyObject(r);
    }
}

redisContext* sentinel() {
    // Ask again, or another sentinel, after each failure.
    redisContext* s = redisConnect("10.0.0.1", 26379);
    auto* r = (redisReply*)redisCommand(
        s, "SENTINEL GET-MASTER-ADDR-BY-NAME orders");
    redisContext* c = nullptr;
    if (r && r->type == REDIS_REPLY_ARRAY) {
        c = redisConnect(r->element[0]->str,
                         std::stoi(r->element[1]->str));
    }
    freeReplyObject(r);
    redisFree(s);
    return c;
}

void errors(redisContext* c) {
    auto* r = (redisReply*)redisCommand(c, "INCR hits");
    if (r == nullptr) {
        std::cerr << c->errstr << '\n';  // did it run?
        redisReconnect(c);
    } else if (r->type == REDIS_REPLY_ERROR) {
        std::cerr << r->str << '\n';
    }
    freeReplyObject(r);
}

}  // namespace from_hiredis
#endif

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace to_valkeyxx {

vk::client connect() {
    vk::client client{"valkey://127.0.0.1:6379"};
    client.connect();  // or the first command connects
    return client;
}

void set_and_get(vk::client& client) {
    client.execute(cmd::set("user:1", "ada"));
    const std::optional<std::string> name =
        client.execute(cmd::get("user:1"));
    if (name) std::cout << *name;
}

void pipeline(vk::client& client) {
    vk::pipeline batch;
    const auto visits = batch.add(cmd::incr("visits"));
    const auto users = batch.add(cmd::incr("users"));
    const auto done = client.execute(batch);
    std::cout << done[visits].value() << '\n'
              << done[users].value() << '\n';
}

void transaction(vk::client& client) {
    vk::transaction buy;
    buy.add(cmd::decr("stock"));
    const auto sold = buy.add(cmd::incr("sold"));
    const auto done = client.execute(buy);
    std::cout << done[sold].value() << " sold\n";
}

void subscribe(vk::client& client) {
    auto feed = client.subscriber();
    feed.subscribe("news");
    for (;;) {
        std::cout << feed.next_message().payload << '\n';
    }
}

vk::client sentinel() {
    // Follows the primary over any number of failovers.
    vk::client client{
        "valkey+sentinel://10.0.0.1,10.0.0.2/orders"};
    return client;
}

void errors(vk::client& client) {
    const auto count =
        client.try_execute(cmd::incr("hits"));
    if (!count) {  // the client reconnects by itself
        std::cerr << count.error().message() << '\n';
        if (count.error().may_have_run()) {
            std::cerr << "hits may be one more\n";
        }
    }
}

}  // namespace to_valkeyxx
// NOLINTEND(misc-use-internal-linkage)
