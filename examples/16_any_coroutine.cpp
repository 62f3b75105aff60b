// The asynchronous client with a coroutine type that does not come from Asio.
//
//   16_any_coroutine valkey://127.0.0.1:7000
#include <coroutine>
#include <exception>
#include <future>
#include <iostream>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/async_cluster.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/coroutine.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

// Stands for the coroutine type of your program or its framework.
struct task {
    // NOLINTBEGIN(readability-convert-member-functions-to-static): the compiler calls them on an object
    struct promise_type {
        task get_return_object() { return {end.get_future()}; }
        std::suspend_never initial_suspend() noexcept { return {}; }
        std::suspend_never final_suspend() noexcept { return {}; }
        void return_void() { end.set_value(); }
        void unhandled_exception() { end.set_exception(std::current_exception()); }

        std::promise<void> end;
    };
    // NOLINTEND(readability-convert-member-functions-to-static)

    std::future<void> end;
};

task greet(vk::async_cluster* cluster) {
    co_await vk::co_execute(*cluster, cmd::set("user:5", "barbara"));
    const std::optional<std::string> name = co_await vk::co_execute(*cluster, cmd::get("user:5"));
    std::cout << "hello, " << name.value_or("nobody") << '\n';

    // co_try_execute returns a vk::result instead of throwing.
    const auto count = co_await vk::co_try_execute(*cluster, cmd::incr("user:5"));
    if (!count) std::cout << "not counted: " << count.error().text() << '\n';
}

void measure(vk::async_cluster& cluster, std::promise<void> done) {
    cluster.visit(cmd::get("user:5"), [done = std::move(done)](const vk::result<vk::reply_view>& reply) mutable {
        if (reply) std::cout << reply->text().size() << " bytes\n";  // the text is gone after this callback
        done.set_value();
    });
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 16_any_coroutine URL\n";
        return 2;
    }
    try {
        vk::async_cluster cluster{argv[1]};
        greet(&cluster).end.get();

        std::promise<void> measured;
        auto done = measured.get_future();
        measure(cluster, std::move(measured));
        done.get();
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
