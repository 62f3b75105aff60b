// valkeyxx sentinel failover while a replica has never synchronized.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>

#include "integration/cli/repointed_replica.hpp"
#include "integration/fixtures/processes/cli_program.hpp"
#include "support/features.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_sentinel_successor_test {

namespace {

enum class fault : std::uint8_t { none, restarted_empty, repointed };

// After the fault, server 1 lacks the data. The primary lets no replica synchronize again.
struct service : sentinel_set {
    std::string login;  ///< for the servers, as in a URL

    explicit service(int replicas, fault what = fault::restarted_empty)
        : sentinel_set{{.sentinels = 1, .replicas = replicas, .down_after = std::chrono::minutes{3}}} {
        wait();
        auto primary = server(0).admin();
        primary({"SET", "key", "value"});
        poll_until("the copies", [&] {
            return primary({"WAIT", std::to_string(replicas), "100"}) == std::to_string(replicas);
        });
        primary({"ACL", "SETUSER", "default", "-psync", "-sync"});
        if (what == fault::repointed) give_foreign_data(server(1), server(0));
        if (what != fault::restarted_empty) return;
        server(1).kill9();
        std::filesystem::remove(server(1).folder() + "/dump.rdb");
        server(1).restart();
    }

    void await_news() {
        poll_until("the sentinel to see the restart", [this] {
            const auto news = sentinel(0).admin()({"SENTINEL", "REPLICAS", name()});
            return news.find("master-link-down-time -") != std::string::npos &&
                   news.find("disconnected") == std::string::npos;
        });
    }
    /// The program logs in as a user who gets no INFO from the primary.
    void deny_info() {
        for (int i = 0; i < servers(); ++i)
            server(i).admin()(
                {"ACL", "SETUSER", "op", "on", ">secret", "~*", "&*", "+@all", i == 0 ? "-info" : "+info"});
        login = "op:secret@";
    }
    void deny_cached_info() { sentinel(0).admin()({"ACL", "SETUSER", "default", "-sentinel|info-cache"}); }
    program_result fail_over(const arguments& options = {}) {
        const auto url = "valkey+sentinel://" + login + sentinel(0).address() + "/" + name() + "?confirmed_by=1";
        arguments words{"sentinel", "failover"};
        words.insert(words.end(), options.begin(), options.end());
        program_result done;
        poll_until("the sentinel to know a replica that it can promote", [&] {
            done = cli(words, stdout_is::pipe, {"VALKEY_URL=" + url});
            return done.err.find("NOGOODSLAVE") == std::string::npos;
        });
        // Only a sentinel that can coordinate a failover says why it does not.
        if (done.err.starts_with("valkeyxx: this failover is not coordinated"))
            done.err.erase(0, done.err.find('\n') + 1);
        return done;
    }
    void expect_refusal() {
        expect_failure(fail_over(), "no failover was started: the sentinel may promote " + server(1).address(),
                       "or use --force");
        EXPECT_EQ(server(1).role(), "replica");
    }
};

TEST(cli_sentinel_successor, is_refused_until_it_has_synchronized) {
    service set{1};
    set.await_news();
    set.expect_refusal();
    set.server(0).admin()({"ACL", "SETUSER", "default", "+psync"});  // after SYNC, it would never confirm
    set.wait();
    EXPECT_EQ(set.fail_over(), success(set.server(1).address() + "\n"));
    EXPECT_EQ(set.server(1).admin()({"GET", "key"}), "value");
}

TEST(cli_sentinel_successor, is_refused_while_it_has_the_data_of_another_primary) {
    service set{1, fault::repointed};
    set.expect_refusal();
    set.server(0).admin()({"ACL", "SETUSER", "default", "+psync"});
    set.wait();
    EXPECT_EQ(set.fail_over(), success(set.server(1).address() + "\n"));
    EXPECT_EQ(set.server(1).admin()({"GET", "key"}), "value");
}

TEST(cli_sentinel_successor, is_compared_with_the_other_replicas_if_the_primary_refuses_info) {
    SKIP_WITHOUT("ACL rules that deny a subcommand");
    service set{3, fault::repointed};
    set.deny_info();
    set.deny_cached_info();
    set.expect_refusal();
    set.server(0).admin()({"CLIENT", "KILL", "TYPE", "replica"});
    poll_until("the links to end",
               [&] { return !set.server(2).replication().is_linked && !set.server(3).replication().is_linked; });
    set.expect_refusal();
}

TEST(cli_sentinel_successor, is_compared_with_what_the_sentinel_knows_of_a_primary_that_gives_no_info) {
    service set{1, fault::repointed};
    set.deny_info();
    set.expect_refusal();
}

TEST(cli_sentinel_successor, is_promoted_if_it_has_the_data_of_a_primary_that_gives_no_info) {
    service set{1, fault::none};
    set.deny_info();
    set.server(0).admin()({"CLIENT", "KILL", "TYPE", "replica"});
    poll_until("the link to end", [&] { return !set.server(1).replication().is_linked; });
    EXPECT_EQ(set.fail_over(), success(set.server(1).address() + "\n"));
    EXPECT_EQ(set.server(1).admin()({"GET", "key"}), "value");
}

TEST(cli_sentinel_successor, is_promoted_if_nobody_tells_whose_data_it_has) {
    SKIP_WITHOUT("ACL rules that deny a subcommand");
    service set{1, fault::repointed};
    set.deny_info();
    set.deny_cached_info();
    EXPECT_EQ(set.fail_over(), success(set.server(1).address() + "\n"));
}

TEST(cli_sentinel_successor, is_promoted_if_it_has_the_former_id_of_the_primary) {
    service set{1, fault::none};
    // A promotion gives the primary a new ID, which its replica cannot get.
    const reserved_port unused;
    set.server(0).admin()({"REPLICAOF", "127.0.0.1", std::to_string(unused.number())});
    set.server(0).admin()({"REPLICAOF", "NO", "ONE"});
    poll_until("the link to end", [&] { return !set.server(1).replication().is_linked; });
    EXPECT_EQ(set.fail_over(), success(set.server(1).address() + "\n"));
    EXPECT_EQ(set.server(1).admin()({"GET", "key"}), "value");
}

TEST(cli_sentinel_successor, is_promoted_with_force) {
    service set{1};
    set.await_news();
    EXPECT_EQ(set.fail_over({"--force"}), success(set.server(1).address() + "\n"));
    EXPECT_EQ(set.server(1).admin()({"DBSIZE"}), "0");
}

TEST(cli_sentinel_successor, matters_only_if_no_other_replica_comes_first) {
    service set{2};
    set.await_news();
    set.server(1).admin()({"CONFIG", "SET", "replica-priority", "1"});
    set.expect_refusal();
    set.server(1).admin()({"CONFIG", "SET", "replica-priority", "100"});
    program_result done;
    poll_until("the sentinel to know the priority and the offsets", [&] {
        done = set.fail_over();
        return done.err.find("no failover was started") == std::string::npos;
    });
    EXPECT_EQ(done, success(set.server(2).address() + "\n"));
}

TEST(cli_sentinel_successor, is_known_from_the_sentinel_alone_and_promoted_if_that_does_not_tell_either) {
    SKIP_WITHOUT("ACL rules that deny a subcommand");
    service set{1};
    set.await_news();
    // The program's user exists only at the primary.
    set.server(0).admin()({"ACL", "SETUSER", "op", "on", ">secret", "~*", "&*", "+@all"});
    set.login = "op:secret@";
    set.expect_refusal();
    set.sentinel(0).admin()({"ACL", "SETUSER", "default", "-sentinel|replicas"});
    EXPECT_EQ(set.fail_over(), success(set.server(1).address() + "\n"));
}

}  // namespace

}  // namespace valkeyxx::testing::cli_sentinel_successor_test
