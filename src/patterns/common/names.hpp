// The names that patterns give to their keys and to themselves.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace valkeyxx::patterns {

/// A name in the slot of `key`; part of stored formats. It is KEY:SUFFIX if the key has a hash tag. Otherwise it is
/// {KEY}:SUFFIX:KEY, which differs from the name for the key {KEY}. If the key cannot be a tag, since it is empty or
/// has a '}', routing::slot_tag() stands in the braces.
[[nodiscard]] std::string key_beside(std::string_view key, std::string_view suffix);

/// 32 hexadecimal digits from the system's random number generator.
[[nodiscard]] std::string random_token();
/// From the same source, with fewer system calls. Two copies of a virtual machine can get the same few numbers.
[[nodiscard]] std::uint64_t random_number();

}  // namespace valkeyxx::patterns
