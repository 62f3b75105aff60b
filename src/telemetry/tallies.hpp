// The counters of `metrics`, without its mutex and text format.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

#include "telemetry/duration_histogram.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/observer.hpp>

namespace valkeyxx::telemetry {

/// The maximum of durations in options: more could overflow in comparisons with a clock.
inline constexpr std::chrono::hours for_ever{24 * 365 * 100};

/// Counts by names that come from outside. At most `most` names are kept; the others count as "other".
class named_counts {
  public:
    static constexpr std::size_t most = 64;

    void add(std::string_view name, std::uint64_t count = 1);
    named_counts& operator+=(const named_counts& others);
    [[nodiscard]] const std::map<std::string, std::uint64_t, std::less<>>& all() const noexcept { return counts_; }

  private:
    std::map<std::string, std::uint64_t, std::less<>> counts_;
};

/// The counters of one node.
struct node_tally {
    static constexpr std::size_t classes = 6;  // of commands

    std::array<duration_histogram, classes> durations{};
    duration_histogram confirmations{};  // one for each group of writes
    std::uint64_t confirmed_writes = 0;
    named_counts errors{};
    named_counts events{};  // client_event
    std::uint64_t connects = 0;
    std::uint64_t reconnects = 0;
    std::uint64_t disconnects = 0;
    std::uint64_t suspicions = 0;
    std::uint64_t authentication_failures = 0;
    std::uint64_t unverified = 0;   // connections
    std::uint64_t not_tracked = 0;  // for the cache
    std::int64_t connections = 0;   // now
    bool heard = true;              // since the last call of forget()
    std::chrono::steady_clock::time_point last_heard{};

    node_tally& operator+=(const node_tally& other);
};

/// The counters of all nodes: one for each node in use, one for all that are gone, and one for all above the limit.
class node_tallies {
  public:
    explicit node_tallies(std::size_t most);

    /// The counters of this node. Marks the node as in use.
    node_tally& of(const endpoint& node);
    /// For commands that were not sent to any node ("none"), or to several ("several").
    node_tally& of_none() noexcept { return none_; }
    node_tally& of_several() noexcept { return several_; }
    /// For the nodes above the limit.
    node_tally& of_others() noexcept { return other_; }
    /// Adds nodes to those that are gone if they have no connection and were not in use for `after`.
    void forget(std::chrono::steady_clock::time_point now, std::chrono::milliseconds after);
    /// Calls `use` with the name and the counters of each.
    template <class Use>
    void each(Use use) const {
        for (const auto& [node, tally] : nodes_) use(node.text(), tally);
        if (any_gone_) use(std::string{"gone"}, gone_);
        if (any_other_) use(std::string{"other"}, other_);
        use(std::string{"none"}, none_);
        use(std::string{"several"}, several_);
    }

  private:
    std::size_t most_;
    std::map<endpoint, node_tally> nodes_;
    const endpoint* last_ = nullptr;  // usually the same node as before
    node_tally* last_tally_ = nullptr;
    node_tally gone_;
    node_tally other_;
    node_tally none_;
    node_tally several_;
    bool any_gone_ = false;
    bool any_other_ = false;
};

/// The kind of an error: "timed_out", "server_error:WRONGTYPE". Of the server's text it has only the first word, if
/// that looks like a code.
std::string kind_of(const error& why);
/// The kind of a reason for a retry.
std::string_view kind_of_retry(std::string_view reason) noexcept;

}  // namespace valkeyxx::telemetry
