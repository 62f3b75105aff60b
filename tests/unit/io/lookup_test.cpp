// Who asks for the addresses of a host is told once: what was found, or that it was cancelled. Nothing is looked up
// here.
#include <gtest/gtest.h>

#include <memory>
#include <system_error>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "io/lookup.hpp"

namespace valkeyxx::io::lookup_test {
namespace {

using boost::asio::ip::make_address;
using boost::asio::ip::tcp;

struct asker {
    context loop;
    std::vector<std::error_code> told;
    std::vector<address> found;
    std::shared_ptr<lookup> question =
        std::make_shared<lookup>(loop, std::uint16_t{6379}, [this](std::error_code why, std::vector<address> all) {
            told.push_back(why);
            found = std::move(all);
        });
};

const found_addresses two{.failure = {}, .all = {make_address("192.0.2.1"), make_address("2001:db8::1")}};

TEST(lookup, gives_the_addresses_in_their_order_and_with_the_port) {
    asker a;
    EXPECT_FALSE(a.question->left());
    a.question->answer(two);
    EXPECT_TRUE(a.told.empty()) << "only the loop calls back";
    a.loop.run();
    EXPECT_EQ(a.told, std::vector{std::error_code{}});
    const std::vector<address> expected{to_address(tcp::endpoint{two.all[0], 6379}),
                                        to_address(tcp::endpoint{two.all[1], 6379})};
    EXPECT_EQ(a.found, expected);
}

TEST(lookup, that_is_cancelled_ends_at_once_and_hears_nothing_later) {
    asker a;
    a.question->cancel();
    EXPECT_TRUE(a.question->left());
    a.question->answer(two);
    a.loop.run();
    EXPECT_EQ(a.told, std::vector{std::make_error_code(std::errc::operation_canceled)});
    EXPECT_TRUE(a.found.empty());
}

TEST(lookup, that_has_its_answer_can_be_cancelled_without_effect) {
    asker a;
    a.question->answer({.failure = std::make_error_code(std::errc::not_enough_memory), .all = {}});
    a.question->cancel();
    a.loop.run();
    EXPECT_EQ(a.told, std::vector{std::make_error_code(std::errc::not_enough_memory)});
}

}  // namespace
}  // namespace valkeyxx::io::lookup_test
