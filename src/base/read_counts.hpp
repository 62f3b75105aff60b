// Lists the members of `read_stats`, and adds up those of several clients.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include <valkeyxx/stats.hpp>

namespace valkeyxx::base {

struct read_count {
    node_role answered_by;
    std::string_view why;
    std::uint64_t read_stats::*member;
};

inline constexpr std::array read_counts{
    read_count{node_role::replica, "preference", &read_stats::replica},
    read_count{node_role::primary, "preference", &read_stats::preference},
    read_count{node_role::primary, "no_replica", &read_stats::no_replica},
    read_count{node_role::primary, "staleness", &read_stats::staleness},
    read_count{node_role::primary, "own_write", &read_stats::own_write},
    read_count{node_role::primary, "unknown", &read_stats::unknown},
    read_count{node_role::primary, "retry", &read_stats::retry},
};
static_assert(sizeof(read_stats) == read_counts.size() * sizeof(std::uint64_t), "a member is missing in read_counts");

inline void add_reads(read_stats& all, const read_stats& one) noexcept {
    for (const read_count& count : read_counts) all.*count.member += one.*count.member;
}

}  // namespace valkeyxx::base
