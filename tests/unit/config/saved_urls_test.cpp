// A list of URLs that was saved again in another way, read line by line: the same servers, or the cause by its name.
#include <gtest/gtest.h>

#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "support/saved_text.hpp"
#include "unit/config/url_reading.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::saved_urls_test {
namespace {

using testing::replaced;

const std::string sample =
    "valkey://ada:S3cret@10.0.0.1:7000,10.0.0.2:7000/2?client_name=app\n"
    "rediss://:pa%20ss@h\n"
    "valkey+sentinel://a,b/orders\n";

using meanings = std::vector<std::map<std::string, std::string>>;

/// What the lines mean that are not empty; a refusal ends it.
meanings read(const std::string& text, std::string& refused) {
    std::istringstream lines{text};
    meanings all;
    for (std::string line; std::getline(lines, line);) {
        if (line.find_first_not_of(" \r") == std::string::npos) continue;
        const auto url = parse_url(line);
        if (!url) {
            refused = url.error().text();
            break;
        }
        all.push_back(testing::fields_of(*url));
    }
    return all;
}

TEST(saved_urls, mean_the_same_or_are_refused_by_the_cause) {
    std::string refused;
    const auto clean = read(sample, refused);
    ASSERT_EQ(clean.size(), 3U) << refused;
    auto ways = testing::saved_again(sample);
    ways.push_back({"schemes in capitals", replaced(replaced(sample, "valkey", "VALKEY"), "rediss", "Rediss")});
    ways.push_back(
        {"cells of a spreadsheet", "\"" + replaced(sample.substr(0, sample.size() - 1), "\n", "\"\r\n\"") + "\""});
    for (const auto& [how, bytes] : ways) {
        refused.clear();
        const auto found = read(bytes, refused);
        if (how.starts_with("UTF-16") || how.starts_with("UTF-32")) {
            EXPECT_EQ(refused, "the URL has zero bytes; if it is in UTF-16, save it as UTF-8") << how;
        } else if (how.ends_with(", CR")) {
            EXPECT_EQ(refused, "there are several URLs; list all hosts in one URL: valkey://host:port,host:port")
                << how;
        } else {
            EXPECT_EQ(refused, "") << how;
            EXPECT_EQ(found, clean) << how;
        }
    }
}

}  // namespace
}  // namespace valkeyxx::saved_urls_test
