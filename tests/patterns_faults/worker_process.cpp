#include "patterns_faults/worker_process.hpp"

#include <exception>
#include <random>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <csignal>
#include <thread>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/cluster.hpp>

namespace valkeyxx::patterns_faults {

namespace {

// Before any other thread starts, so that all of them block the signal.
void cancel_at_sigterm(cancel_source stop) {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    std::thread{[signals, stop]() mutable {
        int received = 0;
        sigwait(&signals, &received);
        stop.cancel();
    }}.detach();
}

template <class Client>
void run_coroutine(const workload& load, worker& self, const std::string& url) {
    boost::asio::io_context loop;
    Client servers{loop, url};
    boost::asio::co_spawn(loop, load.coroutine(self, servers), [&](const std::exception_ptr& failure) {
        if (failure) std::rethrow_exception(failure);
        servers.close();
    });
    loop.run();
}

}  // namespace

boost::asio::awaitable<void> rest(std::chrono::milliseconds time) {
    boost::asio::steady_timer timer{co_await boost::asio::this_coro::executor, time};
    co_await timer.async_wait(boost::asio::use_awaitable);
}

int random_below(int limit) {
    thread_local std::minstd_rand numbers{std::random_device{}()};
    return std::uniform_int_distribution{0, limit - 1}(numbers);
}

std::shared_ptr<client> servers_address::connect() const {
    if (is_cluster) return std::make_shared<cluster>(url);
    return std::make_shared<client>(url);
}

void run_worker(const workload& load, const servers_address& servers, int number) {
    worker self{number, servers.replicas(), journal{journal_file, number}, {}};
    cancel_at_sigterm(self.stop);
    self.log.record("process_started");
    if (is_synchronous(number)) {
        load.synchronous(self, *servers.connect());
    } else if (servers.is_cluster) {
        run_coroutine<async_cluster>(load, self, servers.url);
    } else {
        run_coroutine<async_client>(load, self, servers.url);
    }
}

}  // namespace valkeyxx::patterns_faults
