// How a command of a file affects the commands after it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace valkeyxx::cli {

enum class command_role : std::uint8_t {
    plain,    ///< not at all
    select,   ///< they are for another database
    multi,    ///< they run in a transaction, from here
    exec,     ///< up to here
    discard,  ///< the commands since MULTI do not run
};

/// Requires at least one word.
command_role role_of(std::span<const std::string_view> words) noexcept;

/// The database that a SELECT names; nullopt if it is not valid.
std::optional<int> selected_database(std::span<const std::string_view> words) noexcept;

}  // namespace valkeyxx::cli
