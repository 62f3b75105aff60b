// With channels_by_slot, publishers and subscribers of a channel meet at the primary of its slot while it answers.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::channels_by_slot_test {
namespace {

struct channels_by_slot {
    deployment servers{three_shards};
    const config settings = servers.settings("channels_by_slot=yes");
};

SCENARIO_FOR(channels_by_slot, let_publish_count_the_subscribers, client_kind kind, synchronous, asynchronous) {
    either_client publisher{kind, settings};
    std::size_t shard = 0;
    for (const char* const channel : {"b", "c", "a"}) {
        cluster one{settings};
        async_cluster other{settings};
        subscriber first = one.subscriber();
        async_subscriber second = other.subscriber();
        first.subscribe(channel);
        second.subscribe(channel);
        first.ready().value();
        ASSERT_EQ(next_of(second).what, message_kind::subscribed);
        EXPECT_EQ(call(publisher, publish(channel, "hello")).value(), 2);
        EXPECT_EQ(servers.primary(shard++).count_of("PUBLISH"), 1);
    }
}

SCENARIO_FOR(channels_by_slot, publish_elsewhere_while_their_node_is_suspected, client_kind kind, synchronous,
             asynchronous) {
    server& owner = servers.primary(0);
    either_client c{kind, settings};
    call(c, get("b")).value();
    owner.stop();
    const auto read = start(c, get("b"));
    pass_until("the suspicion", [&] { return statistics_of(c, owner.address()).suspected; });
    call(c, publish("b", "elsewhere")).value();
    owner.resume();
    read.get().value();
    call(c, publish("b", "back")).value();
    EXPECT_EQ(owner.count_of("PUBLISH b elsewhere"), 0);
    EXPECT_EQ(owner.count_of("PUBLISH b back"), 1);
}

}  // namespace
}  // namespace valkeyxx::scenarios::channels_by_slot_test
