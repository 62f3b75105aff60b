#include "client/engine/exactly_once/once_calls.hpp"

#include <new>

#include "client/engine/engine.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

once_calls::once_calls(engine& e, std::uint64_t client)
    : records{client, e.settings().once_prefix}, eviction{e}, trimmer{e}, engine_{e} {}

void once_calls::learn_clock(routing::node_id node, std::chrono::milliseconds ahead) {
    if (node >= ahead_.size()) ahead_.resize(node + std::size_t{1});
    ahead_[node] = ahead;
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

std::uint64_t once_calls::requests_so_far() const noexcept {
    return engine_.counters().commands - scripts_started_;
}

// The caller of a synchronous client waits, and calls of other threads have no order with its call.
bool once_calls::can_restart_in_order(std::uint64_t requests) const noexcept {
    return engine_.has_waiters() || (requests_so_far() == requests && !engine_.limits().has_waiting());
}

bool once_calls::note_refusal(const request& r, const error& why) noexcept try {
    if (engine_.settings().min_replicas_acknowledging != 0 || !features::is_record_refused(why)) return false;
    leaves_out_optional_ = true;
    tell_unsupported(r, no_right);
    return true;
} catch (const std::bad_alloc&) {
    return false;  // the request fails with the refusal
}

}  // namespace valkeyxx::clients
