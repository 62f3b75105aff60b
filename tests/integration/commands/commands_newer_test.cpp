// What a server says to typed commands and options that are newer than it is. Their own tests are skipped on it.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "integration/commands/commands_world.hpp"

#include <valkeyxx/commands.hpp>

namespace valkeyxx::testing::commands_newer_test {
namespace {

using namespace std::chrono_literals;
using namespace valkeyxx::commands;

using named_commands = std::vector<std::pair<std::string, command<void>>>;

TEST_P(commands, a_newer_command_is_refused_as_unknown_only_by_a_server_without_it) {
    const auto later = std::chrono::system_clock::now() + 100h;
    const named_commands all{
        {"clusterscan", clusterscan("0").as<void>()},
        {"commandlog|get", commandlog_get(commandlog::slow).as<void>()},
        {"commandlog|len", commandlog_len(commandlog::slow).as<void>()},
        {"commandlog|reset", commandlog_reset(commandlog::slow).as<void>()},
        {"delifeq", delifeq("k", "v").as<void>()},
        {"hgetdel", hgetdel("h", "a").as<void>()},
        {"hgetex", hgetex("h", 100h, "a").as<void>()},
        {"hpersist", hpersist("h", "a").as<void>()},
        {"hpexpire", hexpire("h", 100h, "a").as<void>()},
        {"hpexpireat", hexpireat("h", later, "a").as<void>()},
        {"hsetex", hsetex("h", {{"a", "1"}}).as<void>()},
        {"msetex", msetex({{"{k}1", "a"}}).as<void>()},
        {"script|show", script_show(std::string(40, '0')).as<void>()},
    };
    for (const auto& [name, call] : all) {
        const auto outcome = attempt(call);
        const std::string why = outcome ? "" : outcome.error().text();
        // Redis 6.2 writes "Unknown subcommand".
        const bool is_unknown = why.starts_with("ERR unknown") || why.starts_with("ERR Unknown");
        EXPECT_EQ(is_unknown, !has_command(name)) << name << ": " << why;
    }
}

TEST_P(commands, a_newer_option_is_refused_by_a_server_without_it) {
    const std::array<geo_point, 3> triangle{
        {{.longitude = 12, .latitude = 37}, {.longitude = 12, .latitude = 39}, {.longitude = 14, .latitude = 39}}};
    const std::array<std::int64_t, 1> ids{1};
    // For a key that does not exist, a server may not read the options.
    run(geoadd("places", {{"Palermo", triangle[0]}}));
    named_commands lacking{
        {"ACL rules for databases", acl_setuser("bob", "db=0", "(+get db=1)").as<void>()},
        {"BGSAVE CANCEL", bgsave_cancel().as<void>()},
        {"CLIENT LIST NAME", client_list({.ids = ids, .name = "one"}).as<void>()},
        {"GEOSEARCH BYPOLYGON", geosearch("places", geo_polygon{triangle}).as<void>()},
        {"HSETEX NX and XX", hsetex("h", {{"a", "1"}}, {.condition = set_if::exists}).as<void>()},
        {"SET IFEQ", set("k", "w", {.if_equal = "v"}).as<void>()},
        {"ZSCAN NOSCORES", zscan_members("places", 0).as<void>()},
    };
    std::erase_if(lacking, [](const auto& one) { return server_has(one.first); });
    if (lacking.empty()) GTEST_SKIP() << "needs an older server";
    for (const auto& [feature, call] : lacking) {
        const bool needs_node = std::string_view{feature}.starts_with("BGSAVE");
        EXPECT_EQ(needs_node ? refusal(call, on_default_node()) : refusal(call), "ERR") << feature;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::commands_newer_test
