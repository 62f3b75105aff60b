// An HTTP service on one thread: PUT /NAME stores a note, GET /NAME returns it.
//
//   http_service valkey://127.0.0.1:7000 [PORT]
//
// While a primary is down, requests for its notes wait for up to a second and then get 503. A failover can lose the
// notes of the last moments before.
#include <chrono>
#include <exception>
#include <iostream>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/async_cluster.hpp>
#include <valkeyxx/commands/strings.hpp>

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
namespace vk = valkeyxx;
namespace cmd = vk::commands;
using asio::ip::tcp;
using namespace std::chrono_literals;

namespace {

using request = http::request<http::string_body>;
using response = http::response<http::string_body>;

asio::awaitable<response> answer_to(const request& asked, vk::async_cluster& notes) {
    response answer{http::status::ok, asked.version()};
    answer.keep_alive(asked.keep_alive());
    const std::string key = "note:" + std::string{asked.target()};
    std::optional<vk::error> failure;
    if (asked.method() == http::verb::get) {
        auto found = co_await notes.try_execute(cmd::get(key), asio::use_awaitable);
        if (!found) failure = found.error();
        if (found && !*found) answer.result(http::status::not_found);
        answer.body() = std::move(found).value_or(std::nullopt).value_or("");
    } else if (asked.method() == http::verb::put) {
        const auto stored = co_await notes.try_execute(cmd::set(key, asked.body()), asio::use_awaitable);
        if (!stored) failure = stored.error();
        answer.result(http::status::no_content);
    } else {
        answer.result(http::status::method_not_allowed);
        answer.set(http::field::allow, "GET, PUT");
    }
    if (failure) {
        std::cerr << *failure << '\n';
        answer.result(http::status::service_unavailable);
        answer.set(http::field::retry_after, "1");
    }
    answer.prepare_payload();
    co_return answer;
}

asio::awaitable<void> serve(tcp::socket socket, vk::async_cluster& notes) {
    beast::tcp_stream stream{std::move(socket)};
    beast::flat_buffer buffer;
    try {
        for (bool open = true; open;) {
            request asked;
            stream.expires_after(30s);
            co_await http::async_read(stream, buffer, asked, asio::use_awaitable);
            response answer = co_await answer_to(asked, notes);
            open = answer.keep_alive();
            co_await http::async_write(stream, answer, asio::use_awaitable);
        }
    } catch (const boost::system::system_error&) {  // the caller has left, is silent, or does not speak HTTP
    }
}

asio::awaitable<void> accept(tcp::acceptor& acceptor, vk::async_cluster& notes) {
    asio::steady_timer pause{acceptor.get_executor()};
    for (;;) {
        auto [failure, socket] = co_await acceptor.async_accept(asio::as_tuple(asio::use_awaitable));
        if (failure) {  // usually because too many files are open; connections wait until others are closed
            std::cerr << failure.message() << '\n';
            pause.expires_after(100ms);
            co_await pause.async_wait(asio::use_awaitable);
            continue;
        }
        asio::co_spawn(acceptor.get_executor(), serve(std::move(socket), notes), asio::detached);
    }
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2 && argc != 3) {
        std::cerr << "usage: http_service URL [PORT]\n";
        return 2;
    }
    try {
        vk::config settings = vk::parse_url(argv[1]).value();
        settings.command_timeout = 1s;
        asio::io_context loop{1};
        vk::async_cluster notes{loop, settings};
        const auto found = tcp::resolver{loop}.resolve("127.0.0.1", argc == 3 ? argv[2] : "8080");
        tcp::acceptor acceptor{loop, *found.begin()};
        asio::co_spawn(loop, accept(acceptor, notes),
                       [](const std::exception_ptr& why) { std::rethrow_exception(why); });
        asio::signal_set signals{loop, SIGINT, SIGTERM};
        signals.async_wait([&](auto...) { loop.stop(); });
        std::cout << "http://" << acceptor.local_endpoint() << '\n' << std::flush;
        loop.run();  // until a signal arrives
        loop.restart();
        loop.run_for(500ms);  // for requests that have begun
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
