#include <cstddef>
#include <memory>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/api/async_client_state.hpp"
#include "client/api/calls/started_request.hpp"
#include "client/api/calls/submit_command.hpp"
#include "client/api/lanes/lane_statistics.hpp"
#include "client/api/lanes/split_call.hpp"
#include "client/api/usability.hpp"
#include "client/assembly/feature_set.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "client/engine/requests/cancellable.hpp"
#include "client/pipeline/batch.hpp"
#include "features/settings/setting_warnings.hpp"
#include "routing/lanes/pipeline_split.hpp"
#include "routing/results/result_writer.hpp"

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/sentinel_link.hpp>

namespace valkeyxx {
namespace {

class started_batch : public detail::batch::owner, public clients::completion {
  public:
    started_batch(clients::engine& e, detail::batch& /*running*/, detail::receiver& r) : engine_{e}, receiver_{r} {}
    virtual ~started_batch() = default;

    /// Called before the start, under the engine's lock.
    void begins() noexcept {}
    void batch_done() noexcept override { engine_.defer(*this); }
    void run() override {
        detail::receiver& r = receiver_;
        delete this;
        r.finish();
    }

  protected:
    clients::engine& engine_;

  private:
    detail::receiver& receiver_;
};

// The same for a call that may be cancelled.
class cancellable_batch final : public started_batch, public clients::cancellable<cancellable_batch> {
  public:
    cancellable_batch(clients::engine& e, detail::batch& running, detail::receiver& r)
        : started_batch{e, running, r}, running_{running} {}

    void begins(detail::cancel_ticket& ticket) noexcept { cancellable::begins(engine_, ticket); }
    void cancel(bool only_unnoticed) noexcept {
        if (!only_unnoticed || running_.unnoticed()) running_.cancel();
    }
    void batch_done() noexcept override {
        ends();
        started_batch::batch_done();
    }

  private:
    detail::batch& running_;
};

template <class Owner, class... Ticket>
void start(clients::engine& e, const pipeline& batch, pipeline_result& into, detail::receiver& r, Ticket&... ticket) {
    auto& running = detail::batch::of(into);
    running.make_room(batch, into);
    auto* owner = new Owner{e, running, r};
    // From here on, nothing throws.
    const clients::engine::call_scope locked{e};
    owner->begins(ticket...);
    running.start(e, batch, e.default_deadline(), *owner, false);
}

template <class... Ticket>
[[gnu::noinline]] void start(clients::engine& e, const encoded_command& c, const target* to, bool each,
                             detail::receiver& r, detail::call_storage& storage, Ticket&... ticket) {
    const auto submit = [&](clients::request& request) { clients::submit_command(e, request, c, to, each); };
    clients::start(e, r, storage, submit, ticket...);
}

[[gnu::flatten, gnu::noinline]] void submit_at_once(clients::engine& e, clients::request& r) {
    const clients::engine::call_scope locked{e};
    e.called(r.wants(clients::demand::own_options) ? e.time_of_call(r) : e.times().now_for(r.deadline()));
    e.submit(r);
}

// For a command that does not suit make_plain() by itself. A script call of a callback is tracked only if its
// connection lacks the script, and a cached read only if it misses.
template <class... Ticket>
[[gnu::noinline]] void start_other(clients::engine& e, const encoded_command& c, detail::receiver& r,
                                   detail::call_storage& storage, Ticket&... ticket) {
    if (clients::plain_writer::is_usual_script(detail::command_view::of(c)) && r.decodes_unlocked() &&
        e.turns().staged().open_here()) {
        auto& request = clients::async_request::make_plain(e, c, r, storage);
        request.set_memory(c.memory());
        request.start_clock(c.options());
        (request.allow_cancelling(ticket), ...);
        return e.turns().staged().add(request);
    }
    if (e.cache() == nullptr || !clients::cache_front::suits(c) || c.options().for_this_call()) {
        return start(e, c, nullptr, false, r, storage, ticket...);
    }
    auto& request = *new (storage.bytes) clients::async_request{e, r};
    request.set_command(c.bytes(), c.facts());
    request.set_deadline(e.times().deadline());
    (request.allow_cancelling(ticket), ...);
    if (e.turns().staged().open_here()) return e.turns().staged().add(request);
    const clients::engine::call_scope locked{e};
    e.called(io::clock::now());
    e.features().cache.submit(request, e.called_at());
}

// A command without a target. Nearly all commands take this path.
template <class... Ticket>
[[gnu::always_inline]] inline void start_plain(clients::engine& e, const encoded_command& c, detail::receiver& r,
                                               detail::call_storage& storage, Ticket&... ticket) {
    if (!clients::async_request::suits(c, r)) [[unlikely]]
        return start_other(e, c, r, storage, ticket...);
    auto& request = clients::async_request::make_plain(e, c, r, storage);
    request.start_clock(c.options());
    (request.allow_cancelling(ticket), ...);
    if (!e.turns().staged().open_here()) return submit_at_once(e, request);
    e.turns().staged().add(request);
}

// Never inlined, for the reason given at async_client::run().
[[gnu::noinline]] void start_cancellable(clients::engine& e, const encoded_command& c, const target* to, bool each,
                                         detail::receiver& r, detail::call_storage& storage,
                                         detail::cancel_ticket& ticket) {
    if (to != nullptr) return start(e, c, to, each, r, storage, ticket);
    start_plain(e, c, r, storage, ticket);
}

// The lanes of a client for a Sentinel service share their connections to the sentinels. Warnings about the
// settings come from the lanes.
config with_one_link(config settings) {
    if (settings.lanes > 1 && !settings.service.empty() && !settings.shared_sentinels) {
        settings.shared_sentinels = std::make_shared<sentinel_link>(features::without_warnings(settings));
    }
    return settings;
}

}  // namespace

async_client::async_client(std::string_view url) : async_client{parse_url(url).value()} {}

async_client::async_client(config settings) : async_client{with_one_link(settings), clients::kind_for(settings)} {}

async_client::async_client(config settings, detail::server_kind servers)
    : state_{std::unique_ptr<state, let_go>{new state{std::move(settings), servers}}} {
    only_lane_.reset(state_->only_lane());
}

async_client::async_client(boost::asio::io_context& loop, config settings)
    : async_client{loop, settings, clients::kind_for(settings)} {}

async_client::async_client(boost::asio::io_context& loop, config settings, detail::server_kind servers)
    : state_{std::unique_ptr<state, let_go>{new state{loop, std::move(settings), servers}}} {
    only_lane_.reset(state_->only_lane());
}

async_client::async_client(async_client&&) noexcept = default;
async_client& async_client::operator=(async_client&&) noexcept = default;
// With libc++, `state_` is null while the state is destroyed, but callbacks of all lanes still use it.
async_client::~async_client() {
    if (!only_lane_) close();
}

void async_client::let_go::operator()(state* s) const noexcept {
    if (s->engine->inherited()) {
        clients::leave_behind(s);
    } else {
        delete s;
    }
}

void async_client::refuse_all(const pipeline& batch, pipeline_result& into) {
    detail::refuse_all(batch, into, detail::moved_from());
}

[[gnu::noinline]] void async_client::run_in_lane(const encoded_command& c, const target* to, bool each,
                                                 detail::receiver& r, detail::call_storage& storage,
                                                 detail::cancel_ticket* ticket) {
    if (!state_) return detail::refuse_moved_from(r);
    const routing::lane_rule rule = state_->rule();
    auto lane = rule.of(c.facts(), to);
    if (!lane && each) lane = routing::lane_rule::first;  // the caller gets the reply of each node
    if (!lane) {
        try {
            detail::pipeline_split parts{rule};
            parts.add(detail::command_view::of(c), to);
            lane = parts.only_lane();
            if (!lane) {
                std::make_shared<clients::split_call>(state_->lanes, std::move(parts), r)->start(ticket);
                return;
            }
        } catch (const std::bad_alloc&) {
            clients::engine& first = *state_->engine;
            clients::start(first, r, storage, [&](clients::request& request) {
                request.set_command(c.bytes(), c.facts());
                first.refuse(request, base::no_memory(executed::no));
            });
            return;
        }
    }
    clients::engine& e = *state_->lanes[*lane];
    if (ticket != nullptr) {
        start_cancellable(e, c, to, each, r, storage, *ticket);
    } else if (to != nullptr) {
        start(e, c, to, each, r, storage);
    } else {
        start_plain(e, c, r, storage);
    }
}

void async_client::run_in_lanes(const pipeline& batch, pipeline_result& into, detail::receiver& r,
                                detail::cancel_ticket* ticket) {
    const routing::lane_rule rule = state_->rule();
    if (const auto lane = detail::pipeline_split::lane_for_all(batch, rule)) {
        if (ticket == nullptr) {
            start<started_batch>(*state_->lanes[*lane], batch, into, r);
        } else {
            start<cancellable_batch>(*state_->lanes[*lane], batch, into, r, *ticket);
        }
        return;
    }
    detail::pipeline_split parts{rule};
    parts.add(batch);
    const detail::result_writer results{into, batch};
    std::make_shared<clients::split_call>(state_->lanes, std::move(parts), r, results)->start(ticket);
}

// Never inlined, even with link-time optimization: a function of the user might keep the ID of its thread, although it
// runs in a fiber that changes threads.
[[gnu::noinline]] void async_client::run(const encoded_command& c, const target* to, detail::receiver& r,
                                         detail::call_storage& storage) {
    if (!only_lane_) [[unlikely]]
        return run_in_lane(c, to, false, r, storage, nullptr);
    if (to != nullptr) [[unlikely]]
        return start(*only_lane_, c, to, false, r, storage);
    start_plain(*only_lane_, c, r, storage);
}

void async_client::run_each(const encoded_command& c, const target& to, detail::receiver& r,
                            detail::call_storage& storage) {
    if (!only_lane_) return run_in_lane(c, &to, true, r, storage, nullptr);
    start(*only_lane_, c, &to, true, r, storage);
}

void async_client::run(const encoded_command& c, const target* to, bool each, detail::receiver& r,
                       detail::call_storage& storage, detail::cancel_ticket& ticket) {
    if (!only_lane_) return run_in_lane(c, to, each, r, storage, &ticket);
    start_cancellable(*only_lane_, c, to, each, r, storage, ticket);
}

void async_client::run(const pipeline& batch, pipeline_result& into, detail::receiver& r) {
    if (!only_lane_) return run_in_lanes(batch, into, r, nullptr);
    start<started_batch>(*only_lane_, batch, into, r);
}

void async_client::run(const pipeline& batch, pipeline_result& into, detail::receiver& r,
                       detail::cancel_ticket& ticket) {
    if (!only_lane_) return run_in_lanes(batch, into, r, &ticket);
    start<cancellable_batch>(*only_lane_, batch, into, r, ticket);
}

void async_client::run(const transaction& t, detail::receiver& r, detail::call_storage& storage,
                       detail::cancel_ticket* ticket) {
    if (!state_) return detail::refuse_moved_from(r);
    // Its commands are for one slot. Otherwise the engine refuses it.
    const auto lane = state_->rule().of(detail::transaction_access::facts(t)).value_or(routing::lane_rule::first);
    clients::start(*state_->lanes[lane], t, r, storage, nullptr, ticket);
}

stats async_client::statistics() const {
    return clients::statistics_of(state_->lanes);
}

std::vector<node_stats> async_client::node_statistics() const {
    return clients::node_statistics_of(state_->lanes);
}

cache_stats async_client::cache_statistics() const {
    const bool usable = !state_->engine->inherited();  // in a forked child, its mutex may stay locked
    return clients::cache_statistics_of(state_->lanes, usable ? state_->cache.get() : nullptr);
}

void async_client::clear_cache() {
    clients::engine& lane = state_->informed_lane();
    const std::lock_guard lock{lane.mutex()};
    lane.features().cache.clear();
}

void async_client::forget_cached(std::string_view key) {
    clients::engine& lane = state_->informed_lane();
    const std::lock_guard lock{lane.mutex()};
    lane.features().cache.forget(key);
}

void async_client::forget_reply(const encoded_command& c) {
    clients::engine& lane = state_->informed_lane();
    const std::lock_guard lock{lane.mutex()};
    lane.features().cache.forget(c);
}

std::shared_ptr<const shard_map> async_client::topology() const {
    clients::engine& lane = state_->informed_lane();
    const std::lock_guard lock{lane.mutex()};
    return lane.topology().current();
}

void async_client::refresh_topology() {
    for (const auto& lane : state_->lanes) {
        const clients::engine::call_scope locked{*lane};
        lane->topology().demand();
        if (state_->shares_topology) return;
    }
}

void async_client::disconnect() {
    for (const auto& lane : state_->lanes) {
        const clients::engine::call_scope locked{*lane};
        clients::disconnect_all(*lane);
    }
}

std::chrono::milliseconds async_client::command_timeout() const {
    return state_->engine->settings().command_timeout;
}

int async_client::confirmed_by() const {
    return state_->engine->settings().confirmed_by;
}

result<void> async_client::usable() const {
    return state_ ? clients::usability_of(*state_->engine) : detail::moved_from();
}

void async_client::close() {
    if (!state_) return;
    const auto extension = state_->extension.find(*state_->engine);  // first: a callback may destroy the client
    state_->close();
    if (extension) extension->closed();
}

std::shared_ptr<detail::client_extension> detail::client_extension::of(async_client& c, factory make) {
    return c.state_ ? c.state_->extension.get(*c.state_->engine, make) : make();
}

boost::asio::io_context& async_client::context() const {
    return state_->engine->loop();
}

}  // namespace valkeyxx
