// Credentials from files: which contents are accepted, and how clients follow changes.
#include <gtest/gtest.h>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/first_connection.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/saved_text.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/file_credentials.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::file_credentials_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace fs = std::filesystem;

struct credential_files : ::testing::Test {
    credential_files() {
        allow("ada", "hush");
        allow("bob", "shush");
    }

    static void allow(const std::string& user, const std::string& password) {
        server().admin()({"ACL", "SETUSER", user, "reset", "on", ">" + password, "~*", "+@all"});
    }
    /// Returns the path.
    std::string write(const std::string& name, const std::string& bytes) const {
        std::ofstream{folder.file(name), std::ios::binary} << bytes;
        return folder.file(name);
    }
    /// As Kubernetes updates a secret: the files are links into "..data", which is a link that is replaced.
    file_credentials_options mount(const std::string& user, const std::string& password) const {
        const std::string version = ".." + user;
        fs::create_directory(folder.file(version));
        write(version + "/username", user);
        write(version + "/password", password);
        fs::create_directory_symlink(version, folder.file("..data_tmp"));
        fs::rename(folder.file("..data_tmp"), folder.file("..data"));
        for (const std::string name : {"username", "password"}) {
            if (!fs::is_symlink(folder.file(name))) fs::create_symlink("..data/" + name, folder.file(name));
        }
        return {.password_file = folder.file("password"), .username_file = folder.file("username")};
    }
    static config reading(file_credentials_options options) {
        config c = config_to(server().port());
        c.credentials = file_credentials(std::move(options)).value();
        return c;
    }
    static void expect_refused(const std::string& why, file_credentials_options options) {
        const auto made = file_credentials(std::move(options));
        ASSERT_FALSE(made) << why;
        EXPECT_EQ(made.error().which(), errc::invalid_argument);
        EXPECT_NE(made.error().message().find(why), std::string::npos) << made.error().message();
        EXPECT_EQ(made.error().message().find("hush"), std::string::npos) << made.error().message();
    }

    temp_dir folder;
};

TEST_F(credential_files, line_ends_and_a_byte_order_mark_are_left_out) {
    for (const char* bytes : {"hush", "hush\n", "hush\r\n", "hush\n\n", "\xEF\xBB\xBFhush\r\n"}) {
        client c{reading({.password_file = write("p", bytes),
                          .username_file = write("u",
                                                 "\xEF\xBB\xBF"
                                                 "ada\r\n")})};
        EXPECT_EQ(c.execute(acl_whoami()), "ada");
    }
}

TEST_F(credential_files, all_other_bytes_belong_to_the_password) {
    for (const std::string& password : {std::string{" hush\t "}, std::string{"a\x01\xFF"}, std::string(10'000, 't')}) {
        allow("ada", password);
        client c{reading({.password_file = write("p", password + "\n"), .username = "ada"})};
        EXPECT_EQ(c.execute(acl_whoami()), "ada");
    }
}

TEST_F(credential_files, may_be_a_pipe_that_is_read_once) {
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe(ends.data()), 0);
    ASSERT_EQ(::write(ends[1], "hush\n", 5), 5);
    ::close(ends[1]);
    const std::string path = "/dev/fd/" + std::to_string(ends[0]);
    EXPECT_TRUE(file_credentials({.password_file = path}));
    EXPECT_TRUE(file_credentials({.password_file = path})) << "the pipe is empty now";
    ::close(ends[0]);
}

TEST_F(credential_files, from_a_named_pipe_stay_with_the_source_that_has_read_them) {
    std::vector<int> readers;  // a pipe keeps its data only while it is open
    for (const char* name : {"u", "p"}) {
        ASSERT_EQ(::mkfifo(folder.file(name).c_str(), 0600), 0);
        readers.push_back(::open(folder.file(name).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
        ASSERT_GE(readers.back(), 0);
    }
    const config earlier = reading({.password_file = write("p", "hush"), .username_file = write("u", "ada")});
    const config later = reading({.password_file = write("p", "shush"), .username_file = write("u", "bob")});
    for (const int reader : readers) ::close(reader);
    EXPECT_EQ(client{earlier}.execute(acl_whoami()), "ada");
    EXPECT_EQ(client{later}.execute(acl_whoami()), "bob");
}

TEST_F(credential_files, that_cannot_be_used_are_named_with_the_reason) {
    ASSERT_EQ(::mkfifo(folder.file("pipe").c_str(), 0600), 0);
    fs::create_symlink("nowhere", folder.file("link"));
    const std::vector<std::pair<std::string, std::string>> all{
        {folder.file("missing"), "No such file or directory"},
        {folder.file("link"), "No such file or directory"},
        {folder.path(), "it is a directory"},
        {folder.file("pipe"), "it is not a regular file"},
        {write("empty", ""), "it is empty"},
        {write("blank", "\xEF\xBB\xBF\r\n"), "it is empty"},
        {write("lines", "hush\nhush\n"), "it has several lines"},
        {write("utf16", "\xFF\xFEhush"), "it is in UTF-16"},
        {write("zero", std::string{"hush\0", 5}), "it has zero bytes"},
        {write("huge", "hush" + std::string(64 * 1024 - 3, 'x')), "it is larger than 64 KiB"}};
    const std::string good = write("good", "hush");
    for (const auto& [path, why] : all) {
        const std::string said = std::string{"_file \""}.append(path).append("\" cannot be used: ").append(why);
        expect_refused("password" + said, {.password_file = path});
        expect_refused("username" + said, {.password_file = good, .username_file = path});
    }
    EXPECT_TRUE(file_credentials({.password_file = write("largest", std::string(64 * 1024, 'x'))}));
}

TEST_F(credential_files, in_utf16_are_refused_without_a_byte_order_mark_too) {
    const std::string good = write("good", "hush");
    for (const char* text : {"h", "hush", "hush\n", "hush\r\n", "€hush€", "тихо\n"}) {
        for (const bool big_endian : {false, true}) {
            for (const char* appended : {"", "\n"}) {
                const std::string path = write("wide", in_units_of(2, big_endian, text) + appended);
                expect_refused("if it is in UTF-16, save it as UTF-8", {.password_file = path});
                expect_refused("if it is in UTF-16, save it as UTF-8", {.password_file = good, .username_file = path});
            }
        }
    }
}

TEST_F(credential_files, need_valid_options) {
    const std::string good = write("good", "hush");
    expect_refused("password_file is not set", {.username = "ada"});
    expect_refused("are both set", {.password_file = good, .username = "ada", .username_file = good});
    expect_refused("renew_after must be", {.password_file = good, .renew_after = -1ms});
    expect_refused("renew_after must be", {.password_file = good, .renew_after = std::chrono::milliseconds::max()});
}

TEST_F(credential_files, are_read_for_each_new_connection) {
    file_credentials_options options = mount("ada", "hush");
    options.renew_after = 0ms;
    const config settings = reading(options);
    EXPECT_EQ(client{settings}.execute(acl_whoami()), "ada");
    mount("bob", "shush");
    EXPECT_EQ(client{settings}.execute(acl_whoami()), "bob");
}

TEST_F(credential_files, open_connections_follow_a_replaced_link) {
    file_credentials_options options = mount("ada", "hush");
    options.renew_after = 10ms;
    client c{reading(options)};
    EXPECT_EQ(c.execute(acl_whoami()), "ada");
    mount("bob", "shush");
    fs::remove_all(folder.file("..ada"));
    poll_until("the other user", [&] { return c.execute(acl_whoami()) == "bob"; });
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

TEST_F(credential_files, that_become_empty_stop_only_new_connections) {
    struct last_failure final : observer {
        void authentication_failed(const endpoint& /*node*/, const error& why) override { text = why.text(); }
        std::string text;
    };
    config settings = reading({.password_file = write("p", "hush"), .username = "ada", .renew_after = 10ms});
    const auto failure = std::make_shared<last_failure>();
    settings.watcher = failure;
    client open{settings};
    EXPECT_EQ(open.execute(acl_whoami()), "ada");
    const std::string why = "password_file \"" + write("p", "") + "\" cannot be used: it is empty";
    poll_until("the failed renewal", [&] {
        EXPECT_EQ(open.execute(acl_whoami()), "ada");
        return failure->text == why;
    });
    EXPECT_EQ(first_connection(settings), "there are no credentials: " + why);
    write("p", "hush");
    EXPECT_EQ(first_connection(settings), "connected");
}

}  // namespace
}  // namespace valkeyxx::testing::file_credentials_test
