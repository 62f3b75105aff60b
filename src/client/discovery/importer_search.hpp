// Asks the questions for features::primaries_without_slots, as the last part of a refresh. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "client/connection/request.hpp"
#include "features/membership/primaries_without_slots.hpp"

namespace valkeyxx::clients {

class importer_search {
  public:
    /// @param is_complete  false: a node has not answered, so the result is the former one
    using ending = std::function<void(bool is_complete)>;

    importer_search(engine& e, ending done) : engine_{e}, done_{std::move(done)} {}

    /// The view must stay valid until the search has ended or is cancelled.
    void start(const topology::view& reported);
    void cancel() noexcept { ++step_; }
    void forget() noexcept {
        found_ = {};
        unlisted_ = {};
    }
    [[nodiscard]] const topology::left_out_nodes& unlisted() const noexcept { return unlisted_; }
    /// For a refresh without a search.
    void follow(const shard_map& before, const shard_map& now) { unlisted_.follow(before, now); }
    [[nodiscard]] shard_map added_to(const shard_map& map) const { return found_.added_to(map); }

  private:
    using reader = std::function<void(std::size_t index, const result<reply_view>& answer)>;

    void ask_candidates();
    void ask_primaries();
    // Calls `next` when all have answered or failed.
    void ask(const std::vector<routing::node_id>& nodes, io::clock::duration limit, const reader& read,
             const std::function<void()>& next);
    [[nodiscard]] io::clock::duration patience() const noexcept;

    engine& engine_;
    ending done_;
    features::primaries_without_slots found_;
    topology::left_out_nodes unlisted_;
    const topology::view* view_ = nullptr;
    std::uint64_t step_ = 0;  // late replies to earlier ones are ignored
    std::size_t open_ = 0;
    bool has_list_ = false;
};

}  // namespace valkeyxx::clients
