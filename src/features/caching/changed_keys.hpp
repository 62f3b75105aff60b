// What a write can have changed, as far as its request tells.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "routing/retry/order_key.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::features {

struct changed_keys {
    std::vector<std::string_view> keys;  ///< refer to the request
    std::optional<std::uint16_t> slot;   ///< also any key of this slot
    bool all = false;
    bool unnamed = false;  ///< perhaps others, which only the server's invalidations will name
};

/// @param request     a command or a transaction
/// @param one_server  the server has no cluster mode
/// @param script      the text of a script that the request names only by its digest
[[nodiscard]] changed_keys changes_of(const command_facts& facts, std::string_view request, bool one_server,
                                      std::string_view script = {});

/// The keys whose reads must not be answered from the cache while the write is in progress. If it may change keys that
/// it does not name, its slot or routing::every_slot stands for them.
[[nodiscard]] std::vector<routing::key_id> keys_written_by(const command_facts& facts, std::string_view request,
                                                           bool one_server);

}  // namespace valkeyxx::features
