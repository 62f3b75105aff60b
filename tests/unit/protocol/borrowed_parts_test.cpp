#include "protocol/borrowed_parts.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <deque>
#include <random>
#include <string>
#include <string_view>

namespace valkeyxx::protocol::borrowed_parts_test {
namespace {

TEST(borrowed_parts, are_sent_from_where_they_are) {
    const std::string first(20'000, '1');
    const std::string second(20'000, '2');
    base::bytes buffer;
    borrowed_parts borrowed;
    buffer.append("before");
    borrowed.append(buffer, first);
    borrowed.append(buffer, second);
    buffer.append("after");

    borrowed_parts::pieces room;
    const auto pieces = borrowed.gather(buffer, room);
    ASSERT_EQ(pieces.size(), 4U);
    EXPECT_EQ(pieces[0], "before");
    EXPECT_EQ(static_cast<const void*>(pieces[1].data()), first.data());
    EXPECT_EQ(static_cast<const void*>(pieces[2].data()), second.data());
    EXPECT_EQ(pieces[3], "after");
    EXPECT_EQ(buffer.size(), 40'011U);
}

// The socket accepts any part, and afterwards the owners change their memory.
TEST(borrowed_parts, leave_the_stream_as_if_all_had_been_copied) {
    std::mt19937 dice{3};
    base::bytes buffer;
    borrowed_parts borrowed;
    std::string unsent;
    for (int round = 0; round < 300; ++round) {
        std::deque<std::string> owners;
        for (auto requests = dice() % 50; requests != 0; --requests) {
            std::string& request = owners.emplace_back(1 + dice() % 900, static_cast<char>('a' + dice() % 26));
            request.front() = '<';
            unsent += request;
            if (dice() % 2 == 0 && !borrowed.is_full()) {
                borrowed.append(buffer, request);
            } else {
                buffer.append(request);
            }
        }
        borrowed_parts::pieces room;
        std::string offered;
        for (const std::string_view piece : borrowed.gather(buffer, room)) offered += piece;
        ASSERT_EQ(offered, unsent) << round;

        const std::size_t sent = round % 5 == 0 ? unsent.size() : dice() % (unsent.size() + 1);
        borrowed.give_back(buffer, sent);
        buffer.consume(sent);
        unsent.erase(0, sent);
        for (std::string& request : owners) request.assign(request.size(), '!');
        ASSERT_TRUE(borrowed.empty());
        ASSERT_EQ(buffer.view(), unsent) << round;
    }
}

}  // namespace
}  // namespace valkeyxx::protocol::borrowed_parts_test
