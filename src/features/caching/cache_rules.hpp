// Which replies the configuration allows to be cached: by the names of commands, and by the beginnings of keys.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/cache.hpp>

namespace valkeyxx::features {

class cache_rules {
  public:
    /// Throws `exception` with `invalid_argument` if the options name a command that cannot be cached.
    explicit cache_rules(const cache_options& options);

    /// @param request  its bytes
    [[nodiscard]] bool allow(const listed_command& command, std::string_view request) const {
        return empty_ || judge(command, request);
    }

  private:
    [[nodiscard]] bool judge(const listed_command& command, std::string_view request) const;
    [[nodiscard]] bool allow_key(std::string_view key) const noexcept;

    std::vector<command_id> commands_;  // empty: all
    std::vector<command_id> excluded_commands_;
    std::vector<std::string> prefixes_;  // empty: all
    std::vector<std::string> excluded_prefixes_;
    bool empty_;
};

}  // namespace valkeyxx::features
