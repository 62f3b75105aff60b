// Commands of modules in a cluster that lacks them. The tests that need a module are in integration/modules.
#include <gtest/gtest.h>

#include <string>

#include "integration/testing/deployments.hpp"

#include <valkeyxx/modules/bloom.hpp>
#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/modules/search.hpp>
#include <valkeyxx/modules/vector_sets.hpp>

namespace valkeyxx::testing::missing_module_test {
namespace {

using namespace commands;

TEST(missing_module, the_node_of_the_key_says_what_is_missing) {
    local_cluster servers{{.shards = 2, .automatic_failover = false}};
    cluster c{servers.url(patient)};
    for (const char* key : {"a", "b"}) {
        for (const auto& call : {raw<void>("JSON.GET", key), bf_add(key, 1).as<void>().exactly_once(),
                                 vcard(key).as<void>(), ft_search(key, {}).as<void>(), ft_dropindex(key)}) {
            const std::string name = call.encoded().name();
            if (!c.execute(raw<value>("COMMAND", "INFO", name))[0].is_null()) continue;  // Redis 8 has vector sets
            const error why = c.try_execute(call).error();
            EXPECT_NE(why.text().find(name + " needs "), std::string::npos) << why;
            EXPECT_EQ(why.node(), "127.0.0.1:" + std::to_string(servers.primary_of(key).port)) << why;
        }
    }
}

}  // namespace
}  // namespace valkeyxx::testing::missing_module_test
