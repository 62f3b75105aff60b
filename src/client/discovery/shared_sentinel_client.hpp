// The part of a sentinel_link that serves one client: it sends queries to the sentinels for the client, and forwards
// announcements.
//
// Client and link each have an engine, a lock and an event loop. No thread holds both locks; each side posts to the
// loop of the other.
#pragma once

#include <functional>
#include <memory>
#include <new>
#include <string>
#include <utility>
#include <vector>

#include "client/connection/authentication/loop_inbox.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/discovery/sentinel_channel.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/topology/topology_updater.hpp"
#include "io/context.hpp"

namespace valkeyxx::clients {

class shared_sentinel_updater;

class shared_sentinel_client final : public std::enable_shared_from_this<shared_sentinel_client>,
                                     private sentinel_queries::reader,
                                     private timed {
  public:
    /// @param of      the link's engine, which outlives this object
    /// @param loop    the client's event loop, which exists until leave()
    /// @param to      a part of the client's engine
    shared_sentinel_client(engine& of, std::string service, io::context& loop, std::weak_ptr<engine> client,
                           sentinel_listener& to);

    /// Runs `piece` in the link's event loop, with the link's lock. Called by the client.
    template <class Piece>
    static void post(const std::shared_ptr<shared_sentinel_client>& client, const std::shared_ptr<engine>& there,
                     Piece piece) {
        io::post_made(there->loop(), [&] {
            return [client, there, piece] {
                const engine::turn turn{*there};
                if (there->closed()) return;
                try {
                    piece(*client);
                } catch (const std::bad_alloc&) {
                    client->lost_answer();
                }
            };
        });
    }
    /// The client is being closed. When this returns, nothing more is posted to it. Called by the client.
    void leave() noexcept { inbox_->leave(); }

    // All functions below require the link's lock.

    void ask(const endpoint& sentinel, bool seed, io::time_point deadline, std::uint64_t round);
    void keep_only(const std::vector<endpoint>& sentinels) { queries_.keep_only(sentinels); }
    /// The client is gone. This object is destroyed after the last answer.
    void close();
    [[nodiscard]] bool over() const noexcept { return closed_ && queries_.idle(); }
    void heard(routing::node_id from, reply_view push);
    void gone(routing::node_id node);
    [[nodiscard]] bool answered_by(routing::node_id sentinel) const noexcept { return queries_.answered_by(sentinel); }

  private:
    void told(sentinel_answer answer) override;
    void lost_answer() noexcept override;
    [[nodiscard]] bool shares(routing::node_id sentinel) const noexcept override;
    void on_due(io::time_point now) override;
    void deliver(std::function<void(sentinel_listener&)> news);
    [[nodiscard]] shared_sentinel_updater& updater() const noexcept;

    engine& link_;
    std::string service_;
    sentinel_queries queries_;
    std::weak_ptr<engine> client_;
    sentinel_listener& to_;
    bool open_ = false;
    bool closed_ = false;
    std::shared_ptr<loop_inbox> inbox_;  // the client's
};

/// The topology_updater of a sentinel_link. It keeps no topology, but forwards what sentinels announce.
class shared_sentinel_updater final : public topology_updater {
  public:
    explicit shared_sentinel_updater(engine& e) noexcept : engine_{e} {}

    void want(io::time_point /*now*/, routing::node_id /*informed*/) override {}
    [[nodiscard]] bool busy() const noexcept override { return false; }
    void stop() noexcept override {}
    [[nodiscard]] bool asks(routing::node_id /*node*/) const noexcept override { return true; }
    void gone(routing::node_id node) override;
    void heard(routing::node_id from, reply_view push) override;

    void open(std::shared_ptr<shared_sentinel_client> client) { clients_.push_back(std::move(client)); }
    /// Whether the sentinel has answered the last queries of a client.
    [[nodiscard]] bool answered_by(routing::node_id sentinel) const noexcept;
    /// Destroys clients that have ended in another turn, since they may be on the stack.
    void sweep_soon();

  private:
    void sweep();

    engine& engine_;
    std::vector<std::shared_ptr<shared_sentinel_client>> clients_;
};

}  // namespace valkeyxx::clients
