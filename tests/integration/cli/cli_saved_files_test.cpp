// Files for valkeyxx pipe that were saved again in another way: the same data, or the cause by its name.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "integration/fixtures/processes/cli_program.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"
#include "support/saved_text.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::testing::cli_saved_files_test {

namespace {

/// What is told of a way whose name has this in it, the first that fits; empty: it is loaded.
using causes = std::vector<std::pair<std::string, std::string>>;

struct loaded {
    program_result program;
    std::string data;  ///< a digest of all databases
};

loaded load(const std::string& bytes) {
    const temp_dir folder;
    std::ofstream{folder.file("sample"), std::ios::binary} << bytes;
    auto admin = server().admin();
    admin({"FLUSHALL"});
    auto program = cli({"pipe", "--url", url_of(server().port()), folder.file("sample")});
    return {std::move(program), admin({"DEBUG", "DIGEST"})};
}

void expect_no_silent_difference(const std::string& sample, const std::vector<saved_text>& ways, const causes& told) {
    const auto clean = load(sample);
    ASSERT_EQ(clean.program.exit_code, 0) << clean.program;
    ASSERT_NE(clean.data, std::string(40, '0')) << "there is data";
    for (const auto& [how, bytes] : ways) {
        const auto found = load(bytes);
        const auto why = std::find_if(told.begin(), told.end(),
                                      [&](const auto& one) { return how.find(one.first) != std::string::npos; });
        if (why == told.end() || why->second.empty()) {
            EXPECT_EQ(found.program, clean.program) << how;
            EXPECT_EQ(found.data, clean.data) << how;
        } else {
            EXPECT_NE(found.program.err.find(why->second), std::string::npos) << how << found.program;
        }
    }
}

/// In lower case, but nothing else.
std::string with_small_names(std::string text) {
    for (const std::string name : {"SET", "HSET", "RPUSH", "SELECT", "MULTI", "INCR", "EXEC"}) {
        std::string small;
        for (const char c : name) small += static_cast<char>(c | 0x20);
        text = replaced(text, name, small);
    }
    return text;
}

TEST(cli_saved_files, of_commands) {
    const std::string sample =
        "# the team\nSET user:1 \"Ada Lovelace\"\nSET city \"Z\xc3\xbcrich\"\n\nHSET h 'field one' 1 f2 \"a, "
        "\\\"b\\\"\"\n"
        "SELECT 2\nRPUSH l a b\nSELECT 0\nMULTI\nINCR n\nINCR n\nEXEC\n";
    auto ways = saved_again(sample);
    ways.push_back({"commands in small letters", with_small_names(sample)});
    ways.push_back({"words in columns", replaced(replaced(sample, "SET ", "SET\t"), " \"", "\t\"")});
    // Each line in a cell, of which a spreadsheet quotes some, or all.
    const auto cells = replaced(replaced(sample, "\"", "\"\""), "\n", "\"\r\n\"");
    ways.push_back({"all lines in quotes", "\"" + cells.substr(0, cells.size() - 1)});
    ways.push_back(
        {"one line in quotes", replaced(sample, "SET user:1 \"Ada Lovelace\"", "\"SET user:1 \"\"Ada Lovelace\"\"\"")});
    ways.push_back({"cells with commas", replaced(sample, " ", ",")});
    ways.push_back(
        {"typographic quotes", replaced(sample, "\"Z\xc3\xbcrich\"", "\xe2\x80\x9cZ\xc3\xbcrich\xe2\x80\x9d")});
    ways.push_back({"no-break spaces", replaced(sample, " ", "\u00a0")});
    ways.push_back({"semicolons", replaced(replaced(sample, "\"", ""), "\n", ";\n")});
    ways.push_back({"more appended in UTF-16", sample + in_units_of(2, false, "SET a 1\r\n")});
    ways.push_back({"UTF-8 after UTF-16", in_units_of(2, false, "\ufeff" + sample + "SET a 1") + "SET b 2\n"});
    ways.push_back({"joined without a line end", sample + "RPUSH l a\ufeffRPUSH l b\n"});
    expect_no_silent_difference(sample, ways,
                                {{"UTF-16LE,", "has zero bytes"},
                                 {"UTF-16BE,", "has zero bytes"},
                                 {"UTF-32LE,", "has zero bytes"},
                                 {"UTF-8 after", "UTF-8 seems to be appended"},
                                 {"joined", "line 13, byte 156: this line has a byte-order mark"},
                                 {"Latin-1", "is not UTF-8 and was sent unchanged"},
                                 {"commas", "line 2 begins with \"SET,user:1,Ada,Lovelace\", which is not a command"},
                                 {"typographic", "line 3 has typographic quotes"},
                                 {"no-break", "line 2 has typographic quotes or spaces"},
                                 {"semicolons", "from line 2 on, all lines end with a comma or semicolon"},
                                 {"appended", "line 13, byte 148: this line has zero bytes"}});
}

std::string array(const std::vector<std::string>& words) {
    std::string text = "*" + std::to_string(words.size()) + "\r\n";
    for (const auto& word : words) text += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    return text;
}

TEST(cli_saved_files, of_a_server) {
    const std::string sample = array({"SELECT", "0"}) + array({"SET", "city", "Z\xc3\xbcrich"}) + "#TS:1700000000\r\n" +
                               array({"SELECT", "2"}) + array({"MULTI"}) + array({"RPUSH", "l", "a b", ""}) +
                               array({"INCR", "n"}) + array({"EXEC"});
    auto ways = saved_again(sample);
    ways.push_back({"commands in small letters", with_small_names(sample)});
    expect_no_silent_difference(sample, ways,
                                {{"UTF-16LE,", "has zero bytes"},
                                 {"UTF-16BE,", "has zero bytes"},
                                 {"UTF-32LE,", "has zero bytes"},
                                 {", LF", "the line ends of this file were changed"},
                                 {", CR CR LF", "the line ends of this file were changed"},
                                 {"Latin-1, CR LF", "the file may have been edited or converted as text"},
                                 {", CR LF", ""},
                                 {", CR", "the line ends of this file were changed"},
                                 {"ends of lines", "expected a number and CR LF after '*'"},
                                 {"no end", "the input ends within this command"}});
}

TEST(cli_saved_files, of_a_script) {
    const temp_dir folder;
    const auto file = folder.file("script.lua");
    const auto run = [&file](const std::string& bytes) {
        std::ofstream{file, std::ios::binary} << bytes;
        return cli({"--url", url_of(server().port()), "--eval", file});
    };
    const std::string script = "-- a city\r\nreturn 'Z\u00fcrich'\r\n";
    EXPECT_EQ(run("\ufeff" + script), success("Z\u00fcrich\n"));
    const auto wide = in_units_of(2, false, "\ufeff" + script);
    EXPECT_EQ(run(wide), success("Z\u00fcrich\n"));
    EXPECT_EQ(run(in_units_of(2, true, "\ufeff" + script)), success("Z\u00fcrich\n"));
    EXPECT_EQ(
        run(wide.substr(2)).err,
        "valkeyxx: " + file + ": line 1, byte 1: the text has zero bytes; if it is in UTF-16, save it as UTF-8\n");
    const auto cut_off = run(wide.substr(0, 27));
    EXPECT_EQ(cut_off.exit_code, 1);
    EXPECT_NE(cut_off.err.find("line 2, byte 26: the input ends within a character"), std::string::npos) << cut_off;
}

program_result with_stdin(const std::string& bytes, const std::string& words) {
    const temp_dir folder;
    std::ofstream{folder.file("input"), std::ios::binary} << bytes;
    return run_program({"sh", "-c", R"("$0" --url "$1" )" + words + R"( <"$2")", VALKEYXX_CLI, url_of(server().port()),
                        folder.file("input")});
}

TEST(cli_saved_files, of_a_script_on_stdin) {
    const std::string script = "-- a city\r\nreturn 'Z\u00fcrich'\r\n";
    const auto loaded = with_stdin(script, "-x SCRIPT LOAD");
    ASSERT_EQ(loaded.exit_code, 0) << loaded;
    for (const auto& saved : {"\ufeff" + replaced(script, "return", "\ufeffreturn"),
                              in_units_of(2, false, "\ufeff" + script), in_units_of(4, true, "\ufeff" + script)}) {
        EXPECT_EQ(with_stdin(saved, "-x script load"), loaded);
        EXPECT_EQ(with_stdin(saved, "-X code EVAL code 0"), success("Z\u00fcrich\n"));
        EXPECT_EQ(with_stdin(saved, "-x EVAL 'return #ARGV[1]' 0"), success(std::to_string(saved.size()) + "\n"));
    }
    EXPECT_EQ(with_stdin(in_units_of(2, false, script), "-x SCRIPT LOAD"),
              failure("stdin: line 1, byte 1: the text has zero bytes; if it is in UTF-16, save it as UTF-8"));
}

TEST(cli_saved_files, of_a_script_keep_their_digest) {
    const std::string script = "return [[a\rb]]";
    EXPECT_EQ(with_stdin(script, "-x SCRIPT LOAD"), success(server().admin()({"SCRIPT", "LOAD", script}) + "\n"));
}

TEST(cli_saved_files, of_functions_on_stdin) {
    SKIP_WITHOUT("FUNCTION");
    const std::string library =
        "\ufeff#!lua name=saved\r\nredis.register_function('city', function() return 'Z\u00fcrich' end)\r\n";
    EXPECT_EQ(with_stdin(library, "-x FUNCTION LOAD REPLACE"), success("saved\n"));
    EXPECT_EQ(with_stdin(replaced(library, "\n", ""), "-x FUNCTION LOAD REPLACE"), success("saved\n"));
    EXPECT_EQ(with_stdin(in_units_of(2, false, library), "-X code FUNCTION LOAD REPLACE code"), success("saved\n"));
    EXPECT_EQ(server().admin()({"FCALL", "city", "0"}), "Z\u00fcrich");
    server().admin()({"FUNCTION", "DELETE", "saved"});
}

TEST(cli_saved_files, of_a_value_stay_bytes) {
    const auto done = run_program(
        {"sh", "-c", R"(printf '\377\376a\000' | "$0" --url "$1" -x SET wide)", VALKEYXX_CLI, url_of(server().port())});
    EXPECT_EQ(done, success("OK\n"));
    EXPECT_EQ(server().admin()({"GET", "wide"}), (std::string{"\xff\xfe\x61\0", 4}));
}

}  // namespace
}  // namespace valkeyxx::testing::cli_saved_files_test
