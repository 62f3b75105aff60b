// The rules of valkeyxx doctor, for what real servers cannot show in a test: many nodes, old events, odd replies.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "cli/doctor/report.hpp"
#include "cli/doctor/rules/rules.hpp"
#include "cli/doctor/step_login.hpp"

namespace valkeyxx::cli::doctor::doctor_rules_test {

namespace {

// Each primary is followed by its replica.
examination cluster_of(int shards) {
    std::vector<listed_node> view;
    const auto start = [shards](int shard) { return static_cast<std::uint16_t>(slot_count * shard / shards); };
    for (int i = 0; i < shards; ++i) {
        const auto id = std::to_string(i);
        view.push_back({.id = id,
                        .address = {.host = "p" + id},
                        .slots = {{.first = start(i), .last = static_cast<std::uint16_t>(start(i + 1) - 1)}}});
        view.push_back({.id = "r" + id, .address = {.host = "r" + id}, .role = node_role::replica, .primary_id = id});
    }
    examination exam{.kind = deployment_kind::cluster};
    for (const listed_node& line : view) exam.nodes.push_back({.address = line.address, .id = line.id, .view = view});
    return exam;
}

template <class Change>
void change_view(examined_node& node, Change change) {
    auto view = node.view.copy();
    change(view);
    node.view = std::move(view);
}

std::string report_of(const examination& exam) {
    const layout plan = layout_of(exam);
    return report_text(plan, diagnose(exam, plan));
}

bool finds(finding_kind what, const examination& exam) {
    return diagnose(exam, layout_of(exam)).findings().contains(what);
}

TEST(doctor_rules, a_hundred_ill_nodes_fit_on_a_screen_with_the_critical_one_first) {
    auto exam = cluster_of(50);
    EXPECT_EQ(report_of(exam), "100 of 100 nodes answered. No findings.\n");
    int used = 900;
    for (examined_node& node : exam.nodes) {
        node.info =
            fields::of_info("maxmemory:1000\nmaxmemory_policy:noeviction\nused_memory:" + std::to_string(++used));
        node.cluster = fields::of_info("cluster_state:fail");
    }
    const auto text = report_of(exam);
    EXPECT_LE(std::ranges::count(text, '\n'), 24) << text;
    EXPECT_NE(text.find("[memory_full]\n  r49:6379"), std::string::npos) << text;
    EXPECT_NE(text.find("and 97 more: cluster_state is fail"), std::string::npos) << text;
}

TEST(doctor_rules, old_events_and_distant_expiries_are_no_findings) {
    auto exam = cluster_of(3);
    examined_node& node = exam.nodes.front();
    node.info = node.earlier = fields::of_info("rejected_connections:900\nevicted_keys:900\nerrorstat_OOM:count=900");
    node.interval = 1;
    node.slow_log = {{.name = "keys", .seconds = 9, .age = 301}};
    node.certificate_left = 15 * 86'400;
    EXPECT_EQ(report_of(exam), "6 of 6 nodes answered. No findings.\n");
    node.earlier = {};
    EXPECT_TRUE(finds(finding_kind::clients_full, exam));
    EXPECT_TRUE(finds(finding_kind::evicting, exam));
}

TEST(doctor_rules, the_new_name_of_a_renamed_command_and_unknown_settings_stay_secret) {
    auto exam = cluster_of(3);
    exam.nodes[0].slow_log = {{.name = "secret", .seconds = 9}};
    exam.nodes[0].settings = fields::of_list("tls-key-file-pass=secret1,saver.token=secret1");
    exam.nodes[1].settings = fields::of_list("tls-key-file-pass=secret2,saver.token=secret2");
    EXPECT_TRUE(finds(finding_kind::slow_commands, exam));
    EXPECT_EQ(report_of(exam).find("secret"), std::string::npos);
}

TEST(doctor_rules, passwords_that_differ_are_described_without_their_digests) {
    const auto report_with = [](const std::string& unusual, const std::string& usual) {
        auto exam = cluster_of(3);
        for (examined_node& node : exam.nodes) {
            node.info = fields::of_info("redis_version:7.2.4");
            node.users["app"] = {"on", &node == &exam.nodes.front() ? unusual : usual};
        }
        const std::string text = report_of(exam);
        EXPECT_EQ(text.find('#'), std::string::npos) << text;
        const auto begin = text.find("the user app ");
        return text.substr(begin, text.find(" on ", begin) - begin);
    };
    EXPECT_EQ(report_with("#1", "#2"), "the user app does not have the same passwords as");
    EXPECT_EQ(report_with("nopass", "#2"), "the user app needs no password, but needs one");
    EXPECT_EQ(report_with("#1", "nopass"), "the user app needs a password, but needs none");
}

TEST(doctor_rules, users_are_unsaved_only_if_no_command_may_have_saved_or_undone_them) {
    const auto is_found = [](const std::string& settings, const std::string& counts, const std::string& user = "app") {
        auto exam = cluster_of(3);
        exam.nodes[0].settings = fields::of_list(settings);
        exam.nodes[0].info = fields::of_info(counts);
        exam.nodes[0].users[user] = {"on", "nopass"};
        return finds(finding_kind::users_unsaved, exam);
    };
    const std::string changed = "cmdstat_acl|setuser:calls=2,failed_calls=1\n";
    EXPECT_TRUE(is_found("aclfile=", changed));
    EXPECT_TRUE(is_found("aclfile=", changed + "cmdstat_config|rewrite:calls=1,failed_calls=1"));
    EXPECT_TRUE(is_found("aclfile=users", changed + "cmdstat_config|rewrite:calls=1")) << "it leaves the aclfile";
    EXPECT_FALSE(is_found("aclfile=", changed + "cmdstat_config|rewrite:calls=1"));
    for (const std::string command : {"save", "load", "deluser"}) {
        const std::string count = "cmdstat_acl|" + command + ":calls=1";
        EXPECT_FALSE(is_found("aclfile=users", changed + count)) << command;
    }
    EXPECT_FALSE(is_found("aclfile=", "cmdstat_acl|setuser:calls=1,failed_calls=1"));
    EXPECT_FALSE(is_found("aclfile=", changed, "default"));
    EXPECT_FALSE(is_found("", changed)) << "a managed service, which refuses CONFIG";
}

TEST(doctor_rules, memory_without_a_limit_is_measured_against_the_machine) {
    auto exam = cluster_of(3);
    exam.nodes[0].info = fields::of_info("maxmemory:0\nused_memory_rss:95\ntotal_system_memory:100");
    EXPECT_TRUE(finds(finding_kind::memory_full, exam));
}

TEST(doctor_rules, a_replica_with_old_data_explains_a_missing_failover) {
    auto exam = cluster_of(3);
    exam.nodes[0] = {.address = exam.nodes[0].address, .state = contact::silent};
    exam.nodes[1].settings = fields::of_list("cluster-replica-validity-factor=10,cluster-node-timeout=1000");
    exam.nodes[1].info = fields::of_info("master_link_down_since_seconds:5");
    EXPECT_FALSE(finds(finding_kind::failover_disabled, exam));
    exam.nodes[1].info = fields::of_info("master_link_down_since_seconds:50");
    EXPECT_TRUE(finds(finding_kind::failover_disabled, exam));
}

TEST(doctor_rules, all_nodes_that_suspect_another_are_counted_and_three_are_named) {
    auto exam = cluster_of(4);
    for (examined_node& node : std::span{exam.nodes}.subspan(1))
        change_view(node, [](auto& view) { view[0].flags = {"fail?"}; });
    EXPECT_NE(report_of(exam).find("r0:6379, p1:6379, r1:6379 and 4 more"), std::string::npos) << report_of(exam);
}

TEST(doctor_rules, a_replica_that_has_restarted_empty_is_not_promoted) {
    auto exam = cluster_of(3);
    exam.nodes[0] = {.address = exam.nodes[0].address, .state = contact::unreachable};
    for (examined_node& node : std::span{exam.nodes}.subspan(1))
        change_view(node, [](auto& view) { view[0].flags = {"fail"}; });
    exam.nodes[1].info = fields::of_info("role:slave\nmaster_link_down_since_seconds:-1");
    EXPECT_EQ(report_of(exam).find("CLUSTER F"), std::string::npos) << report_of(exam);
    exam.nodes[1].info = fields::of_info("role:slave\nmaster_link_down_since_seconds:-1\ndb0:keys=3");
    EXPECT_NE(report_of(exam).find("--node r0:6379 CLUSTER FAILOVER FORCE"), std::string::npos) << report_of(exam);
    change_view(exam.nodes[2], [](std::vector<listed_node>& view) {  // so that this primary gives no vote
        view[4].epoch = 9;
        view[4].slots.push_back({.first = 0, .last = 0});
    });
    EXPECT_NE(report_of(exam).find("CLUSTER FAILOVER TAKEOVER"), std::string::npos) << report_of(exam);
}

TEST(doctor_rules, sentinels_pass_over_a_replica_that_lost_its_link_long_before_the_failure) {
    const std::vector<listed_node> view{{.address = {.host = "p"}, .flags = {"s_down"}},
                                        {.address = {.host = "r"}, .role = node_role::replica}};
    examination exam{.kind = deployment_kind::service,
                     .nodes = {{.address = {.host = "s"}, .is_sentinel = true, .view = view},
                               {.address = {.host = "p"}, .state = contact::unreachable},
                               {.address = {.host = "r"}}}};
    exam.nodes[0].watched.primary = fields::of_list("name=m,down-after-milliseconds=1000,s-down-time=50000");
    for (const int down : {55, 65}) {
        exam.nodes[2].info = fields::of_info(
            "role:slave\ndb0:keys=3\nslave_priority:100\nmaster_link_down_since_seconds:" + std::to_string(down));
        EXPECT_EQ(finds(finding_kind::failover_disabled, exam), down == 65);
        EXPECT_NE(report_of(exam).find(down == 65 ? "REPLICAOF NO ONE" : "SENTINEL FAILOVER m"), std::string::npos);
        EXPECT_EQ(report_of(exam).find("SENTINEL RESET"), std::string::npos);
    }
}

TEST(doctor_rules, no_step_rebalances_slots_to_a_node_that_could_reach_its_memory_limit) {
    auto exam = cluster_of(2);
    for (examined_node& node : exam.nodes) {
        change_view(node, [](auto& view) {
            view[0].slots[0].last = 15'000;
            view[2].slots[0].first = 15'001;
        });
    }
    exam.nodes[0].info = fields::of_info("used_memory:900\nused_memory_dataset:800");
    for (const int limit : {0, 500, 2000}) {
        exam.nodes[2].info =
            fields::of_info("used_memory:100\nused_memory_dataset:1\nmaxmemory:" + std::to_string(limit));
        const auto text = report_of(exam);
        EXPECT_EQ(text.find("rebalance p0:6379") == std::string::npos, limit == 500) << text;
        EXPECT_EQ(text.find("can lose data: p1:6379") != std::string::npos, limit == 500) << text;
    }
}

TEST(doctor_rules, no_step_leads_to_two_failovers_at_a_time) {
    const std::vector<listed_node> view{{.address = {.host = "p"}, .flags = {"s_down"}},
                                        {.address = {.host = "r"}, .role = node_role::replica}};
    examination exam{.kind = deployment_kind::service,
                     .nodes = {{.address = {.host = "p"}, .state = contact::unreachable}, {.address = {.host = "r"}}}};
    exam.nodes[1].info = fields::of_info("role:slave\ndb0:keys=3\nslave_priority:100");
    for (const char* host : {"a", "b", "c"})
        exam.nodes.push_back({.address = {.host = host},
                              .is_sentinel = true,
                              .view = view,
                              .watched = {.primary = fields::of_list("name=m,quorum=9")}});
    EXPECT_NE(report_of(exam).find("SENTINEL FAILOVER m"), std::string::npos);
    EXPECT_EQ(report_of(exam).find("SENTINEL SET m"), std::string::npos);
    exam.nodes.back().watched.primary = fields::of_list("name=m,flags=failover_in_progress");
    EXPECT_EQ(report_of(exam).find("SENTINEL FAILOVER m"), std::string::npos);
}

TEST(doctor_rules, no_step_chooses_between_replicas_that_each_have_writes_of_their_own) {
    const std::vector<listed_node> view{{.address = {.host = "p"}, .flags = {"s_down"}}};
    examination exam{.kind = deployment_kind::service,
                     .nodes = {{.address = {.host = "s"}, .is_sentinel = true, .view = view},
                               {.address = {.host = "p"}, .state = contact::unreachable},
                               {.address = {.host = "a"}},
                               {.address = {.host = "b"}}}};
    exam.nodes[2].info = fields::of_info(
        "role:master\ndb0:keys=3\nmaster_replid:new\nmaster_replid2:old\nsecond_repl_offset:11\nmaster_repl_offset:50");
    for (const int offset : {10, 11}) {
        exam.nodes[3].info =
            fields::of_info("role:slave\ndb0:keys=3\nmaster_replid:old\nmaster_repl_offset:" + std::to_string(offset));
        EXPECT_EQ(report_of(exam).find("REPLICAOF") == std::string::npos, offset == 11) << report_of(exam);
    }
}

TEST(doctor_rules, a_full_copy_after_old_disconnections_is_a_loop_only_if_the_writes_fill_the_buffer) {
    auto exam = cluster_of(3);
    examined_node& primary = exam.nodes[0];
    const std::string old =
        "client_output_buffer_limit_disconnections:5\nsync_full:9\nrdb_last_bgsave_time_sec:60\nmaster_repl_offset:";
    primary.earlier = fields::of_info(old + "0");
    primary.interval = 1;
    primary.settings = fields::of_list("client-output-buffer-limit=normal 0 0 0 slave 1000000 0 0");
    exam.nodes[1].info = fields::of_info("master_link_status:down\nmaster_sync_in_progress:1");
    for (const int written : {0, 1000, 20'000}) {
        primary.info = fields::of_info(old + std::to_string(written));
        EXPECT_EQ(finds(finding_kind::sync_loop, exam), written == 20'000);
    }
}

TEST(doctor_rules, a_step_at_a_sentinel_never_uses_the_login_of_the_servers) {
    const std::string url = "valkey+sentinel://app:one@s1/m?sentinel_username=watch&sentinel_password=two";
    examined_node node{.address = {.host = "s2", .port = 26379}, .is_sentinel = true};
    set_logins(node, parse_url(url).value(), {.around = {.url = url}, .uses_url_variable = true});
    EXPECT_EQ(node.exec_login.options, " --user watch --url valkey://s2:26379 --askpass");
    set_logins(node, parse_url("valkey+sentinel://app:one@s1/m").value(), {.around = {.password = "one"}});
    EXPECT_EQ(node.exec_login.variables + node.exec_login.options, "VALKEYCLI_AUTH= REDISCLI_AUTH= ");
}

TEST(doctor_rules, a_step_at_a_unix_socket_is_not_refused_for_the_url_in_the_environment) {
    const std::string url = "unix:///run/s?db=2";
    examined_node node{.address = {.host = "/run/s", .port = 0}};
    set_logins(node, parse_url(url).value(), {.around = {.url = url}, .uses_url_variable = true});
    EXPECT_EQ(node.exec_login.variables, "VALKEY_URL= ");
}

TEST(doctor_rules, contradictory_views_give_a_report_without_control_characters) {
    for (unsigned seed = 0; seed < 60; ++seed) {
        std::mt19937 random{seed};
        auto exam = cluster_of(3);
        exam.kind = static_cast<deployment_kind>(seed % 3);
        for (examined_node& node : exam.nodes) {
            auto view = node.view.copy();
            const auto any_line = [&]() -> listed_node& { return view[random() % view.size()]; };
            any_line().address.host = random() % 2 == 0 ? "" : "\x1b[2J";
            any_line().id = "\x1b";
            any_line().role = node_role::replica;
            view.resize(random() % 7);
            node.view = view;
            node.is_sentinel = random() % 2 == 0;
            node.state = random() % 2 == 0 ? contact::answers : contact::unreachable;
            node.info =
                fields::of_info(random() % 2 == 0 ? "role:slave\nmaster_host:\x1b" : "role:master\nmaxmemory:nan");
        }
        EXPECT_EQ(report_of(exam).find('\x1b'), std::string::npos) << "seed " << seed;
    }
}

}  // namespace

}  // namespace valkeyxx::cli::doctor::doctor_rules_test
