#include "cli/doctor/rules/sha256.hpp"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include <array>

#include "base/hex.hpp"

namespace valkeyxx::cli::doctor {

std::optional<std::string> sha256_text(std::string_view data) {
    std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
    if (EVP_Digest(data.data(), data.size(), digest.data(), nullptr, EVP_sha256(), nullptr) != 1) return std::nullopt;
    return base::hex_of_all(digest);
}

}  // namespace valkeyxx::cli::doctor
