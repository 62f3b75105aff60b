// The source of one monitor: keeps a connection to each node that its target selects, and passes on what they report.
//
// Everything here requires the engine's lock.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "client/connection/timer_queue.hpp"
#include "client/pubsub/message_source.hpp"
#include "client/pubsub/monitor_link.hpp"
#include "client/pubsub/subscriber_queue.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

class engine;

class monitor_hub final : public message_source, private timed {
  public:
    monitor_hub(engine& e, target nodes);
    ~monitor_hub() override;

    [[nodiscard]] engine& owner() noexcept { return engine_; }

    void add(subscriber_queue& f) override;
    void remove(subscriber_queue& f) noexcept override;
    void fail(subscriber_queue& f, const error& why) override;
    void pause(subscriber_queue& f) override;
    void resume() noexcept override;
    [[nodiscard]] connection* only_connection() const noexcept override;
    [[nodiscard]] const std::optional<error>& last_problem() const noexcept override { return last_problem_; }
    [[nodiscard]] std::string_view unready() const noexcept override { return "not all nodes report their commands"; }
    void map_changed() noexcept override {
        refresh_at_.reset();
        look_soon();
    }
    void no_map(const error& why) noexcept override;
    void collect_own_connections(std::vector<connection*>& into) const override;
    [[nodiscard]] bool receives_from(routing::node_id node) const noexcept override;
    void close(const error& why) override;

    // --- for links ---

    /// PING with a text of its own. Nodes report this command as well, and line() ignores it.
    [[nodiscard]] std::string_view ping() const noexcept { return ping_; }
    void line(const monitor_link& by, std::string_view text);
    void live(const monitor_link& by) noexcept;
    void at_replica(const monitor_link& by) noexcept;
    void refused(const monitor_link& by, std::string_view text) noexcept;
    void lost(const monitor_link& by, bool was_live, const error& why) noexcept;

  private:
    using item_id = subscriber_queue::item_id;

    // Later, since the link to remove may be on the call stack.
    void look_soon() noexcept { engine_.timers().add(*this, io::clock::now()); }
    void on_due(io::time_point now) override;
    void follow_map();
    void watch_topology(io::time_point now);
    void want(item_id item);
    void note_missing(const std::vector<endpoint>& missing);
    void tell(message_kind what, routing::node_id node, std::string_view reason = {}) noexcept;

    engine& engine_;
    target to_;
    subscriber_queue* feed_ = nullptr;
    std::unordered_map<routing::node_id, std::unique_ptr<monitor_link>> links_;
    std::unordered_map<routing::node_id, io::time_point> gaps_;  // by node: when the gap began
    std::set<routing::node_id> refusals_;                        // nodes whose refusal was reported
    std::optional<error> last_problem_;
    std::string ping_;
    std::string echo_;  // the end of the line by which a node reports it
    std::optional<io::time_point> refresh_at_;
    std::size_t pauses_ = 0;  // that have ended
    bool paused_ = false;
    bool told_missing_ = false;
};

}  // namespace valkeyxx::clients
