// What a connection knows about the scripts of its server.
#include "protocol/known_scripts.hpp"

#include <gtest/gtest.h>

#include <string>

namespace valkeyxx::protocol::known_scripts_test {
namespace {

TEST(known_scripts, are_lost_if_they_were_sent_before_the_command_that_missed_one) {
    known_scripts known;
    known.add("a", 1);
    known.add("b", 2);
    known.add("c", 6);
    known.lost(5);
    EXPECT_FALSE(known.contains("a"));
    EXPECT_FALSE(known.contains("b"));
    EXPECT_TRUE(known.contains("c"));
    known.lost(6);
    EXPECT_FALSE(known.contains("c"));
}

TEST(known_scripts, are_lost_although_their_requests_have_moved) {
    known_scripts known;
    known.add("a", 100);
    known.moved(10);
    known.lost(8);
    EXPECT_TRUE(known.contains("a"));
    known.lost(10);
    EXPECT_FALSE(known.contains("a"));
}

TEST(known_scripts, that_are_sent_again_count_from_then_on) {
    known_scripts known;
    known.add("a", 1);
    known.add("a", 7);
    known.lost(5);
    EXPECT_TRUE(known.contains("a"));
}

TEST(known_scripts, are_not_loaded_by_a_request_that_the_server_refuses) {
    for (const char* error : {"CLUSTERDOWN The cluster is down", "MOVED 1 127.0.0.1:1", "LOADING", "NOPERM no key"}) {
        known_scripts known;
        known.add("a", 1);
        known.add("b", 2);
        known.failed("b", error);
        EXPECT_TRUE(known.contains("a")) << error;
        EXPECT_FALSE(known.contains("b")) << error;
    }
}

TEST(known_scripts, are_loaded_although_they_fail_when_they_run) {
    known_scripts known;
    known.add("a", 1);
    for (const char* error : {"ERR user_script:1: no", "BUSYGROUP exists", "ONCEORDER not run", ""}) {
        known.failed("a", error);
        EXPECT_TRUE(known.contains("a")) << error;
    }
}

TEST(known_scripts, are_forgotten_when_they_are_too_many) {
    known_scripts known;
    for (std::uint64_t i = 0; i < 500; ++i) known.add(std::to_string(i), i);
    EXPECT_TRUE(known.contains("0"));
    known.add("500", 500);
    EXPECT_FALSE(known.contains("0"));
    EXPECT_TRUE(known.contains("500"));
}

}  // namespace
}  // namespace valkeyxx::protocol::known_scripts_test
