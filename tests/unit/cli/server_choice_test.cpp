// Options as those of valkey-cli over URLs in all the forms that a URL may have.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include <CLI/Error.hpp>

#include "cli/options/server_choice.hpp"
#include "unit/config/url_reading.hpp"

namespace valkeyxx::testing::server_choice_test {

namespace {

using cli::server_words;

std::map<std::string, std::string> chosen(const server_words& said, const cli::surroundings& around = {}) {
    return fields_of(cli::choose_servers(said, around).settings);
}

std::map<std::string, std::string> meant_by(const std::string& url) {
    return fields_of(good(url));
}

std::string refused(const server_words& said, const cli::surroundings& around = {}) {
    try {
        cli::choose_servers(said, around);
        return "taken";
    } catch (const CLI::ValidationError& wrong) {
        return wrong.what();
    }
}

TEST(server_choice, is_that_of_the_url) {
    EXPECT_EQ(chosen({.url = "valkey://a"}, {.url = "valkey://b"}), meant_by("valkey://a"));
    EXPECT_EQ(chosen({}, {.url = "valkey://b"}), meant_by("valkey://b"));
    const std::string nothing = "no server is given: use --url valkey://HOST:PORT or set VALKEY_URL";
    EXPECT_EQ(refused({}), nothing);
    EXPECT_EQ(refused({}, {.password = "pw"}), nothing) << "of which server?";
    EXPECT_EQ(refused({.url = "", .database = "2"}, {.url = "valkey://b"}), nothing) << "a variable that is not set";
}

// Each form says the database, the user or the hosts in another place; the option counts all the same.
TEST(server_choice, of_a_database_goes_before_what_any_form_of_url_says) {
    for (const std::string url : {"valkey://:pw@h:1/3", "redis://h:1?db=3&password=pw", " 'redis://:pw@h:1/3'\n",
                                  "REDIS://:pw@h:1/0?database=3"}) {
        EXPECT_EQ(chosen({.url = url, .database = "2"}), meant_by("valkey://:pw@h:1/2")) << url;
        EXPECT_EQ(chosen({.database = "2"}, {.url = url}), meant_by("valkey://:pw@h:1/2")) << url;
    }
    for (const std::string url : {"valkey+sentinel://h/orders", "VALKEY+SENTINEL://h/orders/3",
                                  "redis-sentinel://h/3#orders", "redis+sentinel://h?service_name=orders&db=3"}) {
        EXPECT_EQ(chosen({.url = url, .database = "2"}), meant_by("valkey+sentinel://h/orders/2")) << url;
    }
    EXPECT_EQ(chosen({.url = "redis-socket:///run/s?database=3", .database = "2"}), meant_by("unix:///run/s?db=2"));
    EXPECT_EQ(chosen({.database = "010"}), meant_by("valkey://127.0.0.1/10"));
}

TEST(server_choice, of_a_password_goes_before_what_any_form_of_url_says) {
    for (const std::string url : {"valkey://ada:old@h", "redis://h?user=ada&pass=old", "redis://ada@h?password=old",
                                  "redis://ada@h", "\"redis://ada@h/\""}) {
        EXPECT_EQ(chosen({.url = url, .password = "a@/:%"}), meant_by("valkey://ada:a%40%2F%3A%25@h")) << url;
    }
    EXPECT_EQ(chosen({.url = "unix://ada@/run/s?db=1", .password = "x"}), meant_by("unix://ada:x@/run/s?db=1"));
    EXPECT_EQ(refused({.url = "valkey://:pw@h", .password = ""}), "-a: the password is empty");
}

TEST(server_choice, is_refused_where_it_would_drop_a_part_of_the_command_line) {
    const std::string url = "valkey://h?replicas=r&read_from=prefer_replica";
    for (const server_words& said : std::vector<server_words>{{.url = url, .host = "i"},
                                                              {.url = url, .port = "7000"},
                                                              {.url = url, .socket = "/run/s"},
                                                              {.url = "valkeys://h", .socket = "/run/s"},
                                                              {.url = "valkey+sentinel://h/m", .socket = "/run/s"},
                                                              {.host = "h", .socket = "/run/s"},
                                                              {.port = "1", .socket = "/run/s"},
                                                              {.url = "valkey://a:1,b:1", .port = "2"},
                                                              {.url = "valkey://a:1,a:2", .host = "b"}}) {
        EXPECT_NE(refused(said), "taken") << said.url.value_or("");
    }
    EXPECT_EQ(chosen({.url = url, .database = "2"}), meant_by("valkey://h/2?replicas=r&read_from=prefer_replica"));
}

TEST(server_choice, is_refused_where_it_would_drop_a_part_of_the_variable) {
    const auto lost = [](const server_words& said, const std::string& url) {
        const std::string why = refused(said, {.url = url});
        return why.substr(0, why.find(','));
    };
    const server_words both{.host = "i", .port = "1"};
    EXPECT_EQ(lost(both, "valkey://h/2"), "VALKEY_URL has a database (-n)");
    EXPECT_EQ(lost({.socket = "/run/s"}, "rediss://h"), "VALKEY_URL has TLS (--tls)");
    EXPECT_EQ(lost(both, "valkey://reader:pw@h"), "VALKEY_URL has a user (--user)");
    EXPECT_EQ(lost({.port = "1"}, "valkey://h"), "VALKEY_URL has a host (-h)");
    EXPECT_EQ(lost({.host = "i"}, "valkey://h:7000"), "VALKEY_URL has a port (-p)");
    for (const std::string url : {"valkey://h?confirmed_by=1", "unix:///run/s?db=2", "valkey://ada@h", "what"}) {
        EXPECT_EQ(lost(both, url), "VALKEY_URL has further settings") << url;
    }
    EXPECT_EQ(lost({.host = "i", .database = "0", .has_user = true, .has_tls = true}, "valkeys://u:p@h/2"), "taken");
    EXPECT_EQ(lost({.port = "1"}, "valkey://localhost:7000,localhost:7001"), "taken");
    EXPECT_EQ(lost({.url = "valkey://i", .port = "1"}, "valkeys://h/2"), "taken");
}

TEST(server_choice, of_a_host_leaves_the_rest_of_the_url) {
    EXPECT_EQ(chosen({.url = "valkeys://u:p@h:1/2?no_touch=yes", .host = "i"}),
              meant_by("valkeys://u:p@i:1/2?no_touch=yes"));
    EXPECT_EQ(chosen({.url = "valkey://[::2]:1,[::2]:2", .port = "3"}), meant_by("valkey://[::2]:3"));
    EXPECT_EQ(chosen({.url = "valkey://a:1,b:2", .host = "c", .port = "3"}), meant_by("valkey://c:3"));
    EXPECT_EQ(chosen({.url = "redis-socket:///run/s?db=1", .port = "7000"}), meant_by("valkey://127.0.0.1:7000/1"));
    EXPECT_EQ(chosen({.url = "valkey://:pw@h:1", .socket = "/run/my server.sock"}),
              meant_by("unix://:pw@/run/my server.sock"));
    EXPECT_EQ(chosen({.host = "::1", .database = "3"}), meant_by("valkey://[::1]/3"));
    EXPECT_EQ(chosen({.host = "[::1]", .port = "7000"}), meant_by("valkey://[::1]:7000"));
    EXPECT_EQ(chosen({.socket = "v.sock"}), meant_by("unix://" + std::filesystem::current_path().string() + "/v.sock"));
}

TEST(server_choice, of_another_server_sends_it_no_password_from_the_environment) {
    const cli::surroundings around{.url = "valkey://:secret@h"};
    EXPECT_EQ(chosen({.host = "other"}, around), meant_by("valkey://other"));
    EXPECT_EQ(chosen({.socket = "/run/s"}, around), meant_by("unix:///run/s"));
}

TEST(server_choice, takes_the_password_of_the_environment_where_there_is_none) {
    const cli::surroundings around{.url = "valkey://h", .password = "pw"};
    EXPECT_EQ(chosen({}, around), meant_by("valkey://:pw@h"));
    EXPECT_EQ(chosen({.password = "own"}, around), meant_by("valkey://:own@h"));
    EXPECT_EQ(chosen({.url = "valkey://ada@i"}, around), meant_by("valkey://ada:pw@i"));
    EXPECT_EQ(chosen({.host = "i"}, around), meant_by("valkey://:pw@i"));
    for (const std::string url : {"valkey://u:x@h", "redis://h?username=u&pass=x"}) {
        EXPECT_EQ(chosen({}, {.url = url, .password = "pw"}), meant_by("valkey://u:x@h")) << url;
    }
}

TEST(server_choice, names_the_option_that_cannot_be) {
    const std::string host = "-h: not a host name or address; use -p for a port and -u for a URL";
    for (const std::string text : {"", "h:7000", "valkey://h", "a,b", "h/2", "ada:pw@h", "a b"}) {
        EXPECT_EQ(refused({.host = text}), host) << text;
    }
    for (const std::string text : {"", "x", "0", "65536", "-1", "7000 "}) {
        EXPECT_EQ(refused({.port = text}), "-p: the port must be a number from 1 to 65535") << text;
    }
    for (const std::string text : {"", "x", "-1", "2.0", "99999999999"}) {
        EXPECT_EQ(refused({.database = text}), "-n: the database must be a number, such as 2") << text;
    }
    EXPECT_EQ(refused({.socket = ""}), "-s: the path of the Unix socket is empty");
}

TEST(server_choice, tells_whether_others_can_read_a_password) {
    const auto shown = [](const server_words& said, const cli::surroundings& around = {}) {
        return cli::choose_servers(said, around).shows_password;
    };
    EXPECT_TRUE(shown({.url = "valkey://:pw@h"}));
    EXPECT_TRUE(shown({.url = "redis://h?password=pw", .host = "i"}));
    EXPECT_TRUE(shown({.url = "valkey://h?proxy=socks5://u:pw@p:1"}));
    EXPECT_TRUE(shown({.password = "pw"}, {.url = "valkey://h"}));
    EXPECT_FALSE(shown({.url = "valkey://ada@h", .password_follows = true}));
    EXPECT_FALSE(shown({.url = "valkey://h"}, {.password = "pw"}));
    EXPECT_FALSE(shown({.database = "2"}, {.url = "valkey://:pw@h"}));
}

}  // namespace
}  // namespace valkeyxx::testing::server_choice_test
