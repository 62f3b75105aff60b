// A program's reply_to for std::byte reads the elements of an array, beside the library's codec for strings.
//
// It is not among the tests of types, since their program has no such reply_to.
#include <gtest/gtest.h>

#include <cstddef>
#include <vector>

#include "support/wire.hpp"

#include <valkeyxx/convert.hpp>

template <>
struct valkeyxx::reply_to<std::byte> {
    static result<std::byte> from(reply_view v) { return static_cast<std::byte>(v.as_integer().value()); }
};

namespace valkeyxx::testing::own_byte_reply_test {
namespace {

TEST(own_reply_to_of_a_byte, reads_a_vector_from_an_array) {
    using bytes = std::vector<std::byte>;
    EXPECT_EQ(decode<bytes>(reply_from("*2\r\n:7\r\n:8\r\n")).value(), (bytes{std::byte{7}, std::byte{8}}));
    EXPECT_EQ(decode<bytes>(reply_from(bulk("a"))).value(), bytes{std::byte{'a'}});
}

}  // namespace
}  // namespace valkeyxx::testing::own_byte_reply_test
