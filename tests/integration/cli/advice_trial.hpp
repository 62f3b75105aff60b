// Deployments with data, and a trial that breaks one and follows doctor's advice until it is healthy.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::doctoring {

/// Runs a line in a shell, and answers its questions with yes.
inline program_result paste(const std::string& line, const arguments& environment = {"VALKEY_URL="}) {
    const std::string folder = std::filesystem::path{VALKEYXX_CLI}.parent_path();
    return run_program({"sh", "-c", R"(PATH=$0:$PATH; yes yes | sh -c "$1")", folder, line}, stdout_is::pipe,
                       environment, std::chrono::minutes{10});
}

/// Sends a command in the way that the report describes. Throws if it fails.
inline std::string tell(const valkey_server& node, const std::string& command) {
    const auto done = paste("valkeyxx exec --deadline 60s --node " + node.address() + " " + command);
    if (done.exit_code != 0) throw std::runtime_error{done.err};
    return done.out;
}

struct trial_state {
    std::string seeds;  ///< the URL for doctor
    arguments options{"--deadline", "5s"};
    std::map<std::string, std::string> data{{"{b}1", "1"}, {"{b}2", "2"}};  ///< what must be there in the end
    std::string evidence;                                                   ///< of the finding
    std::list<admin> clients;
    std::optional<steady_load> load;

    admin& connect_to(const valkey_server& node) { return clients.emplace_back(node.admin()); }
    void write(const valkey_server& node, const std::string& key) {
        node.admin()({"SET", key, data[key] = "of " + key});
    }
    void fill(const valkey_server& node) const {
        for (const auto& [key, text] : data) node.admin()({"SET", key, text});
    }
};

inline void await_copy(const valkey_server& primary, const valkey_server& replica) {
    poll_until("the copy", [&] {
        return replica.replication().is_linked && replica.admin()({"DBSIZE"}) == primary.admin()({"DBSIZE"});
    });
}

/// Slot 3300, of {b}, is at node 0, whose replicas are 3 and 6. The URL has no node that a fault ends.
struct ill_cluster : valkey_cluster, trial_state {
    static constexpr const char* kind = "cluster";
    reserved_port unused;

    ill_cluster()
        : valkey_cluster{{.replicas = 2, .node_timeout = stretched(std::chrono::seconds{3}), .extra = calm()}} {
        wait();
        seeds = url_at(node(2)) + "," + node(5).address();
        fill(node(0));
        write(node(1), "c");
        write(node(2), "a");
        wait_replicated();
    }
    void tell_all(const std::string& command) {
        for (int i = 0; i < size(); ++i) tell(node(i), command);
    }
    void bar_failover() {
        for (const int i : {3, 6}) configure(node(i), "cluster-replica-no-failover", "yes");
    }
    void kill_primary() {
        bar_failover();
        node(0).kill9();
    }
};

struct ill_service : sentinel_set, trial_state {
    static constexpr const char* kind = "service";

    explicit ill_service(const arguments& extra = {})
        : sentinel_set{
              {.sentinels = 4, .replicas = 3, .down_after = stretched(std::chrono::seconds{3}), .extra = calm(extra)}} {
        wait();
        seeds = url();
        fill(server(0));
        for (const int i : {1, 2, 3}) await_copy(server(0), server(i));
    }
    void tell_sentinels(const std::string& command) {
        for (int i = 0; i < sentinels(); ++i) tell(sentinel(i), command);
    }
    void tell_replicas(const std::string& command) {
        for (const int i : {1, 2, 3}) tell(server(i), command);
    }
    void kill_primary() { server(0).kill9(); }
};

/// A single server and its replica.
struct ill_pair : trial_state {
    static constexpr const char* kind = "server";
    valkey_server primary{{.extra = calm({"--lua-time-limit", "10"})}};
    valkey_server replica{
        {.extra = calm({"--lua-time-limit", "10", "--replicaof", "127.0.0.1", std::to_string(primary.port())})}};

    ill_pair() {
        primary.wait();
        replica.wait();
        seeds = url_at(primary) + "?replicas=" + replica.address();
        fill(primary);
        await_copy(primary, replica);
    }
    void tell_all(const std::string& command) const {
        tell(replica, command);
        tell(primary, command);
    }
    void kill_primary() {
        primary.kill9();
        seeds = url_at(replica);
    }
};

template <class Servers>
struct fault {
    std::string finding;
    std::string variant{};
    std::function<void(Servers&)> cause;
    std::string advice{};                        ///< words of the advice that need a value or a restart
    std::function<void(Servers&)> by_hand{};     ///< does what these words say, once
    std::function<void(Servers&)> afterwards{};  ///< removes what has kept the servers from mending it themselves
    bool changes_roles = false;                  ///< or members or slots: it is repeated with a dead primary
};

template <class Servers>
class advice_trial {
  public:
    advice_trial(const fault<Servers>& what, bool primary_dies) : what_{what}, primary_dies_{primary_dies} {}

    void run() {
        what_.cause(servers_);
        poll_until(
            "the finding", [&] { return look().facts.contains(what_.finding); }, std::chrono::minutes{2});
        if (primary_dies_) servers_.kill_primary();
        poll_until(
            "the advice to work", [&] { return follow(look()); }, std::chrono::minutes{6});
        // A failover can end the first fault too.
        EXPECT_TRUE(was_followed_ || primary_dies_) << "the finding has ended without its advice";
        for (const auto& [key, text] : servers_.data)
            EXPECT_EQ(cli({"--url", servers_.seeds, "--deadline", "60s", "GET", key}).out, text + "\n") << journal_;
    }

  private:
    verdict look() { return consult(servers_.seeds, servers_.options); }

    bool follow(verdict got) {
        const auto findings = parsed(got.run.out).at("findings");
        if (what_.afterwards && !got.facts.contains(what_.finding)) what_.afterwards(servers_);
        for (const auto& finding : findings) {
            const bool is_tested = finding.at("name") == what_.finding;
            if (is_tested && what_.by_hand && !was_followed_ && mentions(finding.at("advice"), what_.advice)) {
                servers_.evidence = got.facts[what_.finding];
                what_.by_hand(servers_);
                was_followed_ = true;
                if (finding.at("steps").empty()) return false;  // the rest of the report is outdated
            }
            // A step may fail, since the servers have moved on: the next run of doctor says what is left.
            for (const std::string step : finding.at("steps")) {
                const auto done = paste(step);
                if (journal_.size() < 4000) journal_ += step + "\n" + done.err;
                if (is_tested && !what_.by_hand && done.exit_code == 0) was_followed_ = true;
            }
        }
        // No command replaces a server that has died.
        const bool lacks_a_server =
            got.names == "replica_missing" && !mentions(got.run.out, "has no ") && findings.at(0).at("steps").empty();
        if (!got.names.empty() && !lacks_a_server) throw std::runtime_error{got.run.out + journal_};
        return true;
    }

    fault<Servers> what_;
    bool primary_dies_;
    Servers servers_;
    bool was_followed_ = false;
    std::string journal_;
};

}  // namespace valkeyxx::testing::doctoring
