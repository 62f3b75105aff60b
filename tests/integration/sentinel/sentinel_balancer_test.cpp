// The URL has one address for all sentinels, as that of a service in Kubernetes.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/mixed_clients.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_balancer_test {
namespace {

using namespace std::chrono_literals;
using commands::incr;

struct sentinels_behind_one_address : ::testing::Test {
    // The epoch is that after so many failovers.
    [[nodiscard]] sentinel_options service_of(int sentinels, int epoch) const {
        const std::string number = std::to_string(epoch);
        return {.sentinels = sentinels,
                .replicas = 0,
                .down_after = 10s,
                .name = "it",
                .sentinel_lines = "sentinel current-epoch " + number + "\nsentinel config-epoch it " + number + "\n",
                .proxies = true,
                .filters = tls.filters()};
    }
    [[nodiscard]] config settings() const {
        config c = with_usual_timers(config_to(balancer.port()));
        c.service = "it";
        return c;
    }

    optional_tls tls;
    reserved_port unused;
    fault_proxy balancer{unused.number(), "127.0.0.1", tls.filters()};
};

TEST_F(sentinels_behind_one_address, are_followed_when_all_start_again_at_epoch_0) {
    sentinel_set former{service_of(3, 5)};
    sentinel_set fresh{service_of(3, 0)};
    former.wait();
    fresh.wait();
    ASSERT_NE(former.sentinel(0).admin()({"SENTINEL", "MASTER", "it"}).find("config-epoch 5"), std::string::npos);
    balancer.lead_to(former.sentinel(0).port());
    mixed_clients clients{settings(), tls};
    clients.each([](any_client& c) { c.call(incr("before")); });

    balancer.lead_to(fresh.sentinel(0).port());
    for (int i = 0; i < former.sentinels(); ++i) former.sentinel(i).kill9();
    former.server(0).kill9();
    clients.each([&](any_client& c) {
        call_until_accepted(c, incr(c.name));
        EXPECT_EQ(fresh.server(0).admin()({"EXISTS", c.name}), "1");
        EXPECT_TRUE(c.log.has("level=warning event=deployment_replaced")) << c.log.text();
    });
}

TEST_F(sentinels_behind_one_address, are_tried_by_the_first_call_until_one_answers) {
    sentinel_set service{service_of(1, 0)};
    service.wait();
    config patient = settings();
    patient.command_timeout = stretched(20s);
    mixed_clients clients{patient, tls};

    const auto calling = clients.start([](any_client& c) { EXPECT_EQ(c.call(incr(c.name)), 1); });
    clients.each([](any_client& c) { poll_until("an attempt to fail", [&] { return c.log.has("refresh_failed"); }); });
    balancer.lead_to(service.sentinel(0).port());
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_balancer_test
