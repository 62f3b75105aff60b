// The usual shutdown of a service: on SIGTERM or SIGINT it takes no more work, finishes what it has started, and exits.
//
//   18_shutdown valkey://127.0.0.1:7000 threads      worker threads that share a synchronous client
//   18_shutdown valkey://127.0.0.1:7000 coroutines   coroutines on the program's own io_context
#include <pthread.h>

#include <atomic>
#include <csignal>
#include <exception>
#include <iostream>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace asio = boost::asio;
namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

std::atomic<long> served = 0;

void report(const vk::error& why) {
    std::cerr << why.message() + '\n';
}

void serve_one_request(vk::cluster& cluster) {
    if (const auto count = cluster.try_execute(cmd::incr("served")); !count) return report(count.error());
    ++served;
}

asio::awaitable<void> serve_one_request(vk::async_cluster& cluster) {
    const auto count = co_await cluster.try_execute(cmd::incr("served"), asio::use_awaitable);
    if (!count) co_return report(count.error());
    ++served;
}

void with_threads(const std::string& url) {
    // Block the signals before any thread starts, so that only sigwait receives them.
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGINT);
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);

    vk::cluster cluster{url};  // declared before the workers, so it outlives them
    std::atomic<bool> stopping = false;
    std::vector<std::thread> workers(4);
    for (std::thread& worker : workers) {
        worker = std::thread{[&] {
            while (!stopping) serve_one_request(cluster);
        }};
    }

    int received = 0;
    sigwait(&signals, &received);
    stopping = true;                                    // take no more work
    for (std::thread& worker : workers) worker.join();  // each call ends by its deadline
}

void rethrow(const std::exception_ptr& failure) {
    if (failure) std::rethrow_exception(failure);  // leaves run()
}

void with_coroutines(const std::string& url) {
    asio::io_context loop;  // declared before the client, so it outlives it
    vk::async_cluster cluster{loop, url};

    bool stopping = false;
    asio::signal_set signals{loop, SIGTERM, SIGINT};
    signals.async_wait([&](auto, int) { stopping = true; });  // take no more work

    int workers = 4;
    const auto work = [&]() -> asio::awaitable<void> {
        while (!stopping) co_await serve_one_request(cluster);
        if (--workers == 0) cluster.close();  // the last one closes the client, and run() returns
    };
    for (int i = 0; i < workers; ++i) asio::co_spawn(loop, work, rethrow);
    loop.run();
}

}  // namespace

int main(int argc, char** argv) {
    const std::string_view mode = argc == 3 ? argv[2] : "";
    if (mode != "threads" && mode != "coroutines") {
        std::cerr << "usage: 18_shutdown URL threads|coroutines\n";
        return 2;
    }
    try {
        if (mode == "threads") {
            with_threads(argv[1]);
        } else {
            with_coroutines(argv[1]);
        }
        std::cout << served << " requests served\n";
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
