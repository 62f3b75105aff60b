// Command lines as for valkey-cli, and replies as --csv has them.
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "cli/options/familiar_words.hpp"
#include "cli/output/csv.hpp"

#include "resp/decoder.hpp"

namespace valkeyxx::testing::familiar_words_test {

namespace {

using words = std::vector<std::string>;

class familiar_words : public ::testing::Test {
  protected:
    familiar_words() {
        for (const std::string name : {"exec", "scan", "prompt", "pipe", "sample", "top"}) {
            add_options(*program_.add_subcommand(name));
        }
        add_options(*program_.add_subcommand("pubsub")->add_subcommand("sub"));
        program_.add_subcommand("playground");
        CLI::App& sentinel = *program_.add_subcommand("sentinel");
        add_options(sentinel);
        sentinel.fallthrough();
        sentinel.add_subcommand("primary");
    }

    words read(const words& given, bool on_terminal = false) {
        defined_.clear();
        return cli::own_words(
            program_, [this](const std::string& name) { defined_.insert(name); }, given, on_terminal);
    }
    [[nodiscard]] bool has_defined(const std::string& name) const { return defined_.contains(name); }

  private:
    void add_options(CLI::App& app) {
        app.set_help_flag("--help");
        for (const std::string option : {"-u,--url", "-h", "-p", "-s", "-a", "-n", "--match"}) {
            app.add_option(option, text_);
        }
        app.add_flag("--json", flag_);
    }

    CLI::App program_;
    std::set<std::string> defined_;
    std::string text_;
    bool flag_ = false;
};

TEST_F(familiar_words, need_the_options_of_no_other_subcommand_than_exec_and_their_own) {
    read({"-p", "7000", "GET", "a"});
    EXPECT_TRUE(has_defined("exec"));
    EXPECT_FALSE(has_defined("scan"));
    read({"-p", "7000", "--scan"});
    EXPECT_TRUE(has_defined("scan"));
    EXPECT_FALSE(has_defined("pubsub"));
}

TEST_F(familiar_words, that_name_a_server_stand_behind_the_subcommand) {
    EXPECT_EQ(read({"-h", "10.0.0.1", "-p", "7000", "GET", "a"}),
              (words{"exec", "-h", "10.0.0.1", "-p", "7000", "GET", "a"}));
    EXPECT_EQ(read({"-a", "-x", "exec", "GET", "-p"}), (words{"exec", "-a", "-x", "GET", "-p"}));
    EXPECT_EQ(read({"--url", "valkey://h", "scan", "--match", "-p"}),
              (words{"scan", "--url", "valkey://h", "--match", "-p"}));
    EXPECT_EQ(read({"--json", "--url=valkey://h", "scan"}), (words{"scan", "--url=valkey://h", "--json"}));
    EXPECT_EQ(read({"pubsub", "-p", "1", "sub", "news", "-n", "2"}),
              (words{"pubsub", "sub", "-p", "1", "-n", "2", "news"}));
    for (const words& own : {words{"sentinel", "primary", "--url", "x", "--match", "-p"},
                             {"sentinel", "--url", "x", "primary", "--match", "-p"},
                             {"--url", "x", "sentinel", "--match", "-p", "primary"}}) {
        EXPECT_EQ(read(own), (words{"sentinel", "primary", "--url", "x", "--match", "-p"}));
    }
}

TEST_F(familiar_words, leave_the_rest_as_it_is) {
    for (const words& own : {words{"--help"},
                             {"--help", "scan"},
                             {"exec", "--json", "GET", "-h", "-p", "-a", "x"},
                             {"exec", "--url", "x", "GET", "a"},
                             {"exec", "--url"},
                             {"exec", "--", "-p", "1"},
                             {"pubsub", "sub", "--", "-p", "1"},
                             {"exce"},
                             {}}) {
        EXPECT_EQ(read(own), own);
    }
}

TEST_F(familiar_words, may_end_the_options_before_a_command) {
    EXPECT_EQ(read({"exec", "--json", "--", "GET", "-p"}), (words{"exec", "--json", "GET", "-p"}));
    EXPECT_EQ(read({"exec", "--", "GET", "--", "a"}), (words{"exec", "GET", "--", "a"}));
    EXPECT_EQ(read({"-p", "1", "--json", "--", "scan", "0"}), (words{"exec", "-p", "1", "--json", "scan", "0"}));
    EXPECT_EQ(read({"--", "GETT", "a"}), (words{"exec", "GETT", "a"}));
}

// As a script writes them with a variable that is not set.
TEST_F(familiar_words, without_a_value_do_not_take_the_next_word) {
    EXPECT_EQ(read({"scan", "--match=", "--json"}), (words{"scan", "--match", "", "--json"}));
    EXPECT_EQ(read({"--match=", "GET", "a"}), (words{"exec", "--match", "", "GET", "a"}));
    EXPECT_EQ(read({"exec", "--url=", "GET", "a="}), (words{"exec", "--url", "", "GET", "a="}));
    EXPECT_EQ(read({"scan", "--match", "--url="}), (words{"scan", "--match", "--url="}));
}

TEST_F(familiar_words, ask_for_help_by_h_alone) {
    EXPECT_EQ(read({"-h"}), words{"--help"});
    EXPECT_EQ(read({"-h", "scan"}), (words{"--help", "scan"}));
    EXPECT_EQ(read({"exec", "-h"}), (words{"exec", "--help"}));
    EXPECT_EQ(read({"scan", "-h", "--json"}), (words{"scan", "--help", "--json"}));
}

TEST_F(familiar_words, need_no_subcommand_before_a_command) {
    EXPECT_EQ(read({"GET", "a"}), (words{"exec", "GET", "a"}));
    EXPECT_EQ(read({"--json", "config", "get", "-p"}), (words{"exec", "--json", "config", "get", "-p"}));
    EXPECT_EQ(read({"SCAN", "0"}), (words{"exec", "SCAN", "0"}));
    EXPECT_EQ(read({"scan"}), (words{"scan"}));
    EXPECT_EQ(read({"GETT", "a"}), (words{"GETT", "a"}));
    EXPECT_EQ(read({"-p", "1", "TS.GET", "a"}), (words{"exec", "-p", "1", "TS.GET", "a"}));
}

TEST_F(familiar_words, show_no_password_where_no_server_is_asked) {
    EXPECT_EQ(read({"-a", "secret"}), words{});
    try {
        read({"playground", "-a", "secret"});
        ADD_FAILURE() << "it was taken";
    } catch (const CLI::ValidationError& refused) {
        EXPECT_STREQ(refused.what(), "playground does not support -a: it does not use a server");
    }
}

TEST_F(familiar_words, start_the_prompt_on_a_terminal_or_with_a_server) {
    EXPECT_EQ(read({}, true), words{"prompt"});
    EXPECT_EQ(read({"-c", "--json", "-p", "1"}), (words{"prompt", "-p", "1", "--json"}));
    EXPECT_EQ(read({"-n", "1", "--json"}), words{"--json"});
    EXPECT_EQ(read({"exec", "-p", "1"}, true), (words{"exec", "-p", "1"}));
    EXPECT_EQ(read({"-p", "1", "--help"}, true), words{"--help"});
}

TEST_F(familiar_words, select_a_subcommand_by_a_mode_in_any_place) {
    EXPECT_EQ(read({"--pattern", "--pipe", "--scan", "-c"}), (words{"scan", "--match", "--pipe"}));
    EXPECT_EQ(read({"-i", "0.1", "--bigkeys"}), (words{"sample", "--rate", "10000", "--big-keys"}));
    EXPECT_EQ(read({"--hotkeys", "--pattern=a*", "-i", "0"}), (words{"sample", "--hot-keys", "--match", "a*"}));
    EXPECT_EQ(read({"--pipe", "--pipe-timeout", "30"}), (words{"pipe", "--deadline", "30000ms"}));
    EXPECT_EQ(read({"--stat", "-r", "2", "--raw"}), (words{"top", "--stat", "--count", "2"}));
    EXPECT_EQ(read({"SET", "-c", "--scan"}), (words{"exec", "SET", "-c", "--scan"}));
    EXPECT_THROW(read({"--scan", "--pipe"}), CLI::ValidationError);
    EXPECT_THROW(read({"--bigkeys", "-i", "1.2.3"}), CLI::ValidationError);
}

TEST_F(familiar_words, tell_commands_from_subcommands_of_the_same_name) {
    EXPECT_EQ(read({"scan", "0"}), (words{"exec", "scan", "0"}));
    EXPECT_EQ(read({"pubsub", "channels"}), (words{"exec", "pubsub", "channels"}));
    EXPECT_EQ(read({"-p", "1", "sentinel", "masters"}), (words{"exec", "-p", "1", "sentinel", "masters"}));
}

std::string csv(const std::string& wire, const std::string& first = "") {
    resp::decoder d;
    EXPECT_EQ(d.parse(wire), resp::decoder::status::ready) << wire;
    return cli::to_csv(d.reply(), first);
}

TEST(csv, has_a_record_with_the_elements_of_all_levels) {
    EXPECT_EQ(csv("+OK\r\n"), "\"OK\"\r\n");
    EXPECT_EQ(csv(":3\r\n"), "3\r\n");
    EXPECT_EQ(csv("$-1\r\n"), "NULL\r\n");
    EXPECT_EQ(csv("-ERR \"no\"\r\n"), "ERROR,\"ERR \"\"no\"\"\"\r\n");
    EXPECT_EQ(csv("*4\r\n$1\r\n\"\r\n*2\r\n:1\r\n:2\r\n*0\r\n$0\r\n\r\n"), "\"\"\"\",1,2,,\"\"\r\n");
    EXPECT_EQ(csv("*0\r\n"), "\r\n");
    EXPECT_EQ(csv("*0\r\n", "h:1"), "\"h:1\"\r\n");
    EXPECT_EQ(csv("%1\r\n+a\r\n#t\r\n", "h:1"), "\"h:1\",\"a\",true\r\n");
}

}  // namespace
}  // namespace valkeyxx::testing::familiar_words_test
