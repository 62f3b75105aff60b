// Applies the query of a URL to a configuration.
#pragma once

#include <string_view>

#include <valkeyxx/config.hpp>

namespace valkeyxx::urls {

/// Applies "name=value&name=value". The error names only known options and shows no values: any other text may be part
/// of a password that was not encoded.
/// @param may_be_password  the query may be the rest of a password with a question mark, so errors must not quote it
result<void> take_options(config& c, std::string_view query, bool may_be_password);

}  // namespace valkeyxx::urls
