// The code of valkeyxx beside that of valkey-py in
// docs/porting.md.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this
// code, and the compiler would warn of that
#include <chrono>
#include <iostream>
#include <optional>
#include <string>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace asio = boost::asio;
namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

namespace to_valkeyxx {

vk::client connect() {
    vk::client client{"valkey://127.0.0.1:6379"};
    return client;
}

void set_and_get(vk::client& client) {
    client.execute(
        cmd::set("user:1", "ada", {.expiry = 10min}));
    const std::optional<std::string> name =
        client.execute(cmd::get("user:1"));
    std::cout << name.value_or("nobody");
}

void pipeline(vk::client& client) {
    const auto [visits, name] = client.execute(
        cmd::incr("visits"), cmd::get("user:1"));
    std::cout << visits << name.value_or("nobody");
}

void transaction(vk::client& client) {
    const auto buy = [](auto& session, auto& transaction) {
        const auto left =
            session.execute(cmd::get("stock"));
        if (left && *left != "0") {
            transaction.add(cmd::decr("stock"));
        }
    };
    vk::optimistic(client, {"stock"}, buy)
        .throw_first_error();
}

void subscribe(vk::client& client) {
    auto feed = client.subscriber();
    feed.subscribe("news");
    for (;;) {
        std::cout << feed.next_message().payload << '\n';
    }
}

void cluster() {
    vk::cluster cluster{
        "valkey://127.0.0.1:7000,127.0.0.1:7001"};
    const auto facts = cluster.execute_each(
        cmd::info("memory"), vk::on_all_nodes());
    for (const auto& [node, memory] : facts) {
        std::cout << node.text() << memory.value();
    }
}

void sentinel() {
    vk::sentinel sentinel{
        "valkey+sentinel://10.0.0.1,10.0.0.2/orders"};
    vk::client primary = sentinel.primary();
    vk::client replica = sentinel.replica();
    primary.execute(cmd::set("order:1", "open"));
    const auto order = replica.execute(cmd::get("order:1"));
    std::cout << order.value_or("not there yet");
}

void errors(vk::client& client) {
    try {
        client.execute(cmd::incr("hits"));
    } catch (const vk::exception& e) {
        std::cerr << e.what() << '\n';
        if (e.error().may_have_run()) {
            std::cerr << "hits may be one more\n";
        }
    }
}

asio::awaitable<void> coroutine() {
    vk::async_client client{
        co_await asio::this_coro::executor,
        "valkey://127.0.0.1:6379"};
    const std::optional<std::string> name =
        co_await client.execute(cmd::get("user:1"),
                                asio::use_awaitable);
    std::cout << name.value_or("nobody");
}

}  // namespace to_valkeyxx
// NOLINTEND(misc-use-internal-linkage)
