// What each set-up changes in the configuration.
#include "wide/setup.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include <valkeyxx/metrics.hpp>

namespace valkeyxx::bench::wide {

std::vector<std::string_view> setup::names() {
    std::vector<std::string_view> all{"plain", "metrics", "cache", "replicas", "tls", "cluster"};
    if (!link::has_tls()) std::erase(all, "tls");
    return all;
}

setup::setup(std::string_view name, std::vector<std::uint16_t> ports, const std::string& authority)
    : ports_{std::move(ports)}, is_cluster_{name == "cluster"}, has_replica_{name == "replicas"} {
    if (!std::ranges::contains(names(), name)) die("this program has no set-up " + std::string{name});
    if (ports_.size() != (is_cluster_ ? cluster_nodes : has_replica_ ? 2 : 1)) die("wrong number of ports");
    settings_.seeds = {{.host = "127.0.0.1", .port = ports_[0]}};
    if (name == "metrics") settings_.watcher = std::make_shared<metrics>();
    settings_.cache.enabled = name == "cache";
    if (has_replica_) {
        settings_.reads = read_from::prefer_replica;
        settings_.replicas = {{.host = "127.0.0.1", .port = ports_[1]}};
    }
    if (name == "tls") {
        settings_.tls.enabled = true;
        settings_.tls.ca_file = authority;
    }
    // Valgrind slows the client down, which must not look like a fault.
    settings_.connect_timeout = settings_.command_timeout = settings_.suspect_after = std::chrono::minutes{1};
}

client& setup::sync() {
    return sync_ ? *sync_ : sync_.emplace(settings_);
}

async_client& setup::async() {
    return async_ ? *async_ : async_.emplace(settings_);
}

std::span<link> setup::links(bool reads) {
    if (links_.empty()) {
        for (const std::uint16_t port : ports_) links_.emplace_back(port, settings_.tls.ca_file);
    }
    return has_replica_ ? std::span{links_}.subspan(reads ? 1 : 0, 1) : links_;
}

}  // namespace valkeyxx::bench::wide
