#include "config/lane_share.hpp"

#include <string>

#include <valkeyxx/error.hpp>

namespace valkeyxx::detail {

config share_of_lane(const config& whole, std::size_t lane) {
    if (whole.lanes == 1) return whole;
    config part = whole;
    const auto divide = [&](const char* name, std::size_t config::*limit) {
        const std::size_t all = whole.*limit;
        if (all < whole.lanes) {
            throw exception{error{errc::invalid_argument, "config::" + std::string{name} + " is " +
                                                              std::to_string(all) + ", but config::lanes is " +
                                                              std::to_string(whole.lanes) +
                                                              ": each lane needs a part of this limit"}};
        }
        part.*limit = all / whole.lanes + (lane < all % whole.lanes ? 1 : 0);
    };
    divide("max_in_flight", &config::max_in_flight);
    divide("max_bytes_in_flight", &config::max_bytes_in_flight);
    // These are still 0 if their default depends on an answer of the seed.
    if (whole.max_in_flight_per_shard != 0) divide("max_in_flight_per_shard", &config::max_in_flight_per_shard);
    if (whole.max_bytes_in_flight_per_shard != 0)
        divide("max_bytes_in_flight_per_shard", &config::max_bytes_in_flight_per_shard);
    divide("max_exclusive_connections", &config::max_exclusive_connections);
    return part;
}

}  // namespace valkeyxx::detail
