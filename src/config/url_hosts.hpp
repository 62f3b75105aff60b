// Parses the hosts of a URL.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx::urls {

inline constexpr std::uint16_t default_port = 6379;

/// Reads "host:port,[v6]:port,host". The error gives the position of the wrong host, but not its text, which may be a
/// password whose host was forgotten.
result<std::vector<endpoint>> read_hosts(std::string_view text, std::uint16_t usual_port);

/// Whether the text is "host:port,password=...,ssl=true", the form of clients for .NET.
bool has_options_among_hosts(std::string_view text);

}  // namespace valkeyxx::urls
