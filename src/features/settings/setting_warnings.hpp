// Settings that do not have the effect that their author expects. Programs with them can work, so they only cause a
// warning.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/config.hpp>

namespace valkeyxx::features {

struct setting_warning {
    std::string_view event;  ///< its name in the log
    std::string text;        ///< quotes no value, since that may be secret
};

/// The warnings that need no server and no call.
[[nodiscard]] std::vector<setting_warning> warnings_about(const config& settings);

/// The name with `_` for each byte that CLIENT SETNAME refuses.
[[nodiscard]] std::string accepted_client_name(std::string name);

}  // namespace valkeyxx::features
