// When a lock renews itself.
#include <gtest/gtest.h>

#include "patterns/lock/lock_settings.hpp"

namespace valkeyxx::patterns::locking::lock_settings_test {
namespace {

using namespace std::chrono_literals;

bool renews(const lock_options& options) {
    return lock_settings{options}.renew;
}

TEST(lock_options, without_a_lease_renew_one_of_30_seconds) {
    EXPECT_EQ(lock_settings{lock_options{}}.lease, 30s);
    EXPECT_TRUE(renews({}));
    EXPECT_TRUE(renews({.fencing = true}));
    EXPECT_FALSE(renews({.renew = false}));
}

TEST(lock_options, with_a_lease_renew_it_only_on_request) {
    EXPECT_FALSE(renews({.lease = 30s}));
    EXPECT_FALSE(renews({.lease = 0s}));
    EXPECT_TRUE(renews({.lease = 3s, .renew = true}));
}

}  // namespace
}  // namespace valkeyxx::patterns::locking::lock_settings_test
