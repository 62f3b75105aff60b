// Uses the io_context of a client that has its own thread. Prints what its own copy of Asio sees in a callback.
#include <future>
#include <iostream>
#include <utility>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/commands/strings.hpp>

#include <boost/asio/dispatch.hpp>
#include <boost/asio/io_context.hpp>

int main(int /*argc*/, char** argv) try {
    namespace asio = boost::asio;
    std::promise<void> done;
    valkeyxx::async_client client{argv[1]};
    client.execute(valkeyxx::commands::incr("loop"), [&](const valkeyxx::result<std::int64_t>& /*count*/) {
        asio::dispatch(client.context(), [] { std::cout << "dispatched\n"; });
        std::cout << (asio::detail::thread_context::top_of_thread_call_stack() != nullptr ? "cache\n" : "no cache\n");
        done.set_value();
    });
    done.get_future().get();
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
