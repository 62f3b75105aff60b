// The URL form of a configuration: what each part means, and the text of every refusal.
#include <gtest/gtest.h>

#include <chrono>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "unit/config/url_reading.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::url_test {
namespace {

using namespace std::chrono_literals;
using seeds = std::vector<endpoint>;
using testing::fields_of;
using testing::good;
using testing::joined;
using testing::refusal;

TEST(url, without_options_leaves_every_default) {
    const config c = good("valkey://10.0.0.1:7000");
    const config defaults;
    EXPECT_EQ(c.seeds, (seeds{{"10.0.0.1", 7000}}));
    EXPECT_EQ(c.username, "");
    EXPECT_EQ(c.password, "");
    EXPECT_EQ(c.client_name, "");
    EXPECT_EQ(c.protocol, defaults.protocol);
    EXPECT_EQ(c.connect_timeout, defaults.connect_timeout);
    EXPECT_EQ(c.command_timeout, defaults.command_timeout);
    EXPECT_EQ(c.max_redirects, defaults.max_redirects);
    EXPECT_EQ(c.repeat, defaults.repeat);
    EXPECT_EQ(c.refresh_interval, defaults.refresh_interval);
    EXPECT_EQ(c.max_in_flight, defaults.max_in_flight);
    EXPECT_EQ(c.watcher, nullptr);
}

TEST(url, hosts_are_names_addresses_and_many) {
    EXPECT_EQ(good("valkey://node.example").seeds, (seeds{{"node.example", 6379}}));
    EXPECT_EQ(good("redis://h:1").seeds, (seeds{{"h", 1}}));
    EXPECT_EQ(good("valkey://h:65535/").seeds, (seeds{{"h", 65535}}));
    EXPECT_EQ(good("valkey://[::1]:7000").seeds, (seeds{{"::1", 7000}}));
    EXPECT_EQ(good("valkey://[2001:db8::7]").seeds, (seeds{{"2001:db8::7", 6379}}));
    EXPECT_EQ(good("valkey://a:1,b,10.0.0.1:3,[::1]:4/?protocol=2").seeds,
              (seeds{{"a", 1}, {"b", 6379}, {"10.0.0.1", 3}, {"::1", 4}}));
    EXPECT_EQ(good("valkey://h:1/0").seeds, (seeds{{"h", 1}}));
}

TEST(url, user_and_password) {
    EXPECT_EQ(good("valkey://ada:secret@h").username, "ada");
    EXPECT_EQ(good("valkey://ada:secret@h").password, "secret");
    EXPECT_EQ(good("valkey://:secret@h").username, "");
    EXPECT_EQ(good("valkey://:secret@a:1,b:2").password, "secret");
    EXPECT_EQ(good("valkey://:secret@a:1,b:2").seeds, (seeds{{"a", 1}, {"b", 2}}));
    EXPECT_EQ(good("valkey://a:b:c@h").password, "b:c");
}

TEST(url, parts_may_be_percent_encoded) {
    const config c = good("valkey://a%40b:%2F%3F%23%40%3A%2C%25%00+@h?client_name=my%20app%26co");
    EXPECT_EQ(c.username, "a@b");
    EXPECT_EQ(c.password, std::string("/?#@:,%\0+", 9));
    EXPECT_EQ(c.client_name, "my app&co");
    EXPECT_EQ(good("valkey://h?client%5Fname=x").client_name, "x");
    EXPECT_EQ(good("valkey+sentinel://h/s?sentinel_password=a+b%2Bc").sentinel_password, "a+b+c");
}

TEST(url, every_option_sets_its_field) {
    const config c = good(
        "valkey://h?client_name=app&command_timeout=2s&connect_timeout=250ms&max_in_flight=7&max_redirects=3&protocol=2"
        "&refresh_interval=1m&repeat=at_least_once&tcp_keepalive=1m&tcp_user_timeout=0ms&no_evict=yes&no_touch=yes");
    EXPECT_EQ(c.client_name, "app");
    EXPECT_EQ(c.tcp_keepalive, 1min);
    EXPECT_EQ(c.tcp_user_timeout, 0ms);
    EXPECT_TRUE(c.no_evict);
    EXPECT_TRUE(c.no_touch);
    EXPECT_EQ(c.command_timeout, 2s);
    EXPECT_EQ(c.connect_timeout, 250ms);
    EXPECT_EQ(c.max_in_flight, 7U);
    EXPECT_EQ(c.max_redirects, 3);
    EXPECT_EQ(c.protocol, 2);
    EXPECT_EQ(c.refresh_interval, 1min);
    EXPECT_EQ(c.repeat, repeat_policy::at_least_once);
    EXPECT_EQ(good("valkey://h?repeat=at_most_once").repeat, repeat_policy::at_most_once);
    EXPECT_EQ(good("valkey://h?protocol=3").protocol, 3);
}

struct other_value {
    const char* option;
    const char* in_the_url;
    std::string in_the_field;
};

const std::vector<other_value> other_values{
    {"availability_zone", "eu-1", "eu-1"},
    {"cache", "yes", "1"},
    {"cache_commands", "GET,MGET", "GET,MGET,"},
    {"cache_eviction", "least_frequently_used", "1"},
    {"cache_excluded_commands", "GET", "GET,"},
    {"cache_excluded_key_prefixes", "a%3A,b", "a:,b,"},
    {"cache_key_prefixes", "a:", "a:,"},
    {"cache_longest_ttl", "7s", "7000 ms"},
    {"cache_max_bytes", "4294967296", "4294967296"},
    {"cache_max_entry_bytes", "77", "77"},
    {"cache_max_silence", "70ms", "70 ms"},
    {"cache_check_interval", "3ms", "3 ms"},
    {"auto_refresh", "no", "0"},
    {"blocking_check_interval", "9s", "9000 ms"},
    {"client_name", "app", "app"},
    {"command_timeout", "2s", "2000 ms"},
    {"cluster", "yes", "1"},
    {"channels_by_slot", "yes", "1"},
    {"confirmed_by", "2", "2"},
    {"connect_timeout", "250ms", "250 ms"},
    {"dynamic_seeds", "no", "0"},
    {"exclusive_idle_timeout", "8s", "8000 ms"},
    {"framework", "orm_v2", "orm_v2"},
    {"limit_blocking", "yes", "1"},
    {"limit_by_latency", "no", "0"},
    {"max_bytes_in_flight", "4294967296", "4294967296"},
    {"max_bytes_in_flight_per_shard", "5294967296", "5294967296"},
    {"max_exclusive_connections", "5", "5"},
    {"max_in_flight", "7", "7"},
    {"max_in_flight_per_shard", "6", "6"},
    {"max_redirects", "3", "3"},
    {"max_reply_bytes", "65536", "65536"},
    {"max_reply_values", "1073741824", "1073741824"},
    {"max_retries", "4", "4"},
    {"max_retry_delay", "3s", "3000 ms"},
    {"max_staleness", "500ms", "500 ms"},
    {"min_other_sentinels", "2", "2"},
    {"min_replicas_acknowledging", "1", "1"},
    {"once_prefix", "app:once:", "app:once:"},
    {"no_evict", "yes", "1"},
    {"no_touch", "yes", "1"},
    {"io_thread", "no", "0"},
    {"delay_writes", "no", "0"},
    {"on_connect", "READONLY;CLIENT%20NO-TOUCH%20on", "READONLY,;CLIENT,NO-TOUCH,on,;"},
    {"ping_interval", "7s", "7000 ms"},
    {"proxy", "socks5://ada:pw@bastion:1080", "socks5://bastion:1080 ada:pw"},
    {"protocol", "2", "2"},
    {"read_from", "same_zone", "5"},
    {"read_own_writes", "yes", "1"},
    {"refresh_every", "1m", "60000 ms"},
    {"refresh_interval", "1s", "1000 ms"},
    {"remap_seeds", "yes", "1"},
    {"repeat", "at_least_once", "1"},
    {"replicas", "r1:7001,r2:7002", "r1:7001 r2:7002 "},
    {"require_full_coverage", "yes", "1"},
    {"retry_delay", "70ms", "70 ms"},
    {"retry_on", "connection,busy", "9"},
    {"retry_pauses", "doubling", "3"},
    {"sentinel_command_timeout", "2s", "2000 ms"},
    {"sentinel_connect_timeout", "250ms", "250 ms"},
    {"sentinel_events", "no", "0"},
    {"sentinel_password", "p%26q", "p&q"},
    {"sentinel_tls", "no", "0"},
    {"sentinel_username", "sam", "sam"},
    {"subscription_timeout", "9s", "9000 ms"},
    {"suspect_after", "900ms", "900 ms"},
    {"tcp_keepalive", "71s", "71000 ms"},
    {"tcp_user_timeout", "72s", "72000 ms"},
    {"tls_ca", "/ca.pem", "/ca.pem"},
    {"tls_ca_directory", "/ca", "/ca"},
    {"tls_certificate", "/own.pem", "/own.pem"},
    {"tls_cipher_suites", "TLS_AES_256_GCM_SHA384", "TLS_AES_256_GCM_SHA384"},
    {"tls_ciphers", "HIGH", "HIGH"},
    {"tls_key", "/key.pem", "/key.pem"},
    {"tls_key_password", "k%26l", "k&l"},
    {"tls_min_version", "1.3", "1"},
    {"tls_ocsp", "required", "2"},
    {"tls_server_name", "valkey.example", "valkey.example"},
    {"tls_verify", "none", "2"},
    {"when_down", "fail", "1"},
    {"when_full", "wait", "1"},
};

TEST(url, each_option_sets_its_field_and_no_other) {
    for (const auto& [option, value, field] : other_values) {
        // Options of TLS and of sentinels mean something only where there are some.
        const std::string name = option;
        const std::string base = name.starts_with("tls_")        ? "valkeys://h"
                                 : name.starts_with("sentinel_") ? "valkeys+sentinel://h/service"
                                                                 : "valkey://h";
        const auto before = fields_of(good(base));
        auto expected = before;
        ASSERT_TRUE(expected.contains(name)) << name;
        EXPECT_NE(expected[name], field) << name << " has another default";
        expected[name] = field;
        EXPECT_EQ(fields_of(good(joined({base, "?", name, "=", value}))), expected) << name;
    }
}

// As the documentation lists them.
TEST(url, there_are_no_options_that_are_not_tested) {
    std::set<std::string> tested;
    for (const auto& o : other_values) tested.insert(o.option);
    std::set<std::string> documented;
    std::ifstream page{VALKEYXX_DOCS "/reference/options.md"};
    ASSERT_TRUE(page);
    for (std::string line; std::getline(page, line);) {
        if (!line.starts_with("| `")) continue;
        const auto cell = line.find(" | ") + 3;
        const auto text = line.substr(cell, line.find(" | ", cell) - cell);
        // "`option`", "`option=yes\\|no`", "option=yes, and ..."
        const auto from = text.find_first_not_of('`');
        const auto to = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", from);
        const bool by_name =
            from != std::string::npos && to != from && (to == std::string::npos || text[to] == '`' || text[to] == '=');
        if (by_name) documented.insert(text.substr(from, to - from));
    }
    EXPECT_EQ(tested, documented);
}

TEST(url, replicas_are_written_like_seeds) {
    EXPECT_EQ(good("valkey://h:7000?replicas=reader.example").replicas, (seeds{{"reader.example", 6379}}));
    const seeds three{{"10.0.0.1", 7001}, {"::1", 7002}, {"::2", 6379}};
    EXPECT_EQ(good("valkey://h?replicas=10.0.0.1:7001,[::1]:7002,[::2]").replicas, three);
    EXPECT_EQ(good("valkey://h?replicas=10.0.0.1%3A7001%2C%5B::1%5D:7002,%20[::2]").replicas, three);
    for (const std::string wrong : {"", "a,", ",a", "a:0", "a:65536", "a:x", "::1", "$HOST", "/run/r.sock",
                                    "ada:S3cret@a", "a,password=S3cret"}) {
        const auto why = refusal("valkey://h?replicas=" + wrong);
        EXPECT_TRUE(why.starts_with("option replicas must be hosts with their ports")) << wrong << ": " << why;
        EXPECT_EQ(why.find("S3cret"), std::string::npos) << why;
    }
}

TEST(url, an_option_is_given_once) {
    EXPECT_EQ(refusal("valkey://h?protocol=2&client_name=a&protocol=3"), "option protocol is given more than once");
}

TEST(url, options_of_the_wrong_shape_are_refused) {
    const auto wrong = [](const std::string& name, const std::string& shape, const std::string& text) {
        EXPECT_EQ(refusal("valkey://h?" + name + "=" + text), "option " + name + " must be " + shape) << text;
    };
    for (const auto* name : {"command_timeout", "connect_timeout", "refresh_interval"}) {
        for (const auto* text :
             {"", "5", "ms", "5h", "-5s", "5.5s", "5S", "5ss", "99999999999999999999s", "1000000001ms"}) {
            wrong(name, "a duration such as 250ms or 5s", text);
        }
    }
    for (const auto* name : {"max_in_flight", "max_redirects"}) {
        for (const auto* text : {"", "x", "-1", "1x", "1.5", "99999999999999999999", "1000000001"}) {
            wrong(name, "a number", text);
        }
    }
    for (const auto* text : {"", "1", "4", "x", "-2", "23"}) wrong("protocol", "2 or 3", text);
    for (const auto* text : {"", "never", "at_most_once_"})
        wrong("repeat", "at_most_once, at_least_once or exactly_once", text);
    wrong("client_name", "a name", "");
    for (const auto* text : {"", ";", "PING;", "%20"}) wrong("on_connect", "commands, separated by semicolons", text);
    EXPECT_EQ(refusal("valkey://h?protocol"), "option protocol must be 2 or 3");
}

TEST(url, an_unknown_option_is_refused_and_the_nearest_named) {
    const auto unknown = [](const std::string& name, const std::string& nearest) {
        EXPECT_EQ(refusal("valkey://h?" + name + "=1"),
                  "option \"" + name + "\" of the URL is not known; did you mean \"" + nearest + "\"?");
    };
    unknown("command_timout", "command_timeout");
    unknown("conect_timeout", "connect_timeout");
    unknown("protocl", "protocol");
    unknown("Protocol", "protocol");
    unknown("max_redirect", "max_redirects");
    unknown("sentinel_passwort", "sentinel_password");
    unknown("sll", "ssl");
}

TEST(url, with_lanes_is_refused_and_names_the_remedy) {
    for (const auto* url : {"valkey://h?lanes=4", "valkey+cluster://a,b?protocol=2&lanes=1"}) {
        EXPECT_EQ(refusal(url),
                  "there is no option lanes, leave it out: a client has one event loop; to use several cores, create "
                  "one client for each core");
    }
}

TEST(url, an_unknown_option_is_named_where_it_cannot_be_part_of_a_password) {
    for (const auto* url :
         {"valkey://h?policy=1", "valkey://h?policy", "valkey://h?client_name=compass&policy=1",
          "valkey://h?protocol=2&policy=1", "valkey://user:secret@h?policy=1", "valkey://h?policy=1&password=secret"}) {
        EXPECT_EQ(refusal(url),
                  "option \"policy\" of the URL is not known; docs/reference/options.md lists all options");
    }
}

TEST(url, an_unknown_option_that_may_be_part_of_a_password_is_not_repeated) {
    EXPECT_EQ(refusal("valkey://h?password=a&S3cret=1"),
              "option 2 of the URL is not known (in a password, write %26 for the &); docs/reference/options.md lists "
              "all options");
    for (const auto* url : {"valkey://h?pass=a&protocol=2&S3cret",
                            "valkeys://h?tls_key_password=a&S3cret=", "valkey+sentinel://h/s?sentinel_password=&S3cret",
                            "valkey://user:123?S3cret=1@h", "valkey://user:123?S3cret#x@h",
                            "valkey://user:a@b?S3cret&c@h", "valkey://h?password:S3cret=", "valkey://h?passwordS3cret",
                            "valkey://h?password%3DS3cret", "valkey://h?on_connect=AUTH%20a&S3cret",
                            "valkey://h?proxy=socks5://user:1&S3cret", "valkey://h?client_name=a;password=b&S3cret",
                            "valkey://h?S3cret%1B=1", "valkey://h?username=bob:a&S3cret=1"}) {
        EXPECT_EQ(refusal(url).find("S3cret"), std::string::npos) << url;
    }
}

TEST(url, nothing_between_ampersands_is_nothing) {
    EXPECT_EQ(good("valkey://h?protocol=2&&").protocol, 2);
    EXPECT_EQ(good("valkey://h?").seeds, (seeds{{"h", 6379}}));
}

TEST(url, of_sentinels_names_a_service_and_perhaps_a_database) {
    const auto c = parse_url(
        "valkey+sentinel://ada:s%20s@s1,s2:26380,[::1]:26381/mymaster/3?sentinel_username=eve&sentinel_password=p%26w"
        "&min_other_sentinels=2&sentinel_events=no");
    ASSERT_TRUE(c) << c.error().message();
    EXPECT_EQ(c->seeds, (std::vector<endpoint>{{"s1", 26379}, {"s2", 26380}, {"::1", 26381}}));
    EXPECT_EQ(c->service, "mymaster");
    EXPECT_EQ(c->database, 3);
    EXPECT_EQ(c->username, "ada");
    EXPECT_EQ(c->password, "s s");
    EXPECT_EQ(c->sentinel_username, "eve");
    EXPECT_EQ(c->sentinel_password, "p&w");
    EXPECT_EQ(c->min_other_sentinels, 2);
    EXPECT_FALSE(c->sentinel_events);
    EXPECT_EQ(parse_url("valkey+sentinel://s1/a%20b")->service, "a b");
    EXPECT_EQ(parse_url("valkey+sentinel://s1/x/")->database, 0);
    EXPECT_NE(refusal("valkey+sentinel://s1").find("the service is missing"), std::string::npos);
    EXPECT_NE(refusal("valkey+sentinel://s1/").find("the service is missing"), std::string::npos);
    EXPECT_NE(refusal("valkey+sentinel://s1//2").find("the service is missing"), std::string::npos);
    EXPECT_EQ(parse_url("valkey+sentinel://s1/x//2")->database, 2);
    EXPECT_NE(refusal("valkey+sentinel://s1/x/y").find("not the number of a database"), std::string::npos);
    EXPECT_NE(refusal("valkey+sentinel://s1/x/1/2").find("not the number of a database"), std::string::npos);
    EXPECT_EQ(parse_url("valkey://h/3")->service, "");
}

TEST(url, tls) {
    EXPECT_FALSE(parse_url("valkey://h")->tls.enabled);
    for (const auto* url : {"valkeys://h", "rediss://h", "valkeys+sentinel://h/orders"}) {
        const auto c = parse_url(url).value();
        EXPECT_TRUE(c.tls.enabled) << url;
        EXPECT_EQ(c.tls.verify, tls_verify::full) << url;
        EXPECT_EQ(c.tls.min_version, tls_version::v1_2) << url;
        EXPECT_FALSE(c.sentinel_tls) << url;
    }
    const auto all = parse_url(
                         "valkeys://h?tls_ca=/ca.pem&tls_ca_directory=/ca&tls_certificate=/c.pem&tls_key=/c.key"
                         "&tls_min_version=1.3&tls_server_name=db.test&tls_verify=chain")
                         .value()
                         .tls;
    EXPECT_EQ(all.ca_file, "/ca.pem");
    EXPECT_EQ(all.ca_directory, "/ca");
    EXPECT_EQ(all.certificate_file, "/c.pem");
    EXPECT_EQ(all.private_key_file, "/c.key");
    EXPECT_EQ(all.min_version, tls_version::v1_3);
    EXPECT_EQ(all.server_name, "db.test");
    EXPECT_EQ(all.verify, tls_verify::chain);
    EXPECT_EQ(parse_url("valkeys://h?tls_verify=none")->tls.verify, tls_verify::none);
    const auto plain_sentinels = parse_url("valkeys+sentinel://h/orders?sentinel_tls=no").value();
    ASSERT_TRUE(plain_sentinels.sentinel_tls);
    EXPECT_FALSE(plain_sentinels.sentinel_tls->enabled);
    for (const std::string option : {"tls_ca=/ca.pem", "ssl_check_hostname=true", "skip_verify=false",
                                     "verifyPeer=FULL", "verifyPeer=NONE", "sentinel_tls=yes"}) {
        const std::string needs = "option " + option.substr(0, option.find('=')) + " needs TLS";
        EXPECT_EQ(refusal("valkey://h?" + option), needs + ": valkeys:// or valkeys+sentinel://");
        EXPECT_TRUE(parse_url("valkeys://h?" + option)) << option;
        EXPECT_TRUE(parse_url("redis://h?" + option + "&ssl=true")) << option;
    }
    EXPECT_EQ(refusal("valkeys://h?tls_verify=no"), "option tls_verify must be full, chain or none");
}

TEST(url, schemes) {
    EXPECT_EQ(refusal(""), "a URL looks like valkey://host:port; this one has no scheme");
    EXPECT_EQ(refusal("10.0.0.1:7000"), "a URL looks like valkey://host:port; this one has no scheme");
    EXPECT_EQ(refusal(std::string("\xFF\xFEv\0a\0l\0", 8)),
              "the URL has zero bytes; if it is in UTF-16, save it as UTF-8");
    EXPECT_EQ(refusal("valkey:10.0.0.1"), "a URL looks like valkey://host:port; this one has no scheme");
    for (const auto* url : {"http://h", "://h", "S3cret://h"}) {
        EXPECT_EQ(refusal(url),
                  "the URL's scheme is not known; use valkey:// or valkey+sentinel://, with TLS valkeys:// or "
                  "valkeys+sentinel://");
    }
}

TEST(url, unix_sockets) {
    const auto plain = testing::good("unix:///run/valkey.sock");
    EXPECT_EQ(plain.seeds, (std::vector{endpoint{"/run/valkey.sock", 0}}));
    EXPECT_TRUE(plain.seeds.at(0).is_unix_socket());
    EXPECT_EQ(plain.database, 0);
    const auto full = testing::good("UNIX://ada:p%2Fw@/run/my server/a%40%25b.sock?db=2&client_name=app");
    EXPECT_EQ(full.seeds, (std::vector{endpoint{"/run/my server/a@%b.sock", 0}}));
    EXPECT_EQ(full.username + ":" + full.password, "ada:p/w");
    EXPECT_EQ(full.database, 2);
    EXPECT_EQ(full.client_name, "app");

    const std::string two_ways = "write unix:///run/valkey.sock, or unix://user:password@/run/valkey.sock";
    EXPECT_EQ(refusal("unix://run/valkey.sock"),
              "the URL of a Unix socket has no host, only a path that begins with a slash: " + two_ways);
    for (const auto* url : {"unix://", "unix:///", "unix://:pw@"}) {
        EXPECT_EQ(refusal(url), "the path of the Unix socket is missing: " + two_ways) << url;
    }
    for (const auto* url : {"/run/valkey.sock", "unix:/run/valkey.sock", "UNIX:/run/valkey.sock"}) {
        EXPECT_EQ(refusal(url), "a Unix socket is written unix:///run/valkey.sock") << url;
    }
    EXPECT_EQ(refusal("unix:///run/a#b"), "the part after the # has no meaning here: write %23 for the #");
    EXPECT_EQ(refusal("unix:///run/s?ssl=true"), "a Unix socket cannot use TLS; leave it out");
    EXPECT_NE(refusal("unix://:S3/cret@/run/s").find("write %2F for the /"), std::string::npos);
    EXPECT_EQ(refusal("unix://:S3/cret@/run/s").find("cret"), std::string::npos);
}

TEST(url, hosts_that_are_none) {
    const std::string missing = "a host is missing: write valkey://host:port,host:port";
    for (const auto* url : {"valkey://", "valkey:///0", "valkey://?protocol=2", "valkey://a:1,", "valkey://,a:1",
                            "valkey://a,,b", "valkey://:secret@", "valkey://:7000"}) {
        EXPECT_EQ(refusal(url), missing) << url;
    }
    for (const std::string host : {"a b", "[::1", "[nonsense]:1", "a%zz", "a%00b", "a%20b", "a+b"}) {
        EXPECT_EQ(refusal("valkey://" + host), "the host is not a name or address") << host;
        EXPECT_EQ(refusal("valkey://h," + host), "host 2 is not a name or address") << host;
    }
    for (const std::string host : {"::1:7000", "a:1:2"}) {
        EXPECT_EQ(refusal("valkey://" + host),
                  "the host has more than one colon; write an IPv6 address in brackets: [::1]:7000");
    }
    EXPECT_EQ(refusal("valkey://a=b"), "the host is not a name or address");
    EXPECT_EQ(refusal("valkey://$HOST:7000"), "the host has a $: is it a variable that was not replaced?");
}

TEST(url, ports_that_are_none) {
    for (const std::string port : {"0", "65536", "81736", "131072", "4294973675", "18446744073709558000",
                                   "99999999999999999999999", "", "x", "1x", "-1", "+1", " 1", "0x1"}) {
        for (const std::string host : {"a", "10.0.0.1", "[::1]"}) {
            EXPECT_EQ(
                refusal(joined({"valkey://", host, ":", port})).find("the port of the host is not a number from 1 to"),
                0U)
                << host << ":" << port;
            EXPECT_EQ(
                refusal(joined({"valkey+sentinel://h,", host, ":", port, "/s"})).find("the port of host 2 is not"), 0U)
                << host << ":" << port;
        }
    }
}

TEST(url, user_path_and_fragment_that_mean_nothing) {
    const std::string no_password = "there is a user but no password: write user:password@, or :password@";
    for (const auto* url : {"valkey://ada@h", "valkey://ada:@h", "valkey://:@h?username=ada"}) {
        EXPECT_EQ(refusal(url), no_password) << url;
    }
    for (const std::string path : {"/x", "/-1", "/1x", "/99999999999", "/1/2", "/2147483648"}) {
        EXPECT_EQ(refusal("valkey://h" + path), "the URL's path is not the number of a database: valkey://host:port/2");
    }
    for (const auto* url : {"valkey://h#x", "valkey://h#", "valkey://h#insecure", "valkey+sentinel://h/0#",
                            "valkey+sentinel://h/0#a/b", "valkey+sentinel://h/0?service_name=a#b"}) {
        EXPECT_EQ(refusal(url), "the part after the # has no meaning here; in a password, write %23 for the #") << url;
    }
}

TEST(url, path_is_the_number_of_a_database) {
    EXPECT_EQ(parse_url("valkey://h").value().database, 0);
    EXPECT_EQ(parse_url("valkey://h/").value().database, 0);
    EXPECT_EQ(parse_url("valkey://h/0").value().database, 0);
    EXPECT_EQ(parse_url("valkey://h:1/15?protocol=2").value().database, 15);
    for (const auto* path : {"//2", "/2/", "//2//", "/02", "/%32"}) {
        EXPECT_EQ(good(std::string{"valkey://h"} + path).database, 2) << path;
    }
}

}  // namespace
}  // namespace valkeyxx::url_test
