#include "resp/string_in_buffer.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <random>
#include <span>
#include <string>
#include <string_view>

namespace valkeyxx::resp::string_in_buffer_test {
namespace {

// Reads pieces of any size into both kinds of space.
void feed(string_in_buffer& s, std::string_view bytes, std::mt19937& random) {
    while (!bytes.empty()) {
        const std::span<char> space = random() % 2 == 0 ? s.space() : s.own_space();
        ASSERT_FALSE(space.empty());
        ASSERT_LE(space.size(), s.size() - s.arrived());
        const std::size_t size = bytes.copy(space.data(), random() % (space.size() + 1));
        s.commit(size);
        bytes.remove_prefix(size);
    }
}

TEST(string_in_buffer, gets_the_text_and_checks_the_line_end) {
    for (unsigned seed = 1; seed <= 100; ++seed) {
        std::mt19937 random{seed};
        std::string text(10 + (random() % 5000), ' ');
        for (char& c : text) c = static_cast<char>(random());
        for (const std::string end : {"\r\n", "\n\n", "\r\r"}) {
            std::string buffer(text.size() + 2, '.');
            string_in_buffer s{text.size(), text.substr(0, 7), buffer};
            feed(s, text.substr(7) + end, random);
            ASSERT_TRUE(s.complete()) << seed;
            EXPECT_EQ(s.is_valid(), end == "\r\n") << seed;
            EXPECT_EQ(buffer, text + "..") << seed;
        }
    }
}

TEST(string_in_buffer, leaves_the_buffer_even_during_a_read) {
    for (unsigned seed = 1; seed <= 20; ++seed) {
        std::mt19937 random{seed};
        std::string buffer(100'000, '.');
        string_in_buffer s{buffer.size(), "x", buffer};
        const std::span<char> space = s.own_space();
        s.leave_buffer();
        std::ranges::fill(space, 'x');
        s.commit(space.size());
        feed(s, std::string(buffer.size() - s.arrived(), 'x') + "\r\n", random);
        EXPECT_TRUE(s.complete() && s.is_valid());
        EXPECT_EQ(buffer.find_last_not_of('.'), 0U);
    }
}

}  // namespace
}  // namespace valkeyxx::resp::string_in_buffer_test
