// What a node tells its clients without being asked: messages, changes of tracked and watched keys, and monitored
// commands.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "servers/view.hpp"

namespace valkeyxx::simulation {

class link;
class node;
struct call;
struct world;

/// As the index in server_session::subscriptions.
enum subscription_kind : std::uint8_t { to_channel, to_pattern, to_shard_channel };

struct publication {
    subscription_kind kind;
    std::string channel;
    std::string payload;
};

class notifier {
  public:
    explicit notifier(node& of) noexcept : node_{of} {}

    /// The connection subscribes, tracks, watches or monitors.
    void add(link& who);

    [[nodiscard]] bool has_subscriber(subscription_kind kind) const;
    /// Returns how many subscribers of this node get it. A process that does not run delivers it when it goes on.
    std::int64_t deliver(const publication& message);
    void deliver_held();
    /// A connection subscribes to shard channels in this chunk.
    void note_owner(chunk_index c);
    /// Ends the subscriptions to slots that have another owner now, also if it is of the same shard.
    void end_foreign_subscriptions(const world& w);

    void changed(const world& w, std::size_t key);
    /// A replica has loaded other data.
    void all_changed();

    void show_to_monitors(const call& c);

  private:
    node& node_;
    std::vector<std::shared_ptr<link>> links_;
    std::vector<publication> held_;
    std::map<chunk_index, int> owners_;  // of the chunks with subscriptions, when these began
};

}  // namespace valkeyxx::simulation
