// What it costs to follow a shard channel whose slot has moved, among few and among many others. It plays the servers'
// part for features::subscriptions, so that the count depends on no timing.
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "features/pubsub/subscriptions.hpp"
#include "registry.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::bench {
namespace {

using features::subscriptions;

class two_primaries {
  public:
    explicit two_primaries(std::size_t channels) {
        routes_.adopt(shard_map{{{.primary = {.address = {"10.0.0.1", 1}}, .slots = {{0, slot_count - 1}}}}}, 0);
        owner_ = routes_.primary(0);
        other_ = routes_.intern({"10.0.0.2", 1});
        moving_ = all_.want(channel_kind::shard, moving_name, subscriptions::scope::one);
        for (std::size_t i = 0, count = 1; count < channels; ++i) {
            const std::string name = "user:" + std::to_string(i);
            if (key_slot(name) == key_slot(moving_name)) continue;
            all_.want(channel_kind::shard, name, subscriptions::scope::one);
            ++count;
        }
        answer();
    }

    /// True: the channel is subscribed at its new primary.
    bool move_slot() {
        std::swap(owner_, other_);
        if (!all_.pushed(other_, false, channel_kind::shard, moving_name)) return false;
        answer();
        return all_.takes(moving_, owner_);
    }

  private:
    static constexpr const char* moving_name = "moving";

    void answer() {
        for (bool is_over = false; !is_over;) {
            all_.go_on();
            all_.settle(routes_, now_);
            static_cast<void>(all_.take_notices());
            const auto steps = all_.take_steps();
            for (const subscriptions::step& s : steps) {
                if (s.what == subscriptions::step::act::open) all_.link_ready(s.node, now_);
                if (s.what == subscriptions::step::act::subscribe) answer_subscription(s);
            }
            is_over = steps.empty() && !all_.is_behind();
        }
    }

    void answer_subscription(const subscriptions::step& s) {
        if (s.items.front() == moving_ && s.node != owner_) {
            const auto slot = std::to_string(key_slot(moving_name));
            all_.replied(s.node, "MOVED " + slot + " " + routes_.at(owner_).text(), routes_, now_);
        } else {
            for (const auto item : s.items) {
                if (!all_.pushed(s.node, true, s.kind, all_.name(item))) die("a confirmation was not expected");
            }
        }
        all_.replied(s.node, std::nullopt, routes_, now_);
    }

    routing::router routes_{1};
    subscriptions all_;
    subscriptions::time_point now_{std::chrono::hours{1}};
    subscriptions::item_id moving_ = subscriptions::no_item;
    routing::node_id owner_ = routing::no_node;
    routing::node_id other_ = routing::no_node;
};

template <std::size_t Channels>
void run(job& j) {
    two_primaries cluster{Channels};
    j.repeat([&] {
        if (!cluster.move_slot()) die("the channel has not followed its slot");
    });
}

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration among_few{"valkeyxx", {"moved_of_1k"}, run<1'000>};
const registration among_many{"valkeyxx", {"moved_of_100k"}, run<100'000>};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
