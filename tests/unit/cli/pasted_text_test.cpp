// Patterns, and names that are printed to be pasted or written to a file.
#include <gtest/gtest.h>

#include <string>

#include "cli/common/glob.hpp"
#include "cli/common/public_name.hpp"
#include "cli/output/text.hpp"
#include "cli/prompt/typed_line.hpp"

namespace valkeyxx::cli::pasted_text_test {

namespace {

TEST(pasted_text, patterns_match_as_those_of_a_server) {
    EXPECT_TRUE(glob_matches("a*b", std::string{"a\0b", 3}));
    for (const char* pattern : {"[z-a]", "[^x]", "[!b]", "[b", "\\b", "**?*"})
        EXPECT_TRUE(glob_matches(pattern, "b")) << pattern;
    for (const char* pattern : {"[!x]", "[]b]", "[[:alpha:]]", "b?", "", "B"})
        EXPECT_FALSE(glob_matches(pattern, "b")) << pattern;
    EXPECT_FALSE(glob_matches("*a*a*a*a*a*a*a*a*a*a*b", std::string(1000, 'a')));
}

TEST(pasted_text, the_prompt_reads_a_quoted_name_back_and_refuses_a_shortened_one) {
    for (int byte = 0; byte < 256; ++byte) {
        const std::string name{'x', static_cast<char>(byte), ' ', '"', static_cast<char>(byte)};
        const prompt::typed_line line{"UNLINK " + quoted_text(name)};
        ASSERT_EQ(line.words().size(), 2U);
        EXPECT_EQ(line.words()[1], name);
    }
    EXPECT_NE(prompt::typed_line{R"(UNLINK "x"...)"}.flaw(), "");
}

TEST(pasted_text, a_word_of_a_step_is_one_word_for_the_shell) {
    EXPECT_EQ(shell_word("10.0.0.1:6379"), "10.0.0.1:6379");
    EXPECT_EQ(shell_word("a'; $b"), R"('a'\''; $b')");
    EXPECT_EQ(shell_word(""), "''");
}

TEST(pasted_text, only_known_names_of_commands_reach_the_log) {
    EXPECT_EQ(public_command_name("CONFIG SET"), "CONFIG SET");
    EXPECT_EQ(public_command_name("hunter2"), "unknown");
    EXPECT_EQ(public_command_name("get hunter2"), "GET");
}

}  // namespace

}  // namespace valkeyxx::cli::pasted_text_test
