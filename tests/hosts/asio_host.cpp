// A program with an Asio of its own, which calls plugin.cpp from a handler, and uses Asio in its callback. Neither
// Asio may touch the memory that the other keeps for the thread, since its layout may differ.
//
//   asio_host URL [PLUGIN]     without PLUGIN, that code is linked into the program
#include <dlfcn.h>

#include <stdexcept>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>

namespace {

#ifdef BOOST_ASIO_DISABLE_THREADS
constexpr bool has_cache_per_thread = false;  // the callback sees and changes that of main()
#else
constexpr bool has_cache_per_thread = true;
#endif

/// The bytes of the cache of freed memory that this program's Asio would use now; empty if there is none.
std::string cache() {
    using boost::asio::detail::thread_context, boost::asio::detail::thread_info_base;
    const auto* const found = boost::asio::detail::call_stack<thread_context, thread_info_base>::top();
    return found != nullptr ? std::string{reinterpret_cast<const char*>(found), sizeof(*found)} : "";
}

void in_own_loop(const auto& work) {
    boost::asio::io_context loop;
    const boost::asio::ip::tcp::socket unused{loop, boost::asio::ip::tcp::v4()};
    boost::asio::steady_timer timer{loop, std::chrono::milliseconds{1}};
    timer.async_wait([&](auto) { work(); });
    loop.run();
}

void in_callback() {
    if (has_cache_per_thread && !cache().empty())
        throw std::logic_error{"the program's Asio would use the cache of the library's"};
    in_own_loop([] {});
}

}  // namespace

int main(int argc, char** argv) try {
    void* const plugin = dlopen(argc > 2 ? argv[2] : nullptr, RTLD_NOW);
    if (plugin == nullptr) return 2;
    const auto use = reinterpret_cast<bool (*)(const char*, void (*)())>(dlsym(plugin, "use_clients"));
#ifndef BOOST_ASIO_DISABLE_THREADS
    boost::asio::thread_pool{1}.join();
#endif
    bool worked = false;
    in_own_loop([&] {
        const std::string before = cache();
        worked = use(argv[1], in_callback) && !before.empty() && (!has_cache_per_thread || cache() == before);
    });
    return worked ? 0 : 1;
} catch (const std::exception&) {
    return 3;
}
