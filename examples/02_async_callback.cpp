// The asynchronous client with callbacks. It has its own thread; main() waits once, for all commands.
//
//   02_async_callback valkey://127.0.0.1:7000
#include <exception>
#include <future>
#include <iostream>
#include <optional>
#include <string>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

constexpr int users = 100;

std::string key_of(int user) {
    return "visitor:" + std::to_string(user);
}

void write_and_read_back(const std::string& url) {
    // Declared before the client, so that they outlive the client's thread.
    std::promise<void> all_done;
    int open = users;  // the counters are only changed by callbacks, which all run on that thread
    int right = 0;

    vk::async_cluster cluster{url};
    for (int user = 0; user < users; ++user) {
        cluster.execute(cmd::set(key_of(user), "here"), [&, user](const vk::result<bool>& written) {
            if (!written) {
                std::cerr << written.error().message() << '\n';
                if (--open == 0) all_done.set_value();
                return;
            }
            // A callback may start the next command.
            cluster.execute(cmd::get(key_of(user)), [&](const vk::result<std::optional<std::string>>& found) {
                if (found && *found == "here") ++right;
                if (--open == 0) all_done.set_value();
            });
        });
    }
    all_done.get_future().wait();
    std::cout << right << " of " << users << " values written and read back\n";
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 02_async_callback URL\n";
        return 2;
    }
    try {
        write_and_read_back(argv[1]);
    } catch (const std::exception& failure) {  // an invalid URL; the callbacks receive later errors
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
