// A worker for the stream "mail". At SIGTERM or Ctrl-C, it finishes and acknowledges its jobs, and ends.
#include <csignal>
#include <iostream>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>

namespace vk = valkeyxx;

int main(int argc, char** argv) try {
    static const vk::cancel_source stop;
    for (const int number : {SIGTERM, SIGINT}) (void)std::signal(number, [](int) { stop.cancel(); });
    const vk::cancel_scope until_a_signal{stop};

    vk::cluster cluster{argc > 1 ? argv[1] : ""};
    const auto log = [](const vk::error& why) { std::cerr << why.message() + '\n'; };
    vk::group_consumer consumer{cluster, "mail", "senders", {.concurrency = 4, .on_error = log}};
    consumer.run([](const vk::job& job) {
        std::cout << "sending to " + job.field("to").value() + '\n';  // after an exception, the job is tried again
    });
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
