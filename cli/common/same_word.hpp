// Compares words of commands, which may be written in any case.
#pragma once

#include <strings.h>

#include <string_view>

namespace valkeyxx::cli {

inline bool same_word(std::string_view a, std::string_view b) noexcept {
    return a.size() == b.size() && ::strncasecmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace valkeyxx::cli
