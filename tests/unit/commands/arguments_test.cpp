// The lists that collect the words of a command keep the digits of numbers, however many they are.
#include "commands/arguments.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/strings.hpp>

namespace valkeyxx::arguments_test {
namespace {

using texts = std::vector<std::string>;

constexpr std::int64_t large = -1'000'000'000'000'000'000;

TEST(arguments, keep_their_numbers_when_they_grow_and_are_moved) {
    for (std::int64_t count = 0; count < 60; ++count) {
        auto first = std::make_unique<detail::arguments>();
        texts expected;
        const auto add = [&expected](detail::arguments& to, std::int64_t n) {
            to << "word" << n;
            expected.insert(expected.end(), {"word", std::to_string(n)});
        };
        for (std::int64_t i = 0; i < count; ++i) add(*first, i % 2 == 0 ? large - i : i);
        detail::arguments second{std::move(*first)};
        first.reset();
        add(second, large);
        EXPECT_EQ(texts(second.view().begin(), second.view().end()), expected);
    }
}

TEST(strings, keep_their_texts_and_numbers_at_any_length) {
    std::vector<std::int64_t> numbers;
    texts expected;
    for (std::int64_t count = 0; count < 20; ++count) {
        const strings of_numbers{numbers};
        const strings of_texts{expected};
        EXPECT_EQ(texts(of_numbers.view().begin(), of_numbers.view().end()), expected);
        EXPECT_EQ(texts(of_texts.view().begin(), of_texts.view().end()), expected);
        numbers.push_back(count % 3 == 2 ? large - count : count);
        expected.push_back(std::to_string(numbers.back()));
    }
}

}  // namespace
}  // namespace valkeyxx::arguments_test
