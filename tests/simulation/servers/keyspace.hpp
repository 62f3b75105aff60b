// The slots, cut into chunks, and the keys that a run uses. Their numbers are fixed for a run.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "dice.hpp"
#include "servers/view.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::simulation {

/// What a key holds, which is fixed by its name.
enum class content : std::uint8_t { text, list_of_tokens, counter, queue };

struct key {
    std::string name;
    std::string tag;  // its hash tag, with braces: names with it are in the same slot
    content holds = content::text;
    std::uint16_t slot = 0;
    chunk_index chunk = 0;
};

struct chunk {
    std::uint16_t first = 0;
    std::uint16_t last = 0;
    std::vector<std::size_t> keys;
    std::vector<std::size_t> records;  // once.hpp
};

class keyspace {
  public:
    /// @param chunks  at least
    /// @param keys    at least one for each chunk
    /// @param queues  so many pairs of lists follow those keys
    keyspace(dice& random, std::size_t chunks, std::size_t keys, std::size_t queues);
    /// Chunks of equal size, and keys that get their names from find_or_name().
    keyspace(std::size_t chunks, std::size_t unnamed_keys);

    [[nodiscard]] const std::vector<chunk>& chunks() const noexcept { return chunks_; }
    [[nodiscard]] const std::vector<key>& keys() const noexcept { return keys_; }
    [[nodiscard]] chunk_index chunk_of(std::uint16_t slot) const noexcept { return chunk_of_[slot]; }
    static constexpr std::size_t none = ~std::size_t{0};
    /// Without regard to the command's number behind the name. `none` if it is not a key of the run.
    [[nodiscard]] std::size_t find(std::string_view name) const;
    /// The same, but an unknown name is given to an unnamed key. Throws if the last of those has been used.
    std::size_t find_or_name(std::string_view name);
    /// A key that the client has chosen for a record (once.hpp). Its number is above those of keys().
    std::size_t record(std::string_view name);
    /// Of a key or a record.
    [[nodiscard]] chunk_index chunk_with(std::size_t key) const noexcept {
        return key < keys_.size() ? keys_[key].chunk : records_[key - keys_.size()];
    }

  private:
    void add_key(std::uint16_t slot, content holds);

    std::vector<chunk> chunks_;
    std::vector<key> keys_;
    std::unordered_map<std::string_view, std::size_t> by_name_;
    std::vector<chunk_index> records_;
    std::map<std::string, std::size_t, std::less<>> records_by_name_;
    std::array<chunk_index, slot_count> chunk_of_{};
    bool takes_names_ = false;
};

}  // namespace valkeyxx::simulation
