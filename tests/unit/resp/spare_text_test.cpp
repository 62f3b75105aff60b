#include <valkeyxx/detail/spare_text.hpp>

#include <gtest/gtest.h>

#include <cstddef>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace valkeyxx::testing::spare_text_test {
namespace {

using detail::spare_text;
using detail::text_reply;
using maybe_text = std::optional<std::string>;

TEST(spare_text, reuses_the_memory_of_a_string_that_was_only_read) {
    spare_text spare;
    const char* const memory = spare.decode<std::string>(text_reply{std::string(100, 'a')})->data();
    for (const std::size_t size : {100U, 60U, 99U}) {
        const std::string text(size, 'b');
        const result<std::string>& got = spare.decode<std::string>(text_reply{text});
        EXPECT_EQ(*got, text);
        EXPECT_EQ(static_cast<const void*>(got->data()), memory);
    }
}

TEST(spare_text, gives_no_large_memory_to_a_short_string) {
    spare_text spare;
    ASSERT_TRUE(spare.decode<std::string>(text_reply{std::string(10'000, 'a')}));
    EXPECT_LE(spare.decode<std::string>(text_reply{std::string(20, 'b')})->capacity(), 40U);
}

TEST(spare_text, decodes_null_as_the_type_asks) {
    spare_text spare;
    ASSERT_TRUE(spare.decode<maybe_text>(text_reply{"text"}));
    ASSERT_TRUE(spare.decode<std::string>(text_reply{"text"}));
    EXPECT_EQ(spare.decode<maybe_text>(reply_view{}).value(), std::nullopt);
    EXPECT_EQ(spare.decode<std::string>(reply_view{}).error(), errc::unexpected_reply);
    EXPECT_EQ(spare.decode<std::string>(text_reply{"next"}).value(), "next");
}

TEST(spare_text, is_right_whatever_callbacks_do_with_their_results) {
    std::mt19937 dice{7};
    spare_text spare;
    std::vector<std::pair<maybe_text, std::string>> taken;
    for (int i = 0; i < 5000; ++i) {
        const std::string text(dice() % 50, static_cast<char>('a' + i % 26));
        result<maybe_text>& got = spare.decode<maybe_text>(text_reply{text});
        ASSERT_EQ(got.value(), text) << i;
        switch (dice() % 8) {
            case 0:
                taken.emplace_back(std::move(*got), text);
                break;
            case 1:
                got->reset();
                break;
            case 2:
                got = error{errc::cancelled, "by the callback"};
                break;
            case 3:
                **got += "more";
                break;
            default:
                break;
        }
    }
    for (const auto& [kept, text] : taken) EXPECT_EQ(kept, text);
}

}  // namespace
}  // namespace valkeyxx::testing::spare_text_test
