// Unloads plugin.cpp while one of its name lookups hangs, and then lets the lookup end.
//
//   unloading_host URL PLUGIN
#include <dlfcn.h>

#include <latch>
#include <thread>

namespace {

std::latch unloaded{1};
std::latch thread_ended{1};

struct end_of_thread {
    ~end_of_thread() { thread_ended.count_down(); }
};

}  // namespace

struct addrinfo;

// Replaces that of the system, so no name server is asked.
extern "C" int getaddrinfo(const char* /*host*/, const char* /*service*/, const addrinfo* /*hints*/,
                           addrinfo** /*found*/) {
    thread_local const end_of_thread at_end;
    unloaded.wait();
    return -1;
}

int main(int /*argc*/, char** argv) {
    void* const plugin = dlopen(argv[2], RTLD_NOW);
    if (plugin == nullptr) return 2;
    // The thread-local objects of a living thread would keep the plugin loaded.
    std::thread{reinterpret_cast<bool (*)(const char*, void (*)())>(dlsym(plugin, "use_clients")), argv[1], nullptr}
        .join();
    if (dlclose(plugin) != 0) return 3;
    unloaded.count_down();
    thread_ended.wait();
}
