// Which element a call that blocks may return.
#include "chaos/feed.hpp"

#include <initializer_list>

#include <gtest/gtest.h>

namespace valkeyxx::chaos::feed_test {
namespace {

using enum feed::fate;

feed of(std::initializer_list<feed::fate> fates) {
    feed made;
    for (const auto each : fates) made.note(each);
    return made;
}

TEST(feed, explains_no_element_after_the_first_that_was_added) {
    const auto fed = of({unknown, added, added});
    EXPECT_TRUE(fed.explains(0, false));
    EXPECT_TRUE(fed.explains(1, false));
    EXPECT_FALSE(fed.explains(2, false));
    EXPECT_TRUE(fed.explains(2, true)) << "unless elements may be missed";
}

TEST(feed, never_explains_an_element_that_was_not_added) {
    const auto fed = of({not_added, unknown});
    EXPECT_FALSE(fed.has_added());
    EXPECT_FALSE(fed.explains(0, true));
    EXPECT_TRUE(fed.explains(1, false));
    EXPECT_FALSE(fed.explains(2, true));
}

}  // namespace
}  // namespace valkeyxx::chaos::feed_test
