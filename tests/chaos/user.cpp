#include "chaos/user.hpp"

#include <algorithm>
#include <exception>

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {

void user::start() {
    thread_ = std::thread{[this] { work(); }};
}

void user::stop() {
    over_ = true;
    if (thread_.joinable()) thread_.join();
}

std::string user::contradiction() const {
    const clock::rep at = called_at_;
    if (at != 0 && clock::now().time_since_epoch() - clock::duration{at} > for_ever()) return "a call does not end";
    const std::lock_guard lock{mutex_};
    return contradiction_;
}

user::clock::duration user::for_ever() {
    return testing::stretched(std::chrono::seconds{60});
}

void user::rest(clock::duration time, const std::function<bool()>& enough) const {
    const auto end = clock::now() + time;
    while (!over_ && !(enough && enough()) && clock::now() < end) {
        std::this_thread::sleep_for(std::min<clock::duration>(end - clock::now(), std::chrono::milliseconds{20}));
    }
}

void user::work() {
    try {
        while (!over_) good_rounds_ = round() ? good_rounds_ + 1 : 0;
        if (!abandoned_) conclude();
    } catch (const std::exception& e) {
        const std::lock_guard lock{mutex_};
        contradiction_ = e.what();
    }
}

}  // namespace valkeyxx::chaos
