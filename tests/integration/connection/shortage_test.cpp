// Idle connections yield when the process has no descriptor left, or the server has reached `maxclients`.
#include <gtest/gtest.h>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/idle_connections.hpp"
#include "integration/fixtures/servers/one_server.hpp"

namespace valkeyxx::testing::shortage_test {
namespace {

/// While it exists, the process can open no file.
class no_descriptors {
  public:
    no_descriptors() {
        EXPECT_EQ(::getrlimit(RLIMIT_NOFILE, &usual_), 0);
        const rlimit low{.rlim_cur = std::min<rlim_t>(usual_.rlim_cur, 1024), .rlim_max = usual_.rlim_max};
        EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &low), 0);
        for (int file = open_one(); file != -1; file = open_one()) taken_.push_back(file);
        EXPECT_EQ(errno, EMFILE);
    }
    no_descriptors(const no_descriptors&) = delete;
    no_descriptors& operator=(const no_descriptors&) = delete;
    ~no_descriptors() {
        for (const int file : taken_) ::close(file);
        EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &usual_), 0);
    }

  private:
    static int open_one() { return ::open("/dev/null", O_RDONLY | O_CLOEXEC); }

    rlimit usual_{};
    std::vector<int> taken_;
};

TEST(shortage, of_descriptors_is_relieved_by_idle_connections) {
    client c{config_to(server().port())};
    leave_idle_connections(c);
    const no_descriptors shortage;
    expect_new_connections_to_work(c);
}

TEST(shortage, at_a_full_server_is_relieved_by_idle_connections) {
    valkey_server full;
    full.wait();
    for (const int protocol : {2, 3}) {
        config settings = config_to(full.port());
        settings.protocol = protocol;
        expect_idle_connections_to_yield(full, settings);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::shortage_test
