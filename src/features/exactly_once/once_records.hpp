// Which records a client uses for requests that take effect once. A record serves one request at a time, and is then
// reused. So their number depends on how many requests are in progress at the same time, and not on the total.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "routing/record_query.hpp"

namespace valkeyxx::features {

using routing::usual_once_prefix;

/// The key of a record whose name the user has chosen.
std::string named_record(std::string_view prefix, std::uint16_t slot, std::string_view chosen);

class once_records {
  public:
    /// @param client  distinguishes the records of this client from those of all others
    /// @param prefix  config::once_prefix
    once_records(std::uint64_t client, std::string prefix);

    /// A record, while a request uses it.
    struct reservation {
        std::uint16_t slot = 0;
        std::uint32_t index = 0;   ///< among those of its slot
        std::uint32_t place = 0;   ///< among all
        std::uint64_t number = 0;  ///< of the request
    };
    /// A record for the next request, until give_back(). Throws std::bad_alloc.
    reservation take(std::uint16_t slot);
    /// The record stays reserved until one more give_back(), because a later request is to find this number in it. The
    /// next user of the record could arrive before that request, on another connection.
    void keep(const reservation& r) noexcept { ++records_[r.place].users; }
    /// Ends a take() or a keep(). The outcome of the request may be unknown: the next one has a higher number.
    void give_back(const reservation& r) noexcept {
        record_use& use = records_[r.place];
        if (--use.users == 0) use.next_free = std::exchange(slots_[r.slot].first_free, r.place);
    }

    /// The key of the record.
    [[nodiscard]] std::string name_of(const reservation& r) const;

  private:
    static constexpr std::uint32_t none = 0xFFFF'FFFF;
    struct record_use {
        std::uint64_t number = 0;  // of the last request
        std::uint32_t index = 0;
        std::uint32_t users = 0;
        std::uint32_t next_free = none;  // the place of another one in its slot
    };
    struct slot_records {
        std::uint32_t first_free = none;
        std::uint32_t count = 0;
    };

    std::string client_;
    std::string prefix_;
    std::vector<record_use> records_;
    std::vector<slot_records> slots_;  // up to the highest that was used
};

}  // namespace valkeyxx::features
