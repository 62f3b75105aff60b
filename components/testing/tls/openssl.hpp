// Ownership and errors of OpenSSL's objects.
#pragma once

#include <openssl/err.h>

#include <array>
#include <memory>
#include <stdexcept>
#include <string>

namespace valkeyxx::testing {

/// Throws std::runtime_error with OpenSSL's reason unless `succeeded`.
inline void check_openssl(bool succeeded, const std::string& action) {
    if (succeeded) return;
    std::array<char, 256> reason{};
    ERR_error_string_n(ERR_get_error(), reason.data(), reason.size());
    ERR_clear_error();
    throw std::runtime_error{"OpenSSL cannot " + action + ": " + reason.data()};
}

template <class T, class Free>
std::unique_ptr<T, Free> take_openssl(T* made, Free free, const std::string& action) {
    check_openssl(made != nullptr, action);
    return {made, free};
}

}  // namespace valkeyxx::testing
