// Makes untrusted text printable on one line.
#include <algorithm>

#include <valkeyxx/print.hpp>

#include "base/utf8.hpp"
#include "resp/escape.hpp"
#include "resp/utf8.hpp"

namespace valkeyxx {

std::string to_line(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        const base::utf8_char c = base::first_char(text);
        const auto size = std::max<std::size_t>(c.size, 1);
        if (c.size != 0 && resp::is_printable(c.code)) {
            out += text.substr(0, size);
        } else {
            for (const char byte : text.substr(0, size)) resp::append_escaped(out, byte);
        }
        text.remove_prefix(size);
    }
    return out;
}

}  // namespace valkeyxx
