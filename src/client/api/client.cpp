#include <algorithm>
#include <mutex>
#include <string>
#include <vector>

#include "base/later.hpp"
#include "client/api/client_state.hpp"
#include "client/api/usability.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "client/engine/turns/pause.hpp"
#include "io/event.hpp"
#include "io/mutex.hpp"
#include "routing/own_queries.hpp"
#include "routing/results/result_writer.hpp"
#include "routing/retry/redirect.hpp"

#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/connection.hpp>
#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/session.hpp>

namespace valkeyxx {

client::client(std::string_view url) : client{parse_url(url).value()} {}
client::client(config settings) : client{settings, clients::kind_for(settings)} {}
client::client(config settings, detail::server_kind servers)
    : state_{std::unique_ptr<state, let_go>{new state{std::move(settings), servers}}} {}
client::client(client&&) noexcept = default;
client& client::operator=(client&&) noexcept = default;
client::~client() = default;

void client::let_go::operator()(state* s) const noexcept {
    if (s->engine->inherited()) {
        clients::leave_behind(s);
    } else {
        delete s;
    }
}

void client::connect() {
    const auto layout = [this] { return state_ ? state_->engine->published_layout() : detail::layout::one_server; };
    // The client answers a command without keys itself, as soon as it knows the layout.
    if (layout() == detail::layout::undecided) execute(commands::exists(std::vector<std::string>{}));
    if (layout() == detail::layout::one_server) {
        // Every proxy knows PING. Servers refuse it in more states than ECHO, but only BUSY concerns both.
        const retry_on retries = state_ ? state_->engine->settings().retries & retry_on::connection : retry_on::nothing;
        const auto answer = try_execute(commands::ping().retry(retries).as<value>());
        if (answer) return;
        const error& why = answer.error();
        if (!routing::is_busy(why) && routing::has_reply(routing::outcome_of(why))) return;
        if (layout() == detail::layout::one_server) throw exception{why};
    }
    // ECHO goes to any node that answers. PING would go to each primary.
    const auto answer = try_execute(commands::echo({}).as<value>());
    if (!answer && !routing::is_declined(routing::outcome_of(answer.error()))) throw exception{answer.error()};
}

void client::run(const encoded_command& c, const target* to, detail::receiver& r) {
    run(c, to, false, r);
}

void client::run_each(const encoded_command& c, const target& to, detail::receiver& r) {
    run(c, &to, true, r);
}

void client::run(const encoded_command& c, const target* to, bool each, detail::receiver& r) {
    if (!state_) [[unlikely]]
        return detail::refuse_moved_from(r);
    if (clients::cache_front::suits(c) && to == nullptr) [[unlikely]]
        return state_->run_cached(c, r);
    state_->run(c, to, each, r);
}

result<pipeline_result> client::try_execute(const transaction& t) {
    if (!state_) return detail::moved_from();
    return state_->run(t, nullptr);
}

session client::new_session() {
    return session{*state_};
}

pipeline_result client::execute(const pipeline& batch) {
    pipeline_result into;
    execute(batch, into);
    return into;
}

void client::execute(const pipeline& batch, pipeline_result& into) {
    if (!state_) [[unlikely]]
        return detail::refuse_all(batch, into, detail::moved_from());
    clients::waiting_batch waiting{*state_->engine, state_->waiters, detail::batch::of(into)};
    auto lock = io::locked(state_->engine->mutex());
    state_->start(lock, batch, into, waiting);
    waiting.wait(lock);
}

stats client::statistics() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return state_->engine->statistics();
}

std::vector<node_stats> client::node_statistics() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return clients::statistics_by_node(*state_->engine);
}

cache_stats client::cache_statistics() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return state_->engine->cache_statistics();
}

void client::clear_cache() {
    const std::lock_guard lock{state_->engine->mutex()};
    state_->engine->features().cache.clear();
}

void client::forget_cached(std::string_view key) {
    const std::lock_guard lock{state_->engine->mutex()};
    state_->engine->features().cache.forget(key);
}

void client::forget_reply(const encoded_command& c) {
    const std::lock_guard lock{state_->engine->mutex()};
    state_->engine->features().cache.forget(c);
}

std::shared_ptr<const shard_map> client::topology() const {
    const std::lock_guard lock{state_->engine->mutex()};
    return state_->engine->topology().current();
}

void client::refresh_topology() {
    const clients::engine::turn turn{*state_->engine};
    state_->engine->topology().demand();
}

void client::disconnect() {
    const clients::engine::turn turn{*state_->engine};
    clients::disconnect_all(*state_->engine);
}

std::chrono::milliseconds client::command_timeout() const {
    return state_->engine->settings().command_timeout;
}

int client::confirmed_by() const {
    return state_->engine->settings().confirmed_by;
}

result<void> client::usable() const {
    return state_ ? clients::usability_of(*state_->engine) : detail::moved_from();
}

void client::close() {
    if (state_) state_->close();
}

std::shared_ptr<detail::client_extension> detail::client_extension::of(client& c, factory make) {
    return c.state_ ? c.state_->extension.get(*c.state_->engine, make) : make();
}

auto detail::client_extension::shard_of(client& c, std::uint16_t slot) -> shard {
    return c.state_ ? clients::extension_slot::shard_of(*c.state_->engine, slot) : shard{};
}

// The thread only sleeps. Threads that wait for replies also do the I/O of other callers, which would have to wait for
// this one.
void detail::pause(client& c, std::chrono::microseconds time) {
    struct resting_thread final : clients::pause {
        void passed() noexcept override { over.set(io::event::news::done); }
        io::event over;
    } sleeper;
    clients::engine& engine = *c.state_->engine;
    const auto until = base::later(io::clock::now(), time);
    {
        const std::lock_guard lock{engine.mutex()};
        engine.turns().start_pause(sleeper, until);
    }
    const bool in_scope = clients::innermost_scope != nullptr;
    for (auto now = io::clock::now(); now < until && !clients::caller_cancelled(); now = io::clock::now()) {
        const auto next = in_scope ? std::min(until, now + clients::waiter::check_interval) : until;
        if (sleeper.over.wait_until(next) == io::event::news::done) break;
    }
    const std::lock_guard lock{engine.mutex()};
    clients::turn_runner::cancel(sleeper);
}

}  // namespace valkeyxx
