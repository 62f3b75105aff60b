#include "cli/common/text_file.hpp"

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "cli/common/text_decoder.hpp"

namespace valkeyxx::cli {

std::string read_text(pipe_input& input, std::optional<std::size_t> first_line_limit) {
    text_decoder decoder;
    std::string text;
    const auto flaw_at = [&](std::size_t at, const std::string& what) {
        const auto before = std::string_view{text}.substr(0, at);
        return std::runtime_error{input.name() + ": line " + std::to_string(std::ranges::count(before, '\n') + 1) +
                                  ", byte " + std::to_string(decoder.size_in_input(before)) + ": " + what};
    };
    std::vector<char> buffer(text_decoder::least_room);
    for (bool is_over = false; !is_over;) {
        const std::size_t count = input.read_now(decoder.room_in(buffer));
        const std::string_view piece{buffer.data(), decoder.to_utf8(buffer, count, count == 0)};
        const auto line_end = first_line_limit ? piece.find_first_of("\r\n") : std::string_view::npos;
        const std::size_t checked = text.size();
        text += piece.substr(0, line_end);
        if (const auto zero = text.find('\0', checked); zero != std::string::npos) {
            throw flaw_at(zero, std::string{"the text "} + base::has_zero_bytes);
        }
        if (line_end != std::string_view::npos) break;
        if (decoder.has_flaw()) throw flaw_at(text.size(), decoder.flaw());
        is_over = count == 0 || (first_line_limit && base::without_utf8_mark(text).size() > *first_line_limit);
    }
    // Lua ends a line at CR, too, but servers need LF after "#!lua".
    if (base::without_utf8_mark(text).starts_with("#!") && !text.contains('\n')) std::ranges::replace(text, '\r', '\n');
    // Each part of joined files may begin with a mark.
    const std::string joint = "\n" + std::string{base::utf8_mark};
    for (auto at = text.find(joint); at != std::string::npos; at = text.find(joint, at))
        text.erase(at + 1, base::utf8_mark.size());
    return std::string{base::without_utf8_mark(text)};
}

}  // namespace valkeyxx::cli
