// A fixture with a client of a cluster, for RESP2 and RESP3.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "integration/testing/deployments.hpp"

namespace valkeyxx::testing {

struct in_both_protocols : ::testing::TestWithParam<int> {
    local_cluster& servers = fresh<local_cluster>();
    std::string url = servers.url(patient + ("&protocol=" + std::to_string(GetParam())));
    cluster c{url};
};

}  // namespace valkeyxx::testing
