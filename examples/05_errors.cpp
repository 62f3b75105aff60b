// Errors, as values and as exceptions, and whether the failed command has run.
//
//   05_errors valkey://127.0.0.1:7000
#include <chrono>
#include <exception>
#include <iostream>
#include <string>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

namespace {

std::string conclusion(const vk::error& e) {
    switch (e.executed()) {
        case vk::executed::no:
            return "it did not run, repeating it is safe";
        case vk::executed::unknown:
            return "it may have run, look before you repeat it";
        case vk::executed::yes:
            return "the server has answered, the error says what happened";
    }
    return {};
}

void show(const vk::error& e) {
    std::cout << e.code().message() << ": " << conclusion(e) << '\n';
}

void as_values(vk::cluster& cluster) {
    cluster.execute(cmd::set("user:5", "barbara"));

    if (auto count = cluster.try_execute(cmd::incr("user:5")); !count) {
        std::cout << count.error().server_code() << " from the server: " << count.error().text() << '\n';
        show(count.error());
    }
    // The client detects different slots before it sends anything.
    if (auto both = cluster.try_execute(cmd::mget("user:5", "user:6")); !both) show(both.error());
}

void as_exceptions(vk::cluster& cluster) {
    cluster.connect();
    try {
        // WAIT blocks for ten seconds, since there are no 99 replicas. The command's deadline comes first.
        cluster.new_session().execute(cmd::wait(99, 10s).within(100ms));
    } catch (const vk::exception& late) {
        if (late.error() == vk::errc::timed_out) show(late.error());
    }
}

void with_timeouts(vk::config settings) {
    settings.command_timeout = 2s;  // for every command; in a URL: ?command_timeout=2s
    vk::cluster cluster{settings};

    const auto name = cluster.try_execute(cmd::get("user:5").within(50ms));  // for this command
    const bool too_slow = !name && name.error() == vk::errc::timed_out;
    if (!name && !too_slow) show(name.error());
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 05_errors URL\n";
        return 2;
    }
    try {
        const vk::config settings = vk::parse_url(argv[1]).value();
        vk::cluster cluster{settings};
        as_values(cluster);
        as_exceptions(cluster);
        with_timeouts(settings);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
