// Of all processes that run this, one leads at a time: leader_election URL.
#include <iostream>
#include <thread>

#include <valkeyxx/valkeyxx.hpp>

using namespace std::chrono_literals;

int main(int argc, char** argv) try {
    valkeyxx::cluster cluster{argc == 2 ? argv[1] : ""};
    valkeyxx::lock leader{cluster, "leader", {.lease = 3s, .renew = true, .confirmed_by = 1, .fencing = true}};
    while (leader.acquire(std::chrono::milliseconds::max())) {  // also waits through outages
        std::cout << "leading in term " << leader.fencing_number() << '\n' << std::flush;
        while (leader.held()) std::this_thread::sleep_for(100ms);  // a short step of the leader's work
    }
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
