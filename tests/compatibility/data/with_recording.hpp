// A fixture with a client of a cluster that holds what a released version has stored.
#pragma once

#include <gtest/gtest.h>

#include "compatibility/data/recordings.hpp"
#include "integration/testing/deployments.hpp"

namespace valkeyxx::testing {

struct with_recording : ::testing::TestWithParam<recording> {
    with_recording() { GetParam().store_in(c); }

    local_cluster& servers = fresh<local_cluster>();
    cluster c{servers.url(patient)};
};

}  // namespace valkeyxx::testing
