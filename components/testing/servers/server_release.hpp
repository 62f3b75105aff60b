// Which server a program is, and in which version.
#pragma once

#include <compare>
#include <string>

namespace valkeyxx::testing {

struct version_number {
    int major = 0;
    int minor = 0;

    friend auto operator<=>(const version_number&, const version_number&) = default;
};

struct server_release {
    bool is_redis = false;  ///< otherwise Valkey
    version_number number;
    std::string text;  ///< "Valkey 8.0.1"
};

/// What the program says to --version. Each program is asked once. Throws std::runtime_error if it is no server.
server_release release_of(const std::string& program);

/// Whether it has what came with Redis 7.0, as every Valkey does.
inline bool is_7_or_newer(const std::string& program) {
    return release_of(program).number.major >= 7;
}

}  // namespace valkeyxx::testing
