// The asynchronous client with coroutines, on the program's own io_context.
//
//   03_coroutine valkey://127.0.0.1:7000
#include <chrono>
#include <exception>
#include <iostream>
#include <optional>
#include <string>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace asio = boost::asio;
namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

asio::awaitable<void> greet(vk::config settings) {
    vk::async_cluster cluster{co_await asio::this_coro::executor, settings};

    co_await cluster.execute(cmd::set("user:3", "grace"), asio::use_awaitable);
    std::optional<std::string> name = co_await cluster.execute(cmd::get("user:3"), asio::use_awaitable);
    std::cout << "hello, " << name.value_or("nobody") << '\n';

    // try_execute returns a vk::result instead of throwing.
    auto count = co_await cluster.try_execute(cmd::incr("user:3"), asio::use_awaitable);
    if (!count) std::cout << "not counted: " << count.error().text() << '\n';
}

asio::awaitable<void> read_impatiently(vk::config settings) {
    using asio::experimental::awaitable_operators::operator||;
    const auto executor = co_await asio::this_coro::executor;
    vk::async_cluster cluster{executor, settings};
    asio::steady_timer patience{executor, std::chrono::seconds{5}};

    // The operation that completes first cancels the other one, whose result is dropped.
    const auto read = cmd::get("user:3");
    const auto first =
        co_await (cluster.execute(read, asio::use_awaitable) || patience.async_wait(asio::use_awaitable));
    if (first.index() == 1) std::cout << "the server is slow\n";

    // So a pop gets a time of its own instead.
    const auto next_job = cmd::blpop({"jobs:none"}, std::chrono::milliseconds{50});
    const auto job = co_await cluster.execute(next_job, asio::use_awaitable);
    if (!job) std::cout << "there is no job\n";

    co_await cluster.execute(cmd::del({"user:3", "user:4"}), asio::use_awaitable);
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 03_coroutine URL\n";
        return 2;
    }
    try {
        asio::io_context loop{1};
        asio::co_spawn(loop, greet(vk::parse_url(argv[1]).value()), [](const std::exception_ptr& failure) {
            if (failure) std::rethrow_exception(failure);  // leaves run()
        });
        loop.run();
        loop.restart();
        asio::co_spawn(loop, read_impatiently(vk::parse_url(argv[1]).value()), [](const std::exception_ptr& failure) {
            if (failure) std::rethrow_exception(failure);
        });
        loop.run();
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
