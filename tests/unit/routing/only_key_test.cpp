#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "command_core/keys.hpp"
#include "command_core/table.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing::only_key_test {
namespace {

TEST(only_key_of, agrees_with_the_search_for_keys_for_each_command_of_the_table) {
    const std::string key = "a\r\n$1\r\n" + std::string(200, 'k');
    int compared = 0;
    for (const listed_command& info : command_table()) {
        std::vector<std::string_view> arguments{key};
        for (; arguments.size() < 12; arguments.emplace_back("1")) {
            if (info.id == command_id::raw || !info.takes(info.words + arguments.size())) continue;
            const encoded_command sent{info.id, arguments, encoded_command::keys::first};
            const auto found = only_key_of(info, sent.bytes());
            if (!found) continue;
            std::vector<std::uint32_t> positions;
            ASSERT_EQ(find_keys(info, words_of(sent.bytes()), positions), key_search::found) << info.name;
            ASSERT_EQ(positions, std::vector<std::uint32_t>{info.words}) << info.name;
            ASSERT_EQ(*found, key) << info.name;
            ++compared;
        }
    }
    EXPECT_GT(compared, 100);
}

TEST(only_key_of, finds_none_in_a_request_without_arguments) {
    EXPECT_FALSE(only_key_of(info_of(command_id::set), "*1\r\n$3\r\nSET\r\n"));
}

}  // namespace
}  // namespace valkeyxx::routing::only_key_test
