// Servers that have no memory left, because their limit is one byte.
#pragma once

#include <map>
#include <stdexcept>
#include <string>

#include "testing/deployment/proxied_node.hpp"

namespace valkeyxx::testing {

class full_memory {
  public:
    void fill(const proxied_node& node) {
        const auto current = [&node](const char* name) {
            return node.server->insist({"CONFIG", "GET", name}).items.at(1).text;
        };
        before_.try_emplace(node.server, settings{current("maxmemory"), current("maxmemory-policy")});
        node.server->insist({"CONFIG", "SET", "maxmemory-policy", "noeviction"});
        node.server->insist({"CONFIG", "SET", "maxmemory", "1"});
    }

    [[nodiscard]] bool is_filled(const proxied_node& node) const { return before_.contains(node.server); }

    /// Does nothing if it was not filled.
    void release(const proxied_node& node) {
        const auto found = before_.find(node.server);
        if (found == before_.end()) return;
        if (node.is_up()) {
            node.server->insist({"CONFIG", "SET", "maxmemory", found->second.limit});
            node.server->insist({"CONFIG", "SET", "maxmemory-policy", found->second.policy});
        } else if (node.server->is_running()) {
            throw std::logic_error{"cannot free the memory: " + node.address().text() + " hangs. Call revive() first"};
        }
        before_.erase(found);
    }

  private:
    struct settings {
        std::string limit;
        std::string policy;
    };

    std::map<const valkey_server*, settings> before_;
};

}  // namespace valkeyxx::testing
