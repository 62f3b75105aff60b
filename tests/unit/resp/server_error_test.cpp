// Errors of scripts as Redis 6.2 has sent them, and how the client words them.
#include "resp/server_error.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace valkeyxx::resp::server_error_test {
namespace {

const std::string older = "ERR Error running script (call to f_1bae): @user_script:3: ";
const std::string ending = " script: 1bae, on @user_script:3.";

TEST(older_script_error, begins_with_the_code_of_the_command) {
    EXPECT_EQ(in_current_words(older + "WRONGTYPE Operation "), "WRONGTYPE Operation" + ending);
    EXPECT_EQ(in_current_words(older + "@user_script: 3: -READONLY You can't  "), "READONLY You can't" + ending);
    EXPECT_EQ(in_current_words("@user_script: 1: -OOM command not allowed\r\n"), "OOM command not allowed");
    EXPECT_EQ(read_server_error(older + "WRONGTYPE Operation").server_code(), "WRONGTYPE");
}

TEST(older_script_error, without_a_code_gets_err) {
    EXPECT_EQ(in_current_words(older + "user_script:3: BOOM now"), "ERR user_script:3: BOOM now" + ending);
    EXPECT_EQ(in_current_words(older + "@user_script: 3: Unknown Redis command"), "ERR Unknown Redis command" + ending);
    EXPECT_EQ(in_current_words(older), "ERR " + ending);
}

TEST(older_script_error, about_a_global_variable_names_the_line_of_the_script) {
    const std::string words = "user_script:3: Script attempted to access nonexistent global variable 'x'";
    EXPECT_EQ(in_current_words("ERR Error running script (call to f_1bae): @enable_strict_lua:15: " + words),
              "ERR " + words + ending);
}

TEST(older_script_error, is_not_found_in_other_texts) {
    for (const char* const text :
         {"", "ERR user_script:1: boom", "ERR Error running script (call to f_1bae)",
          "ERR Error running script (call to f_1bae): @err_handler_def:8: x", "@user_script"}) {
        EXPECT_EQ(in_current_words(text), std::nullopt) << text;
    }
}

}  // namespace
}  // namespace valkeyxx::resp::server_error_test
