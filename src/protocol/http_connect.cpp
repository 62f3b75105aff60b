#include "protocol/http_connect.hpp"

#include <algorithm>
#include <cstdint>

namespace valkeyxx::protocol {
namespace {

constexpr std::string_view http_begin = "HTTP/1.";
constexpr std::string_view headers_end = "\r\n\r\n";
constexpr std::size_t longest_headers = 16'384;
constexpr std::size_t longest_quote = 100;

std::string base64(std::string_view text) {
    constexpr std::string_view digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string out;
    for (std::size_t i = 0; i < text.size(); i += 3) {
        const std::string_view part = text.substr(i, 3);
        std::uint32_t bits = 0;
        for (std::size_t n = 0; n < 3; ++n) {
            bits = bits << 8U | (n < part.size() ? static_cast<unsigned char>(part[n]) : 0U);
        }
        for (std::size_t n = 0; n < 4; ++n) {
            out += n <= part.size() ? digits[bits >> (18 - 6 * n) & 63U] : '=';
        }
    }
    return out;
}

// Servers name other hosts. None may add lines to the request.
bool is_one_word(std::string_view host) noexcept {
    return std::none_of(host.begin(), host.end(),
                        [](char c) { return static_cast<unsigned char>(c) <= ' ' || c == '\x7F'; });
}

// How many bytes the end of the headers needs at least.
std::size_t missing(std::string_view so_far) noexcept {
    std::size_t there = std::min(headers_end.size(), so_far.size());
    while (!so_far.ends_with(headers_end.substr(0, there))) --there;
    return headers_end.size() - there;
}

}  // namespace

http_connect::http_connect(const proxy_server& by, const endpoint& to) : password_{by.password} {
    if (!is_one_word(to.host)) {
        fail("cannot be told the host, whose name has blanks or control characters");
        return;
    }
    std::string request = "CONNECT " + to.text() + " HTTP/1.1\r\nHost: " + to.text() + "\r\n";
    if (!by.username.empty()) {
        token_ = base64(by.username + ":" + by.password);
        request += "Proxy-Authorization: Basic " + token_ + "\r\n";
    }
    say(request + "\r\n", http_begin.size());
}

void http_connect::answered(std::string_view answer) {
    const auto current = answer.substr(from_);
    if (!current.starts_with(http_begin)) {
        fail("does not speak HTTP");
    } else if (answer.size() > longest_headers) {
        fail("has sent more than 16 KiB of headers");
    } else if (const auto rest = missing(current); rest != 0) {
        expect(answer.size() + rest);
    } else {
        headers_read(answer);
    }
}

void http_connect::headers_read(std::string_view all) {
    const auto line = all.substr(from_, all.find("\r\n", from_) - from_);
    // "HTTP/1.1 200 Connection established"
    const auto code = line.substr(std::min(line.find(' ') + 1, line.size())).substr(0, 3);
    if (code.starts_with('2')) {
        finish();
    } else if (code.starts_with('1')) {
        from_ = all.size();
        expect(all.size() + http_begin.size());
    } else if (code == "407") {
        fail((token_.empty() ? "requires a user and password: " : "refuses the user or password: ") +
             without_secrets(line));
    } else {
        fail("does not connect to the server: " + without_secrets(line));
    }
}

std::string http_connect::without_secrets(std::string_view line) const {
    const auto contains = [line](const std::string& secret) { return !secret.empty() && line.contains(secret); };
    constexpr std::size_t status = std::string_view{"HTTP/1.1 407"}.size();
    std::string shown{line.substr(0, contains(password_) || contains(token_) ? status : longest_quote)};
    std::replace_if(
        shown.begin(), shown.end(), [](char c) { return c < ' ' || c == '\x7F'; }, '?');
    return shown;
}

}  // namespace valkeyxx::protocol
