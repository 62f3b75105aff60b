#include "client/discovery/shared_sentinel_client.hpp"

#include <algorithm>
#include <memory>
#include <new>
#include <utility>

#include "client/connection/authentication/loop_inbox.hpp"
#include "io/context.hpp"

namespace valkeyxx::clients {

shared_sentinel_client::shared_sentinel_client(engine& of, std::string service, io::context& loop,
                                               std::weak_ptr<engine> client, sentinel_listener& to)
    : link_{of},
      service_{std::move(service)},
      queries_{of, service_, *this},
      client_{std::move(client)},
      to_{to},
      inbox_{std::make_shared<loop_inbox>(loop)} {}

shared_sentinel_updater& shared_sentinel_client::updater() const noexcept {
    // `shared_link` gives every link an updater of this class
    return static_cast<shared_sentinel_updater&>(link_.updater());
}

void shared_sentinel_client::ask(const endpoint& sentinel, bool seed, io::time_point deadline, std::uint64_t round) {
    if (!open_) {
        updater().open(shared_from_this());
        open_ = true;
    }
    queries_.ask(sentinel, seed, deadline, round);
}

void shared_sentinel_client::close() {
    closed_ = true;
    timer_queue::remove(*this);
    if (over()) updater().sweep_soon();
}

void shared_sentinel_client::told(sentinel_answer answer) {
    if (over()) updater().sweep_soon();
    deliver([told = std::move(answer)](sentinel_listener& to) { to.told(told); });
}

// The client's round may wait for this answer for ever. So a timer reports the loss, and tries again until there is
// memory.
void shared_sentinel_client::lost_answer() noexcept {
    if (!closed_) link_.timers().add(*this, io::clock::now());
}

void shared_sentinel_client::on_due(io::time_point /*now*/) {
    deliver([](sentinel_listener& to) { to.lost_answer(); });
}

bool shared_sentinel_client::shares(routing::node_id sentinel) const noexcept {
    return updater().answered_by(sentinel);
}

void shared_sentinel_client::heard(routing::node_id from, reply_view push) {
    auto event = topology::read_sentinel_event(push, service_);
    if (event.kind == topology::sentinel_event::kind::none) return;
    // Another client may have asked this sentinel.
    const endpoint* const sentinel = queries_.sentinel_at(from);
    event.told_by = sentinel != nullptr ? *sentinel : endpoint{link_.router().host_of(from), 0};
    deliver([event](sentinel_listener& to) { to.announced(event); });
}

void shared_sentinel_client::gone(routing::node_id node) {
    // Not after each failed connection attempt: every client would then ask again, and cause further attempts.
    if (!queries_.lost(node)) return;
    try {
        deliver([](sentinel_listener& to) { to.deaf(); });
    } catch (const std::bad_alloc&) {
        lost_answer();  // the client then asks the sentinels as well
    }
}

void shared_sentinel_client::deliver(std::function<void(sentinel_listener&)> news) {
    // The weak pointer does not keep the client's engine alive: its last owner destroys it, and this must not happen in
    // the link's event loop.
    inbox_->post([client = client_, &to = to_, news = std::move(news)] {
        const auto there = client.lock();
        if (!there) return;
        const engine::turn turn{*there};
        try {
            news(to);
        } catch (const std::bad_alloc&) {
            to.lost_answer();
        }
    });
}

bool shared_sentinel_updater::answered_by(routing::node_id sentinel) const noexcept {
    return std::any_of(clients_.begin(), clients_.end(), [=](const auto& c) { return c->answered_by(sentinel); });
}

void shared_sentinel_updater::gone(routing::node_id node) {
    for (const auto& client : clients_) client->gone(node);
}

void shared_sentinel_updater::heard(routing::node_id from, reply_view push) {
    for (const auto& client : clients_) client->heard(from, push);
}

void shared_sentinel_updater::sweep_soon() {
    io::post(engine_.loop(), [this, keep = engine_.self()] {
        if (keep->inherited()) return;
        const engine::turn turn{*keep};
        sweep();
    });
}

void shared_sentinel_updater::sweep() {
    std::erase_if(clients_, [](const auto& client) { return client->over(); });
}

}  // namespace valkeyxx::clients
