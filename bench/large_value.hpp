// The key and value of a scenario with one large value.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>

#include "raw_socket.hpp"
#include "registry.hpp"

namespace valkeyxx::bench {

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): views of literals do not throw
const std::initializer_list<std::string_view> large_scenarios{"large_get64k", "large_get1m", "large_get8m",
                                                              "large_get64m", "large_set8m", "large_set64m"};

struct large_value {
    /// Stores it at the server.
    explicit large_value(const job& j) : bytes(j.what.large_size, '\0') {
        for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>('a' + (i % 23));
        raw_socket server{j.ports().front()};
        server.send_all(as_set());
        if (server.ask("PING", "+PONG\r\n") != "+OK\r\n+PONG\r\n") die("the server refused the large value");
    }

    [[nodiscard]] std::string header() const { return "$" + std::to_string(bytes.size()) + "\r\n"; }
    [[nodiscard]] std::string as_set() const {
        return "*3\r\n$3\r\nSET\r\n$5\r\nlarge\r\n" + header() + bytes + "\r\n";
    }

    /// Compares only its size and both ends: to read all of it would hide much of the differences between clients.
    void check(std::string_view got) const {
        const std::string_view all{bytes};
        if (got.size() != all.size() || !got.starts_with(all.substr(0, 64)) ||
            !got.ends_with(all.substr(all.size() - 64)))
            die("the large value is wrong");
    }

    static constexpr std::string_view key = "large";
    std::string bytes;
};

}  // namespace valkeyxx::bench
