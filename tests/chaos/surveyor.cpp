#include "chaos/surveyor.hpp"

#include <set>
#include <stdexcept>

#include "chaos/risks.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::chaos {
namespace {

std::string landmark_of(std::size_t tag) {
    return "landmark" + tag_text(tag);
}

}  // namespace

void place_landmarks(testing::valkey_cluster& nodes) {
    for (std::size_t tag = 0; tag < tag_count; ++tag) {
        nodes.node_serving(key_slot(tag_text(tag))).admin()({"SET", landmark_of(tag), "1"});
    }
    nodes.wait_replicated();
}

command<value> list_landmarks() {
    return raw("KEYS", "landmark*");
}

void check_landmarks(reply_view found) {
    std::multiset<std::string> names;
    for (const reply_view each : found) names.emplace(each.text());
    std::string wrong;
    for (std::size_t tag = 0; tag < tag_count; ++tag) {
        const auto times = names.count(landmark_of(tag));
        if (times != 1) wrong += " " + landmark_of(tag) + " " + std::to_string(times) + " times;";
    }
    if (!wrong.empty()) throw std::runtime_error("KEYS has succeeded and found" + wrong + " each exists once");
}

bool surveyor::round() {
    rest(std::chrono::milliseconds{random_.below(random_.below(4) == 0 ? 4000 : 500)});
    const auto called_at = clock::now();
    const auto found = watched([this] { return way_.run({list_landmarks()}).front(); });
    if (!found) {
        counts_.add("KEYS, " + std::string{to_string(found.error().which())});
        return false;
    }
    if (slots_.covers(called_at)) {
        check_landmarks(*found);
        counts_.add("KEYS, found each key once");
    } else {
        counts_.add("KEYS, not judged since slots moved");
    }
    return true;
}

}  // namespace valkeyxx::chaos
