// Formats replies as records of CSV, by RFC 4180.
#pragma once

#include <string>
#include <string_view>

#include <valkeyxx/value.hpp>

namespace valkeyxx::cli {

/// In quotes. On a terminal, characters that would control it are escaped.
std::string csv_field(std::string_view text);

/// One record with its CR LF: the elements of all levels. Null is NULL without quotes, as in valkey-cli.
/// @param first  a field before those of the reply; empty: none
std::string to_csv(reply_view reply, std::string_view first = {});

}  // namespace valkeyxx::cli
