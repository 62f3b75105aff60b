// Whose words an error reply is, where a script, a function or a module's command may have chosen them.
#include "routing/retry/program_error.hpp"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <string_view>

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing::program_error_test {
namespace {

constexpr std::uint16_t slot = 866;

rejection kind_of(std::string_view error, bool harmless = false) {
    return read_program_error(error, slot, harmless).kind;
}

TEST(program_error, first_word_of_a_refusal_proves_nothing) {
    for (const std::string word : {"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "MASTERDOWN", "READONLY",
                                   "REDIRECT", "NOREPLICAS", "UNBLOCKED", "NOSCRIPT"}) {
        for (const std::string rest : {"", " ", " to another shelf", " the account is frozen", " 866", " 866 shelf"}) {
            EXPECT_EQ(kind_of(word + rest), rejection::none) << word << rest;
            EXPECT_EQ(kind_of(word + rest, true), rejection::none) << word << rest;
        }
    }
}

TEST(program_error, sentences_of_the_server_before_it_starts_a_program_prove_that_it_has_not_run) {
    EXPECT_EQ(kind_of("TRYAGAIN Multiple keys request during rehashing of slot"), rejection::try_again);
    EXPECT_EQ(kind_of("TRYAGAIN Slot is being trimmed"), rejection::try_again);
    EXPECT_EQ(kind_of("ERR Script attempted to access a slot being trimmed"), rejection::none);
    EXPECT_EQ(kind_of("ERR Script attempted to access a slot being trimmed", true), rejection::try_again);
    EXPECT_EQ(kind_of("CLUSTERDOWN Hash slot not served"), rejection::cluster_down);
    EXPECT_EQ(kind_of("CLUSTERDOWN The cluster is down"), rejection::cluster_down);
    EXPECT_EQ(kind_of("LOADING Redis is loading the dataset in memory"), rejection::loading);
    EXPECT_EQ(kind_of("LOADING Valkey is loading the dataset in memory"), rejection::loading);
    EXPECT_EQ(kind_of("READONLY Can not run script with write flag on readonly replica"), rejection::read_only);
    EXPECT_EQ(kind_of("NOSCRIPT No matching script."), rejection::no_script);
}

TEST(program_error, sentences_that_a_command_inside_may_get_prove_it_only_if_nothing_came_before) {
    for (const std::string_view error :
         {"READONLY You can't write against a read only replica.",
          "READONLY You can't write against a read only slave.", "NOREPLICAS Not enough good replicas to write.",
          "READONLY You can't write against a read only replica. script: 3c0a, on "
          "@user_script:1."}) {
        EXPECT_EQ(kind_of(error), rejection::none) << error;
        EXPECT_NE(kind_of(error, true), rejection::none) << error;
    }
}

TEST(program_error, redirect_counts_for_the_slot_of_the_keys_alone) {
    const auto read = read_program_error("MOVED 866 10.0.0.7:7001", slot, false);
    EXPECT_EQ(read.kind, rejection::moved);
    EXPECT_EQ(read.target, (endpoint{"10.0.0.7", 7001}));
    EXPECT_EQ(kind_of("ASK 866 :7001"), rejection::ask);
    EXPECT_EQ(kind_of("REDIRECT 10.0.0.7:7001"), rejection::redirect);
    for (const std::string_view other :
         {"MOVED 867 10.0.0.7:7001", "ASK 0 10.0.0.7:7001", "MOVED 866 10.0.0.7:7001 x", "REDIRECT 10.0.0.7:7001 x"}) {
        EXPECT_EQ(kind_of(other), rejection::none) << other;
    }
    EXPECT_EQ(read_program_error("MOVED 867 a:1", slot_count, false).kind, rejection::moved)
        << "where only the server knows the keys";
}

TEST(program_error, may_stand_for_scripts_functions_and_commands_that_the_table_does_not_know) {
    const auto runs = [](std::initializer_list<std::string_view> words) {
        return runs_program(encoded_command{std::span{words.begin(), words.size()}}.facts());
    };
    EXPECT_TRUE(runs({"EVAL", "return 1", "0"}));
    EXPECT_TRUE(runs({"evalsha_ro", "abc", "0"}));
    EXPECT_TRUE(runs({"FCALL", "f", "0"}));
    EXPECT_TRUE(runs({"FT.SEARCH", "i", "x"}));
    EXPECT_FALSE(runs({"GET", "a"}));
    EXPECT_FALSE(runs({"SCRIPT", "LOAD", "return 1"}));
    EXPECT_FALSE(runs({"EXEC"}));
}

}  // namespace
}  // namespace valkeyxx::routing::program_error_test
