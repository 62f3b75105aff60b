// Calls exit(7) in a function that the library has called, while the client and the pattern have static storage.
// tests/integration/client/static_storage_test.cpp runs it: PROGRAM URL PLACE
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <functional>
#include <future>
#include <latch>
#include <map>
#include <stdexcept>
#include <string>
#include <thread>

#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace {

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

[[noreturn]] void leave() {
    std::exit(7);  // NOLINT(concurrency-mt-unsafe): this is what is tested
}

void wait_for_ever() {
    std::promise<void> never;
    never.get_future().wait();
}

vk::client& client_for(const char* url) {
    static vk::client c{url};
    c.execute(cmd::xadd("jobs", {{"role", "first"}}));
    c.execute(cmd::xadd("jobs", {{"role", "second"}}));
    return c;
}

// The first job ends the program when the second one has begun.
void beside_other_job(const char* url, const std::function<void(vk::client&, const vk::job&)>& other) {
    vk::client& c = client_for(url);
    static vk::group_consumer consumer{c, "jobs", "workers", {.concurrency = 4}};
    std::latch both{2};
    consumer.run([&](const vk::job& one) {
        both.arrive_and_wait();
        if (one.field("role").value() == "first") leave();
        other(c, one);
    });
}

void in_job(const char* url) {
    static vk::group_consumer consumer{client_for(url), "jobs", "workers"};
    consumer.run([](const vk::job& /*one*/) { leave(); });
}

void beside_busy_job(const char* url) {
    beside_other_job(url, [](vk::client& c, const vk::job& one) {
        while (!one.interrupt.cancelled()) c.execute(cmd::incr("work"));
    });
}

void beside_endless_job(const char* url) {
    beside_other_job(url, [](vk::client& /*c*/, const vk::job& /*one*/) { wait_for_ever(); });
}

void in_on_error(const char* url) {
    static vk::group_consumer consumer{
        client_for(url), "jobs", "workers", {.on_error = [](const vk::error& /*why*/) { leave(); }}};
    consumer.run([](const vk::job& /*one*/) { throw std::runtime_error{"it fails"}; });
}

void beside_other_consumer(const char* url) {
    vk::client& c = client_for(url);
    static vk::group_consumer first{c, "jobs", "workers"};
    static vk::group_consumer second{c, "jobs", "others"};
    std::latch begun{1};
    std::thread{[&] {
        second.run([&](const vk::job& /*one*/) {
            begun.count_down();
            wait_for_ever();
        });
    }}.detach();
    begun.wait();
    first.run([](const vk::job& /*one*/) { leave(); });
}

// No job runs, so only the call of run() keeps the consumer's state.
void in_on_error_of_outage(const char* url) {
    vk::config settings = vk::parse_url(url).value();
    settings.seeds.front().port = 1;
    static vk::client c{settings};
    static vk::group_consumer consumer{
        c, "jobs", "workers", {.timeout = 100ms, .on_error = [](const vk::error& /*why*/) { leave(); }}};
    consumer.run([](const vk::job& /*one*/) {});
}

void in_async_job(const char* url) {
    client_for(url);
    static vk::async_client c{url};
    static vk::async_group_consumer consumer{c, "jobs", "workers"};
    consumer.run([](const vk::job& /*one*/) { leave(); }, [](const vk::result<void>& /*end*/) {});
    wait_for_ever();
}

void in_loader(const char* url) {
    static vk::cache_aside<std::string> cache{client_for(url)};
    cache.get("missing", []() -> std::string { leave(); });
}

void in_on_loss(const char* url) {
    vk::client& c = client_for(url);
    static vk::lock held{c, "lock", {.lease = 3s, .renew = true}};
    if (!held.try_acquire()) return;
    held.on_loss([](const vk::error& /*why*/) { leave(); });
    vk::client{url}.execute(cmd::del("lock"));
    wait_for_ever();
}

void in_callback(const char* url) {
    static vk::async_client c{url};
    c.execute(cmd::ping(), [](const auto& /*reply*/) { leave(); });
    wait_for_ever();
}

}  // namespace

int main(int /*argc*/, char** argv) {
    try {
        const std::map<std::string, void (*)(const char*)> places{{"job", in_job},
                                                                  {"beside_busy_job", beside_busy_job},
                                                                  {"beside_endless_job", beside_endless_job},
                                                                  {"beside_other_consumer", beside_other_consumer},
                                                                  {"on_error_of_outage", in_on_error_of_outage},
                                                                  {"on_error", in_on_error},
                                                                  {"async_job", in_async_job},
                                                                  {"loader", in_loader},
                                                                  {"on_loss", in_on_loss},
                                                                  {"callback", in_callback}};
        places.at(argv[2])(argv[1]);
    } catch (const std::exception& e) {
        std::puts(e.what());
    }
    return 1;
}
