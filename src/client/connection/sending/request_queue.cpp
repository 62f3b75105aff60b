#include "client/connection/sending/request_queue.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace valkeyxx::clients {

std::size_t request_queue::bytes() const noexcept {
    std::size_t sum = 0;
    for (const request* const r : requests_) {
        if (r != nullptr) sum += r->wire_size();
    }
    return sum;
}

void request_queue::close_gaps() noexcept {
    std::erase(requests_, nullptr);
    for (std::size_t i = 0; i < requests_.size(); ++i) requests_[i]->position = i;
}

void request_queue::add(request& r) {
    if (requests_.size() > 2 * count()) close_gaps();
    requests_.push_back(&r);
    r.position = requests_.size() - 1;
    r.move_to(request::place::queued);
    ++(r.is_from_user() ? backlog_ : questions_);
}

void request_queue::remove(const request& r) noexcept {
    assert(r.position < requests_.size() && requests_[r.position] == &r);
    requests_[r.position] = nullptr;
    --(r.is_from_user() ? backlog_ : questions_);
    while (!requests_.empty() && requests_.back() == nullptr) requests_.pop_back();
    assert(count() <= requests_.size());
}

// A request that returns after a refusal goes before those that were submitted after it, but not before the client's
// own questions. Sorted only here: after the end of a connection, very many return, and those of different slots do so
// in any order.
std::vector<request*> request_queue::take_all() noexcept {
    auto all = std::exchange(requests_, {});
    backlog_ = questions_ = 0;
    std::erase(all, nullptr);
    for (auto from = all.begin(); from != all.end();) {
        const auto to = std::find_if(from, all.end(), [](const request* r) { return !r->is_from_user(); });
        std::stable_sort(from, to, [](const request* a, const request* b) { return a->number() < b->number(); });
        from = to == all.end() ? to : to + 1;
    }
    return all;
}

std::vector<request*> request_queue::take_all_and_reserve() {
    std::vector<request*> room;
    room.reserve(requests_.size());
    auto all = take_all();
    requests_ = std::move(room);
    return all;
}

}  // namespace valkeyxx::clients
