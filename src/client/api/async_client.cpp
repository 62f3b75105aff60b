#include <memory>
#include <mutex>
#include <new>
#include <utility>

#include "client/api/async_client_state.hpp"
#include "client/api/calls/started_request.hpp"
#include "client/api/calls/submit_command.hpp"
#include "client/api/usability.hpp"
#include "client/assembly/feature_set.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "client/engine/requests/cancellable.hpp"
#include "client/pipeline/batch.hpp"
#include "routing/results/result_writer.hpp"

#include <valkeyxx/async_client.hpp>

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
    e.called(r.own().has_limit() ? e.time_of_call(r) : e.times().now_for(r.deadline()));
    e.submit(r);
}

// For a command that does not suit make_plain(). A cached read is tracked only if it misses.
template <class... Ticket>
[[gnu::noinline]] void start_other(clients::engine& e, const encoded_command& c, detail::receiver& r,
                                   detail::call_storage& storage, Ticket&... ticket) {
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
    if (!clients::async_request::suits(c)) [[unlikely]]
        return start_other(e, c, r, storage, ticket...);
    auto& request = clients::async_request::make_plain(e, c, r, storage);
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

// So that the commands which callbacks have started count in the statistics. Requires the engine's lock.
clients::engine& with_staged_started(clients::engine& e) noexcept {
    e.turns().start_staged();
    return e;
}

}  // namespace

async_client::async_client(std::string_view url) : async_client{parse_url(url).value()} {}

async_client::async_client(config settings) : async_client{settings, clients::kind_for(settings)} {}

async_client::async_client(config settings, detail::server_kind servers)
    : state_{std::unique_ptr<state, let_go>{new state{std::move(settings), servers}}} {
    engine_.reset(state_->engine.get());
}

async_client::async_client(boost::asio::io_context& loop, config settings)
    : async_client{loop, settings, clients::kind_for(settings)} {}

async_client::async_client(boost::asio::io_context& loop, config settings, detail::server_kind servers)
    : state_{std::unique_ptr<state, let_go>{new state{loop, std::move(settings), servers}}} {
    engine_.reset(state_->engine.get());
}

async_client::async_client(async_client&&) noexcept = default;
async_client& async_client::operator=(async_client&&) noexcept = default;
async_client::~async_client() = default;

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

// Never inlined, even with link-time optimization: a function of the user might keep the ID of its thread, although it
// runs in a fiber that changes threads.
[[gnu::noinline]] void async_client::run(const encoded_command& c, const target* to, detail::receiver& r,
                                         detail::call_storage& storage) {
    if (!engine_) [[unlikely]]
        return detail::refuse_moved_from(r);
    if (to != nullptr) [[unlikely]]
        return start(*engine_, c, to, false, r, storage);
    start_plain(*engine_, c, r, storage);
}

void async_client::run_each(const encoded_command& c, const target& to, detail::receiver& r,
                            detail::call_storage& storage) {
    if (!engine_) return detail::refuse_moved_from(r);
    start(*engine_, c, &to, true, r, storage);
}

void async_client::run(const encoded_command& c, const target* to, bool each, detail::receiver& r,
                       detail::call_storage& storage, detail::cancel_ticket& ticket) {
    if (!engine_) return detail::refuse_moved_from(r);
    start_cancellable(*engine_, c, to, each, r, storage, ticket);
}

void async_client::run(const pipeline& batch, pipeline_result& into, detail::receiver& r) {
    start<started_batch>(*engine_, batch, into, r);
}

void async_client::run(const pipeline& batch, pipeline_result& into, detail::receiver& r,
                       detail::cancel_ticket& ticket) {
    start<cancellable_batch>(*engine_, batch, into, r, ticket);
}

void async_client::run(const transaction& t, detail::receiver& r, detail::call_storage& storage,
                       detail::cancel_ticket* ticket) {
    if (!engine_) return detail::refuse_moved_from(r);
    clients::start(*engine_, t, r, storage, nullptr, ticket);
}

stats async_client::statistics() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return with_staged_started(*state_->engine).statistics();
}

std::vector<node_stats> async_client::node_statistics() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return clients::statistics_by_node(with_staged_started(*state_->engine));
}

cache_stats async_client::cache_statistics() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return with_staged_started(*state_->engine).cache_statistics();
}

void async_client::clear_cache() {
    const std::lock_guard lock{state_->engine->mutex()};
    state_->engine->features().cache.clear();
}

void async_client::forget_cached(std::string_view key) {
    const std::lock_guard lock{state_->engine->mutex()};
    state_->engine->features().cache.forget(key);
}

void async_client::forget_reply(const encoded_command& c) {
    const std::lock_guard lock{state_->engine->mutex()};
    state_->engine->features().cache.forget(c);
}

std::shared_ptr<const shard_map> async_client::topology() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return state_->engine->topology().current();
}

void async_client::refresh_topology() {
    const clients::engine::call_scope locked{*state_->engine};
    state_->engine->topology().demand();
}

void async_client::disconnect() {
    const clients::engine::call_scope locked{*state_->engine};
    clients::disconnect_all(*state_->engine);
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

auto detail::client_extension::shard_of(async_client& c, std::uint16_t slot) -> shard {
    return c.state_ ? clients::extension_slot::shard_of(*c.state_->engine, slot) : shard{};
}

boost::asio::io_context& async_client::context() const {
    return state_->engine->loop();
}

}  // namespace valkeyxx
