#include "client/connection/connection_context.hpp"

#include <algorithm>
#include <utility>

#include "client/connection/wrapped_command.hpp"
#include "io/seed.hpp"
#include "routing/nodes/shard_reserve.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

// For how long other connections do not try credentials that were refused. Too many attempts could lock the user out.
constexpr auto first_refusal = 10ms;
constexpr auto longest_refusal = 1000ms;

config with_exceptions_caught(config settings, const exception_count& thrown) {
    settings.address_remap = catching(std::move(settings.address_remap), thrown);
    settings.pause_before = catching(std::move(settings.pause_before), settings.max_retry_delay, thrown);
    return settings;
}

void start_tls(std::optional<io::tls_context>& context, const tls_options& options) {
    context.emplace(options);
    if (const auto loaded = context->load(); !loaded) throw exception{loaded.error()};
}

}  // namespace

connection_context::connection_context(io::context& loop, config settings, detail::layout servers, drive how,
                                       std::uint64_t seed)
    : loop_{loop},
      config_{with_exceptions_caught(std::move(settings), thrown_)},
      servers_{servers},
      drive_{how},
      is_synchronous_{how == drive::by_waiters},
      connect_commands_{protocol::encode_connect_commands(config_.on_connect)},
      router_{seed != 0 ? seed : io::fresh_seed(this)},
      admission_{config_.max_in_flight, config_.max_bytes_in_flight} {
    follow_layout(config_.address_remap);
    admission_.set_paused(is_undecided());
    if (config_.tls.enabled) start_tls(tls_, config_.tls);
    if (config_.sentinel_tls && config_.sentinel_tls->enabled) start_tls(sentinel_tls_, *config_.sentinel_tls);
    if (config_.cache.enabled) cache_ = std::make_unique<reply_cache>(config_, servers_);
}

void connection_context::set_layout(detail::layout servers) {
    // First what may throw.
    routing::router::remap remap = config_.address_remap;
    if (cache_) cache_->set_layout(config_, servers);
    servers_ = servers;
    connects_for_layout_ = stats_.connects;
    for (node_tally& of_seed : tallies_) of_seed.most = of_seed.open;  // its next connection replaces none
    follow_layout(std::move(remap));
}

void connection_context::follow_layout(routing::router::remap remap) noexcept {
    config_.max_in_flight_per_shard = routing::limit_of_shard(given_per_shard_, config_.max_in_flight, one_shard());
    config_.max_bytes_in_flight_per_shard =
        routing::limit_of_shard(given_bytes_per_shard_, config_.max_bytes_in_flight, one_shard());
    if (keeps_room_for_shards()) admission_.reserve_for_shards();
    // Without discovery, all addresses are from the user.
    const bool discovers = servers_ != detail::layout::one_server && servers_ != detail::layout::sentinels;
    router_.set_remap(discovers ? std::move(remap) : nullptr);
}

stats connection_context::counted() const noexcept {
    stats now = stats_;
    now.exceptions = *thrown_;
    return now;
}

bool connection_context::begin_to_close() noexcept {
    admission_.close();
    return !std::exchange(closed_, true);
}

void connection_context::inherit() noexcept {
    inherited_ = closed_ = true;
    reporter_.inherit();
    of_parent_ = {.self = weak_from_this().lock(), .cache = std::move(cache_)};
}

void connection_context::refused(routing::node_id node, bool readonly, const error& why, io::time_point now) {
    auto& known = tally(node).refusal_of(readonly);
    if (known && now < known->until) return;  // another connection was refused at the same time
    const auto delay =
        known ? std::min<io::clock::duration>(known->delay * 2, longest_refusal) : io::clock::duration{first_refusal};
    known = {why, delay, now + delay};
}

void connection_context::replied_wrapped(request& r, reply_view result) noexcept {
    if (const auto refusal = r.wrapped()->refusal_in(result)) return request_listener().rejected(r, *refusal);
    if (r.is_confirmed()) return confirm(r, result);
    finished(r, nullptr);
    r.on_reply(result);
}

}  // namespace valkeyxx::clients
