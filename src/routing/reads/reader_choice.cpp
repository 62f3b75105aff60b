#include "routing/reads/reader_choice.hpp"

#include <algorithm>
#include <span>

#include "routing/reads/reader_ranking.hpp"
#include "routing/reads/replica_rule.hpp"

namespace valkeyxx::routing {
namespace {

// One choice in one shard.
class shard_readers {
  public:
    shard_readers(router& routes, node_id head, const read_promise* promise) noexcept
        : routes_{routes}, promise_{promise}, replicas_{routes.replicas_of(head)}, head_{head} {}

    reader choose(read_from how) noexcept {
        const auto takes_turn = [this](node_id n) { return is_fit(n) && routes_.reads_of(n).share.takes_turn(); };
        node_id node = by_policy(how, takes_turn);
        const bool is_preferred = node != no_node;
        if (!is_preferred) node = without_fit_turn(how);
        if (node != head_)
            return {routes_.reads_of(node).is_behind ? in_place_of(node, how) : node, read_reason::replica};
        const read_reason unmet = promise_ != nullptr ? why_promise_is_unmet() : read_reason::none;
        if (unmet != read_reason::none) return {head_, unmet};
        return {head_, is_preferred ? read_reason::preference : read_reason::no_replica};
    }

  private:
    [[nodiscard]] read_promise::time_point watermark(node_id replica) const noexcept {
        return routes_.reads_of(replica).progress.watermark(routes_.reads_of(head_).term, promise_->now);
    }
    // A write may have been acknowledged at the very time of the sample, but after it.
    [[nodiscard]] bool keeps_promise(node_id n) const noexcept {
        return promise_ == nullptr || n == head_ || watermark(n) > std::max(promise_->bound, promise_->own_write);
    }
    [[nodiscard]] bool is_fit(node_id n) const noexcept { return is_fit_for_reads(routes_, n) && keeps_promise(n); }

    template <class Good>
    node_id next(bool with_primary, Good good) noexcept {
        const auto count = static_cast<std::uint32_t>(replicas_.size()) + (with_primary ? 1 : 0);
        for (std::uint32_t i = 0; i < count; ++i) {
            const auto turn = routes_.reads_of(head_).next_reader++ % count;
            const node_id node = turn < replicas_.size() ? replicas_[turn] : head_;
            if (good(node)) return node;
        }
        return no_node;
    }

    // A node without a measurement counts as the quickest. replica_watch will measure it soon.
    template <class Good>
    node_id quickest(bool with_primary, Good good) noexcept {
        node_id best = with_primary && good(head_) ? head_ : no_node;
        for (const node_id n : replicas_) {
            if (good(n) && (best == no_node || routes_.status(n).latency() < routes_.status(best).latency())) best = n;
        }
        return best;
    }

    template <class Good>
    node_id nearest(bool with_primary, Good good) noexcept {
        const auto is_near = [&](node_id n) { return routes_.is_in_own_zone(n) && good(n); };
        if (const node_id replica = next(false, is_near); replica != no_node) return replica;
        if (with_primary && is_near(head_)) return head_;
        return next(false, [&](node_id n) { return !routes_.is_in_own_zone(n) && good(n); });
    }

    template <class Good>
    node_id by_policy(read_from how, Good good) noexcept {
        switch (how) {
            case read_from::primary:
                break;
            case read_from::prefer_replica:
                return next(false, good);
            case read_from::random:
                routes_.reads_of(head_).next_reader =
                    static_cast<std::uint32_t>(routes_.random().below(replicas_.size() + 1));
                return next(true, good);
            case read_from::round_robin:
                return next(true, good);
            case read_from::lowest_latency:
                return quickest(true, good);
            case read_from::same_zone:
                return nearest(true, good);
        }
        return head_;
    }

    node_id without_fit_turn(read_from how) noexcept {
        if (is_fit(head_)) return head_;
        if (const node_id n = next(false, [this](node_id each) { return is_fit(each); }); n != no_node) return n;
        // All are slow, and one of them alone would be slower still.
        const auto answers = [this](node_id n) { return can_answer_reads(routes_.status(n)) && keeps_promise(n); };
        if (const node_id n = by_policy(how, answers); n != no_node) return n;
        if (routes_.status(head_).for_reads() != health::silent) return head_;
        // The primary is gone, so its replicas are cut off. They still have its data.
        const node_id left = next(false, [this](node_id n) {
            return !routes_.status(n).is_down() && may_be_read(routes_, n) && keeps_promise(n);
        });
        return left != no_node ? left : head_;
    }

    // Only another replica gets the turn of one that is behind, so that lag moves no reads to the primary.
    node_id in_place_of(node_id behind, read_from how) noexcept {
        const auto is_current = [this](node_id n) {
            return is_fit(n) && !routes_.reads_of(n).is_behind && routes_.reads_of(n).share.takes_turn();
        };
        const std::uint32_t turn = routes_.reads_of(head_).next_reader;
        routes_.reads_of(head_).next_reader = static_cast<std::uint32_t>(routes_.random().below(replicas_.size()));
        const node_id other = how == read_from::same_zone        ? nearest(false, is_current)
                              : how == read_from::lowest_latency ? quickest(false, is_current)
                                                                 : next(false, is_current);
        routes_.reads_of(head_).next_reader = turn;
        return other != no_node ? other : behind;
    }

    // `none`: a replica that could have answered keeps the promise, or there is no such replica.
    [[nodiscard]] read_reason why_promise_is_unmet() const noexcept {
        read_reason why = read_reason::none;
        for (const node_id n : replicas_) {
            if (!is_fit_for_reads(routes_, n)) continue;
            if (keeps_promise(n)) return read_reason::none;
            if (routes_.reads_of(n).progress.is_known(routes_.reads_of(head_).term, promise_->now)) {
                const bool is_stale =
                    promise_->bound != read_promise::time_point::min() && watermark(n) <= promise_->bound;
                if (why != read_reason::own_write) why = is_stale ? read_reason::staleness : read_reason::own_write;
            } else if (why == read_reason::none) {
                why = read_reason::unknown;
            }
        }
        return why;
    }

    router& routes_;
    const read_promise* promise_;  // nullptr: any replica will do
    std::span<const node_id> replicas_;
    node_id head_;
};

reader choose_for_slot(router& routes, std::uint16_t slot, read_from how, const read_promise* promise) noexcept {
    const node_id head = routes.primary(slot);
    return head == no_node ? reader{} : shard_readers{routes, head, promise}.choose(how);
}

}  // namespace

[[gnu::flatten]] reader choose_reader(router& routes, std::uint16_t slot, read_from how) noexcept {
    return choose_for_slot(routes, slot, how, nullptr);
}

reader choose_reader(router& routes, std::uint16_t slot, read_from how, const read_promise& promise) noexcept {
    return choose_for_slot(routes, slot, how, &promise);
}

void take_back_choice(router& routes, std::uint16_t slot, node_id chosen) noexcept {
    const node_id head = routes.primary(slot);
    if (head == no_node) return;
    --routes.reads_of(head).next_reader;
    routes.reads_of(chosen).share.take_back_turn();
}

}  // namespace valkeyxx::routing
