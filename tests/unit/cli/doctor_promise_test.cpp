// What valkeyxx doctor says about the promise of a URL, for more states than tests with real servers have time for.
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <random>
#include <string>
#include <vector>

#include "cli/doctor/report.hpp"
#include "cli/doctor/rules/promise_rules.hpp"
#include "cli/doctor/rules/writer_rights.hpp"

namespace valkeyxx::cli::doctor::doctor_promise_test {

namespace {

constexpr const char* sound = "aof_enabled:1\nmaxmemory:0\nmaxmemory_policy:noeviction\nmaster_replid:a\n";
constexpr const char* linked = "role:slave\nmaster_link_status:up\nslave_repl_offset:7\n";

// Of two lines with one name, the first counts.
examined_node server(const std::string& host, const std::string& info) {
    return {.address = {.host = host},
            .rights = {},
            .info = fields::of_info(info + "\n" + sound),
            .settings = fields::of_list("appendfsync=always"),
            .users = {{"default", {"on", "nopass", "~*", "+@all"}}}};
}

std::string line_for(std::size_t number, const std::string& host) {
    return "slave" + std::to_string(number) + ":ip=" + host + ",port=6379,state=online,offset=7,lag=0\n";
}

// The primary "p", replicas "r0", "r1" ... with these priorities, and three sentinels.
examination service_of(const std::vector<int>& priorities, const std::string& more_of_primary = "") {
    examination exam{.kind = deployment_kind::service, .nodes = {{}}};
    std::vector<listed_node> view{{.address = {.host = "p"}}};
    std::string lines = more_of_primary;
    for (std::size_t i = 0; i < priorities.size(); ++i) {
        const auto host = "r" + std::to_string(i);
        exam.nodes.push_back(server(host, linked + ("slave_priority:" + std::to_string(priorities[i]))));
        view.push_back({.address = {.host = host}, .role = node_role::replica});
        lines += line_for(i, host);
    }
    exam.nodes.front() = server("p", "role:master\n" + lines);
    for (const char* host : {"s0", "s1", "s2"})
        exam.nodes.push_back({.address = {.host = host}, .is_sentinel = true, .view = view});
    return exam;
}

promise_verdict judged(const examination& exam, std::size_t confirmed_by = 1) {
    return judge_promise({.confirmed_by = confirmed_by}, layout_of(exam));
}

// Tries each set of replicas that could be the only ones with a write.
bool can_promote_one_without_the_write(const std::vector<int>& priorities, int confirmations) {
    int best = 0;
    for (const int one : priorities) best = one > 0 && (best == 0 || one < best) ? one : best;
    for (unsigned holders = 0; best > 0 && holders < 1U << priorities.size(); ++holders) {
        bool successor_has_it = false;
        for (std::size_t i = 0; i < priorities.size(); ++i)
            successor_has_it = successor_has_it || (priorities[i] == best && ((holders >> i) & 1U) != 0);
        if (std::popcount(holders) == confirmations && !successor_has_it) return true;
    }
    return false;
}

TEST(doctor_promise, agrees_with_a_trial_of_all_priorities_and_confirmations) {
    for (int choice = 0; choice < 81; ++choice) {
        const std::vector priorities{choice % 3, choice / 3 % 3, choice / 9 % 3, choice / 27};
        for (int confirmations = 1; confirmations <= 4; ++confirmations) {
            SCOPED_TRACE(::testing::PrintToString(priorities) + " confirmed by " + std::to_string(confirmations));
            const auto verdict = judged(service_of(priorities), static_cast<std::size_t>(confirmations));
            const shard_outlook& only = verdict.shards.at(0);
            const bool loses = can_promote_one_without_the_write(priorities, confirmations);
            EXPECT_EQ(only.loss.answer, loses ? possible::yes : possible::no);
            EXPECT_EQ(verdict.meets(requirement::no_stop), !loses && confirmations < 4 && choice > 0);
            EXPECT_EQ(verdict.meets(requirement::no_loss), confirmations == 4 && choice > 0);
        }
    }
}

TEST(doctor_promise, the_lower_number_decides_on_losses_and_the_higher_one_on_stops) {
    const auto exam = service_of({0, 100});
    const auto verdict = judge_promise({.confirmed_by = 1, .min_replicas_acknowledging = 2}, layout_of(exam));
    EXPECT_EQ(verdict.shards.at(0).loss.answer, possible::yes);
    EXPECT_EQ(verdict.shards.at(0).stop.answer, possible::yes);
    EXPECT_EQ(verdict.of.options_for(2), "confirmed_by=2&min_replicas_acknowledging=2");
}

TEST(doctor_promise, loses_nothing_only_if_every_write_waits) {
    const auto exam = service_of({100, 100});
    const auto plan = layout_of(exam);
    const auto of_some_calls = judge_promise({.min_replicas_acknowledging = 2}, plan);
    EXPECT_EQ(of_some_calls.shards.at(0).loss.answer, possible::yes);
    EXPECT_TRUE(of_some_calls.problems.contains(promise_problem::not_confirmed));
    promise of_queue{.min_replicas_acknowledging = 1, .is_exactly_once = true};
    EXPECT_TRUE(judge_promise(of_queue, plan).meets(requirement::no_stop));
    of_queue.min_replicas_acknowledging = 2;
    EXPECT_FALSE(judge_promise(of_queue, plan).meets(requirement::no_loss));
    of_queue.confirmed_by = 2;
    EXPECT_TRUE(judge_promise(of_queue, plan).meets(requirement::no_loss));
}

TEST(doctor_promise, what_is_not_known_is_not_safe) {
    const auto is_unknown = [](const examination& exam) {
        const auto verdict = judged(exam);
        return verdict.shards.at(0).loss.answer == possible::unknown && verdict.problems.empty() &&
               !verdict.meets(requirement::no_stop);
    };
    for (const std::size_t at : {0U, 1U}) {
        auto exam = service_of({100, 100});
        EXPECT_FALSE(is_unknown(exam));
        exam.nodes[at].settings = {};
        EXPECT_TRUE(is_unknown(exam));
        exam = service_of({100, 100});
        exam.nodes[at].rights.why_unknown = "NOPERM";
        EXPECT_TRUE(is_unknown(exam));
        exam.nodes[at] = {.address = exam.nodes[at].address, .state = contact::login_refused};
        EXPECT_TRUE(is_unknown(exam));
    }
    EXPECT_TRUE(is_unknown(service_of({100, 100}, line_for(2, "not-announced"))));
    EXPECT_FALSE(judged({}).meets(requirement::no_loss));
}

TEST(doctor_promise, counts_a_replica_once_that_its_primary_knows_by_another_address) {
    const auto verdict = judged(service_of({100}, line_for(0, "behind-nat")));
    EXPECT_EQ(verdict.shards.at(0).replicas, 1U);
    EXPECT_TRUE(verdict.meets(requirement::no_loss));
}

TEST(doctor_promise, does_not_count_who_never_confirms) {
    EXPECT_TRUE(
        judged(service_of({100}, "slave1:ip=tap,port=0,state=online,offset=0,lag=9\n")).meets(requirement::no_loss));
    const examination chain{.nodes = {server("p", "role:master\n" + line_for(0, "r")),
                                      server("r", linked + line_for(0, "rr")), server("rr", linked)}};
    EXPECT_TRUE(judged(chain).meets(requirement::no_loss));
    EXPECT_TRUE(judged(chain, 2).problems.contains(promise_problem::cannot_confirm));
}

TEST(doctor_promise, a_follower_that_the_sentinels_cannot_reach_is_never_promoted) {
    auto exam = service_of({100, 100});
    exam.nodes[2] = {.address = exam.nodes[2].address, .state = contact::unreachable};
    for (examined_node& node : exam.nodes) {
        if (!node.is_sentinel) continue;
        auto view = node.view.copy();
        view.back().flags = {"s_down"};
        node.view = view;
    }
    EXPECT_TRUE(judged(exam).problems.contains(promise_problem::follower_barred));
    EXPECT_TRUE(judged(exam, 2).meets(requirement::no_loss));
}

TEST(doctor_promise, an_unsynced_replica_matters_only_if_it_comes_first) {
    const auto with_priority = [](const std::string& priority) {
        auto exam = service_of({100, 100, 100}, "slave0:state=wait_bgsave\n");
        exam.nodes[1] = server("r0", "role:slave\nmaster_link_down_since_seconds:-1\nslave_priority:" + priority);
        return judged(exam);
    };
    EXPECT_TRUE(with_priority("100").meets(requirement::no_stop));
    EXPECT_TRUE(with_priority("1").problems.contains(promise_problem::replica_unsynced));
}

TEST(doctor_promise, a_replica_with_other_data_matters_if_its_offset_can_win) {
    const auto is_found = [](const std::string& id, int offset) {
        auto exam = service_of({100, 100, 100}, "slave0:state=wait_bgsave\nmaster_replid2:old\nsecond_repl_offset:6\n");
        const auto at = std::to_string(offset);
        exam.nodes[1] =
            server("r0", "role:slave\nmaster_link_down_since_seconds:3\nslave_priority:100\nmaster_replid:" + id +
                             "\nslave_repl_offset:" + at + "\nmaster_repl_offset:" + at);
        const auto verdict = judged(exam);
        EXPECT_NE(verdict.meets(requirement::no_stop), verdict.problems.contains(promise_problem::replica_unsynced));
        return verdict.shards.at(0).loss.answer == possible::yes;
    };
    EXPECT_TRUE(is_found("other", 900));
    EXPECT_TRUE(is_found("other", 7));
    EXPECT_FALSE(is_found("other", 6));
    EXPECT_FALSE(is_found("a", 900));
    EXPECT_FALSE(is_found("old", 5));
    EXPECT_TRUE(is_found("old", 900));
}

TEST(doctor_promise, a_replica_without_a_link_is_not_safe_unless_the_ids_are_known) {
    const auto loss = [](const std::string& of_primary, const std::string& of_replica) {
        auto exam = service_of({100}, of_primary);
        exam.nodes[1] = server("r0", of_replica + "role:slave\nmaster_link_down_since_seconds:3\nslave_priority:100");
        return judged(exam).shards.at(0).loss.answer;
    };
    EXPECT_EQ(loss("", ""), possible::no);
    EXPECT_EQ(loss("master_replid:\n", ""), possible::unknown);
    EXPECT_EQ(loss("", "master_replid:\n"), possible::unknown);
    EXPECT_EQ(loss("master_replid:\n", "master_replid:\nmaster_link_status:up\n"), possible::no);
}

TEST(doctor_promise, takes_no_rewrite_for_safe_since_it_may_write_the_first_append_only_file) {
    const auto loss = [](const std::string& info, const std::string& settings = "") {
        auto exam = service_of({100, 100}, info + "\n");
        exam.nodes[0].settings = fields::of_list(
            settings + ",appendfsync=always,auto-aof-rewrite-percentage=100,auto-aof-rewrite-min-size=1000");
        return judged(exam).shards.at(0).loss.answer;
    };
    EXPECT_EQ(loss("aof_base_size:0"), possible::no);
    for (const std::string busy : {"aof_rewrite_in_progress:1\n", "aof_rewrite_scheduled:1\n"}) {
        const std::string asked = busy + "cmdstat_bgrewriteaof:calls=1\n";
        const std::string doubled = busy + "aof_base_size:900\naof_current_size:1800";
        EXPECT_EQ(loss(busy + "aof_base_size:0\naof_current_size:50"), possible::yes);
        EXPECT_EQ(loss(busy + "aof_base_size:900\naof_current_size:1799"), possible::yes);
        EXPECT_EQ(loss(doubled), possible::unknown);
        EXPECT_EQ(loss(doubled, "auto-aof-rewrite-percentage=0"), possible::yes);
        EXPECT_EQ(loss(asked + "aof_base_size:900"), possible::unknown);
        EXPECT_EQ(loss(asked + "aof_base_size:0"), possible::unknown);
        EXPECT_EQ(loss(busy + "aof_base_size:0\naof_current_size:1001"), possible::unknown);
    }
    EXPECT_EQ(loss("", "no-appendfsync-on-rewrite=yes"), possible::yes);
    EXPECT_EQ(loss("", "no-appendfsync-on-rewrite=no"), possible::no);
}

TEST(doctor_promise, older_servers_need_all_rights_for_the_default_user_to_load_their_file) {
    const auto loss = [](const std::string& version, const std::set<std::string>& rules) {
        auto exam = service_of({100, 100}, version + "\n");
        exam.nodes[0].users["default"] = rules;
        if (rules.empty()) exam.nodes[0].users.clear();
        return judged(exam).shards.at(0).loss.answer;
    };
    for (const char* old :
         {"valkey_version:8.0.1", "valkey_version:8.0.10", "valkey_version:8.1.9", "valkey_version:9.1.1",
          "valkey_version:9.0.5", "redis_version:7.2.15", "redis_version:8.1.10", "valkey_version:x.."}) {
        EXPECT_EQ(loss(old, {"off", "-@all"}), possible::yes) << old;
        EXPECT_EQ(loss(old, {"on", "~app:*", "+@all"}), possible::yes) << old;
        EXPECT_EQ(loss(old, {"off", "~*", "resetdbs", "+@all"}), possible::yes) << old;
        EXPECT_EQ(loss(old, {"off", "~*", "db=1", "+@all"}), possible::yes) << old;
        EXPECT_EQ(loss(old, {}), possible::unknown) << old;
        EXPECT_EQ(loss(old, {"on", "~*", "+@all", "-@dangerous"}), possible::yes) << old;  // such as RESTORE
        EXPECT_EQ(loss(old, {"off", "~*", "+@all"}), possible::no) << old;
        EXPECT_EQ(loss(old, {"on", "~*", "+@all", "-debug", "-config|set"}), possible::no) << old;
    }
    for (const char* mended : {"valkey_version:8.0.11", "valkey_version:8.1.10", "valkey_version:9.0.6",
                               "valkey_version:9.1.2", "valkey_version:10.0.0", "redis_version:8.8.0"}) {
        EXPECT_EQ(loss(mended, {"off", "-@all"}), possible::no) << mended;
        EXPECT_EQ(loss(mended, {}), possible::no) << mended;
    }
}

TEST(doctor_promise, sentinels_without_rights_replace_no_primary) {
    auto exam = service_of({100, 100});
    exam.nodes[1].refused_to_sentinels = {{.name = "slaveof", .user = "sentinel"}};
    EXPECT_TRUE(judged(exam).problems.contains(promise_problem::no_failover));
    exam.nodes[1].refused_to_sentinels = {{.name = "config"}};  // renamed, which they may know
    EXPECT_EQ(judged(exam).shards.at(0).stop.answer, possible::unknown);
}

TEST(doctor_promise, without_dryrun_only_a_user_with_all_rights_is_known) {
    const promise made{.confirmed_by = 1, .user = "app"};
    const std::vector<result<value>> refusals(rights_questions(made).size(), error{errc::server_error, "ERR unknown"});
    const auto with_rules = [&](std::set<std::string> rules) {
        return read_rights(made, refusals, {.users = {{"app", std::move(rules)}}});
    };
    EXPECT_EQ(with_rules({"on", "~*", "+@all"}).why_unknown, "");
    EXPECT_EQ(with_rules({"on", "~*", "+@all", "-wait"}).why_unknown, "ERR unknown");
    EXPECT_TRUE(with_rules({"off", "~*", "+@all"}).lacks_user);
}

TEST(doctor_promise, odd_replies_reach_the_terminal_only_as_text) {
    const std::vector<std::string> infos{"", "role:master\nslave0:ip=\x1b,port=1e9,state=online", linked,
                                         "role:slave\nmaxmemory:1\nmaxmemory_policy:\x1b\nmin_slaves_good_slaves:0"};
    for (unsigned seed = 0; seed < 300; ++seed) {
        std::mt19937 random{seed};
        auto exam = service_of({0, 1, 2});
        exam.kind = static_cast<deployment_kind>(seed % 3);
        for (examined_node& node : exam.nodes) {
            if (random() % 2 == 0) node.info = fields::of_info(infos[random() % infos.size()]);
            if (random() % 4 == 0) node.state = contact::unreachable;
            node.problem = node.rights.why_unknown = "\x1b";
            node.rights.missing = {"\x1b"};
            node.settings = fields::of_list("appendfsync=\x1b,min-replicas-to-write=nan");
        }
        const auto verdict = judge_promise({.confirmed_by = seed % 4, .user = "\x1b"}, layout_of(exam));
        EXPECT_EQ(promise_text(verdict).find('\x1b'), std::string::npos) << "seed " << seed;
    }
}

}  // namespace

}  // namespace valkeyxx::cli::doctor::doctor_promise_test
