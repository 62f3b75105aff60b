// The calls that the library makes up for structures and patterns. The client knows more about them than about a
// user's script, so they have entries of their own in place of those of the command table.
//
//   both                         change only the keys that they declare
//   command_flags::hash_script   behaves like a command: it is always sent whole, and the once_script can run it
//   command_flags::of_pattern    has no order with other calls; config::repeat neither doubles it nor makes it fail
#pragma once

#include <span>
#include <string_view>
#include <utility>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx {

/// The script of write_hash() and update_hash(). It can also be the body of a function with KEYS and ARGV.
[[nodiscard]] std::string_view hash_script_text() noexcept;
[[nodiscard]] encoded_command call_of_hash_script(std::string_view key, std::span<const std::string_view> arguments);
/// Whether this is its error for a hash with another version.
[[nodiscard]] bool is_version_conflict(std::string_view error_text) noexcept;
[[nodiscard]] error version_conflict();

/// The entry for a request of which only the words are left, as in a transaction. That of `raw` if it is unknown.
[[nodiscard]] const listed_command& entry_of(std::span<const std::string_view> words) noexcept;

/// @param id  EVAL, SET or DELIFEQ: the other commands of patterns only read
[[nodiscard]] const listed_command& entry_for_patterns(command_id id) noexcept;

template <class R>
[[nodiscard]] command<R> for_pattern(command<R> c) noexcept {
    encoded_command call = std::move(c).encoded();
    call.describe_by(entry_for_patterns(call.facts().info->id));
    return command<R>{std::move(call)};
}

/// EVAL, EVALSHA or FCALL, unless the library has written the script.
[[nodiscard]] inline bool is_users_script(const listed_command& command) noexcept {
    const bool runs_script =
        command.id == command_id::eval || command.id == command_id::evalsha || command.id == command_id::fcall;
    return runs_script && !command.has(command_flags::hash_script) && !command.has(command_flags::of_pattern);
}

}  // namespace valkeyxx
