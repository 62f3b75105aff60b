// Keeps a part of a client's limit, on commands or on bytes, for the shards that have little in progress. So any number
// of shards that hang leave room for the others, and shards that are equally busy can still use the whole limit.
//
//   shard_reserve reserve{limit, shards};
//   for (each other shard) kept += reserve.kept_for(what it has);
//   if (reserve.takes(of_client + 1, of_shard + 1, kept)) ...
#pragma once

#include <algorithm>
#include <cstddef>

namespace valkeyxx::routing {

/// The most that one shard may have of a limit of the client. @param given  by the user; 0: the default
[[nodiscard]] constexpr std::size_t limit_of_shard(std::size_t given, std::size_t of_client, bool one_shard) noexcept {
    return given != 0 ? given : std::max<std::size_t>(one_shard ? of_client : of_client / 2, 1);
}

class shard_reserve {
  public:
    /// The part of a limit that is kept at most. Up to the rest, no shard has to ask.
    [[nodiscard]] static constexpr std::size_t of(std::size_t limit) noexcept { return limit / 8; }

    /// Requires shards > 0.
    constexpr shard_reserve(std::size_t limit, std::size_t shards) noexcept
        : limit_{limit}, share_{std::max<std::size_t>(of(limit) / shards, 1)} {}

    /// @param held  what another shard has in progress
    [[nodiscard]] constexpr std::size_t kept_for(std::size_t held) const noexcept {
        return share_ - std::min(held, share_);
    }
    /// Whether a shard may have so much, and the client with it.
    [[nodiscard]] constexpr bool takes(std::size_t of_client, std::size_t of_shard, std::size_t kept) const noexcept {
        return of_shard <= share_ || of_client <= limit_ - std::min(kept, of(limit_));
    }

  private:
    std::size_t limit_;
    std::size_t share_;
};

}  // namespace valkeyxx::routing
