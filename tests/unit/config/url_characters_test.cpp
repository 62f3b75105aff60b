// Characters of URLs: those that must be encoded, those that need not be, and those that no message may repeat.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "unit/config/url_reading.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::url_characters_test {
namespace {

using seeds = std::vector<endpoint>;
using testing::fields_of;
using testing::good;
using testing::joined;
using testing::refusal;

TEST(url_characters, a_character_that_is_not_encoded_is_named) {
    const auto expect_named = [](const std::string& url, const std::string& how) {
        const auto said = refusal(url);
        EXPECT_TRUE(said.ends_with(how)) << url << ": " << said;
    };
    for (const std::string user : {"", "ada"}) {
        const auto with = [&](const std::string& password) {
            return joined({"valkey://", user, ":", password, "@h:1"});
        };
        expect_named(with("pa@ss"), "write %40 for the @");
        expect_named(with("pa/ss"), "write %2F for the /");
        expect_named(with("pa?ss"), "write %3F for the ?");
        expect_named(with("pa#ss"), "write %23 for the #");
        expect_named(with("12/ss"), "write %2F for the /");
        expect_named(with("12?ss"), "write %3F for the ?");
        expect_named(with("12#ss"), "write %23 for the #");
        expect_named(with("100%"), "write %25 for the %");
        expect_named(with("%pass"), "write %25 for the %");
        expect_named(with("pa%4"), "write %25 for the %");
        expect_named(with("pa ss"), "write %20 for the blank");
        expect_named(with("pa\nss"), "write %0A for the line end, tab or the like");
    }
    expect_named("valkey+sentinel://ada:12/pass@h/s", "write %2F for the /");
    expect_named("valkey+sentinel://ada:12#pass@h/s", "write %23 for the #");
    expect_named("valkey+sentinel://h/s?sentinel_password=pa ss", "write %20 for the blank");
    expect_named("valkey+sentinel://h/s?sentinel_password=100%", "write %25 for the %");
}

TEST(url_characters, characters_that_mean_nothing_else_stand_for_themselves) {
    const std::string odd = "!\"$&'()*+,-.;<=>[\\]^_`{|}~:\xC3\xA9";
    EXPECT_EQ(good("valkey://ada:" + odd + "@h:1").password, odd);
    EXPECT_EQ(good("valkeys://h?tls_ca=/my certs/ca (1).pem").tls.ca_file, "/my certs/ca (1).pem");
}

TEST(url_characters, what_surrounds_it_does_not_matter) {
    for (const std::string around :
         {" ", "\n", "\r\n", "\t", " \r\n \n", "\xEF\xBB\xBF", "\xC2\xA0", "\xE2\x80\x8B", "\xFF\xFE"}) {
        for (const std::string url : {"valkey://ada:pw@h:1/2", "\"valkey://ada:pw@h:1/2\"", "'valkey://ada:pw@h:1/2'",
                                      "<valkey://ada:pw@h:1/2>", "\u201cvalkey://ada:pw@h:1/2\u201d"}) {
            for (const auto& text : {around + url, url + around, joined({around, url, around})}) {
                EXPECT_EQ(fields_of(good(text)), fields_of(good("valkey://ada:pw@h:1/2"))) << text;
            }
        }
    }
    EXPECT_EQ(good("valkey://a:1, b:2").seeds, (seeds{{"a", 1}, {"b", 2}}));
    EXPECT_EQ(refusal("valkey://<host>"), "the host is not a name or address") << "to be replaced";
    EXPECT_EQ(refusal(" \r\n"), "a URL looks like valkey://host:port; this one has no scheme");
    EXPECT_EQ(refusal("\""), "a URL looks like valkey://host:port; this one has no scheme");
}

// A password, or a part of one, at each place of a URL; what is understood all the same is left out.
TEST(url_characters, no_refusal_shows_a_password) {
    const std::vector<std::string> urls{
        "valkey://ada:12@h1:7000,h2:7001/2?client_name=app&timeout=5s#f",
        "valkeys+sentinel://ada:12@h1:7000,h2/mymaster/2?sentinel_password=x&tls_ca=/ca#f",
        "h:7000,password=x,ssl=true",
    };
    const std::vector<std::string> passwords{"S3cret",        "S3cret,S3cret", "S3cret@S3cret", "S3cret&S3cret",
                                             "S3cret=S3cret", "S3cret/S3cret", "S3cret?S3cret", "S3cret#S3cret",
                                             "S3cret%S3cret", "S3cret:S3cret", "S3cret S3cret", "S3cret\nS3cret",
                                             "://S3cret",     "12/S3cret@"};
    int refused = 0;
    for (const auto& url : urls) {
        for (const auto& password : passwords) {
            for (std::size_t from = 0; from <= url.size(); ++from) {
                for (std::size_t size = 0; from + size <= url.size(); ++size) {
                    const auto text = url.substr(0, from) + password + url.substr(from + size);
                    const auto c = parse_url(text);
                    if (c) continue;
                    // Before all passwords of the query and after the last @, it is just the name of an option.
                    const bool is_a_name =
                        text.find('@', text.find('?')) == std::string::npos && text.find("password=") > from;
                    if (is_a_name && c.error().text().starts_with("option \"")) continue;
                    ++refused;
                    ASSERT_EQ(c.error().message().find("S3cret"), std::string::npos)
                        << text << ": " << c.error().message();
                }
            }
        }
    }
    EXPECT_GT(refused, 10'000);
}

TEST(url_characters, an_at_sign_in_an_option_is_no_password) {
    EXPECT_EQ(good("valkey://h?client_name=me@home").client_name, "me@home");
    EXPECT_EQ(good("valkey://:pw@h?client_name=me@home").password, "pw");
}

TEST(url_characters, are_limited_to_128_kib) {
    std::string url = "valkey://:" + std::string(16'000, 'x') + "@first";
    for (int i = 0; i < 1000; ++i)
        url += ",cache-" + std::to_string(i) + ".cache-nodes.production.svc.cluster.local:6379";
    EXPECT_EQ(good(url).seeds.size(), 1001U);
    const std::string longest = "valkey://:" + std::string((128 * 1024) - 12, 'x') + "@h";
    EXPECT_TRUE(parse_url(longest));
    EXPECT_TRUE(refusal(longest + 'h').contains("the URL has 131073 bytes, and may have at most 128 KiB"));
    EXPECT_TRUE(
        proxy_server::parse("http://me:" + std::string(200'000, 'x') + "@h:1").error().text().contains("128 KiB"));
}

}  // namespace
}  // namespace valkeyxx::url_characters_test
