// The copy of few bytes against memcpy.
#include <valkeyxx/detail/copy_bytes.hpp>

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <vector>

namespace valkeyxx::copy_bytes_test {
namespace {

TEST(copy_bytes, copies_each_size_and_writes_nothing_else) {
    constexpr std::size_t margin = 40;
    for (std::size_t size = 0; size <= 120; ++size) {
        std::vector<char> from(size);  // a sanitizer sees a read behind it
        std::iota(from.begin(), from.end(), char{1});
        std::vector<char> to(margin + size + margin);
        std::vector<char> expected = to;
        std::copy(from.begin(), from.end(), expected.begin() + margin);
        detail::copy_bytes(to.data() + margin, from.data(), size);
        EXPECT_EQ(to, expected) << size;
    }
}

}  // namespace
}  // namespace valkeyxx::copy_bytes_test
