// On which nodes commands run, and which of them need the user's choice.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>
#include <string>

#include "cli/common/split.hpp"
#include "cli/connection/command_scope.hpp"
#include "command_core/table.hpp"
#include "routing/fanout/reach_rules.hpp"

namespace valkeyxx::cli::command_scope_test {

namespace {

using ::testing::HasSubstr;
using ::testing::Not;

const endpoint here{.host = "here", .port = 7};
const situation unnamed{.is_cluster = true};
const situation at_primary{.is_cluster = true, .named = here};
const situation at_replica{.is_cluster = true, .named = here, .named_has_slots = false};
const situation at_spare{.is_cluster = true, .named = here, .named_has_slots = false, .named_is_listed = false};
const situation single{.named = here};
const situation service{.is_service = true};

constexpr auto sweeping = std::to_array<std::string_view>(
    {"FLUSHALL", "flushdb async", "SwapDb 0 1", "CONFIG SET hz 5", "config set port 1", "CONFIG REWRITE",
     "ACL SETUSER app >secret", "acl deluser app", "ACL LOAD", "ACL SAVE", "SCRIPT FLUSH", "FUNCTION DELETE lib",
     "FUNCTION FLUSH", "FUNCTION RESTORE x FLUSH", "SLOWLOG RESET"});

placement placed(std::string_view line, const situation& now, bool in_transaction = false) {
    return place_of(parts_of(line, " "), now, in_transaction);
}

situation in_file(situation now, const target& group) {
    now.group = group;
    now.is_sequence = true;
    return now;
}

TEST(command_scope, a_cluster_needs_a_choice_whatever_is_named) {
    for (const situation& now : {unnamed, at_primary, at_replica, at_spare}) {
        for (const auto line : sweeping) {
            const placement found = placed(line, now);
            EXPECT_EQ(found.where, place::refused) << line;
            EXPECT_THAT(found.refusal, HasSubstr(now.named ? "--node here:7" : "--node HOST:PORT"));
            EXPECT_THAT(found.refusal, HasSubstr("--all-primaries"));
            EXPECT_THAT(found.refusal, Not(HasSubstr("secret")));
            EXPECT_EQ(placed(line, in_file(now, on_all_primaries())).where, place::group) << line;
        }
    }
}

// Otherwise the user would get the library's advice, which is about C++.
TEST(command_scope, asks_for_a_node_where_the_library_needs_a_target) {
    for (const listed_command& command : command_table()) {
        const placement found = placed(command.name, unnamed);
        if (routing::needs_target(command, {.may_have_several_shards = true})) {
            EXPECT_THAT(found.refusal, HasSubstr("--node")) << command.name;
        } else if (found.refusal.contains("needs a node")) {  // for a reason that also holds outside a cluster
            EXPECT_EQ(placed(command.name, service).where, place::refused) << command.name;
        }
    }
}

TEST(command_scope, other_deployments_need_no_choice) {
    for (const situation& now : {single, service}) {
        for (const auto line : sweeping) {
            EXPECT_EQ(placed(line, now).where, place::usual) << line;
            EXPECT_EQ(placed(line, now, true).where, place::usual) << line;
            EXPECT_EQ(placed(line, in_file(now, on_all_primaries()), true).where, place::usual) << line;
            EXPECT_EQ(placed(line, in_file(now, on_all_nodes()), true).where, place::refused) << line;
        }
    }
}

TEST(command_scope, no_option_lets_a_transaction_reach_several_nodes) {
    for (const situation& now : {unnamed, at_primary, in_file(at_primary, on_all_primaries())}) {
        for (const auto line : sweeping) EXPECT_EQ(placed(line, now, true).where, place::refused) << line;
        for (const char* line : {"DBSIZE", "FUNCTION LOAD x"})
            EXPECT_EQ(placed(line, now, true).where, place::refused) << line;
        for (const char* line : {"PING", "SET a 1"}) EXPECT_EQ(placed(line, now, true).where, place::usual) << line;
    }
}

TEST(command_scope, pipe_is_told_only_of_options_that_exist) {
    situation now = at_primary;
    now.is_pipe = true;
    EXPECT_EQ(placed("acl deluser app", now).refusal,
              "ACL DELUSER was not sent: in a cluster, use exec --node here:7 for one node, exec --all-nodes for all "
              "nodes, or --all-primaries to leave out the replicas");
}

TEST(command_scope, keys_and_channels_of_a_file_ignore_the_option) {
    for (const char* line : {"SET a 1", "MGET a b", "EVAL x 1 a", "publish a b", "SPUBLISH a b", "NO.SUCH a"}) {
        for (const target& group : {on_all_primaries(), on_all_nodes()})
            EXPECT_EQ(placed(line, in_file(at_primary, group)).where, place::usual) << line;
        EXPECT_EQ(placed(line, in_file(at_primary, on_all_replicas())).where, place::group) << line;
        EXPECT_EQ(placed(line, {.is_cluster = true, .group = on_all_primaries()}).where, place::group) << line;
    }
}

TEST(command_scope, a_script_without_keys_stays_at_the_named_node) {
    for (const char* line : {"EVAL x 0", "evalsha x 0 a", "FCALL f 0", "FCALL_RO f 0", "FT.DROPINDEX i"}) {
        for (const situation& now : {at_primary, at_replica, at_spare})
            EXPECT_EQ(placed(line, now).where, place::named) << line;
        EXPECT_EQ(placed(line, unnamed).where, place::usual) << line;
    }
    EXPECT_EQ(placed("EVAL x 1 0", at_primary).where, place::usual);
    EXPECT_EQ(placed("RENAMED", at_spare).where, place::named_unless_keys);
}

TEST(command_scope, reads_and_loads_need_no_choice) {
    for (const char* line : {"DBSIZE", "KEYS *", "SLOWLOG GET", "PUBLISH a b", "MEMORY USAGE a", "ACL CAT", "FLUSH"})
        EXPECT_EQ(placed(line, at_primary).where, place::usual) << line;
    for (const char* line : {"SCRIPT LOAD x", "function load replace x"}) {
        EXPECT_EQ(placed(line, at_replica).where, place::usual) << line;
        EXPECT_EQ(placed(line, at_spare).where, place::usual_and_named) << line;
    }
}

TEST(command_scope, no_node_is_picked_to_be_ended) {
    for (const char* line : {"SHUTDOWN", "debug sleep 9", "CLUSTER RESET"}) {
        for (const situation& now : {unnamed, service}) EXPECT_THAT(placed(line, now).refusal, HasSubstr("--node"));
        EXPECT_EQ(placed(line, at_replica).where, place::named) << line;
    }
}

TEST(command_scope, no_command_without_keys_that_writes_or_administers_leaves_the_named_node_unasked) {
    constexpr auto harmless = std::to_array<std::string_view>(
        {"COMMANDLOG GET", "COMMANDLOG LEN", "FUNCTION LOAD", "SLOWLOG GET", "SLOWLOG LEN"});
    for (const listed_command& listed : command_table()) {
        if (!listed.keys.empty() || listed.how != handling::ordinary) continue;
        if (!listed.has(command_flags::admin) && !listed.has(command_flags::write)) continue;
        if (std::ranges::count(harmless, listed.name) != 0) continue;
        EXPECT_THAT(placed(listed.name, at_primary).where, ::testing::AnyOf(place::named, place::refused))
            << listed.name;
    }
}

TEST(command_scope, the_manual_names_each_command_that_needs_a_choice) {
    std::ostringstream page;
    page << std::ifstream{VALKEYXX_DOCS "/cli.md"}.rdbuf();
    const std::string text = page.str();
    const auto begin = text.find("## Which nodes run a command");
    const auto section = text.substr(begin, text.find("\n## ", begin) - begin);
    for (const listed_command& listed : command_table()) {
        if (placed(listed.name, at_primary).where == place::refused) EXPECT_THAT(section, HasSubstr(listed.name));
    }
}

TEST(command_scope, replicas_that_lack_a_change_are_mentioned) {
    const auto note = [](std::string_view line, const std::string& url) {
        return note_on_replicas(parts_of(line, " "), parse_url(url).value());
    };
    for (const std::string url : {"valkey+sentinel://a:1/m", "valkey://a:1?replicas=b:2"}) {
        for (const char* line : {"ACL SETUSER app", "acl load", "CONFIG SET hz 5", "SCRIPT LOAD x"})
            EXPECT_THAT(note(line, url), HasSubstr("--all-nodes")) << line;
        for (const char* line : {"FLUSHALL", "FUNCTION FLUSH", "SET a 1"}) EXPECT_EQ(note(line, url), "") << line;
    }
    EXPECT_EQ(note("ACL SETUSER app", "valkey://a:1"), "");
}

}  // namespace

}  // namespace valkeyxx::cli::command_scope_test
