// The settings that the documentation quotes can be copied into a URL.
#include <gtest/gtest.h>

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "config/checked.hpp"
#include "config/url_options.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::testing::quoted_settings_test {
namespace {

std::vector<std::filesystem::path> pages() {
    std::vector<std::filesystem::path> all{VALKEYXX_DOCS "/../README.md", VALKEYXX_DOCS "/../CONTRIBUTING.md"};
    for (const auto& file : std::filesystem::recursive_directory_iterator{VALKEYXX_DOCS}) {
        if (file.path().extension() == ".md") all.push_back(file.path());
    }
    return all;
}

// Each `name=value` at the start of code or of a string, or in the query of a URL.
std::vector<std::string> settings_in(const std::filesystem::path& page) {
    std::ostringstream content;
    content << std::ifstream{page}.rdbuf();
    const std::string text = content.str();
    std::vector<std::string> all;
    for (auto at = text.find_first_of("`\"?&"); at != std::string::npos; at = text.find_first_of("`\"?&", at)) {
        ++at;
        const std::string word = text.substr(at, text.find_first_of("`\"'& \n", at) - at);
        const auto end = word.find_first_not_of("abcdefghijklmnopqrstuvwxyz_.");
        if (end != 0 && end != std::string::npos && word[end] == '=') all.push_back(word);
    }
    return all;
}

std::string problem_of(const std::string& setting) try {
    config settings = parse_url("valkeys://primary?" + setting).value();
    settings.availability_zone = "here";  // for read_from=same_zone
    detail::checked(settings, settings.replicas.empty() ? detail::layout::cluster : detail::layout::one_server);
    return {};
} catch (const exception& refusal) {
    return refusal.what();
}

TEST(quoted_settings, are_all_accepted) {
    // Placeholders, a rule of an ACL user, and a line of the log.
    const std::set<std::string> others{"option=value", "db=database", "replicas=host:port,host:port", "db=0,1",
                                       "time=2026-01-31T12:00:00.000Z"};
    std::size_t count = 0;
    for (const auto& page : pages()) {
        for (const std::string& setting : settings_in(page)) {
            if (others.contains(setting)) continue;
            EXPECT_EQ(problem_of(setting), "") << setting << " in " << page;
            ++count;
        }
    }
    EXPECT_GT(count, 50U);
}

TEST(quoted_settings, zero_needs_no_unit) {
    for (const auto& option : urls::own_options()) {
        if (!option.shape.starts_with("a duration")) continue;
        const std::string url = "valkey://h?" + std::string{option.name};
        EXPECT_TRUE(parse_url(url + "=0")) << url;
        EXPECT_FALSE(parse_url(url + "=1")) << url;
    }
    EXPECT_EQ(parse_url("valkey://h?blocking_check_interval=0").value().blocking_check_interval.count(), 0);
}

}  // namespace
}  // namespace valkeyxx::testing::quoted_settings_test
