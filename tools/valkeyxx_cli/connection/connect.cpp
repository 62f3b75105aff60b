#include "valkeyxx_cli/connection/connect.hpp"

namespace valkeyxx::cli {

any_client::any_client(config settings, std::optional<time_limit> limit)
    : settings_{std::move(settings)}, limit_{limit} {
    const auto& seeds = settings_.seeds;
    const bool socket = !seeds.empty() && seeds.front().is_unix_socket();  // never a cluster
    if (settings_.service.empty() && !socket && settings_.replicas.empty()) {
        config watched = settings_;
        if (watched.watcher) watched.watcher = events_ = std::make_shared<held_events>(watched.watcher);
        nodes_.emplace(std::move(watched));
    } else {
        server_.emplace(settings_);
    }
}

// Keys of several slots are refused before the client has contacted a server.
bool any_client::is_one_server(const error& failure) {
    if (settings_.cluster) return false;
    if (failure == errc::not_a_cluster) return true;
    if (failure != errc::cross_slot || !nodes_->topology()->shards().empty()) return false;
    try {
        nodes_->connect();
        return false;
    } catch (const exception& other) {
        return other.error() == errc::not_a_cluster;
    }
}

void any_client::use_one_server() {
    if (events_) events_->drop();
    nodes_.reset();
    if (limit_) settings_.command_timeout = limit_->left();
    server_.emplace(settings_);
}

any_client connected(const config& settings) {
    any_client all{settings};
    all.with([](client& nodes) { nodes.connect(); });
    return all;
}

}  // namespace valkeyxx::cli
