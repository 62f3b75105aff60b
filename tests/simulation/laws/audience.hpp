// The subscriber of a client, and all that it has received.
#pragma once

#include <array>
#include <memory>
#include <set>
#include <vector>

#include "laws/stage.hpp"
#include "laws/tested_client.hpp"

namespace valkeyxx::simulation::laws {

/// What a subscriber was told about one subscription.
struct reception {
    struct gap {
        time_point from;
        time_point to = time_point::max();
        bool ends_elsewhere = false;  ///< at another node
    };

    std::optional<time_point> confirmed;
    endpoint node;
    std::vector<gap> gaps;                    ///< interruptions
    std::optional<time_point> dropped_until;  ///< the end of the last gap that a full queue has caused
    std::set<call_number> messages;
};

class audience {
  public:
    /// Subscribes to what the scenario says. For a simulated thread, like all of its functions.
    audience(stage& s, tested_client& client);

    [[nodiscard]] const reception& of(channel_kind kind) const noexcept {
        return by_kind_[static_cast<std::size_t>(kind)];
    }
    /// When leave() was called.
    [[nodiscard]] time_point left() const noexcept { return left_; }

    /// Both return false if the deadline has passed.
    bool wait_until_subscribed(time_point deadline);
    bool wait_for(channel_kind kind, call_number message, time_point deadline);
    [[nodiscard]] bool answers_ping() { return subscriber_->ping().has_value(); }
    /// Unsubscribes, and destroys the subscriber.
    void leave();

  private:
    void receive(const message& m);

    stage& stage_;
    std::array<reception, 3> by_kind_;
    wakeup news_;
    time_point left_ = time_point::max();
    std::shared_ptr<audience*> self_ = std::make_shared<audience*>(this);  // messages may arrive after leave()
    std::unique_ptr<tested_subscriber> subscriber_;
};

/// The kind of subscription that gets this message.
channel_kind kind_of(const call_record& published) noexcept;

}  // namespace valkeyxx::simulation::laws
