// What is said to a proxy, and what its answers mean, byte by byte.
#include "protocol/proxy_dialogue.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>

namespace valkeyxx::protocol::proxy_dialogue_test {
namespace {

using namespace std::string_literals;
using step = proxy_dialogue::step;

const endpoint server{"db.internal", 6379};

class talk {
  public:
    explicit talk(const proxy_server& by, const endpoint& to = server, std::string numeric = {})
        : dialogue_{proxy_dialogue::begin(by, to, std::move(numeric))} {}

    talk& says(const std::string& bytes) {
        EXPECT_EQ(dialogue_->next(), step::write);
        EXPECT_EQ(dialogue_->to_write(), bytes);
        dialogue_->written(1);  // the socket may take it in parts
        if (bytes.size() > 1) dialogue_->written(bytes.size() - 1);
        return *this;
    }
    // Returns what the client leaves unread: it belongs to the server.
    std::string hears(std::string_view bytes) {
        while (!bytes.empty() && dialogue_->next() == step::read) {
            const auto part = bytes.substr(0, dialogue_->to_read());
            bytes.remove_prefix(part.size());
            dialogue_->received(part.substr(0, 1));  // nor does everything arrive at once
            if (part.size() > 1) dialogue_->received(part.substr(1));
        }
        return std::string{bytes};
    }
    talk& is_answered(const std::string& bytes) {
        EXPECT_EQ(hears(bytes), "");
        return *this;
    }
    [[nodiscard]] bool done() const { return dialogue_->next() == step::done; }
    [[nodiscard]] std::string problem() const {
        return dialogue_->next() == step::failed ? dialogue_->problem() : "none";
    }

  private:
    std::unique_ptr<proxy_dialogue> dialogue_;
};

proxy_server socks() {
    return proxy_server{"socks5://proxy:1080"};
}
proxy_server socks_with_user() {
    return proxy_server{"socks5://ada:secret@proxy:1080"};
}
proxy_server http() {
    return proxy_server{"http://proxy:8080"};
}
proxy_server http_with_user() {
    return proxy_server{"http://ada:secret@proxy:8080"};
}

const std::string connect_by_name = "\x05\x01\x00\x03\x0B"s + "db.internal" + "\x18\xEB";
const std::string connected_v4 = "\x05\x00\x00\x01\x7F\x00\x00\x01\x12\x34"s;

TEST(socks5, connects_to_a_name_that_the_proxy_looks_up) {
    talk t{socks()};
    t.says("\x05\x01\x00"s).is_answered("\x05\x00"s).says(connect_by_name);
    EXPECT_EQ(t.hears(connected_v4 + "-ERR max number of clients"), "-ERR max number of clients");
    EXPECT_TRUE(t.done());
}

TEST(socks5, connects_to_numeric_addresses) {
    const std::string v6 = std::string(15, '\0') + '\x01';
    talk four{socks(), {"127.0.0.1", 1}, "\x7F\x00\x00\x01"s};
    four.says("\x05\x01\x00"s).is_answered("\x05\x00"s).says("\x05\x01\x00\x01\x7F\x00\x00\x01\x00\x01"s);
    talk six{socks(), {"::1", 1}, v6};
    six.says("\x05\x01\x00"s).is_answered("\x05\x00"s).says("\x05\x01\x00\x04"s + v6 + "\x00\x01"s);
}

TEST(socks5, reads_each_form_of_the_answer) {
    for (const std::string& address : {"\x01"s + "four", "\x04"s + "sixteen bytes...", "\x03\x05"s + "proxy"}) {
        talk t{socks()};
        t.says("\x05\x01\x00"s).is_answered("\x05\x00"s).says(connect_by_name);
        EXPECT_EQ(t.hears("\x05\x00\x00"s + address + "\x12\x34" + "rest"), "rest");
        EXPECT_TRUE(t.done());
    }
}

TEST(socks5, authenticates_if_the_proxy_wants_it) {
    const std::string user = "\x01\x03"s + "ada" + "\x06" + "secret";
    talk right{socks_with_user()};
    right.says("\x05\x02\x00\x02"s).is_answered("\x05\x02"s).says(user).is_answered("\x01\x00"s).says(connect_by_name);
    talk wrong{socks_with_user()};
    wrong.says("\x05\x02\x00\x02"s).is_answered("\x05\x02"s).says(user).is_answered("\x01\x01"s);
    EXPECT_EQ(wrong.problem(), "refuses the user or password");
    talk not_needed{socks_with_user()};
    not_needed.says("\x05\x02\x00\x02"s).is_answered("\x05\x00"s).says(connect_by_name);
}

TEST(socks5, says_what_the_proxy_does_not_do) {
    const auto after_greeting = [](const proxy_server& by, const std::string& answer) {
        talk t{by};
        t.says(by.username.empty() ? "\x05\x01\x00"s : "\x05\x02\x00\x02"s).is_answered(answer);
        return t.problem();
    };
    EXPECT_NE(after_greeting(socks(), "\x05\xFF"s).find("requires a user and password"), std::string::npos);
    EXPECT_NE(after_greeting(socks_with_user(), "\x05\xFF"s).find("accepts neither"), std::string::npos);
    EXPECT_NE(after_greeting(socks(), "\x05\x02"s).find("not offered"), std::string::npos);
    EXPECT_EQ(after_greeting(socks(), "HT"), "does not speak SOCKS5");
    const auto after_connect = [](char code) {
        talk t{socks()};
        t.says("\x05\x01\x00"s).is_answered("\x05\x00"s).says(connect_by_name);
        t.hears(std::string{5, code, 0, 1, 0, 0, 0, 0, 0, 0});
        return t.problem();
    };
    EXPECT_EQ(after_connect(5), "cannot connect to the server: connection refused");
    EXPECT_EQ(after_connect(99), "cannot connect to the server: error 99");
    talk odd{socks()};
    odd.says("\x05\x01\x00"s).is_answered("\x05\x00"s).says(connect_by_name).is_answered("\x05\x00\x00\x09\x00"s);
    EXPECT_EQ(odd.problem(), "does not speak SOCKS5");
    EXPECT_NE(talk(socks(), {std::string(256, 'a'), 1}).says("\x05\x01\x00"s).is_answered("\x05\x00"s).problem(),
              "none");
}

const std::string connect_line = "CONNECT db.internal:6379 HTTP/1.1\r\nHost: db.internal:6379\r\n";

TEST(http_connect, leaves_to_the_server_what_follows_the_headers) {
    for (const std::string& headers : {"HTTP/1.1 200 Connection established\r\n\r\n"s, "HTTP/1.0 200\r\n\r\n"s,
                                       "HTTP/1.1 200 OK\r\nVia: a\r\nX: \r\r\n\r\n"s,
                                       "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 204 OK\r\n\r\n"s}) {
        talk t{http()};
        t.says(connect_line + "\r\n");
        EXPECT_EQ(t.hears(headers + "\r\n-ERR"), "\r\n-ERR") << headers;
        EXPECT_TRUE(t.done()) << headers;
    }
}

TEST(http_connect, authenticates) {
    talk t{http_with_user()};
    t.says(connect_line + "Proxy-Authorization: Basic YWRhOnNlY3JldA==\r\n\r\n");
    t.is_answered("HTTP/1.1 407 Not for ada:secret\r\n\r\n");
    EXPECT_EQ(t.problem(), "refuses the user or password: HTTP/1.1 407");
    talk token{http_with_user()};
    token.says(connect_line + "Proxy-Authorization: Basic YWRhOnNlY3JldA==\r\n\r\n");
    token.is_answered("HTTP/1.1 400 Bad: YWRhOnNlY3JldA==\r\n\r\n");
    EXPECT_EQ(token.problem(), "does not connect to the server: HTTP/1.1 400");
}

TEST(http_connect, encodes_users_of_any_length) {
    for (const auto& [user, token] : {std::pair{"a:b"s, "YTpi"s}, {"a:bc"s, "YTpiYw=="s}, {"a:bcd"s, "YTpiY2Q="s}}) {
        talk t{proxy_server{"http://" + user + "@proxy:1"}};
        t.says((connect_line + "Proxy-Authorization: Basic ").append(token).append("\r\n\r\n"));
    }
}

TEST(http_connect, says_what_the_proxy_does_not_do) {
    const auto after = [](const std::string& answer) {
        talk t{http()};
        t.says(connect_line + "\r\n").hears(answer);
        return t.problem();
    };
    EXPECT_EQ(after("HTTP/1.1 407 Who?\r\n\r\n"), "requires a user and password: HTTP/1.1 407 Who?");
    EXPECT_EQ(after("HTTP/1.1 502 Bad\tGateway\r\n\r\n"), "does not connect to the server: HTTP/1.1 502 Bad?Gateway");
    EXPECT_EQ(after("-ERR unknown command 'CONNECT'\r\n"), "does not speak HTTP");
    EXPECT_EQ(after("HTTP/1.1 200 OK\r\nX: " + std::string(20'000, 'x')), "has sent more than 16 KiB of headers");
}

// Servers name other hosts, and must not speak to the proxy in the client's name.
TEST(http_connect, refuses_hosts_that_would_add_lines) {
    EXPECT_NE(talk(http(), {"a HTTP/1.1\r\nProxy-Authorization: Basic x", 1}).problem(), "none");
    talk six{http(), {"::1", 1}};
    six.says("CONNECT [::1]:1 HTTP/1.1\r\nHost: [::1]:1\r\n\r\n");
}

}  // namespace
}  // namespace valkeyxx::protocol::proxy_dialogue_test
