// Steps through the words of a request that this library has encoded.
#pragma once

#include <cstddef>
#include <string_view>

namespace valkeyxx::resp {

/// Reads the number of the header ("*3\r\n", "$5\r\n") that starts at `at`, and moves `at` behind it.
inline std::size_t read_header(std::string_view request, std::size_t& at) noexcept {
    std::size_t count = 0;
    for (++at; at < request.size() && request[at] != '\r'; ++at) {
        count = count * 10 + static_cast<std::size_t>(request[at] - '0');
    }
    at += 2;
    return count;
}

/// Reads the word whose header starts at `at`, and moves `at` to the next one.
inline std::string_view read_word(std::string_view request, std::size_t& at) {
    const std::size_t length = read_header(request, at);
    const std::string_view word = request.substr(at, length);
    at += length + 2;
    return word;
}

}  // namespace valkeyxx::resp
