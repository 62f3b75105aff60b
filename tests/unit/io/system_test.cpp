// What the library expects of each implementation of the interface to the system.
#include "io/system/system.hpp"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/read.hpp>

#include "io/system/gathered_pieces.hpp"
#include "unit/io/connected_sockets.hpp"

namespace valkeyxx::testing::system_test {
namespace {

using namespace std::chrono_literals;
namespace system = io::system;
using steady = std::chrono::steady_clock;

template <class Condition>
bool comes_true(Condition condition) {
    for (const auto deadline = steady::now() + 60s; steady::now() < deadline; std::this_thread::yield()) {
        if (condition()) return true;
    }
    return false;
}

TEST(system_sockets, a_read_without_data_is_no_error_also_after_its_slice) {
    connected_sockets link;
    std::array<char, 8> room{};
    system::allow_blocking(link.own(), 5ms);
    for (const io::transfer got :
         {system::receive(link.own(), room), system::receive_blocking(link.own(), room, 5ms)}) {
        EXPECT_TRUE(got);
        EXPECT_EQ(got.bytes, 0U);
    }
    link.say();
    EXPECT_EQ(system::receive_blocking(link.own(), room, 5ms).bytes, 1U);
}

TEST(system_sockets, a_write_never_blocks_although_reads_may) {
    connected_sockets link;
    system::allow_blocking(link.own(), 5ms);
    const std::string block(65'536, 'x');
    io::transfer sent{.bytes = 1, .failure = {}};
    for (int i = 0; i < 10'000 && sent.bytes != 0; ++i) sent = system::send(link.own(), block);
    EXPECT_TRUE(sent);
    EXPECT_EQ(sent.bytes, 0U);
}

TEST(system_sockets, pieces_arrive_in_order_up_to_the_limit) {
    connected_sockets link;
    std::vector<std::string_view> pieces(system::most_pieces + 1, "c");
    pieces[0] = "a";
    pieces[1] = "b";
    ASSERT_EQ(system::send_gathered(link.own(), pieces).bytes, system::most_pieces);
    std::string got(system::most_pieces, '\0');
    boost::asio::read(link.peer(), boost::asio::buffer(got));
    EXPECT_EQ(got, "ab" + std::string(system::most_pieces - 2, 'c'));
}

TEST(system_sockets, no_piece_follows_one_that_the_limit_of_bytes_has_cut) {
    const std::array<std::string_view, 3> pieces{"ab", "cde", "f"};
    std::array<std::string_view, system::most_pieces> taken;
    const auto view = [](const char* data, std::size_t size) { return std::string_view{data, size}; };
    for (std::size_t most = 0; most <= 7; ++most) {
        std::string bytes;
        for (const auto piece : std::span{taken}.first(system::describe_pieces(pieces, most, taken, view)))
            bytes += piece;
        EXPECT_EQ(bytes, std::string_view{"abcdef"}.substr(0, most));
    }
}

TEST(system_sockets, the_end_is_suspected_before_the_last_data_is_read_and_certain_after_it) {
    connected_sockets link;
    EXPECT_FALSE(system::may_have_ended(link.own()));
    EXPECT_FALSE(system::has_ended(link.own()));
    link.say();
    EXPECT_FALSE(system::has_ended(link.own()));
    link.end();
    EXPECT_TRUE(comes_true([&] { return system::may_have_ended(link.own()); }));
    link.hear();
    EXPECT_TRUE(comes_true([&] { return system::has_ended(link.own()); }));
    std::array<char, 8> room{};
    EXPECT_EQ(system::receive(link.own(), room).failure, std::errc::connection_reset);
}

TEST(system_sockets, writes_to_a_closed_peer_fail_without_a_signal) {
    connected_sockets link;
    link.end();
    const auto is_closed = [](const io::transfer& sent) {
        return sent.failure == std::errc::broken_pipe || sent.failure == std::errc::connection_reset;
    };
    EXPECT_TRUE(comes_true([&] { return is_closed(system::send(link.own(), "x")); }));
    EXPECT_TRUE(is_closed(system::send(link.own(), "x")));
    EXPECT_TRUE(is_closed(system::send_gathered(link.own(), std::array<std::string_view, 2>{"x", "y"})));
}

TEST(system_sockets, a_reset_discards_what_the_peer_has_not_received) {
    connected_sockets link;
    const std::string part(65536, 'x');
    std::size_t written = 0;
    while (const std::size_t more = system::send(link.own(), part).bytes) written += more;
    system::reset_connection(link.own());
    link.close_own();
    std::string all(written, '\0');
    boost::system::error_code end;
    EXPECT_LT(boost::asio::read(link.peer(), boost::asio::buffer(all), end), written);
#ifdef _WIN32
    if (end == boost::asio::error::eof) return;  // Wine tells a reset as the end of the stream
#endif
    EXPECT_EQ(end, boost::asio::error::connection_reset);
}

TEST(system_sleep, does_not_begin_if_the_word_has_changed_and_ends_at_the_deadline) {
    const std::atomic<std::uint32_t> word{1};
    EXPECT_TRUE(system::sleep(word, 0, 1, nullptr));
    const auto deadline = steady::now() + 2ms;
    EXPECT_TRUE(comes_true([&] { return !system::sleep(word, 1, 1, &deadline); }));
    EXPECT_GE(steady::now(), deadline);
}

TEST(system_clock, the_recent_time_is_one_of_the_steady_clock) {
    const auto before = steady::now();
    EXPECT_TRUE(comes_true([&] { return system::recent_time() >= before; }));
    const auto recent = system::recent_time();
    EXPECT_LE(recent, steady::now());
}

// Its name is not ASCII.
class system_files : public ::testing::Test {
  protected:
    system_files() { std::filesystem::create_directory(folder_); }
    ~system_files() override {
        std::error_code ignored;  // the system cleans its temporary folder
        std::filesystem::remove_all(folder_, ignored);
    }
    [[nodiscard]] std::string path(const std::string& name) const {
        const std::u8string text = (folder_ / name).u8string();
        return {text.begin(), text.end()};
    }
    void write(const std::string& name, const std::string& bytes) const {
        std::ofstream{folder_ / name, std::ios::binary} << bytes;
    }
    void rename(const std::string& from, const std::string& to) const {
        std::filesystem::rename(folder_ / from, folder_ / to);
    }

  private:
    std::filesystem::path folder_ = (std::filesystem::temp_directory_path() / u8"valkeyxx-\u00e4\u4e16-")
                                        .concat(std::to_string(system::process_id()));
};

TEST_F(system_files, are_read_byte_for_byte_up_to_a_limit) {
    const std::string bytes{"a\r\n\x1a\0b", 6};
    write("short", bytes);
    EXPECT_EQ(system::read_regular_file(path("short"), 6).bytes, bytes);
    write("long", std::string(100'000, 'x'));
    const std::size_t size = system::read_regular_file(path("long"), 5'000).bytes.size();
    EXPECT_GT(size, 5'000U);
    EXPECT_LT(size, 100'000U);
}

TEST_F(system_files, a_directory_and_a_missing_file_are_told_apart) {
    EXPECT_EQ(system::read_regular_file(path("."), 10).is, system::file_contents::kind::directory);
    EXPECT_EQ(system::read_regular_file(path("none"), 10).failure, std::errc::no_such_file_or_directory);
    EXPECT_EQ(system::version_of(path("none")), system::file_version{});
}

TEST_F(system_files, the_version_changes_if_a_file_is_replaced_by_one_of_the_same_size) {
    write("file", "old");
    write("next", "new");
    const auto before = system::version_of(path("file"));
    EXPECT_EQ(before.size, 3);
    EXPECT_EQ(system::version_of(path("file")), before);
    rename("next", "file");
    EXPECT_NE(system::version_of(path("file")), before);
}

TEST(system_random, fills_all_bytes_differently_each_time) {
    std::array<unsigned char, 32> first{};
    std::array<unsigned char, 32> second{};
    ASSERT_FALSE(system::fill_randomly(first));
    ASSERT_FALSE(system::fill_randomly(second));
    EXPECT_FALSE(std::equal(first.begin() + 16, first.end(), second.begin() + 16));
}

}  // namespace
}  // namespace valkeyxx::testing::system_test
