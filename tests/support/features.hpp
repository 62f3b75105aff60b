// What not every supported server has. The table is in features.cpp, and tests/integration/README.md repeats it.
//
//     TEST(shards, are_listed) {
//         SKIP_WITHOUT("CLUSTER SHARDS");
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "testing/servers/server_binary.hpp"
#include "testing/servers/server_release.hpp"

namespace valkeyxx::testing {

struct server_feature {
    std::string_view name;
    std::optional<version_number> valkey;  ///< the first version that has it; empty if none has
    std::optional<version_number> redis;
};

std::span<const server_feature> server_features();

/// Throws std::invalid_argument if the table has no such feature, as the functions below do.
bool server_has(std::string_view feature, const std::string& program = server_binary());

/// {"--NAME", value} if the server has the setting, else nothing.
std::vector<std::string> setting_if_known(const std::string& name, const std::string& value);

/// For what Redis words differently. What it lacks belongs in the table.
bool is_redis();
bool is_redis_6();

/// server_binary() if it has the feature, else newer_server_binary() if there is one and it has.
std::optional<std::string> server_with(std::string_view feature);

/// "needs CLUSTER SHARDS (Valkey 7.2, Redis 7.0)"
std::string needs_text(std::string_view feature);

}  // namespace valkeyxx::testing

/// In a test or in SetUp(): skips the test if the server lacks the feature.
#define SKIP_WITHOUT(feature) \
    if (!::valkeyxx::testing::server_has(feature)) GTEST_SKIP() << ::valkeyxx::testing::needs_text(feature)

/// The same for a command that the table does not list. The fixture's has_command() asks the server.
#define SKIP_WITHOUT_COMMAND(name) \
    if (!has_command(name)) GTEST_SKIP() << "needs a command that is newer than this server"
