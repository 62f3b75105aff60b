// The forms of URLs: those that the documentation shows, those of other clients, and those that are refused.
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include "config/foreign_options.hpp"
#include "unit/config/url_reading.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::url_forms_test {
namespace {

struct row {
    std::vector<std::string> urls;
    std::string meaning;
};

/// URLs of other clients, and ours with the same meaning.
const std::vector<row> same_meaning{
    {{"redis://h"}, "valkey://h:6379"},
    {{"REDISS://h:7000"}, "valkeys://h:7000"},
    {{"redis+ssl://h", "redis+tls://h"}, "valkeys://h"},
    {{"redis://:pa^ss@h:7000/2/"}, "valkey://:pa%5Ess@h:7000/2"},
    {{"tcp://pw@h/2", "tcp://:pw@h/2?keep_alive=true"}, "valkey://:pw@h/2"},
    {{"tcp://ada:pw@h?keep_alive=false"}, "valkey://ada:pw@h?tcp_keepalive=0s"},
    {{"redis://h//2"}, "valkey://h/2"},
    {{"redis://a:1, b:2"}, "valkey://a:1,b:2"},
    {{"valkey+cluster://a:1,b:2?cluster=no"}, "valkey://a:1,b:2?cluster=no"},
    {{"redis+cluster://a:1,b:2", "valkey+cluster://a:1,b:2"}, "valkey://a:1,b:2?cluster=yes"},
    {{"valkeys+cluster://a:1,b:2", "rediss+cluster://a:1,b:2"}, "valkeys://a:1,b:2?cluster=yes"},
    {{"valkey+cluster://h?cluster=yes"}, "valkey://h?cluster=yes"},
    {{"valkey+cluster://h?cluster=no"}, "valkey://h?cluster=no"},
    {{"redis://:@h", "redis://@h", "redis://default:@h"}, "valkey://h"},
    {{"redis+cluster://h"}, "valkey+cluster://h"},
    {{"redis://:@h?password=pw"}, "valkey://:pw@h"},
    {{"redis+sentinel://a,b/orders/2"}, "valkey+sentinel://a:26379,b:26379/orders/2"},
    {{"rediss+sentinel://a/orders"}, "valkeys+sentinel://a/orders"},
    {{"redis-sentinel://:pw@a,b/2#orders"}, "valkey+sentinel://:pw@a,b/orders/2"},
    {{"rediss-sentinel://a/2?sentinelMasterId=orders"}, "valkeys+sentinel://a/orders/2"},
    {{"redis+sentinel://a?service_name=orders&db=2"}, "valkey+sentinel://a/orders/2"},
    {{"redis://h?db=2", "redis://h/0?db=2", "redis://h?database=2"}, "valkey://h/2"},
    {{"redis://h?username=ada&password=pw", "redis://ada@h?password=pw"}, "valkey://ada:pw@h"},
    {{"redis-socket:///run/s?database=2", "redis+socket:///run/s?db=2", "unix:///run/s?db=2"}, "unix:///run/s?db=2"},
    {{"redis+unix:///run/s?user=ada&pass=pw", "redis-socket://ada:pw@/run/s", "valkey+unix://ada:pw@/run/s"},
     "unix://ada:pw@/run/s"},
    {{"unix:///run/my server.sock"}, "unix:///run/my%20server.sock"},
    {{"redis://h?ssl=true", "redis://h?tls=1"}, "valkeys://h"},
    {{"rediss://h?ssl_cert_reqs=none", "rediss://h?skip_verify=true", "rediss://h/#insecure"},
     "valkeys://h?tls_verify=none"},
    {{"rediss://h?ssl_cert_reqs=required", "rediss://h?ssl_cert_reqs=CERT_OPTIONAL"}, "valkeys://h"},
    {{"rediss://h?ssl_check_hostname=false", "rediss://h?verifyPeer=CA"}, "valkeys://h?tls_verify=chain"},
    {{"rediss://h?ssl_ca_certs=/ca.pem"}, "valkeys://h?tls_ca=/ca.pem"},
    {{"rediss://h?ssl_ca_path=/certs"}, "valkeys://h?tls_ca_directory=/certs"},
    {{"rediss://h?ssl_certfile=/c.pem&ssl_keyfile=/k.pem"}, "valkeys://h?tls_certificate=/c.pem&tls_key=/k.pem"},
    {{"rediss://h?ssl_keyfile=/k.pem&ssl_password=pw"}, "valkeys://h?tls_key=/k.pem&tls_key_password=pw"},
    {{"redis://h?clientName=app"}, "valkey://h?client_name=app"},
    {{"redis://h?timeout=5s", "redis://h?socket_timeout=5", "redis://h?read_timeout=5"},
     "valkey://h?command_timeout=5s"},
    {{"redis://h?socket_connect_timeout=0.5", "redis://h?dial_timeout=500ms"}, "valkey://h?connect_timeout=500ms"},
};

/// Ambiguous URLs, and a part of their error.
const std::vector<row> refused{
    {{"redis://h:81736"}, "the port of the host is not a number from 1 to 65535"},
    {{"redis://::1:7000"}, "write an IPv6 address in brackets: [::1]:7000"},
    {{"redis://:pa@ss@h", "redis://:pa@s/s@h"}, "write %40 for the @"},
    {{"redis://:pa/ss@h"}, "write %2F for the /"},
    {{"redis://:pa?ss@h"}, "write %3F for the ?"},
    {{"redis://:pa#ss@h"}, "write %23 for the #"},
    {{"redis://:100%@h"}, "write %25 for the %"},
    {{"redis://:pa ss@h"}, "write %20 for the blank"},
    {{"redis://h?password=pa+ss"}, "write %2B for the +"},
    {{"redis://ada@h", "redis://ada:@h"}, "there is a user but no password"},
    {{"redis://ada:pw@h?password=wp"}, "the user or password before the host differs from that in the options"},
    {{"redis://h?timeout=5"}, "option timeout must be a duration with its unit"},
    {{"rediss://h?ssl=false"}, "cannot be false with valkeys://"},
    {{"redis://h?ssl_cert_reqs=none"}, "option ssl_cert_reqs needs TLS"},
    {{"redis://h?verifyPeer=FULL"}, "option verifyPeer needs TLS"},
    {{"valkey+sentinel://h/service?sentinel_tls=yes"}, "option sentinel_tls needs TLS"},
    {{"redis://h?max_connections=50"}, "there is no option max_connections, leave it out"},
    {{"valkey://h?pushes=shared", "valkey://h?pushes=own"},
     "there is no option pushes, leave it out: messages always have their own connections"},
    {{"redis://a:1,redis://b:2"}, "list all hosts in one URL"},
    {{"REDIS_URL=redis://h", "redis-cli -u redis://h"}, "there is text before the URL"},
    {{"redis+sentinel://a//2"}, "the service is missing"},
    {{"h:7000,password=pw,ssl=true", "redis://h:7000,password=pw"},
     "are not supported; write valkeys://:PASSWORD@HOST:PORT"},
    {{"h:7000"}, "this one has no scheme"},
    {{"unix://run/valkey.sock", "redis-socket://localhost/run/valkey.sock"}, "the URL of a Unix socket has no host"},
    {{"/run/valkey.sock", "unix:/run/valkey.sock"}, "a Unix socket is written unix:///run/valkey.sock"},
    {{"unix:///run/valkey.sock?ssl=true"}, "a Unix socket cannot use TLS"},
};

/// What stands between backquotes.
std::vector<std::string> quoted(const std::string& cell) {
    std::vector<std::string> all;
    for (auto from = cell.find('`'); from != std::string::npos;) {
        const auto to = cell.find('`', from + 1);
        all.push_back(cell.substr(from + 1, to - from - 1));
        from = to == std::string::npos ? to : cell.find('`', to + 1);
    }
    return all;
}

/// The rows of the table behind the comment that begins like this, each with a URL and what is said of it.
std::vector<row> table(const std::string& comment) {
    std::ifstream page{VALKEYXX_DOCS "/connecting.md"};
    std::vector<row> rows;
    bool inside = false;
    bool below_head = false;
    for (std::string line; std::getline(page, line);) {
        if (line.starts_with("<!-- ")) inside = line.starts_with("<!-- " + comment);
        if (inside && below_head && line.starts_with('|')) {
            const auto middle = line.find(" | ");
            rows.push_back({quoted(line.substr(0, middle)), line.substr(middle + 3, line.size() - middle - 5)});
            EXPECT_TRUE(line.starts_with("| `") && line.ends_with(" |") && !rows.back().meaning.empty()) << line;
        }
        below_head = line.starts_with("|---") || (below_head && line.starts_with('|'));
    }
    return rows;
}

TEST(url_forms, of_each_kind_name_what_the_documentation_says) {
    const endpoint first{"10.0.0.1", 6379};
    const std::map<std::string, config> known{
        {"a cluster, by some of its nodes", {.seeds = {first, {"10.0.0.2", 7000}}}},
        {"a single server, with a database", {.seeds = {first}, .database = 2}},
        {"a single server or a cluster, with TLS", {.seeds = {first}, .tls = {.enabled = true}}},
        {"the primary of a service that these sentinels monitor, with a database",
         {.seeds = {{"10.0.0.1", 26379}, {"10.0.0.2", 26379}}, .service = "service", .database = 2}},
        {"the primary of a service, with TLS",
         {.seeds = {{"10.0.0.1", 26379}}, .service = "service", .tls = {.enabled = true}}},
        {"a single server by its Unix socket, with a database",
         {.seeds = {{"/run/valkey.sock", 0}}, .username = "user", .password = "password", .database = 2}},
    };
    const auto rows = table("URLs of each kind");
    EXPECT_EQ(rows.size(), known.size());
    for (const auto& [urls, meaning] : rows) {
        ASSERT_TRUE(known.contains(meaning)) << "say here what it is: " << meaning;
        for (const auto& url : urls) {
            EXPECT_EQ(testing::fields_of(testing::good(url)), testing::fields_of(known.at(meaning))) << url;
        }
    }
}

TEST(url_forms, of_other_clients_have_each_of_their_options_tested_and_documented) {
    std::ifstream file{VALKEYXX_DOCS "/reference/options.md"};
    const std::string page{std::istreambuf_iterator<char>{file}, {}};
    const auto from = page.find("## URLs of other clients");
    ASSERT_NE(from, page.npos);
    const std::string section = page.substr(from, page.find("\n## ", from) - from);
    std::string all;
    for (const auto& [urls, _] : same_meaning) {
        for (const auto& url : urls) all += url + "&";
    }
    for (const auto& option : urls::foreign_options()) {
        const std::string name{option.theirs.name};
        EXPECT_TRUE(all.find("?" + name + "=") != all.npos || all.find("&" + name + "=") != all.npos) << name;
        EXPECT_NE(section.find("`" + name + "`"), section.npos) << name;
    }
}

TEST(url_forms, of_other_clients_mean_the_same_as_ours) {
    for (const auto& [urls, meaning] : same_meaning) {
        const auto ours = parse_url(meaning);
        ASSERT_TRUE(ours) << meaning << ": " << ours.error().message();
        for (const auto& url : urls) {
            const auto theirs = parse_url(url);
            ASSERT_TRUE(theirs) << url << ": " << theirs.error().message();
            EXPECT_EQ(testing::fields_of(*theirs), testing::fields_of(*ours)) << url;
        }
    }
}

// As docs/security.md says.
TEST(url_forms, name_a_user_without_a_password_by_an_option_and_not_before_the_host) {
    const config c = testing::good("valkey://h?username=ada");
    EXPECT_EQ(c.username, "ada");
    EXPECT_EQ(c.password, "");
    EXPECT_NE(testing::refusal("valkey://ada@h").find("there is a user but no password"), std::string::npos);
}

TEST(url_forms, that_can_be_misunderstood_are_refused_with_advice) {
    for (const auto& [urls, reason] : refused) {
        for (const auto& url : urls) {
            const auto read = parse_url(url);
            ASSERT_FALSE(read) << url;
            EXPECT_TRUE(read.error() == errc::invalid_url) << url;
            EXPECT_NE(read.error().text().find(reason), std::string::npos) << url << ": " << read.error().text();
        }
    }
}

}  // namespace
}  // namespace valkeyxx::url_forms_test
