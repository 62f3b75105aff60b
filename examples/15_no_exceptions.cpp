// A program that is compiled with -fno-exceptions. It looks at each result.
//
//   15_no_exceptions valkey://127.0.0.1:7000
#include <future>
#include <iostream>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

int failed(const vk::error& why) {
    std::cerr << why.message() << '\n';
    return 1;
}

int greet(vk::cluster& cluster) {
    if (const auto done = cluster.try_execute(cmd::set("user:15", "radia")); !done) return failed(done.error());
    const auto name = cluster.try_execute(cmd::get("user:15"));
    if (!name) return failed(name.error());
    std::cout << "hello, " << name->value_or("nobody") << '\n';
    return 0;
}

int count(vk::cluster& cluster) {
    vk::pipeline batch;
    batch.add(cmd::set("visits:15", "41"));
    const auto visits = batch.add(cmd::incr("visits:15"));
    const auto no_number = batch.add(cmd::incr("user:15"));
    const vk::pipeline_result results = cluster.execute(batch);  // does not throw: each command has its own result
    if (!results[visits]) return failed(results[visits].error());
    std::cout << *results[visits] << " visits\n";
    if (!results[no_number]) std::cout << "refused: " << results[no_number].error().server_code() << '\n';
    return 0;
}

int later(const vk::config& settings) {
    vk::async_cluster cluster{settings};
    std::promise<vk::result<std::optional<std::string>>> reply;
    cluster.execute(cmd::get("user:15"),
                    [&](vk::result<std::optional<std::string>> r) { reply.set_value(std::move(r)); });
    const auto name = reply.get_future().get();
    if (!name) return failed(name.error());
    std::cout << "and later, " << name->value_or("nobody") << '\n';
    return 0;
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 15_no_exceptions URL\n";
        return 2;
    }
    const vk::result<vk::config> settings = vk::parse_url(argv[1]);
    if (!settings) return failed(settings.error());
    vk::cluster cluster{*settings};
    return greet(cluster) != 0 || count(cluster) != 0 || later(*settings) != 0 ? 1 : 0;
}
