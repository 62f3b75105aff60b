#include "routing/own_machine.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <optional>

namespace valkeyxx::routing {
namespace {

std::string_view take_part(std::string_view& text, char end) noexcept {
    const auto size = std::min(text.find(end), text.size());
    const auto piece = text.substr(0, size);
    text.remove_prefix(std::min(size + 1, text.size()));
    return piece;
}

template <class Number>
std::optional<Number> whole_number(std::string_view digits, int base) noexcept {
    Number n = 0;
    const auto [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), n, base);
    if (digits.empty() || failure != std::errc{} || end != digits.data() + digits.size()) return std::nullopt;
    return n;
}

// One to four parts, each decimal, octal or hexadecimal. The last part fills the remaining bytes. Systems accept
// "127.1" and "0x7f000001" in the same way when they connect.
std::optional<std::uint32_t> ipv4(std::string_view text) noexcept {
    if (text.empty() || text.ends_with('.')) return std::nullopt;
    std::uint32_t address = 0;
    for (unsigned bits_left = 32; bits_left != 0; bits_left -= 8) {
        std::string_view digits = take_part(text, '.');
        int base = 10;
        if (digits.starts_with("0x") || digits.starts_with("0X")) {
            digits.remove_prefix(2);
            base = 16;
        } else if (digits.size() > 1 && digits.starts_with('0')) {
            base = 8;
        }
        const auto n = whole_number<std::uint32_t>(digits, base);
        if (!n) return std::nullopt;
        if (text.empty()) return bits_left < 32 && *n >> bits_left != 0 ? std::nullopt : std::optional{address | *n};
        if (*n > 255) return std::nullopt;
        address |= *n << (bits_left - 8);
    }
    return std::nullopt;
}

using ipv6_groups = std::array<std::uint16_t, 8>;

// Reads groups into the front of `into`, and returns their number; nullopt if the text is no part of an address.
std::optional<std::size_t> read_groups(std::string_view text, ipv6_groups& into) noexcept {
    std::size_t count = 0;
    while (!text.empty()) {
        const bool last = !text.contains(':');
        if (last && text.contains('.')) {
            const auto low = ipv4(text);
            if (!low || count > 6) return std::nullopt;
            into[count++] = static_cast<std::uint16_t>(*low >> 16U);
            into[count++] = static_cast<std::uint16_t>(*low);
            return count;
        }
        const auto group = whole_number<std::uint16_t>(take_part(text, ':'), 16);
        if (!group || count == into.size()) return std::nullopt;
        into[count++] = *group;
    }
    return count;
}

std::optional<ipv6_groups> ipv6(std::string_view text) noexcept {
    text = text.substr(0, text.find('%'));  // the interface
    ipv6_groups all{};
    const auto gap = text.find("::");
    if (gap == std::string_view::npos) {
        return read_groups(text, all) == all.size() ? std::optional{all} : std::nullopt;
    }
    ipv6_groups behind{};
    const auto before = read_groups(text.substr(0, gap), all);
    const auto after = read_groups(text.substr(gap + 2), behind);
    if (!before || !after || *before + *after > all.size()) return std::nullopt;
    std::copy_n(behind.begin(), *after, all.end() - static_cast<std::ptrdiff_t>(*after));
    return all;
}

machine machine_of(std::uint32_t address) noexcept {
    if (address == 0) return machine::unspecified;
    return address >> 24U == 127 ? machine::loopback : machine::any;
}

bool is_localhost(std::string_view name) noexcept {
    constexpr std::string_view reserved = "localhost";
    if (name.ends_with('.')) name.remove_suffix(1);
    if (name.size() < reserved.size()) return false;
    const auto end = name.substr(name.size() - reserved.size());
    const bool same = std::equal(end.begin(), end.end(), reserved.begin(),
                                 [](char a, char b) { return (a >= 'A' && a <= 'Z' ? a - 'A' + 'a' : a) == b; });
    return same && (name.size() == reserved.size() || name[name.size() - reserved.size() - 1] == '.');
}

}  // namespace

machine machine_of(std::string_view host) noexcept {
    if (host.empty()) return machine::unspecified;
    if (is_localhost(host)) return machine::loopback;
    if (const auto address = ipv4(host)) return machine_of(*address);
    const auto parts = ipv6(host);
    if (!parts) return machine::any;
    const std::uint32_t low = std::uint32_t{(*parts)[6]} << 16U | (*parts)[7];
    const bool zeros = std::all_of(parts->begin(), parts->begin() + 5, [](auto part) { return part == 0; });
    if (zeros && (*parts)[5] == 0xFFFF) return machine_of(low);  // an IPv4 address in IPv6 notation
    if (!zeros || (*parts)[5] != 0 || low > 1) return machine::any;
    return low == 0 ? machine::unspecified : machine::loopback;
}

bool means_itself(std::string_view told, std::string_view by) noexcept {
    if (by.starts_with('/')) return false;  // a Unix socket is on the client's machine
    const machine where = machine_of(told);
    return where == machine::unspecified || (where == machine::loopback && machine_of(by) == machine::any);
}

}  // namespace valkeyxx::routing
