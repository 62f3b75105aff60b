// What a SOCKS5 or HTTP proxy sends. The first byte selects the protocol and whether there is a user; then comes the
// host of the server up to a backquote, since nodes announce it, and then the bytes of the proxy.
#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "fuzz/target.hpp"
#include "protocol/proxy_dialogue.hpp"

namespace valkeyxx::proxy_fuzz {
namespace {

using fuzz::require;
using step = protocol::proxy_dialogue::step;

constexpr std::string_view password = "pa55word-of-proxy";

struct transcript {
    step end = step::read;
    std::string written = {};
    std::size_t read = 0;
    std::string problem = {};

    bool operator==(const transcript&) const = default;
};

// Reads and writes at most `piece` bytes at a time.
transcript talk(const proxy_server& proxy, const endpoint& server, std::string_view answers, std::size_t piece) {
    const auto dialogue = protocol::proxy_dialogue::begin(proxy, server, {});
    transcript all;
    for (;;) {
        all.end = dialogue->next();
        if (all.end == step::write) {
            const auto bytes = dialogue->to_write().substr(0, piece);
            require(!bytes.empty(), "there is something to write");
            all.written += bytes;
            dialogue->written(bytes.size());
        } else if (all.end == step::read && all.read < answers.size()) {
            const std::size_t wanted = dialogue->to_read();
            require(wanted > 0 && wanted < 1000, "the client waits for a few bytes");
            const auto bytes = answers.substr(all.read, std::min(wanted, piece));
            all.read += bytes.size();
            dialogue->received(bytes);
        } else {
            all.problem = dialogue->problem();
            return all;
        }
    }
}

}  // namespace

void run(std::string_view input) {
    const unsigned choice = fuzz::take_byte(input);
    const bool is_http = (choice & 1U) != 0;
    proxy_server proxy;
    proxy.protocol = is_http ? proxy_protocol::http_connect : proxy_protocol::socks5;
    if ((choice & 2U) != 0) {
        proxy.username = "user";
        proxy.password = password;
    }
    const endpoint server{.host = std::string{fuzz::take_until(input, '`')}, .port = 6379};

    const transcript whole = talk(proxy, server, input, std::string_view::npos);
    require(talk(proxy, server, input, 1) == whole, "the dialogue is the same byte by byte");
    require(whole.problem.empty() == (whole.end != step::failed), "a failure, and nothing else, has a reason");
    require(fuzz::is_one_line(whole.problem), "the reason has no control characters");
    require(proxy.password.empty() || !fuzz::contains(whole.problem, password), "the reason has no password");
    if (!is_http) return;
    require(std::ranges::count(whole.written, '\n') <= (proxy.username.empty() ? 3 : 4), "a host adds no header");
    require(whole.end != step::done || input.substr(0, whole.read).ends_with("\r\n\r\n"),
            "no byte of the server is read");
}

}  // namespace valkeyxx::proxy_fuzz
