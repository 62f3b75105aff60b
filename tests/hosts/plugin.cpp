// A plugin that uses both kinds of client, and no Asio of its own.
#include <future>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/strings.hpp>

/// Calls `of_host` in a callback. Returns whether both commands have succeeded.
extern "C" [[gnu::visibility("default")]] bool use_clients(const char* url, void (*of_host)()) {
    const auto count = valkeyxx::commands::incr("plugin");
    if (!valkeyxx::client{url}.try_execute(count)) return false;

    std::promise<bool> done;
    valkeyxx::async_client client{url};
    client.execute(count, [&](const valkeyxx::result<std::int64_t>& counted) {
        of_host();
        done.set_value(counted.has_value());
    });
    return done.get_future().get();
}
