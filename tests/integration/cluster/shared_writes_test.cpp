// Commands that the callbacks of several connections start leave in one write to each node.
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::shared_writes_test {
namespace {

using namespace commands;

using number = result<std::int64_t>;

constexpr std::array tags{"{a}", "{b}", "{c}"};  // one for each node

class shared_writes : public ::testing::Test {
  protected:
    explicit shared_writes(const config& settings = config_for(nodes())) : client_{loop_, settings} {
        nodes().flush_all();
        for (const std::string tag : tags) count(tag + "connected");
        run_until_all_have_ended();
    }

    void count(
        const std::string& key, const std::function<void()>& then = [] {}) {
        ++open_;
        client_.execute(incr(key), [this, then](const number& n) {
            EXPECT_TRUE(n) << n.error().message();
            --open_;
            then();
        });
    }
    void run_until_all_have_ended() {
        while (open_ != 0) loop_.run_one();
    }
    /// What the server has, whatever the client is doing.
    std::int64_t counted(const std::string& key) {
        return other_.execute(raw<std::optional<std::int64_t>>("GET", key)).value_or(0);
    }
    /// Each connection has a reply when this returns, which the client has not read.
    void let_replies_come_together(const std::function<void()>& then) {
        {
            std::deque<paused_node> paused;  // so that poll() only writes
            for (const std::string tag : tags) {
                paused.emplace_back(node_of(tag));
                count(tag + "first", then);
            }
            loop_.poll();
        }
        for (const std::string tag : tags) {
            poll_until("the first command", [&] { return counted(tag + "first") == 1; });
            EXPECT_EQ(counted(tag + "first"), 1);  // a later turn of the server: it has written its reply
        }
    }
    static valkey_server& node_of(const std::string& key) { return nodes().node_serving(key_slot(key)); }

    int open_ = 0;
    boost::asio::io_context loop_{1};
    async_cluster client_;
    cluster other_{config_for(nodes())};
};

TEST_F(shared_writes, begin_when_all_replies_that_came_together_were_handled) {
    std::vector<std::int64_t> seen;  // by each callback: how many commands of the earlier ones have run
    const auto start_three = [&] {
        seen.push_back(0);
        for (const std::string tag : tags) {
            seen.back() += counted(tag + "second");
            count(tag + "second");
        }
    };
    let_replies_come_together(start_three);
    run_until_all_have_ended();
    EXPECT_EQ(seen, (std::vector<std::int64_t>{0, 0, 0}));
    for (const std::string tag : tags) EXPECT_EQ(counted(tag + "second"), 3);
}

class shared_writes_with_a_fault : public shared_writes {
  protected:
    shared_writes_with_a_fault() : shared_writes{with_usual_timers(config_for(nodes()))} {}
};

TEST_F(shared_writes_with_a_fault, do_not_wait_for_a_node_that_hangs) {
    constexpr int length = 50;
    int done = 0;
    std::function<void()> next = [&] {
        if (++done == length) return;
        count("{b}n");
        count("{a}n", next);
    };
    {
        const paused_node hanging{node_of("{b}")};
        count("{b}n");
        count("{a}n", next);
        while (done != length) loop_.run_one();
        EXPECT_EQ(open_, length);
    }
    run_until_all_have_ended();
    EXPECT_EQ(counted("{a}n"), length);
    EXPECT_EQ(counted("{b}n"), length);
}

TEST_F(shared_writes, are_made_although_the_callback_stops_the_loop) {
    {
        const paused_node hanging{node_of("{b}")};
        count("{b}n");
        count("{a}n", [&] {
            count("{a}n");
            count("{b}n");
            loop_.stop();
        });
        loop_.run();
    }
    poll_until("both commands of the callback", [&] { return counted("{a}n") == 2 && counted("{b}n") == 2; });
    loop_.restart();
    run_until_all_have_ended();
}

class shared_writes_at_the_limit : public shared_writes {
  protected:
    shared_writes_at_the_limit() : shared_writes{with_room_for_five()} {}

    static config with_room_for_five() {
        config settings = config_for(nodes());
        settings.max_in_flight = settings.max_in_flight_per_shard = 5;
        return settings;
    }
};

// While a command waits for room, the client refuses new ones. So it must not wait longer than there is no room.
TEST_F(shared_writes_at_the_limit, do_not_keep_a_command_waiting_for_which_there_is_room) {
    int replies = 0;
    let_replies_come_together([&] {
        if (++replies == 1) {
            pipeline four;  // there is room for three
            for (const std::string tag : tags) four.add(incr(tag + "n"));
            four.add(incr("{a}n"));
            ++open_;
            client_.execute(std::move(four), [this](const pipeline_result& /*results*/) { --open_; });
        } else if (replies == 3) {
            count("{a}n");
        }
    });
    run_until_all_have_ended();
    EXPECT_EQ(counted("{a}n"), 3);
}

}  // namespace
}  // namespace valkeyxx::testing::shared_writes_test
