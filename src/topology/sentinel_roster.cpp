#include "topology/sentinel_roster.hpp"

#include <algorithm>

namespace valkeyxx::topology {

sentinel_roster::sentinel_roster(const std::vector<endpoint>& seeds) {
    for (const endpoint& at : seeds) {
        if (find(at) == seats_.end()) seats_.push_back({.at = at, .seed = true});
    }
}

std::vector<sentinel_roster::seat>::iterator sentinel_roster::find(const endpoint& at) {
    return std::find_if(seats_.begin(), seats_.end(), [&](const seat& s) { return s.at == at; });
}

void sentinel_roster::identify(const endpoint& at, std::string_view id) {
    const auto seat_of = find(at);
    if (seat_of == seats_.end() || id.empty()) return;
    seat_of->id = id;
    // The same sentinel under another address, such as its IP address if the user gave a host name.
    const bool kept = seat_of->seed;
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): `at` may be that of a seat, which moves
    const endpoint self = at;
    bool known_better = false;
    std::erase_if(seats_, [&](const seat& s) {
        if (s.at == self || s.id != id) return false;
        known_better = known_better || (s.seed && !kept);
        return !s.seed;
    });
    if (known_better) std::erase_if(seats_, [&](const seat& s) { return s.at == self; });
}

std::string sentinel_roster::objection(const endpoint& at, std::string_view id,
                                       const std::vector<commands::sentinel_peer>& peers) const {
    const auto found = std::find_if(seats_.begin(), seats_.end(), [&](const seat& s) { return s.at == at; });
    if (found == seats_.end() || found->seed || found->id.empty() || found->id == id) return {};
    if (!id.empty()) return "its ID is not the one under which other sentinels have named it (" + found->id + ")";
    const auto is_known = [&](const commands::sentinel_peer& peer) {
        return std::any_of(seats_.begin(), seats_.end(), [&](const seat& s) {
            return s.at != at && (s.at == peer.address || (!s.id.empty() && s.id == peer.id));
        });
    };
    return std::any_of(peers.begin(), peers.end(), is_known) ? "" : "it tells no ID, and names no known sentinel";
}

std::string sentinel_roster::voter(const endpoint& at) const {
    const auto found = std::find_if(seats_.begin(), seats_.end(), [&](const seat& s) { return s.at == at; });
    return found != seats_.end() && !found->id.empty() ? found->id : at.text();
}

void sentinel_roster::move_to_front(const endpoint& at) {
    const auto found = find(at);
    if (found != seats_.end()) std::rotate(seats_.begin(), found, found + 1);
}

void sentinel_roster::learn(const std::vector<commands::sentinel_peer>& peers) {
    for (const auto& peer : peers) {
        if (const auto there = find(peer.address); there != seats_.end()) {
            there->is_named = true;
            // It has restarted with another ID. Others may still list the old one, as down.
            if (!there->seed && !peer.id.empty() && !peer.flags.s_down) there->id = peer.id;
            continue;
        }
        const auto moved = std::find_if(seats_.begin(), seats_.end(),
                                        [&](const seat& s) { return !peer.id.empty() && s.id == peer.id; });
        if (moved == seats_.end()) {
            if (seats_.size() < most) seats_.push_back({.at = peer.address, .id = peer.id});
        } else if (!moved->seed) {
            moved->at = peer.address;  // it has moved to another address
        }
    }
}

void sentinel_roster::add(const std::vector<commands::sentinel_peer>& peers) {
    for (const auto& peer : peers) {
        const bool is_seed_too = std::any_of(seats_.begin(), seats_.end(),
                                             [&](const seat& s) { return s.seed && !s.id.empty() && s.id == peer.id; });
        if (!is_seed_too && seats_.size() < most && find(peer.address) == seats_.end())
            seats_.push_back({.at = peer.address, .id = peer.id});
    }
}

bool sentinel_roster::is_seed(const endpoint& at) const noexcept {
    return std::any_of(seats_.begin(), seats_.end(), [&](const seat& s) { return s.seed && s.at == at; });
}

bool sentinel_roster::has_ids() const noexcept {
    return std::any_of(seats_.begin(), seats_.end(), [](const seat& s) { return !s.id.empty(); });
}

bool sentinel_roster::has_id(std::string_view id) const noexcept {
    return !id.empty() && std::any_of(seats_.begin(), seats_.end(), [&](const seat& s) { return s.id == id; });
}

void sentinel_roster::keep_seeds() noexcept {
    std::erase_if(seats_, [](const seat& s) { return !s.seed; });
    for (seat& s : seats_) {
        s.id.clear();
        s.is_named = false;
    }
}

void sentinel_roster::forget(const endpoint& at) {
    std::erase_if(seats_, [&](const seat& s) { return !s.seed && s.at == at; });
}

}  // namespace valkeyxx::topology
