// Writes a reply to stdout exactly like valkey-cli, or as JSON.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include <valkeyxx/target.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::cli {

enum class format : std::uint8_t {
    terminal,  ///< `1) "a"`, `(integer) 3`
    raw,       ///< strings unchanged, one entry per line
    json,      ///< one line
    csv,       ///< one record of RFC 4180
};

/// The default of valkey-cli: `terminal` if stdout is a terminal, else `raw`.
format default_format();

/// The text of a reply, with its line end. `words` is the command: the replies to some commands (INFO, CLUSTER NODES,
/// ...) are reports for people, and are never quoted.
/// Throws std::invalid_argument if a key in a raw list of keys would look like two.
/// @param delimiter  follows a raw reply
std::string shown(reply_view reply, std::span<const std::string_view> words, format how,
                  std::string_view delimiter = "\n");

/// The replies of several nodes, each after a line with the address of its node, without those that failed. As JSON:
/// one line {"HOST:PORT": reply, ...}, where a failure is {"error": "why"}. As CSV: a record
/// for each node, whose first field is its address.
std::string shown(std::span<const node_result<value>> replies, std::span<const std::string_view> words, format how);

/// Throws std::system_error if stdout does not accept everything. While nobody reads it, see wait_for_reader().
void write_result(std::string_view text);

}  // namespace valkeyxx::cli
