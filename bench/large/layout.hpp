// What the imitated cluster and its clients agree on: the shard of a slot, the keys and their values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::bench::large {

struct layout {
    std::size_t shards = 0;
    bool is_fragmented = false;  ///< no two neighbouring slots belong to the same shard

    [[nodiscard]] std::size_t shard_of_slot(std::size_t slot) const {
        return is_fragmented ? slot % shards : slot * shards / slot_count;
    }
    [[nodiscard]] std::size_t shard_of(std::string_view key) const { return shard_of_slot(key_slot(key)); }

    /// One key for each shard, in the order of the shards. A scan finds exactly these.
    [[nodiscard]] std::vector<std::string> keys() const {
        std::vector<std::string> found(shards);
        for (std::size_t number = 0, left = shards; left != 0; ++number) {
            const std::string key = "key:" + std::to_string(number);
            std::string& place = found[shard_of(key)];
            if (!place.empty()) continue;
            place = key;
            --left;
        }
        return found;
    }
};

/// The reply to GET, and the message of a channel. It differs for each key, so a reply to another command is noticed.
inline std::string value_of(std::string_view key) {
    return "of " + std::string{key};
}

}  // namespace valkeyxx::bench::large
