// One situation's view of the imitated cluster: how to reach it, give it orders, and check its replies.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

#include "harness.hpp"
#include "large/layout.hpp"
#include "testing/servers/admin.hpp"

namespace valkeyxx::bench::large {

/// The results of a situation, by name.
using figures = std::map<std::string, double>;
using get_result = result<std::optional<std::string>>;

class trial {
  public:
    trial(std::size_t shards, std::uint16_t node_port, std::uint16_t order_port)
        : keys_{layout{.shards = shards}.keys()}, node_port_{node_port}, orders_{order_port} {}

    [[nodiscard]] std::string url(std::string_view options = {}) const {
        return "valkey://127.0.0.1:" + std::to_string(node_port_) + (options.empty() ? "" : "?") + std::string{options};
    }
    /// One for each shard, unless the slots are fragmented.
    [[nodiscard]] const std::vector<std::string>& keys() const { return keys_; }

    /// See cluster/main.cpp.
    void order(const testing::admin::request& words) { orders_(words); }
    /// How many commands of that name the nodes have got so far, and the bytes of their replies.
    double commands(const std::string& name) { return traffic(name, 0); }
    double reply_bytes(const std::string& name) { return traffic(name, 1); }

  private:
    double traffic(const std::string& name, std::size_t item) {
        return std::stod(orders_.call({"TRAFFIC", name}).items.at(item).text);
    }

    std::vector<std::string> keys_;
    std::uint16_t node_port_;
    testing::admin orders_;
};

/// False if the GET has failed. A wrong value ends the program.
inline bool has_succeeded(std::string_view key, const get_result& got) {
    if (got && *got != value_of(key)) die("a wrong value for " + std::string{key});
    return got.has_value();
}

/// A failure or a wrong value ends the program.
inline void check(std::string_view key, const get_result& got) {
    if (!has_succeeded(key, got)) die("GET " + std::string{key} + ": " + got.error().message());
}

}  // namespace valkeyxx::bench::large
