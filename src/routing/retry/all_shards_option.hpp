// A typed search ends with ALLSHARDS, without which valkey-search leaves out the shards that fail. Other servers refuse
// that word, and get the search again without it.
#pragma once

#include <string>
#include <string_view>

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// Whether the server has refused the request because of that word.
[[nodiscard]] bool refuses_all_shards(const command_facts& command, std::string_view request,
                                      std::string_view error) noexcept;

/// For a request that was refused so.
[[nodiscard]] std::string without_all_shards(std::string_view request);

}  // namespace valkeyxx::routing
