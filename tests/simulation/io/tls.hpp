// The simulation has nodes and networks, but no encryption.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <system_error>

#include <valkeyxx/result.hpp>
#include <valkeyxx/tls.hpp>

namespace valkeyxx::io {

class tls_context {
  public:
    explicit tls_context(const tls_options& /*options*/) {}
    static result<void> load() { return error{errc::invalid_argument, "the simulation has no TLS"}; }
    static std::optional<error> take_problem() { return std::nullopt; }
    [[nodiscard]] static bool verifies() noexcept { return true; }
};

struct tls_progress {
    enum class next : std::uint8_t { done, readable, writable, new_connection, failed };
    next step = next::failed;
    std::string problem{};
    std::error_code failure{};
};

}  // namespace valkeyxx::io
