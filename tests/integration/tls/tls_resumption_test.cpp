// Clients resume their TLS sessions with real servers, and get along with those that cannot.
#include <gtest/gtest.h>

#include <string>

#include "integration/fixtures/tls/tls_world.hpp"
#include "support/tls_front.hpp"

namespace valkeyxx::testing::tls_resumption_test {
namespace {

void reconnect(client& c, int times) {
    for (int i = 0; i < times; ++i) {
        c.disconnect();
        EXPECT_EQ(c.execute(commands::ping()), "PONG");
    }
}

config without_retries(std::uint16_t port) {
    config c =
        tls_config_to(port, {.certificate_file = those().client.certificate, .private_key_file = those().client.key});
    c.retries = parse_url("valkey://127.0.0.1?retry_on=nothing").value().retries;
    c.connect_timeout = c.command_timeout = stretched(std::chrono::seconds{20});
    return c;
}

TEST(tls_resumption, spares_all_full_handshakes_but_the_first) {
    for (const bool old_version : {false, true}) {
        const tls_front front{those().one.server.port(), those().here, "", old_version};
        client c{without_retries(front.port())};
        reconnect(c, 4);
        EXPECT_EQ(front.resumed(), 3);
    }
}

TEST(tls_resumption, fails_no_command_whatever_the_server_does_with_sessions) {
    auto admin = those().strict.server.admin();
    for (const char* caching : {"no", "yes"}) {
        for (const char* protocols : {"TLSv1.2", ""}) {
            SCOPED_TRACE(std::string{caching} + " " + protocols);
            admin({"CONFIG", "SET", "tls-session-caching", caching});
            admin({"CONFIG", "SET", "tls-protocols", protocols});
            client c{without_retries(those().strict.port)};
            reconnect(c, 4);
        }
    }
}

TEST(tls_resumption, does_not_hide_that_the_server_has_withdrawn_its_trust) {
    tls_server own{those().ca, those().here, "yes"};
    own.server.wait();
    client c{without_retries(own.port)};
    reconnect(c, 2);
    own.server.admin()({"CONFIG", "SET", "tls-ca-cert-file", those().other_ca.file()});
    c.disconnect();
    EXPECT_FALSE(c.try_execute(commands::ping()).has_value());
}

}  // namespace
}  // namespace valkeyxx::testing::tls_resumption_test
