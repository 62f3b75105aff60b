// Requests that are made where their words stand.
#include "command_core/in_place.hpp"

#include <gtest/gtest.h>

#include <cstring>
#include <random>
#include <string>
#include <vector>

#include <valkeyxx/detail/copy_bytes.hpp>

namespace valkeyxx::in_place_test {
namespace {

struct standing {
    request_memory memory;
    std::vector<std::string_view> words;
};

/// The words in a block that is as large as it must be, with so many bytes before each of them.
standing words_with_gaps(const std::vector<std::string>& words, const std::vector<std::size_t>& gaps) {
    std::string text;
    std::vector<std::size_t> places;
    for (std::size_t i = 0; i < words.size(); ++i) {
        text.append(gaps[i], '#');
        places.push_back(text.size());
        text += words[i];
    }
    standing all{detail::allocate_request(text.size() + 1), {}};
    std::memcpy(all.memory.get(), text.data(), text.size());
    for (std::size_t i = 0; i < words.size(); ++i)
        all.words.emplace_back(all.memory.get() + places[i], words[i].size());
    return all;
}

void expect_same_request(const std::vector<std::string>& words, const std::vector<std::size_t>& gaps) {
    const encoded_command usual{std::vector<std::string_view>{words.begin(), words.end()}};
    auto [memory, standing] = words_with_gaps(words, gaps);
    const encoded_command made{std::move(memory), standing};
    EXPECT_EQ(made.bytes(), usual.bytes());
    EXPECT_EQ(made.facts().slot, usual.facts().slot);
    EXPECT_EQ(made.facts().route, usual.facts().route);
    EXPECT_EQ(made.facts().repeatable, usual.facts().repeatable);
    EXPECT_EQ(made.name(), usual.name());
    EXPECT_EQ((std::vector<std::string>{standing.begin(), standing.end()}), words) << "they are in the request now";
    EXPECT_EQ(encoded_command{made}.bytes(), usual.bytes()) << "of a copy";
}

TEST(in_place, a_request_is_the_same_as_from_words_elsewhere) {
    expect_same_request({"PING"}, {0});
    expect_same_request({"SET", "k", "value"}, {0, 1, 1});
    expect_same_request({"SET", "", ""}, {0, 0, 0});
    expect_same_request({"SET", "k", std::string(1'000'000, 'v')}, {0, 1, 1});
    expect_same_request({"SET", std::string(1000, 'k'), "v"}, {300, 0, 700});
}

TEST(in_place, it_does_not_matter_how_the_words_lie) {
    std::mt19937 dice{7};
    const auto below = [&](std::size_t n) { return static_cast<std::size_t>(dice() % n); };
    for (int i = 0; i < 2000; ++i) {
        std::vector<std::string> words{"MSET"};
        std::vector<std::size_t> gaps{below(20)};
        for (std::size_t n = 2 * (1 + below(6)); n != 0; --n) {
            std::string word(below(below(2) == 0 ? 5 : 200), '?');
            for (char& c : word) c = static_cast<char>(dice());
            words.push_back(std::move(word));
            gaps.push_back(below(below(2) == 0 ? 3 : 60));
        }
        expect_same_request(words, gaps);
    }
}

// The address sanitizer notices if it does not.
TEST(in_place, a_short_request_has_room_for_a_padded_copy) {
    auto [memory, words] = words_with_gaps({"GET", "k"}, {0, 0});
    const encoded_command made{std::move(memory), words};
    std::string copy(detail::padded_size, ' ');
    detail::copy_padded(copy.data(), made.bytes(), true);
    EXPECT_TRUE(copy.starts_with(made.bytes()));
}

}  // namespace
}  // namespace valkeyxx::in_place_test
