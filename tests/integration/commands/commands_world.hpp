// What the tests of typed commands share: each of them runs on a cluster and on a single server, in both protocols, and
// must not tell them apart.
//
//     TEST_P(commands, lpush_returns_the_new_length) { EXPECT_EQ(run(lpush("k", {"a", "b"})), 2); }
#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing {

struct command_servers {
    valkey_cluster nodes{{.shards = 3, .replicas = 0, .node_timeout = stretched(std::chrono::seconds{5})}};
    valkey_server one;
    void wait() {
        one.wait();
        nodes.wait();
    }
};

inline const auto command_servers_registered = use_world<command_servers>();

inline valkey_cluster& nodes() {
    return world<command_servers>().nodes;
}

enum class place { on_a_cluster, on_one_server };

class commands : public ::testing::TestWithParam<std::tuple<place, int>> {
  protected:
    void SetUp() override { run(command<void>{raw("FLUSHALL").encoded()}); }

    /// The reply; the test fails, with the reason, if there is none.
    template <class R>
    R run(const command<R>& c) {
        return client().execute(c);
    }
    template <class R>
    result<R> attempt(const command<R>& c) {
        return client().try_execute(c);
    }
    /// The code of the server's error, "" if there is none.
    template <class R, class... Target>
    std::string refusal(const command<R>& c, const Target&... to) {
        const auto r = client().try_execute(c, to...);
        return r ? std::string{} : std::string{r.error().server_code()};
    }
    /// Whether the servers know a command ("client|list" for a subcommand).
    bool has_command(const std::string& name) { return !run(raw<value>("COMMAND", "INFO", name))[0].is_null(); }
    [[nodiscard]] class client& client() noexcept { return clustered() ? static_cast<class client&>(cluster_) : one_; }
    [[nodiscard]] static bool clustered() { return std::get<place>(GetParam()) == place::on_a_cluster; }
    [[nodiscard]] static int protocol() { return std::get<int>(GetParam()); }
    /// Where a key is, and where commands without keys go.
    [[nodiscard]] std::optional<endpoint> node_for(const std::string& key) {
        if (!clustered()) return endpoint{"127.0.0.1", world<command_servers>().one.port()};
        if (!cluster_.node_for(key)) cluster_.connect();
        return cluster_.node_for(key);
    }
    [[nodiscard]] std::optional<endpoint> default_node() {
        if (!clustered()) return node_for({});
        if (!cluster_.default_node()) cluster_.connect();
        return cluster_.default_node();
    }
    /// The server that holds a key.
    [[nodiscard]] valkey_server& server_of(const std::string& key) {
        if (!clustered()) return world<command_servers>().one;
        const auto at = node_for(key);
        for (int i = 0; i < nodes().size(); ++i) {
            if (nodes().node(i).port() == at->port) return nodes().node(i);
        }
        throw std::logic_error("no server for " + key);
    }

  private:
    static config settings(config c) {
        c.protocol = protocol();
        return c;
    }

    cluster cluster_{settings(config_for(nodes()))};
    class client one_ {
        settings(config_to(world<command_servers>().one.port()))
    };
};

}  // namespace valkeyxx::testing
