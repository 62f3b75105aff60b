// Formats replies like valkey-cli --csv.
#pragma once

#include <string>

#include <valkeyxx/value.hpp>

namespace valkeyxx::cli {

/// One line without its end: the elements of all levels, separated by commas. Strings are in quotes, and escaped as for
/// a terminal.
std::string to_csv(reply_view reply);

}  // namespace valkeyxx::cli
