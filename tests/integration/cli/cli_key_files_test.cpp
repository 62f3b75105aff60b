// Keys, certificates and passwords as people pass them: through pipes, as text in place of a path, or the wrong file.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>

#include "support/program.hpp"
#include "testing/system/temp_dir.hpp"
#include "testing/tls/certificates.hpp"

#include <valkeyxx/testing.hpp>

namespace valkeyxx::testing::cli_key_files_test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

struct key_files : ::testing::Test {
    // In the line, `vk` is the program with the address of the cluster. $CA, $CERT and $KEY are paths.
    [[nodiscard]] program_result shell(const std::string& line) const {
        const endpoint host = servers().primary_of("a");
        const std::string vk =
            "vk() { " VALKEYXX_CLI " $1 -h 127.0.0.1 -p " + std::to_string(host.port) + R"( "${@:2}"; })";
        return run_program({"bash", "-c", vk + "; " + line}, stdout_is::pipe,
                           {"CA=" + servers().ca_file(), "CERT=" + own.certificate, "KEY=" + own.key,
                            "FOLDER=" + folder.path(), "VALKEYCLI_AUTH="});
    }
    [[nodiscard]] std::string line_of_key() const {
        std::ifstream file{own.key};
        std::string line;
        std::getline(file, line);
        std::getline(file, line);
        return line;
    }
    static const local_cluster& servers() {
        static const local_cluster started{
            {.shards = 2, .replicas = 0, .tls = true, .password = "hush", .arguments = {"--tls-auth-clients", "no"}}};
        return started;
    }

    temp_dir folder;
    certificate_authority authority;
    certificate_files own = authority.issue("DNS:client");
};

TEST_F(key_files, may_be_pipes_although_the_program_makes_several_clients) {
    const std::string pipes = "--cacert <(cat $CA) --cert <(cat $CERT) --key <(cat $KEY) --password-file <(echo hush)";
    EXPECT_EQ(shell("vk exec " + pipes + " SET b 1"), (program_result{.exit_code = 0, .out = "OK\n", .err = ""}));
    EXPECT_EQ(shell("vk topology " + pipes).err, "");
    const auto named = shell(
        "mkfifo $FOLDER/fifo; cat $CA >$FOLDER/fifo & "
        "vk exec --cacert $FOLDER/fifo --password-file <(echo hush) PING");
    EXPECT_THAT(named.out, HasSubstr("PONG")) << named;
}

TEST_F(key_files, that_never_end_or_never_begin_are_refused) {
    const std::string with_key = "vk exec --cacert $CA --cert $CERT --key ";
    EXPECT_THAT(shell(with_key + "<(yes 2>&-) PING").err, HasSubstr("it is larger than 16 MiB"));
    EXPECT_THAT(shell(with_key + "/dev/zero PING").err, HasSubstr("it is not a regular file or a pipe"));
    EXPECT_THAT(shell(with_key + "<(true) PING").err, HasSubstr("it is empty"));
    EXPECT_THAT(shell("truncate -s 100G $FOLDER/huge; vk exec --cacert $FOLDER/huge PING").err,
                HasSubstr("it is larger than 16 MiB"));
    EXPECT_THAT(shell("vk exec --cacert $CA --password-file /dev/zero PING").err, HasSubstr("has zero bytes"));
}

TEST_F(key_files, given_as_text_in_place_of_a_path_are_not_shown) {
    const std::string part = line_of_key().substr(30, 20);
    for (const std::string option : {"--key", "--cert", "--cacert", "--cacertdir", "--password-file"}) {
        for (const char* text : {R"sh( "$(cat $KEY)")sh", " $(cat $KEY)", R"sh(="$(cat $KEY)")sh"}) {
            const auto ended = shell("vk exec --cert $CERT --key $KEY " + option + text + " PING");
            EXPECT_EQ(ended.exit_code, 1) << option << text;
            EXPECT_THAT(ended.err, HasSubstr(option + " takes the path of a file"));
            EXPECT_THAT(ended.out + ended.err, Not(HasSubstr(part)));
        }
    }
    for (const char* line :
         {R"sh(vk exec --cert $CERT --key "$(base64 -w 0 $KEY)" PING)sh",
          R"sh(vk exec --cert $CERT --key "$(grep -v -- ----- $KEY)" PING)sh",
          R"sh(vk exec --password-file "$(base64 -w 0 $KEY)" PING)sh", "vk scan --key $(base64 $KEY)",
          R"sh(vk scan --tls-key "$(cat $KEY)")sh", "vk scan --url valkeys://127.0.0.1?tls_key=$(cat $KEY)",
          R"sh(vk doctor --insecure --cacert "$(cat $KEY)")sh"}) {
        const auto ended = shell(line);
        EXPECT_THAT(ended.err, HasSubstr("a key or a certificate")) << line;
        EXPECT_THAT(ended.out + ended.err, Not(HasSubstr(part))) << line;
    }
}

TEST_F(key_files, that_were_changed_on_their_way_get_a_reason) {
    const std::string with_key = "vk exec --cacert $CA --cert $CERT --key ";
    EXPECT_THAT(shell(with_key + "<(sed 's/^/  /' $KEY) --password-file <(echo hush) PING").out, HasSubstr("PONG"));
    EXPECT_THAT(shell(with_key + "<(echo $(cat $KEY)) PING").err, HasSubstr("it is all on one line"));
    EXPECT_THAT(shell(with_key + R"sh(<(printf '"%s"' "$(cat $KEY)") PING)sh").err, HasSubstr("it is in quotes"));
    EXPECT_THAT(shell("VALKEYCLI_AUTH=$'hush\\n' vk exec --cacert $CA PING").err, HasSubstr("ends in a line end"));
}

}  // namespace
}  // namespace valkeyxx::testing::cli_key_files_test
