// Callbacks on the thread of a libuv loop. The client's own thread does the I/O, and wakes the loop for each result.
#include <uv.h>

#include <functional>
#include <iostream>
#include <mutex>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

class uv_inbox {  // NOLINT(misc-use-internal-linkage): meant for a header of yours
  public:
    explicit uv_inbox(uv_loop_t* loop) {
        const auto woken = [](uv_async_t* handle) {
            for (const auto& call : static_cast<uv_inbox*>(handle->data)->take()) call();
        };
        if (const int code = uv_async_init(loop, &wake_, woken)) throw std::runtime_error{uv_strerror(code)};
        wake_.data = this;
    }
    /// Returns a callback for the client, which passes its result to `handler` on the loop's thread.
    auto on_loop(auto handler) {
        return [this, handler](auto result) {
            const std::lock_guard lock{mutex_};
            calls_.emplace_back(
                [handler, kept = std::make_shared<decltype(result)>(std::move(result))] { handler(*kept); });
            uv_async_send(&wake_);
        };
    }
    /// Lets uv_run() return. Call it when the last result has arrived.
    void close() { uv_close(reinterpret_cast<uv_handle_t*>(&wake_), nullptr); }

  private:
    std::vector<std::function<void()>> take() {
        const std::lock_guard lock{mutex_};
        return std::exchange(calls_, {});
    }
    uv_async_t wake_{};
    std::mutex mutex_;
    std::vector<std::function<void()>> calls_;
};

int main(int argc, char** argv) try {
    uv_inbox inbox{uv_default_loop()};
    vk::async_client client{argc > 1 ? argv[1] : ""};
    thread_local int open = 0;  // only the loop's thread counts
    const auto print = inbox.on_loop([&](const vk::result<std::int64_t>& ticket) {
        std::cout << "ticket " << (ticket ? std::to_string(*ticket) : ticket.error().message()) << '\n';
        if (--open == 0) inbox.close();
    });
    for (; open < 3; ++open) client.execute(cmd::incr("tickets"), print);
    uv_run(uv_default_loop(), UV_RUN_DEFAULT);
    return uv_loop_close(uv_default_loop());
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
