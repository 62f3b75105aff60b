// When a handshake asks for the run ID again.
#include "protocol/run_id_memory.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::protocol::run_id_memory_test {
namespace {

using namespace std::chrono_literals;

const run_id_memory::time_point start = run_id_memory::time_point{} + 1h;

TEST(run_id_memory, asks_again_a_minute_after_a_refusal) {
    run_id_memory m;
    EXPECT_TRUE(m.may_ask(start));
    m.declined(start);
    EXPECT_FALSE(m.may_ask(start + 59s));
    EXPECT_TRUE(m.may_ask(start + 60s));
}

TEST(run_id_memory, blames_info_for_two_ends_without_an_answer_between_them) {
    run_id_memory m;
    m.hung_up(start);
    EXPECT_TRUE(m.is_suspect(start));
    m.told();
    m.hung_up(start);
    EXPECT_TRUE(m.may_ask(start));
    m.hung_up(start);
    EXPECT_FALSE(m.may_ask(start + 59s));
    EXPECT_FALSE(m.is_suspect(start + 59s));
}

}  // namespace
}  // namespace valkeyxx::protocol::run_id_memory_test
