#include "routing/reads/reader_ranking.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

namespace valkeyxx::routing {
namespace {

using latency_span = std::chrono::steady_clock::duration;

// A node is slower than another one if it takes so many times as long, plus a margin. That of a replica against the
// primary is wide: the primary is the one node whose overload no other can make up for.
constexpr int slower_factor = 3;
constexpr std::chrono::milliseconds margin_to_replica{10};
constexpr std::chrono::milliseconds margin_to_primary{100};

// A replica is left out when it lags so much more than another one, until it has caught up to half of that.
constexpr std::chrono::milliseconds far_behind{2000};

void lower(std::optional<latency_span>& least, std::optional<latency_span> one) noexcept {
    if (one && (!least || *one < *least)) least = one;
}

bool is_slower(const latency_floor& own, std::optional<latency_span> other, latency_span margin) noexcept {
    const auto latency = own.value();
    return other && latency && own.is_settled() && *latency > *other * slower_factor + margin;
}

std::optional<latency_span> latency_to_compare(const router& routes, node_id node) noexcept {
    const node_status& status = routes.status(node);
    const bool is_alternative = can_answer_reads(status) && !status.limit().is_overloaded();
    return is_alternative ? routes.reads_of(node).latency.value() : std::nullopt;
}

void compare_latencies(router& routes, node_id head) noexcept {
    std::optional<latency_span> of_replicas;
    for (const node_id replica : routes.replicas_of(head)) {
        // One that is behind is no alternative, and its short latency would keep all the others out.
        if (!routes.reads_of(replica).is_behind) lower(of_replicas, latency_to_compare(routes, replica));
    }
    const auto of_primary = latency_to_compare(routes, head);
    for (const node_id replica : routes.replicas_of(head)) {
        node_reads& n = routes.reads_of(replica);
        n.is_slower =
            is_slower(n.latency, of_replicas, margin_to_replica) || is_slower(n.latency, of_primary, margin_to_primary);
    }
    node_reads& primary = routes.reads_of(head);
    primary.is_slower = is_slower(primary.latency, of_replicas, margin_to_replica);
    primary.is_behind = false;
}

void compare_lags(router& routes, node_id head) noexcept {
    std::optional<latency_span> least;
    for (const node_id replica : routes.replicas_of(head)) {
        if (can_answer_reads(routes.status(replica))) lower(least, routes.reads_of(replica).progress.lag());
    }
    for (const node_id replica : routes.replicas_of(head)) {
        node_reads& n = routes.reads_of(replica);
        const auto lag = n.progress.lag();
        n.is_behind = lag && least && *lag - *least > (n.is_behind ? far_behind / 2 : far_behind);
    }
}

}  // namespace

void compare_readers(router& routes, node_id member) noexcept {
    if (!routes.serves(member)) return;
    const node_id head = routes.head_of(member);
    compare_lags(routes, head);
    compare_latencies(routes, head);
    const auto review = [&routes](node_id node) {
        const bool is_new = routes.status(node).for_reads() == health::unchecked;
        if (!is_new && !is_fit_for_reads(routes, node)) routes.reads_of(node).share.restart();
    };
    review(head);
    std::ranges::for_each(routes.replicas_of(head), review);
}

void set_readers_watched(router& routes, node_id primary, bool watched) noexcept {
    routes.reads_of(primary).is_watched = watched;
    if (!routes.is_primary(primary)) return;
    const auto forget = [&routes](node_id node) {
        node_reads& n = routes.reads_of(node);
        n.share = {};
        n.latency = {};
        n.progress.forget();
    };
    forget(primary);
    std::ranges::for_each(routes.replicas_of(primary), forget);
    compare_readers(routes, primary);
}

void begin_round_of_readers(router& routes, node_id primary) noexcept {
    const auto advance = [&routes](node_id node) {
        routes.reads_of(node).share.next_round();
        routes.reads_of(node).latency.next_round();
    };
    advance(primary);
    std::ranges::for_each(routes.replicas_of(primary), advance);
    compare_readers(routes, primary);
}

double read_share_of(const router& routes, node_id node) noexcept {
    if (!routes.serves(node)) return 0;
    const node_id head = routes.head_of(node);
    // The first read from the shard begins with a new check.
    if (!routes.reads_of(head).is_watched) return routes.status(node).state() == node_state::healthy ? 1 : 0;
    const auto is_current = [&routes](node_id n) {
        return is_fit_for_reads(routes, n) && !routes.reads_of(n).is_behind;
    };
    const bool is_replaced =
        routes.reads_of(node).is_behind && std::ranges::any_of(routes.replicas_of(head), is_current);
    return is_fit_for_reads(routes, node) && !is_replaced ? routes.reads_of(node).share.value() : 0;
}

}  // namespace valkeyxx::routing
