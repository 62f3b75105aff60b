// Reads requests that this library has encoded.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// The words of a request, or of the nth of several, as views into it.
std::vector<std::string_view> words_of(std::string_view requests, std::size_t nth = 0);

/// The key of a request whose only key is its first argument; otherwise nullopt. Faster than words_of().
std::optional<std::string_view> only_key_of(const listed_command& command, std::string_view request) noexcept;

/// The size of the first request.
std::size_t request_size(std::string_view requests);

/// The command of a request in the command table; nullptr if it is not there.
const listed_command* listed(const std::vector<std::string_view>& words) noexcept;
/// The same for the first of these requests.
const listed_command* first_listed(std::string_view requests) noexcept;

/// The name of that command: that of the table, or else as the user has written it.
std::string_view name_in(const std::vector<std::string_view>& words) noexcept;

/// The requests between MULTI and EXEC.
std::vector<std::string_view> queued_in(std::string_view transaction);

}  // namespace valkeyxx::routing
