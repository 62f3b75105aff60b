// Without a bound or own writes: a replica that is slow loses its share of the reads.
#include <ostream>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::read_share_test {
namespace {

constexpr int reads_of_a_round = 12;

struct policy {
    std::string name;
    std::size_t replicas;
    int usual_reads;  // of a round, at the first replica

    friend std::ostream& operator<<(std::ostream& out, const policy& p) {
        return out << p.name << " with " << p.replicas << " replicas";
    }
};

class reader {
  public:
    // Only the first replica is in the client's zone.
    reader(deployment& servers, client_kind kind, const policy& how)
        : c{kind, servers.settings("availability_zone=zone-b&read_from=" + how.name)}, servers_{servers} {
        read_for(2s);
        EXPECT_EQ(servers.replica().count_of("GET"), how.usual_reads);
    }

    /// Afterwards, the servers have counted the last round.
    void read_for(virtual_time time) {
        for (const auto end = now() + time; now() < end;) {
            for (server& each : servers_.all()) each.forget_commands();
            for (int i = 0; i < reads_of_a_round; ++i, pass(5ms)) {
                call(c, get("k")).value();
                const double share = statistics_of(c, servers_.replica().address()).read_share;
                if (shares.back() != share) shares.push_back(share);
            }
        }
    }

    either_client c;
    std::vector<double> shares{1};  ///< of the first replica; each differs from the one before

  private:
    deployment& servers_;
};

struct read_share {};

SCENARIO_FOR(read_share, of_a_slow_replica_is_lost_and_comes_back_in_steps, const policy& how,
             policy{"prefer_replica", 1, 12}, policy{"prefer_replica", 2, 6}, policy{"round_robin", 1, 6},
             policy{"round_robin", 2, 4}, policy{"same_zone", 1, 12}, policy{"same_zone", 2, 12}) {
    deployment servers{{.shards = 1, .replicas = how.replicas}};
    for (const client_kind kind : {synchronous, asynchronous}) {
        SCOPED_TRACE(kind);
        reader r{servers, kind, how};
        servers.replica().set_round_trip(200ms);
        r.read_for(5s);
        EXPECT_EQ(r.shares.back(), 0);
        EXPECT_EQ(servers.replica().count_of("GET"), 0);
        if (how.name == "prefer_replica" && how.replicas == 1) {
            EXPECT_GT(statistics_of(r.c).reads.no_replica, 0U);
        } else if (how.name == "prefer_replica") {
            EXPECT_EQ(servers.primary().count_of("GET"), 0);
        }
        servers.replica().set_round_trip(round_trip);
        r.read_for(10s);
        EXPECT_EQ(r.shares, (std::vector<double>{1, 0, 0.125, 0.25, 0.5, 1}));
        EXPECT_EQ(servers.replica().count_of("GET"), how.usual_reads);
    }
}

struct cached_read {};

// The first read from the replicas of a shard waits until they are checked.
SCENARIO(cached_read, does_not_wait_for_an_identical_one_that_prefers_a_replica) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("cache=yes")};
    call(c, set("b", "1")).value();
    servers.replica().stop();
    const auto first = start(c, get("b").cached(30s), on_replica());
    EXPECT_EQ(ending_of(call(c, get("b").cached(30s).within(50ms))), "ok");
    servers.replica().resume();
    EXPECT_EQ(ending_of(first.get()), "ok");
}

struct a_first_read {};

// It has waited for the check of the replica for a quarter of its time.
SCENARIO(a_first_read, does_not_blame_the_topology_for_its_timeout) {
    deployment servers{three_shards};
    client c{servers.settings()};
    c.execute(get("a"));
    for (server& each : servers.all()) each.stop();
    const auto read = c.try_execute(get("b").read(read_from::prefer_replica).within(80ms));
    ASSERT_EQ(ending_of(read), "timed_out, not run");
    EXPECT_NE(read.error().text().find("for a connection"), std::string::npos) << read.error().text();
}

}  // namespace
}  // namespace valkeyxx::scenarios::read_share_test
