#include "client/connection/watched_connections.hpp"

#include <new>

#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

void watched_connections::end() noexcept {
    by_ = nullptr;
    // A connection that fails here may end others, which then remove themselves.
    for (std::size_t i = 0; i < all_.size(); ++i) {
        if (all_[i] != nullptr) all_[i]->leave_watch();
    }
    all_.clear();
    free_.clear();
}

void watched_connections::read(std::span<const std::uint32_t> found) {
    for (const std::uint32_t one : found) {
        const std::uint32_t place = one & ~io::socket_watch::writable;
        // The connection may have ended since it was found, and another one may have its place. That one finds no data.
        if (place > all_.size() || all_[place - 1] == nullptr) continue;
        if (place != one) {
            all_[place - 1]->watch_writable(false);
            loop_has_work();
        }
        all_[place - 1]->arrived();
    }
}

std::uint32_t watched_connections::add(connection& who, int socket) noexcept {
    try {
        if (free_.empty()) {
            all_.push_back(nullptr);
            free_.reserve(all_.capacity());  // so that remove() need not allocate
            free_.push_back(static_cast<std::uint32_t>(all_.size()));
        }
    } catch (const std::bad_alloc&) {
        return 0;
    }
    const std::uint32_t place = free_.back();
    if (!by_->add(socket, place)) return 0;
    free_.pop_back();
    all_[place - 1] = &who;
    return place;
}

void watched_connections::remove(std::uint32_t place, int socket) noexcept {
    all_[place - 1] = nullptr;
    free_.push_back(place);
    if (by_ != nullptr) by_->remove(socket);
}

}  // namespace valkeyxx::clients
