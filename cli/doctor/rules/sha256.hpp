// The digest by which servers list passwords.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace valkeyxx::cli::doctor {

/// SHA-256, as 64 hexadecimal digits in lower case; nullopt without OpenSSL.
std::optional<std::string> sha256_text(std::string_view data);

}  // namespace valkeyxx::cli::doctor
