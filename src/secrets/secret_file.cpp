#include "secrets/secret_file.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

namespace valkeyxx::secrets {
namespace {

constexpr io::secret_limits of_password_file{.most_kib = 64, .for_writer = std::chrono::seconds{1}};

error unusable(std::string why) {
    return {errc::invalid_argument, std::move(why)};
}

// Without a byte-order mark, UTF-16 shows by zero bytes. A binary password can have some too, so half of the 16-bit
// units must also be below U+1000, where ASCII and most alphabets are.
bool is_utf16(std::string_view line) noexcept {
    if (line.starts_with("\xFF\xFE") || line.starts_with("\xFE\xFF")) return true;
    if (line.find('\0') == std::string_view::npos) return false;
    std::array<std::size_t, 2> small{};  // for each byte order
    for (std::size_t i = 0; i < line.size(); ++i) {
        if (static_cast<unsigned char>(line[i]) < 0x10) ++small[i % 2];
    }
    const std::size_t units = std::max(small[0], small[1]);
    return line.size() == 2 || (units >= 2 && 4 * units >= line.size());
}

result<std::string> only_line_of(std::string_view text) {
    constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
    while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
    if (text.starts_with(byte_order_mark)) {
        text.remove_prefix(byte_order_mark.size());
    } else if (is_utf16(text)) {
        return unusable("it is in UTF-16; save it as UTF-8");
    }
    // An empty password would mean that the client does not authenticate.
    if (text.empty()) return unusable("it is empty");
    if (text.find_first_of("\r\n") != std::string_view::npos) {
        return unusable("it has several lines; it must contain only the value");
    }
    return std::string{text};
}

}  // namespace

result<std::string> read_secret(const std::string& option, const std::string& path, io::reading when) {
    const auto bytes = io::read_secret_file(path, of_password_file, when);
    auto line = bytes ? only_line_of(*bytes) : bytes;
    if (line) return line;
    return unusable(io::named_file(option, path) + " cannot be used: " + line.error().text());
}

}  // namespace valkeyxx::secrets
