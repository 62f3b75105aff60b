// `sentinel failover` with sentinels that can coordinate it.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>

#include "integration/fixtures/processes/cli_program.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server_binary.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_sentinel_coordinated_test {
namespace {

struct cli_sentinel_coordinated : ::testing::Test {
    void SetUp() override {
        const auto program = newer_server_binary();
        if (!program) GTEST_SKIP() << "needs VALKEY_NEWER_BIN_DIR";
        set.emplace(sentinel_options{.replicas = 1, .down_after = std::chrono::minutes{3}, .program = *program});
        set->wait();
    }
    program_result fail_over() {
        program_result done;
        poll_until("the sentinel to know a replica that it can promote", [&] {
            done = cli({"sentinel", "--url", set->url(), "failover"});
            return !done.err.contains("NOGOODSLAVE");
        });
        EXPECT_EQ(done.exit_code, 0) << done;
        EXPECT_EQ(done.out, set->server(1).address() + "\n");
        return done;
    }
    bool has_handed_over() { return set->server(0).admin()({"INFO", "commandstats"}).contains("cmdstat_failover"); }

    std::optional<sentinel_set> set;
};

TEST_F(cli_sentinel_coordinated, is_the_default) {
    EXPECT_EQ(fail_over().err, "");
    EXPECT_TRUE(has_handed_over());
}

TEST_F(cli_sentinel_coordinated, is_left_out_if_the_sentinels_lack_a_right) {
    set->server(0).admin()({"ACL", "SETUSER", "default", "-failover"});
    const auto done = fail_over();
    EXPECT_TRUE(done.err.contains("not coordinated, so it can lose writes: the sentinels lack a right")) << done;
}

}  // namespace
}  // namespace valkeyxx::testing::cli_sentinel_coordinated_test
