// Boost.Redis and valkeyxx side by side, for
// docs/porting.md.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this
// code, and the compiler would warn of that
#include <cstdint>
#include <exception>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace asio = boost::asio;

// Since Boost 1.91.
#if __has_include(<boost/redis/push_parser.hpp>)
#    include <boost/asio/consign.hpp>
#    include <boost/redis/connection.hpp>
#    include <boost/redis/push_parser.hpp>

namespace from_boost_redis {

using namespace boost::redis;

asio::awaitable<std::shared_ptr<connection>> connect() {
    config server;
    server.addr = {"127.0.0.1", "6379"};
    auto c = std::make_shared<connection>(
        co_await asio::this_coro::executor);
    c->async_run(server, asio::consign(asio::detached, c));
    co_return c;
}

asio::awaitable<void> set_and_get(connection& c) {
    request commands;
    commands.push("SET", "user:1", "ada");
    commands.push("GET", "user:1");
    response<ignore_t, std::optional<std::string>> replies;
    co_await c.async_exec(commands, replies);
    const auto& name = std::get<1>(replies).value();
    std::cout << name.value_or("nobody");
}

asio::awaitable<void> pipeline(connection& c) {
    request batch;
    batch.push("INCR", "visits");
    batch.push("INCR", "users");
    response<long long, long long> done;
    co_await c.async_exec(batch, done);
    std::cout << std::get<0>(done).value() << '\n'
              << std::get<1>(done).value() << '\n';
}

asio::awaitable<void> transaction(connection& c) {
    request buy;
    buy.push("MULTI");
    buy.push("DECR", "stock");
    buy.push("INCR", "sold");
    buy.push("EXEC");
    response<ignore_t, ignore_t, ignore_t,
             response<long long, long long>>
        replies;
    co_await c.async_exec(buy, replies);
    const auto& done = std::get<3>(replies).value();
    std::cout << std::get<1>(done).value() << " sold\n";
}

asio::awaitable<void> subscribe(connection& c) {
    generic_flat_response pushes;
    c.set_receive_response(pushes);
    request news;
    news.subscribe({"news"});
    co_await c.async_exec(news);
    for (;;) {
        co_await c.async_receive2();
        for (auto m : push_parser(pushes.value())) {
            std::cout << m.payload << '\n';
        }
        pushes.value().clear();
    }
}

config sentinel() {
    config server;
    server.sentinel.addresses = {{"10.0.0.1", "26379"},
                                 {"10.0.0.2", "26379"}};
    server.sentinel.master_name = "orders";
    return server;
}

asio::awaitable<void> errors(connection& c) {
    request command;
    command.push("INCR", "hits");
    response<long long> reply;
    try {
        co_await c.async_exec(command, reply);
        const auto& count = std::get<0>(reply);
        if (!count) std::cerr << count.error().diagnostic;
    } catch (const boost::system::system_error& e) {
        std::cerr << e.what() << '\n';  // did it run?
    }
}

}  // namespace from_boost_redis
#endif

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace to_valkeyxx {

asio::awaitable<vk::async_client> connect() {
    vk::async_client client{
        co_await asio::this_coro::executor,
        "valkey://127.0.0.1:6379"};
    co_return client;
}

asio::awaitable<void> set_and_get(
    vk::async_client& client) {
    co_await client.execute(cmd::set("user:1", "ada"),
                            asio::use_awaitable);
    const std::optional<std::string> name =
        co_await client.execute(cmd::get("user:1"),
                                asio::use_awaitable);
    std::cout << name.value_or("nobody");
}

asio::awaitable<void> pipeline(vk::async_client& client) {
    vk::pipeline batch;
    const auto visits = batch.add(cmd::incr("visits"));
    const auto users = batch.add(cmd::incr("users"));
    const auto done =
        co_await client.execute(batch, asio::use_awaitable);
    std::cout << done[visits].value() << '\n'
              << done[users].value() << '\n';
}

asio::awaitable<void> transaction(
    vk::async_client& client) {
    vk::transaction buy;
    buy.add(cmd::decr("stock"));
    const auto sold = buy.add(cmd::incr("sold"));
    const auto done =
        co_await client.execute(buy, asio::use_awaitable);
    std::cout << done[sold].value() << " sold\n";
}

asio::awaitable<void> subscribe(vk::async_client& client) {
    auto feed = client.subscriber();
    feed.subscribe("news");
    for (;;) {
        const vk::message m =
            co_await feed.next_message(asio::use_awaitable);
        std::cout << m.payload << '\n';
    }
}

vk::config sentinel() {
    vk::config service;
    service.seeds = {{"10.0.0.1", 26379},
                     {"10.0.0.2", 26379}};
    service.service = "orders";
    return service;
}

asio::awaitable<void> errors(vk::async_client& client) {
    const vk::result<std::int64_t> count =
        co_await client.try_execute(cmd::incr("hits"),
                                    asio::use_awaitable);
    if (!count) {
        std::cerr << count.error().message() << '\n';
        if (count.error().may_have_run()) {
            std::cerr << "hits may be one more\n";
        }
    }
}

asio::awaitable<void> cluster() {
    vk::async_cluster cluster{
        co_await asio::this_coro::executor,
        "valkey://127.0.0.1:7000,127.0.0.1:7001"};
    co_await cluster.execute(cmd::set("user:1", "ada"),
                             asio::use_awaitable);
}

}  // namespace to_valkeyxx
// NOLINTEND(misc-use-internal-linkage)
