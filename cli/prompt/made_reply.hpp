// Builds the replies that the library does not hand over as the server sent them. No I/O.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/value.hpp>

namespace valkeyxx::cli::prompt {

inline value scalar_reply(value_kind kind, std::string_view text) {
    const resp::node whole{.at = 0, .size = static_cast<std::uint32_t>(text.size()), .span = 1, .kind = kind};
    return value{reply_view{std::string{text}.c_str(), &whole}};
}

inline value status_reply(std::string_view text) {
    return scalar_reply(value_kind::simple_string, text);
}

inline value array_reply(const std::vector<value>& elements) {
    std::string bytes;
    std::vector<resp::node> nodes{
        {.at = 0, .size = static_cast<std::uint32_t>(elements.size()), .span = 1, .kind = value_kind::array}};
    for (const reply_view element : elements) {
        for (const resp::node& node : std::span{element.node(), element.node()->span}) {
            const reply_view part{element.bytes(), &node};
            nodes.push_back(node);
            if (!part.is_aggregate()) nodes.back().at = static_cast<std::uint32_t>(bytes.size());
            bytes += part.text();
        }
    }
    nodes.front().span = static_cast<std::uint32_t>(nodes.size());
    return value{reply_view{bytes.data(), nodes.data()}};
}

}  // namespace valkeyxx::cli::prompt
