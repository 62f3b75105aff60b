// The proxy finds the reply to each command, however the bytes are cut.
#include "testing/protocol/conversation.hpp"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "testing/protocol/resp_text.hpp"

namespace valkeyxx::testing::conversation_test {
namespace {

struct exchange {
    std::vector<command_words> requests;
    std::string replies;
    std::string judged;  // the names of the commands, with a semicolon after those of each reply
};

std::string notice(char type, const std::string& kind, const std::string& last) {
    return type + ("3\r\n" + resp::bulk(kind) + resp::bulk("c") + last);
}

exchange subscription(char type) {
    return {{{"SUBSCRIBE", "a", "b"}, {"SUBSCRIBE", "denied"}, {"UNSUBSCRIBE", "a", "b"}},
            notice(type, "subscribe", ":1\r\n") + notice(type, "subscribe", ":2\r\n") +
                notice(type, "message", "$0\r\n\r\n") + "-NOPERM\r\n" + notice(type, "unsubscribe", ":1\r\n") +
                notice(type, "unsubscribe", ":0\r\n"),
            ""};
}

std::vector<exchange> exchanges() {
    return {
        {{{"GET", "\r\n*1\r\n"}}, resp::bulk("\r\n-ERR\r\n"), "GET;"},
        {{{"GET", ""}}, "$-1\r\n", "GET;"},
        {{{"GET", "k"}}, "|1\r\n+a\r\n:2\r\n_\r\n", "GET;"},
        {{{"HGETALL", "k"}}, "%2\r\n+a\r\n~1\r\n,1\r\n+b\r\n*0\r\n", "HGETALL;"},
        {{{"LRANGE", "k", "0", "2"}}, notice('*', "message", ":1\r\n"), "LRANGE;"},
        {{{"INCR", "k"}}, "-MOVED 1 127.0.0.1:1\r\n", ""},
        {{}, ">2\r\n$10\r\ninvalidate\r\n_\r\n", ""},
        {{{"MULTI"}, {"INCR", "k"}, {"EXEC"}}, "+OK\r\n+QUEUED\r\n*1\r\n:1\r\n", "MULTI;INCREXEC;"},
        {{{"MULTI"}, {"INCR", "k"}, {"EXEC"}}, "+OK\r\n+QUEUED\r\n*-1\r\n", "MULTI;EXEC;"},
        {{{"MULTI"}, {"INCR", "k"}, {"DISCARD"}}, "+OK\r\n+QUEUED\r\n+OK\r\n", "MULTI;DISCARD;"},
        {{{"BLPOP", "k", "3"}, {"BLPOP", "k", "3"}}, "*-1\r\n*2\r\n+k\r\n+job\r\n", "BLPOP;"},
        subscription('>'),
        subscription('*'),
    };
}

TEST(conversation, passes_exactly_the_bytes_before_the_lost_reply) {
    const auto all = exchanges();
    for (unsigned seed = 0; seed < 300; ++seed) {
        std::mt19937 random{seed};
        std::string requests;
        std::string replies;
        std::string expected;
        for (int i = 0; i < 8; ++i) {
            const exchange& next = all[random() % all.size()];
            for (const auto& words : next.requests) requests += resp::request(words);
            replies += next.replies;
            expected += next.judged;
        }
        const auto in_pieces = [&random](std::string_view bytes, const auto& take) {
            while (!bytes.empty()) {
                const auto piece = bytes.substr(0, 1 + random() % 20);
                take(piece);
                bytes.remove_prefix(piece.size());
            }
        };
        conversation talk;
        std::string judged;
        std::string passed;
        const auto judge = [&judged](const std::vector<command_words>& ran) {
            for (const auto& words : ran) judged += words[0];
            judged += ';';
            return ran[0][0] != "LOST";
        };
        in_pieces(requests + resp::request({"LOST"}) + resp::request({"LATER"}),
                  [&](auto piece) { talk.requested(piece); });
        in_pieces(replies + ":1\r\n:2\r\n", [&](auto piece) { passed += talk.replied(piece, judge); });
        ASSERT_EQ(judged, expected + "LOST;") << "seed " << seed;
        ASSERT_EQ(passed, replies) << "seed " << seed;
    }
}

TEST(conversation, leaves_alone_what_it_cannot_follow) {
    const auto check = [](const std::string& first, peer_kind sender) {
        conversation talk;
        talk.requested(resp::request({"AUTH", "secret"}));
        EXPECT_EQ(talk.peer(), peer_kind::unknown);
        talk.requested(first);
        EXPECT_EQ(talk.peer(), sender);
        EXPECT_EQ(talk.replied("+OK\r\n$5\r\nREDIS", [](const auto&) { return false; }), "+OK\r\n$5\r\nREDIS");
    };
    check(resp::request({"REPLCONF", "listening-port", "1"}), peer_kind::replica);
    check(resp::request({"CLIENT", "SETNAME", "sentinel-0a1b2c3d-cmd"}), peer_kind::sentinel);
    check(resp::request({"MONITOR"}), peer_kind::client);
    check("GET k\r\n", peer_kind::client);
    check("*1\r\n$18446744073709551615\r\n", peer_kind::client);
}

}  // namespace
}  // namespace valkeyxx::testing::conversation_test
