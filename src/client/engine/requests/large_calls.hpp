// The pipelines in progress that are larger than their routing::call_share. Requires the engine's lock.
#pragma once

#include <algorithm>
#include <cstddef>

#include <boost/intrusive/list.hpp>

#include "routing/nodes/call_share.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::clients {

struct call_size {
    std::size_t commands = 0;
    std::size_t bytes = 0;
};

/// It calls unlink() at its end.
class large_call : public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
  public:
    /// At least its commands that have no result.
    [[nodiscard]] virtual call_size unfinished() const noexcept = 0;

  protected:
    ~large_call() = default;
};

class large_calls {
  public:
    explicit large_calls(const config& limits) noexcept : limits_{limits} {}

    [[nodiscard]] bool is_large(call_size call) const noexcept {
        return of_commands().excess_of(call.commands) != 0 || of_bytes().excess_of(call.bytes) != 0;
    }
    void add(large_call& call) noexcept { all_.push_back(call); }

    /// For a call that finds no room: whether large ones are the only reason.
    /// @param used  what is in progress or waits
    [[nodiscard]] bool leave_room_for(call_size call, call_size used, call_size limit) const noexcept {
        call_size excess;
        for (const large_call& each : all_) {
            const call_size left = each.unfinished();
            excess.commands += of_commands().excess_of(left.commands);
            excess.bytes += of_bytes().excess_of(left.bytes);
        }
        return !all_.empty() && of_commands().accepts(call.commands, used.commands, excess.commands, limit.commands) &&
               of_bytes().accepts(call.bytes, used.bytes, excess.bytes, limit.bytes);
    }

  private:
    [[nodiscard]] routing::call_share of_commands() const noexcept {
        return routing::call_share{std::min(limits_.max_in_flight, limits_.max_in_flight_per_shard)};
    }
    [[nodiscard]] routing::call_share of_bytes() const noexcept {
        return routing::call_share{std::min(limits_.max_bytes_in_flight, limits_.max_bytes_in_flight_per_shard)};
    }

    const config& limits_;
    boost::intrusive::list<large_call, boost::intrusive::constant_time_size<false>> all_;
};

}  // namespace valkeyxx::clients
