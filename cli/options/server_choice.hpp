// Chooses the servers from a URL, and from options like those of valkey-cli, which take precedence.
#pragma once

#include <optional>
#include <string>

#include <valkeyxx/config.hpp>

namespace valkeyxx::cli {

/// The options on the command line; nullopt if they were not given.
struct server_words {
    std::optional<std::string> url{};
    std::optional<std::string> host{};
    std::optional<std::string> port{};
    std::optional<std::string> socket{};
    std::optional<std::string> password{};
    std::optional<std::string> database{};
    bool password_follows = false;  ///< the password is read from a file, or the user is asked for it
    bool has_user = false;
    bool has_tls = false;

    [[nodiscard]] bool has_address() const { return host || port || socket; }
};

/// The environment variables; empty if they are not set.
struct surroundings {
    std::string url{};       ///< VALKEY_URL
    std::string password{};  ///< VALKEYCLI_AUTH or REDISCLI_AUTH
};

/// Where another run of the program in the same shell can find the passwords.
struct password_sources {
    surroundings around{};
    bool uses_url_variable = false;  ///< the servers are those of VALKEY_URL
    std::string file{};
};

struct chosen_servers {
    config settings;
    bool shows_password;  ///< it is on the command line, where all users of the machine can read it at the start
};

/// Throws CLI::ValidationError for wrong options, and `exception` for a wrong URL.
chosen_servers choose_servers(const server_words& said, const surroundings& around);

}  // namespace valkeyxx::cli
