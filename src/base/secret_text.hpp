// The rules for the contents of a file with a password or a user name, for the library and the program.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/byte_order_mark.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::base {

/// The one line of the text, without a byte-order mark and line ends. The error (`invalid_argument`) is the reason
/// alone, and shows nothing of the text.
inline result<std::string> secret_in(std::string_view text) {
    const auto unusable = [](std::string why) { return error{errc::invalid_argument, std::move(why)}; };
    if (auto why = refusal_of_wide_text(text); !why.empty()) return unusable(std::move(why));
    if (text.find('\0') != std::string_view::npos) return unusable(std::string{"it "} + has_zero_bytes);
    text = without_utf8_mark(text);
    while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
    // An empty password would mean that the client does not authenticate.
    if (text.empty()) return unusable("it is empty");
    if (text.find_first_of("\r\n") != std::string_view::npos) {
        return unusable("it has several lines; it must contain only the value");
    }
    return std::string{text};
}

}  // namespace valkeyxx::base
