#include "protocol/socks5.hpp"

#include <array>
#include <utility>

namespace valkeyxx::protocol {
namespace {

constexpr char socks_version = 5;
constexpr char auth_version = 1;
constexpr char no_authentication = 0;
constexpr char by_password = 2;
constexpr char nothing_acceptable = '\xFF';
constexpr char ipv4 = 1;
constexpr char host_name = 3;
constexpr char ipv6 = 4;

constexpr std::size_t ipv4_size = 4;
constexpr std::size_t ipv6_size = 16;

// Version, result, reserved, kind of address, and the first byte of the address: it tells the size of a host name.
constexpr std::size_t least_answer = 5;

std::size_t byte_of(char c) noexcept {
    return static_cast<unsigned char>(c);
}

// With its size in front.
std::string counted(const std::string& text) {
    return static_cast<char>(text.size()) + text;
}

std::string with_kind(const std::string& numeric, const std::string& host) {
    if (numeric.empty()) return host_name + counted(host);
    return (numeric.size() == ipv4_size ? ipv4 : ipv6) + numeric;
}

// The whole size of the answer to CONNECT; 0 if it is not one.
std::size_t answer_size(std::string_view begin) noexcept {
    constexpr std::size_t port = 2;
    switch (begin[3]) {
        case ipv4:
            return 4 + ipv4_size + port;
        case ipv6:
            return 4 + ipv6_size + port;
        case host_name:
            return least_answer + byte_of(begin[4]) + port;
        default:
            return 0;
    }
}

std::string reason_of(char code) {
    constexpr std::array<std::string_view, 9> reasons{"",
                                                      "general failure",
                                                      "not allowed by its rules",
                                                      "the network is unreachable",
                                                      "the host is unreachable, or its name is unknown",
                                                      "connection refused",
                                                      "the connection attempt took too long",
                                                      "it does not support CONNECT",
                                                      "it does not support this kind of address"};
    const auto number = byte_of(code);
    return number < reasons.size() ? std::string{reasons[number]} : "error " + std::to_string(number);
}

}  // namespace

socks5::socks5(const proxy_server& by, const endpoint& to, std::string numeric)
    : username_{by.username}, password_{by.password}, to_{to}, numeric_{std::move(numeric)} {
    if (username_.empty()) {
        say({socks_version, 1, no_authentication}, 2);
    } else {
        say({socks_version, 2, no_authentication, by_password}, 2);
    }
}

void socks5::answered(std::string_view answer) {
    const char version = stage_ == stage::authenticating ? auth_version : socks_version;
    if (answer[0] != version) {
        fail("does not speak SOCKS5");
        return;
    }
    switch (stage_) {
        case stage::choosing:
            chosen(answer[1]);
            break;
        case stage::authenticating:
            if (answer[1] == 0) {
                connect();
            } else {
                fail("refuses the user or password");
            }
            break;
        case stage::connecting:
            connected(answer);
            break;
    }
}

void socks5::chosen(char method) {
    if (method == no_authentication) {
        connect();
    } else if (method == by_password && !username_.empty()) {
        stage_ = stage::authenticating;
        say(auth_version + counted(username_) + counted(password_), 2);
    } else if (method == nothing_acceptable && username_.empty()) {
        fail("requires a user and password, or a kind of authentication that the client does not support");
    } else if (method == nothing_acceptable) {
        fail("accepts neither a user with password nor a client without one");
    } else {
        fail("has chosen a kind of authentication that was not offered");
    }
}

void socks5::connect() {
    constexpr std::size_t longest_name = 255;
    constexpr char connect_command = 1;
    if (to_.host.size() > longest_name) {
        fail("cannot be told the host, whose name is longer than 255 bytes");
        return;
    }
    stage_ = stage::connecting;
    const std::string port{static_cast<char>(to_.port >> 8U), static_cast<char>(to_.port & 0xFFU)};
    say(std::string{socks_version, connect_command, 0} + with_kind(numeric_, to_.host) + port, least_answer);
}

void socks5::connected(std::string_view answer) {
    if (answer[1] != 0) {
        fail("cannot connect to the server: " + reason_of(answer[1]));
        return;
    }
    const std::size_t whole = answer_size(answer);
    if (whole == 0) {
        fail("does not speak SOCKS5");
    } else if (answer.size() < whole) {
        expect(whole);
    } else {
        finish();
    }
}

}  // namespace valkeyxx::protocol
