// What is said of Unix sockets that cannot be used.
#include "base/unix_socket.hpp"

#include <gtest/gtest.h>

#include <string>
#include <system_error>

namespace valkeyxx::base::unix_socket_test {
namespace {

TEST(unix_socket, path_has_a_longest_length) {
    EXPECT_EQ(problem_of_socket_path("/run/my server.sock"), "");
    EXPECT_EQ(problem_of_socket_path("/" + std::string(106, 'a')), "");
    const auto too_long = "/" + std::string(107, 'a');
    EXPECT_EQ(problem_of_socket_path(too_long),
              "the path of the Unix socket has 108 bytes, but the limit is 107: " + too_long);
    EXPECT_EQ(problem_of_socket_path(std::string{"/a\0b", 4}), "the path of the Unix socket has a zero byte");
}

TEST(unix_socket, that_does_not_connect_has_a_cause_to_look_at) {
    const auto why = [](std::errc failure) { return why_not_connected("/run/s", std::make_error_code(failure)); };
    EXPECT_EQ(why(std::errc::no_such_file_or_directory),
              "the Unix socket /run/s does not exist: is the server running, and is its \"unixsocket\" this path?");
    EXPECT_EQ(why(std::errc::permission_denied),
              "no permission to use the Unix socket /run/s: check the server's \"unixsocketperm\" and the permissions "
              "of the directories");
    EXPECT_EQ(why(std::errc::connection_refused), "no server listens on /run/s");
    EXPECT_EQ(why(std::errc::not_a_directory),
              "a part of the path /run/s is not a directory (in a URL, the database is an option: ?db=2)");
    EXPECT_EQ(why(std::errc::resource_unavailable_try_again),
              "too many connections wait on the Unix socket /run/s for the server to accept them");
    EXPECT_NE(why(std::errc::too_many_files_open).find("/run/s"), std::string::npos);
}

TEST(unix_socket, that_is_too_long_only_for_the_bsds_is_told_their_limit) {
    const auto refused = std::make_error_code(std::errc::invalid_argument);
    const std::string path(longest_bsd_socket_path + 1, 's');
    EXPECT_EQ(why_not_connected(path, refused),
              "the path of the Unix socket has 104 bytes, but the limit of this system is 103: " + path);
    EXPECT_EQ(why_not_connected("/run/s", refused), refused.message() + ": /run/s");
}

}  // namespace
}  // namespace valkeyxx::base::unix_socket_test
