// The replication offsets that one primary has reported, with the client's own times. A replica that has reached one of
// them has every write that the primary had acknowledged when the client asked for it. No clocks are compared.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace valkeyxx::routing {

/// A position in a replication stream.
struct stream_position {
    std::string history;  ///< the replication ID; empty: not known, so that the offset proves nothing
    std::int64_t offset = 0;
};

class offset_samples {
  public:
    using duration = std::chrono::steady_clock::duration;
    using time_point = std::chrono::steady_clock::time_point;

    /// Above this number, older samples are kept at ever longer distances.
    static constexpr std::size_t most = 64;

    struct question {
        time_point asked;
        std::uint64_t term = 0;  ///< of the primary at that time: see node_reads::term
    };

    void add(const stream_position& primary, const question& by, time_point answered);
    void clear() noexcept { samples_.clear(); }

    /// Whether a replica could be shown to have writes.
    [[nodiscard]] bool can_prove() const noexcept { return !samples_.empty() && !history_.empty(); }
    /// Whether the replica is known to follow another stream.
    [[nodiscard]] bool is_foreign(const stream_position& replica) const noexcept;
    /// The latest question whose offset the replica has reached; nullopt: there is none, or it cannot be proved.
    [[nodiscard]] std::optional<question> reached_by(const stream_position& replica) const noexcept;
    /// For how long at least the replica had lacked a write when it was asked. nullopt: there are no samples.
    [[nodiscard]] std::optional<duration> lag_of(const stream_position& replica, time_point asked) const noexcept;

  private:
    struct sample {
        std::int64_t offset = 0;
        question last;          // that has got this offset
        time_point first_seen;  // when the first such answer was read
    };

    [[nodiscard]] std::vector<sample>::const_iterator first_above(std::int64_t offset) const noexcept;
    void drop_one(time_point now) noexcept;

    std::string history_;
    std::vector<sample> samples_;  // by ascending offset
};

}  // namespace valkeyxx::routing
