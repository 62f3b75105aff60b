// Divides a text in PEM into its blocks. OpenSSL would pass over a block whose first line it does not recognize.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/result.hpp>

namespace valkeyxx::io {

struct pem_block {
    std::size_t line = 0;  ///< of its -----BEGIN; the first line is 1
    std::string label;     ///< such as "CERTIFICATE"
    std::string text;      ///< from -----BEGIN to the end of -----END, without indentation and byte-order marks
};

/// All blocks; at least one. Between them may be any text that does not look like a part of a block, and lines that
/// begin with #. An error (`invalid_argument`) is the reason alone, without any part of the text.
result<std::vector<pem_block>> blocks_in(std::string_view text);

/// The same without keys, parameters and requests. Any other block that is no certificate is an error.
result<std::vector<pem_block>> certificates_in(std::string_view text);

/// Whether the text contains a key that needs a password.
bool is_encrypted(std::string_view text);

}  // namespace valkeyxx::io
