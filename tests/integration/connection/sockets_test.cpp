// What the sockets of clients are like, and who else has them.
#include <gtest/gtest.h>

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sockets_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

/// This program's own sockets to a port.
std::vector<int> sockets_to(std::uint16_t port) {
    std::vector<int> all;
    for (const auto& entry : std::filesystem::directory_iterator{"/proc/self/fd"}) {
        const int fd = std::stoi(entry.path().filename().string());
        sockaddr_in peer{};
        socklen_t size = sizeof peer;
        if (::getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &size) != 0) continue;
        if (peer.sin_family == AF_INET && ntohs(peer.sin_port) == port) all.push_back(fd);
    }
    return all;
}

int option_of(int fd, int level, int option) {
    int value = -1;
    socklen_t size = sizeof value;
    EXPECT_EQ(::getsockopt(fd, level, option, &value, &size), 0);
    return value;
}

/// "socket:[12345]"
std::string socket_name(int fd) {
    return std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd)).string();
}

std::string output_of(const std::string& command) {
    std::string all;
    // NOLINTNEXTLINE(bugprone-command-processor): users start programs in this way
    FILE* const program = ::popen(command.c_str(), "r");
    if (program == nullptr) return all;
    std::array<char, 4096> piece;
    while (const auto n = std::fread(piece.data(), 1, piece.size(), program)) all.append(piece.data(), n);
    EXPECT_EQ(::pclose(program), 0) << command;
    return all;
}

TEST(sockets, notice_a_peer_that_is_gone) {
    config settings = config_to(server().port());
    settings.command_timeout = config{}.command_timeout;
    client c{settings};
    c.execute(ping());
    const auto found = sockets_to(server().port());
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(option_of(found[0], SOL_SOCKET, SO_KEEPALIVE), 1);
    EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_KEEPIDLE), 15);
    EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_KEEPINTVL), 5);
    EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_KEEPCNT), 3);
    EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_USER_TIMEOUT), 10'000);
    EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_NODELAY), 1);
}

TEST(sockets, are_as_the_configuration_says) {
    config settings = config_to(server().port());
    settings.tcp_keepalive = 1500ms;
    settings.tcp_user_timeout = 4321ms;
    settings.command_timeout = 4s;
    {
        client c{settings};
        c.execute(ping());
        const auto found = sockets_to(server().port());
        ASSERT_EQ(found.size(), 1U);
        EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_KEEPIDLE), 2);
        EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_KEEPINTVL), 1);
        EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_USER_TIMEOUT), 4321);
    }
    settings.command_timeout = 5min;  // which a server that is busy for so long may need
    {
        client c{settings};
        c.execute(ping());
        const auto found = sockets_to(server().port());
        ASSERT_EQ(found.size(), 1U);
        EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_USER_TIMEOUT), 300'000);
    }
    settings.tcp_keepalive = settings.tcp_user_timeout = 0ms;
    client c{settings};
    c.execute(ping());
    const auto found = sockets_to(server().port());
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(option_of(found[0], SOL_SOCKET, SO_KEEPALIVE), 0);
    EXPECT_EQ(option_of(found[0], IPPROTO_TCP, TCP_USER_TIMEOUT), 0);
}

TEST(sockets, with_times_that_make_no_sense_are_refused) {
    for (const auto& wrong : {std::pair{-1ms, 0ms}, std::pair{32'768'000ms, 0ms}, std::pair{0ms, -1ms}}) {
        config settings = config_to(server().port());
        settings.tcp_keepalive = wrong.first;
        settings.tcp_user_timeout = wrong.second;
        EXPECT_EQ(thrown_by([&] { client{settings}; }), errc::invalid_argument);
    }
    for (const auto field : {&config::command_timeout, &config::connect_timeout, &config::suspect_after,
                             &config::refresh_interval, &config::ping_interval, &config::subscription_timeout}) {
        for (const auto wrong : {std::chrono::milliseconds::min(), -1ms}) {
            config settings = config_to(server().port());
            settings.*field = wrong;
            EXPECT_EQ(thrown_by([&] { client{settings}; }), errc::invalid_argument) << wrong.count();
        }
    }
    config longest = config_to(server().port());
    longest.command_timeout = longest.connect_timeout = longest.ping_interval = std::chrono::seconds::max();
    client patient{longest};
    EXPECT_EQ(patient.execute(echo("x")), "x");
    EXPECT_EQ(option_of(sockets_to(server().port()).at(0), IPPROTO_TCP, TCP_USER_TIMEOUT), 24 * 3600 * 1000);
}

TEST(sockets, are_not_for_programs_that_are_started) {
    client waiting{config_to(server().port())};
    async_client started{config_to(server().port())};
    waiting.execute(ping());
    started.execute(ping(), asio::use_future).get();
    const auto found = sockets_to(server().port());
    ASSERT_EQ(found.size(), 2U);
    const std::string theirs = output_of("ls -l /proc/self/fd");
    EXPECT_NE(theirs.find("/proc/"), std::string::npos) << theirs;
    for (const int fd : found) {
        EXPECT_NE(::fcntl(fd, F_GETFD) & FD_CLOEXEC, 0);
        EXPECT_EQ(theirs.find(socket_name(fd)), std::string::npos) << theirs;
    }
}

TEST(sockets, of_a_client_that_is_gone_are_not_kept_by_a_forked_child) {
    config settings = config_to(server().port());
    settings.client_name = "parent";
    std::optional<client> c{settings};
    c->execute(ping());
    ASSERT_EQ(clients_with(server(), " name=parent ").size(), 1U);
    const pid_t child = ::fork();
    if (child == 0) {
        ::pause();  // and has the socket, too
        ::_exit(0);
    }
    ASSERT_GT(child, 0);
    c.reset();
    EXPECT_NO_THROW(
        poll_until("the server to see the end", [] { return clients_with(server(), " name=parent ").empty(); }));
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
}

TEST(sockets, of_the_parent_outlive_the_client_of_a_forked_child) {
    config settings = config_to(server().port());
    settings.client_name = "parent";
    auto c = std::make_unique<client>(settings);
    const auto id = c->execute(raw<long>("CLIENT", "ID"));
    const pid_t child = ::fork();
    if (child == 0) {
        c.reset();
        ::_exit(0);
    }
    ASSERT_GT(child, 0);
    int how = -1;
    ::waitpid(child, &how, 0);
    EXPECT_EQ(how, 0);
    for (int i = 0; i < 3; ++i) EXPECT_EQ(c->execute(raw<long>("CLIENT", "ID")), id);
    EXPECT_EQ(c->statistics().connects, 1U);
}

}  // namespace
}  // namespace valkeyxx::testing::sockets_test
