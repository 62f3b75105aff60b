// What commands concern, and the table of the manual that is generated from that.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <sstream>
#include <string>

#include "cli/common/split.hpp"
#include "cli/connection/command_scope.hpp"
#include "command_core/table.hpp"

namespace valkeyxx::cli::command_scope_test {

namespace {

command_scope scope(std::string_view line) {
    return scope_of(parts_of(line, " "));
}

TEST(command_scope, the_reference_has_the_rows_of_all_commands) {
    std::map<std::string, std::string> rows;
    for (const listed_command& listed : command_table()) {
        if (listed.has_subcommands || scope(listed.name) == command_scope::keys) continue;
        const char* wide =
            is_destructive(parts_of(listed.name, " ")) ? "the deployment, destructive" : "the deployment";
        std::string& row = rows[scope(listed.name) == command_scope::node ? "the node" : wide];
        row.append(row.empty() ? "" : ", ").append(listed.name);
    }
    std::ostringstream table;
    for (const auto& [what, names] : rows) table << "| " << what << " | " << names << " |\n";
    std::ostringstream page;
    page << std::ifstream{VALKEYXX_DOCS "/cli.md"}.rdbuf();
    EXPECT_NE(page.str().find(table.str()), std::string::npos) << "put these rows into cli.md:\n" << table.str();
}

TEST(command_scope, no_command_without_keys_that_writes_or_administers_is_left_unclassed) {
    for (const listed_command& listed : command_table()) {
        if (!listed.keys.empty() || listed.how != handling::ordinary) continue;
        if (!listed.has(command_flags::admin) && !listed.has(command_flags::write)) continue;
        EXPECT_NE(scope(listed.name), command_scope::keys) << listed.name;
    }
}

TEST(command_scope, commands_that_undo_another_are_told_from_those_that_empty_a_node) {
    for (const char* line : {"acl setuser app on", "ACL DELUSER app"})
        EXPECT_TRUE(changes_users(parts_of(line, " "))) << line;
    for (const char* line : {"function delete lib", "FUNCTION DELETE lib"})
        EXPECT_TRUE(undoes_load(parts_of(line, " "))) << line;
    for (const char* line :
         {"FLUSHALL", "FUNCTION FLUSH", "FUNCTION RESTORE x FLUSH", "ACL", "ACL LOAD", "SCRIPT", "SCRIPT FLUSH"})
        EXPECT_FALSE(changes_users(parts_of(line, " ")) || undoes_load(parts_of(line, " "))) << line;
}

TEST(command_scope, config_set_is_classed_by_its_settings) {
    for (const std::string own :
         {"PORT", "tls-port", "bind", "dir", "dbfilename", "slave-announce-ip", "cluster-announce-client-ipv4",
          "replica-priority", "cluster-slave-no-failover", "hz 10 availability-zone"})
        EXPECT_EQ(scope("config set " + own + " x"), command_scope::node) << own;
    for (const std::string common :
         {"maxmemory 1", "tls-key-file x", "requirepass port", "cluster-node-timeout 1", "import-mode no"})
        EXPECT_EQ(scope("CONFIG SET " + common), command_scope::deployment) << common;
}

}  // namespace

}  // namespace valkeyxx::cli::command_scope_test
