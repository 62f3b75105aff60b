#include "routing/nodes/successor_rule.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::routing::successor_rule_test {
namespace {

bool waits(command_id id, bool is_pinned) {
    return waits_for_successor({.info = &info_of(id)}, is_pinned);
}

TEST(successor_rule, holds_what_may_write_or_publish) {
    for (const auto id : {command_id::set, command_id::blpop, command_id::eval, command_id::exec, command_id::publish,
                          command_id::spublish, command_id::raw}) {
        EXPECT_TRUE(waits(id, false) && waits(id, true)) << info_of(id).name;
    }
}

TEST(successor_rule, lets_reads_pass) {
    for (const auto id :
         {command_id::get, command_id::eval_ro, command_id::ping, command_id::info, command_id::script_kill}) {
        EXPECT_FALSE(waits(id, false) || waits(id, true)) << info_of(id).name;
    }
}

TEST(successor_rule, holds_other_commands_unless_they_are_meant_for_this_node) {
    for (const auto id : {command_id::watch, command_id::script_load, command_id::config_set}) {
        EXPECT_TRUE(waits(id, false) && !waits(id, true)) << info_of(id).name;
    }
}

}  // namespace
}  // namespace valkeyxx::routing::successor_rule_test
