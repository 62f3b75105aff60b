#include "chaos/load.hpp"

#include <algorithm>
#include <chrono>

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {

load::load(config settings, const std::vector<face_kind>& kinds, std::uint64_t seed)
    : random_{seed}, settings_{std::move(settings)} {
    settings_.command_timeout = testing::stretched(std::chrono::milliseconds{random_.between(1000, 5000)});
    settings_.connect_timeout = testing::stretched(std::chrono::seconds{1});
    for (const auto kind : kinds) faces_.push_back(new_face(kind));
}

// Closing ends the calls that would never end by themselves.
load::~load() {
    for (const auto& each : users_) each->abandon();
    for (const auto& each : faces_) each->close();
    for (const auto& each : private_faces_) each->close();
    for (const auto& each : users_) each->stop();
}

face& load::private_face(face_kind kind, const std::function<void(config&)>& adjust) {
    return *private_faces_.emplace_back(new_face(kind, adjust));
}

std::unique_ptr<face> load::new_face(face_kind kind, const std::function<void(config&)>& adjust) {
    config own = settings_;
    own.protocol = random_.below(4) == 0 ? 2 : 3;
    if (adjust) adjust(own);
    return make_face(kind, own);
}

void load::check() const {
    for (const auto& each : users_) {
        if (const auto what = each->contradiction(); !what.empty()) throw testing::give_up(what);
    }
}

void load::finish() {
    testing::poll_until(
        "all calls to succeed",
        [this] {
            check();
            return std::all_of(users_.begin(), users_.end(), [](const auto& each) { return each->has_recovered(); });
        },
        std::chrono::seconds{30});
    for (const auto& each : users_) {
        each->stop();
        check();  // at once: the last checks of the other users could each wait until their time limit, too
    }
}

}  // namespace valkeyxx::chaos
