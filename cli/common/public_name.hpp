// Which names of commands may be written to a file. No I/O.
#pragma once

#include <string>
#include <string_view>

#include <valkeyxx/command.hpp>

#include "cli/common/split.hpp"

namespace valkeyxx::cli {

/// "unknown" unless the program knows the command: the word may be a password, or the secret name of a renamed one.
inline std::string public_command_name(std::string_view name) {
    const auto words = parts_of(name, " ");
    const bool is_known = !words.empty() && encoded_command{words}.facts().route != key_route::unlisted;
    return is_known ? encoded_command{words}.name() : "unknown";
}

}  // namespace valkeyxx::cli
