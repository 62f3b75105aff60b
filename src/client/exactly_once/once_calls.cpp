#include "client/exactly_once/once_calls.hpp"

#include <algorithm>
#include <new>

#include "client/engine/engine.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

once_calls::once_calls(engine& e, std::uint64_t client) : records{client, e.settings().once_prefix}, engine_{e} {}

void once_calls::learn_clock(routing::node_id node, std::chrono::milliseconds ahead) {
    if (node >= ahead_.size()) ahead_.resize(node + std::size_t{1});
    ahead_[node] = ahead;
}

protocol::peer_kind once_calls::peer_at(routing::node_id node) const {
    return engine_.connect_state_of(node).peer.value_or(protocol::peer_kind::one_server);
}

features::key_places once_calls::key_places() const {
    using enum features::key_places;
    if (engine_.is_undecided()) return unknown;
    const routing::node_id server = engine_.router().primary(0);
    if (engine_.layout() != detail::layout::one_server || server == routing::no_node) return by_slot;
    if (!engine_.connect_state_of(server).peer) return unknown;
    return may_be_proxy(server) ? by_proxy : by_slot;
}

bool once_calls::may_meet_cluster() const {
    return engine_.is_undecided() || (engine_.may_become_cluster() && key_places() == features::key_places::unknown);
}

features::sharing_scope once_calls::sharing_scope() const {
    if (!engine_.one_shard()) return {.is_cluster = true};
    const features::key_places places = key_places();
    if (places != features::key_places::by_slot) return {.places = places};
    const routing::node_id server = engine_.router().primary(0);
    const bool is_in_cluster = server != routing::no_node && engine_.connect_state_of(server).in_cluster == true;
    if (is_in_cluster || keeps_slots_apart_) return {.places = features::key_places::unknown};
    return {.spans_slots = true};
}

bool once_calls::joins_slots() const {
    if (!engine_.runs_once() || !engine_.one_shard() || engine_.is_undecided()) return false;
    return key_places() == features::key_places::unknown || sharing_scope().spans_slots;
}

void once_calls::check_eviction(routing::node_id node) {
    if (!engine_.report().active() || (node < is_checked_.size() && is_checked_[node])) return;
    if (node >= is_checked_.size()) is_checked_.resize(node + std::size_t{1});
    const auto tell = [this, node](const result<reply_view>& answer) {
        if (!answer) return;  // The user may have no right to INFO. The manual names the condition.
        const std::string policy{topology::read_eviction_policy(answer->text())};
        if (policy.empty()) return;
        engine_.report().warn(
            "once_records_evictable", errc::server_error,
            "maxmemory-policy is " + policy + ": the server may forget which commands have run; it must be noeviction",
            &engine_.router().at(node));
    };
    engine_.queries().ask(node, routing::query_of(routing::question::info_memory), engine_.default_deadline(), tell);
    is_checked_[node] = true;
}

std::shared_ptr<const features::once_script> once_calls::script_with(std::string_view program) {
    constexpr std::size_t most = 500;
    const auto known = scripts_.find(program);
    if (known != scripts_.end()) return known->second;
    if (scripts_.size() == most) scripts_.clear();
    return scripts_.emplace(program, std::make_shared<const features::once_script>(features::once_script_with(program)))
        .first->second;
}

void once_calls::tell_unsupported(const request& r, const char* why) {
    constexpr std::size_t most = 1000;  // users may send any name
    if (!engine_.report().active() || unsupported_.size() == most) return;
    const auto [name, is_new] = unsupported_.insert(r.name());
    if (!is_new) return;
    const error reason{errc::invalid_argument, *name + " runs at most once, not exactly once: " + why};
    engine_.report().tell(&observer::happened,
                          {.name = "once_unsupported", .level = log_level::warning, .why = &reason});
}

int once_calls::least_replicas_for(const command_facts& write) const noexcept {
    if (features::is_of_pattern(write)) return 0;
    return std::min(engine_.settings().min_replicas_acknowledging, detail::call_options::most_replicas);
}

void once_calls::need_least_replicas(request& write) const noexcept {
    const int least = least_replicas_for(write.facts());
    if (least <= write.own().replicas()) return;
    write.need_replicas(least);
    engine_.plain().note_confirmed_write();
}

void once_calls::note_refusal(const request& of_pattern) {
    is_refused_ = true;
    tell_unsupported(of_pattern, no_right);
}

}  // namespace valkeyxx::clients
