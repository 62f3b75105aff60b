// Compression: old values stay readable, and decompression has a limit.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <random>
#include <string>

#include <valkeyxx/codecs/zstd.hpp>

namespace valkeyxx::zstd_test {
namespace {

using limited = compressed<std::string, zstd_options{.max_bytes = 1000}>;

std::string read(const std::string& stored) {
    const auto found = from_stored<limited>(stored);
    return found ? found->value : found.error().text();
}

// As a program that compresses a stream writes it.
std::string frame_without_size(const std::string& plain) {
    const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context{ZSTD_createCCtx(), ZSTD_freeCCtx};
    ZSTD_CCtx_setParameter(context.get(), ZSTD_c_contentSizeFlag, 0);
    std::string frame(ZSTD_compressBound(plain.size()), '\0');
    frame.resize(ZSTD_compress2(context.get(), frame.data(), frame.size(), plain.data(), plain.size()));
    return frame;
}

TEST(zstd_codec, reads_what_it_or_another_program_writes_and_never_grows_a_value) {
    for (std::size_t size = 0; size <= 1000; size += 5) {
        std::mt19937 dice{size};
        const auto letters = 1 + dice() % 256;
        std::string plain(size, ' ');
        for (char& one : plain) one = static_cast<char>(dice() % letters);
        const std::string stored = to_stored(limited{plain});
        EXPECT_LE(stored.size(), size);
        EXPECT_EQ(read(stored), plain);
        EXPECT_EQ(read(plain), plain);
        EXPECT_EQ(read(frame_without_size(plain)), plain);
    }
}

TEST(zstd_codec, compresses_from_its_minimum_size) {
    EXPECT_EQ(to_stored(compressed{std::string(127, 'a')}).size(), 127U);
    EXPECT_LT(to_stored(compressed{std::string(128, 'a')}).size(), 30U);
}

TEST(zstd_codec, keeps_a_value_that_is_a_frame_itself) {
    const std::string frame = frame_without_size("inner");
    EXPECT_EQ(read(to_stored(limited{frame})), frame);
}

TEST(zstd_codec, refuses_values_above_its_limit) {
    const std::string half = to_stored(limited{std::string(500, 'a')});
    const std::string all = half + half;
    EXPECT_EQ(read(all), std::string(1000, 'a'));
    for (const auto& stored :
         {to_stored(compressed{std::string(1001, 'a')}), frame_without_size(std::string(1001, 'a')),
          frame_without_size(std::string(10'000'000, 'a')), all + half}) {
        EXPECT_THAT(read(stored), ::testing::HasSubstr("more than 1000 bytes"));
    }
    EXPECT_THROW(static_cast<void>(to_stored(limited{std::string(1001, 'a')})), exception);
}

TEST(zstd_codec, refuses_a_frame_that_is_cut_or_extended) {
    const std::string whole = to_stored(limited{std::string(500, 'a')});
    for (std::size_t size = 4; size < whole.size(); ++size) EXPECT_FALSE(from_stored<limited>(whole.substr(0, size)));
    EXPECT_FALSE(from_stored<limited>(whole + "appended"));
}

}  // namespace
}  // namespace valkeyxx::zstd_test
