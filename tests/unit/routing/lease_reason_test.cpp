// Why a request leaves the shared connection, and what follows from that.
#include "routing/apart/lease_reason.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace valkeyxx::routing::lease_reason_test {
namespace {

using enum lease_reason;
using reasons = std::vector<lease_reason>;

reasons with(bool lease_terms::*term) {
    reasons found;
    for (const lease_reason why : {none, blocking, session, apart, past_transfer, confirmed, probe}) {
        if (terms_of(why).*term) found.push_back(why);
    }
    return found;
}

TEST(lease_reason, is_none_for_an_ordinary_command) {
    EXPECT_EQ(reason_for({}), none);
    EXPECT_EQ(reason_for({.how = handling::transaction}), none);
    EXPECT_EQ(reason_for({.apart = true}), apart);
}

TEST(lease_reason, is_the_session_for_whatever_runs_in_one) {
    EXPECT_EQ(reason_for({.in_session = true, .how = handling::blocks, .of_call = confirmed, .apart = true}), session);
}

TEST(lease_reason, is_that_of_the_call_unless_the_command_blocks) {
    for (const lease_reason why : {apart, past_transfer, confirmed}) {
        EXPECT_EQ(reason_for({.of_call = why, .apart = true}), why);
        EXPECT_EQ(reason_for({.how = handling::blocks, .of_call = why}), blocking);
    }
}

TEST(lease_terms, let_only_a_call_that_passes_a_transfer_prefer_the_shared_connection) {
    EXPECT_EQ(with(&lease_terms::prefers_shared), (reasons{none, past_transfer}));
}

TEST(lease_terms, keep_no_order_for_blocking_commands_sessions_and_probes) {
    EXPECT_EQ(with(&lease_terms::stands_alone), (reasons{blocking, session, probe}));
}

TEST(lease_terms, give_calls_that_run_apart_the_guarantees_of_the_shared_connection) {
    EXPECT_EQ(with(&lease_terms::like_shared), (reasons{none, apart, past_transfer, confirmed}));
}

}  // namespace
}  // namespace valkeyxx::routing::lease_reason_test
