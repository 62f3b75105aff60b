#include "client/replication/commit_group.hpp"

#include <algorithm>
#include <cassert>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {
namespace {

bool takes_commands(const replica_wait& link) noexcept {
    return !link.is_waiting() && !link.is_lost() && !link.on()->spent();
}

}  // namespace

// --- the queue ---

void commit_group::enter(request& r, std::uint64_t turn, bool after_shared) {
    const connection* const shared = after_shared ? engine_.nodes().shared_connection(node_) : nullptr;
    const std::uint64_t end = shared == nullptr || shared->backlog() == 0 ? 0
                              : !shared->has_unwritten()                  ? shared->next()
                                                                          : not_known;
    if (front_ != 0 && front_ >= queue_.size() / 2) {
        queue_.erase(queue_.begin(), queue_.begin() + static_cast<std::ptrdiff_t>(std::exchange(front_, 0)));
        for (std::size_t i = 0; i < queue_.size(); ++i) {
            if (queue_[i].who != nullptr) queue_[i].who->position = i;
        }
    }
    const bool had_unanswered = has_unanswered();
    queue_.push_back({.who = &r, .turn = turn, .shared_end = end});
    r.position = queue_.size() - 1;
    if (!had_unanswered) first_open_ = turn;
    next_turn_ = turn + 1;
    has_unknown_ends_ = has_unknown_ends_ || end == not_known;
    ++queued_;
    queued_bytes_ += r.wire_size();
    r.wire.on = nullptr;
    r.order.waits_for = node_;
    r.move_to(*this);
}

request& commit_group::take(std::size_t index) noexcept {
    request& r = *std::exchange(queue_[index].who, nullptr);
    --queued_;
    queued_bytes_ -= r.wire_size();
    while (front_ != queue_.size() && queue_[front_].who == nullptr) ++front_;
    r.move_to(request::place::nowhere);
    return r;
}

void commit_group::give_up(engine& e, request& r, giving_up why) {
    assert(queue_[r.position].who == &r);
    remove(r);
    r.waited.reason = wait_reason::earlier;
    end_unsent(e, r, why);
}

// The end of one request may end others, and move them in the queue.
void commit_group::send_back_moved() noexcept {
    const error why = base::brief_error(errc::client_closed, "another node serves the slot now");
    const routing::router& router = engine_.router();
    const auto has_moved = [&](const entry& e) {
        if (e.who == nullptr || e.who->route.pinned != routing::no_node || e.who->route.asking) return false;
        return !router.is_primary(node_) || e.who->is_for_other_node(router, node_);
    };
    std::uint64_t last = 0;
    while (true) {
        const auto later = std::ranges::lower_bound(queue_, last, {}, &entry::turn);
        const auto next = std::find_if(later, queue_.end(), has_moved);
        if (next == queue_.end()) return;
        last = next->turn;
        engine_.recovery().unsent(take(static_cast<std::size_t>(next - queue_.begin())), why);
    }
}

void commit_group::close(const error& why) noexcept {
    while (queued_ != 0) engine_.fail(take(front_), why, executed::no);
    for (const auto& link : links_) link->lost(why);
    give_back_idle();
}

// --- what has been answered ---

bool commit_group::has_all_replies() const noexcept {
    return current_ == nullptr || current_->on()->backlog() == 0;
}

bool commit_group::has_passed_checkpoint() const noexcept {
    return current_->on()->oldest() >= std::min(checkpoint_position_, current_->on()->next());
}

std::uint64_t commit_group::first_queued() const noexcept {
    return queued_ != 0 ? queue_[front_].turn : next_turn_;
}

std::uint64_t commit_group::first_open() const noexcept {
    if (has_all_replies()) return first_queued();
    return checkpoint_turn_ > first_open_ && has_passed_checkpoint() ? checkpoint_turn_ : first_open_;
}

bool commit_group::is_stalled() const noexcept {
    return std::ranges::any_of(links_, [](const auto& link) { return link->is_stalled(); });
}

bool commit_group::is_silent() const noexcept {
    return std::ranges::any_of(links_, [](const auto& link) { return link->on()->suspected(); });
}

bool commit_group::is_silent_like(const connection& shared) const noexcept {
    return std::ranges::any_of(links_, [&shared](const auto& link) { return link->on()->is_silent_like(shared); });
}

auto commit_group::load() const noexcept -> amount {
    amount all{.commands = queued_, .bytes = queued_bytes_, .queued = queued_};
    for (const auto& link : links_) {
        all.commands += link->writes() + link->on()->backlog();
        all.bytes += link->bytes() + link->on()->limit().bytes();
    }
    return all;
}

void commit_group::for_each_queued(const std::function<void(request&)>& use) const {
    for (const entry& e : queue_) {
        if (e.who != nullptr) use(*e.who);
    }
}

// --- the next step ---

bool commit_group::is_due(const entry& e) const noexcept {
    if (e.shared_end == 0) return true;
    const connection* const shared = engine_.nodes().shared_connection(node_);
    return shared->backlog() == 0 ||
           (e.shared_end != not_known && shared->oldest() >= std::min(e.shared_end, shared->next()));
}

bool commit_group::can_fix_ends() const noexcept {
    return has_unknown_ends_ && !engine_.nodes().shared_connection(node_)->has_unwritten();
}

// nullptr: there is none, or the requests on another one have no replies yet.
replica_wait* commit_group::open_link() const noexcept {
    if (current_ != nullptr && takes_commands(*current_)) return current_;
    if (!has_all_replies()) return nullptr;
    const auto found = std::ranges::find_if(links_, [](const auto& link) { return takes_commands(*link); });
    return found != links_.end() ? found->get() : nullptr;
}

// While attempts to connect fail, a request waits for the one in progress, or for a connection that is in WAIT.
// Otherwise it fails like an attempt.
bool commit_group::can_send() const noexcept {
    if (queued_ == 0 || !is_due(queue_[front_])) return false;
    if (open_link() != nullptr) return true;
    if (!has_all_replies()) return false;
    const auto comes_back = [](const auto& link) { return link->is_waiting() && !link->is_lost(); };
    return engine_.exclusive().can_lend_to_side_channel(*queue_[front_].who, node_) ||
           (!engine_.dialling_of(node_).under_way() && std::ranges::none_of(links_, comes_back));
}

// A WAIT for as many replicas or fewer has to end first in any case. Meanwhile this connection takes commands.
bool commit_group::may_ask(const replica_wait& link) const noexcept {
    const auto comes_first = [&link](const auto& other) {
        return other->is_waiting() && other->replicas() <= link.replicas();
    };
    return link.can_ask() && (link.is_waiting() || std::ranges::none_of(links_, comes_first));
}

bool commit_group::can_step() const noexcept {
    return can_send() || can_fix_ends() ||
           std::ranges::any_of(links_, [this](const auto& link) { return may_ask(*link) || link->is_idle(); });
}

bool commit_group::only_awaits_replicas() const noexcept {
    const auto awaits = [this](const auto& link) { return link->has_asked() || (link->can_ask() && !may_ask(*link)); };
    return queued_ == 0 && !has_unknown_ends_ && std::ranges::all_of(links_, awaits) &&
           std::ranges::any_of(links_, [](const auto& link) { return link->has_asked(); });
}

void commit_group::step() noexcept {
    if (can_fix_ends()) {
        const std::uint64_t end = engine_.nodes().shared_connection(node_)->next();
        for (entry& e : queue_) e.shared_end = std::min(e.shared_end, end);
        has_unknown_ends_ = false;
    }
    send_due();
    for (const auto& link : links_) {
        if (may_ask(*link)) link->ask();
    }
    give_back_idle();
}

// Writes that have their replies get their WAIT first. Otherwise later ones could delay it again and again.
void commit_group::send_due() noexcept {
    for (const auto& link : links_) {
        if (link.get() != current_ && may_ask(*link)) link->ask();
    }
    if (current_ != nullptr && current_->has_writes() && may_ask(*current_)) current_->ask();
    if (can_send()) send_queued();
}

void commit_group::send_queued() noexcept {
    first_open_ = first_open();
    do {
        request& r = take(front_);
        engine_.proceed(r, [&] {
            // An earlier request may have been refused meanwhile.
            if (r.route.asking || !engine_.recovery().held_back(r)) send(r);
        });
    } while (can_send());
    if (current_ == nullptr || checkpoint_turn_ > first_open_ || current_->on()->has_unwritten()) return;
    checkpoint_position_ = current_->on()->next();
    checkpoint_turn_ = first_queued();
}

void commit_group::send(request& r) {
    if (current_ == nullptr || !takes_commands(*current_)) {
        if (open_link() == nullptr && !engine_.exclusive().can_lend_to_side_channel(r, node_)) {
            return engine_.recovery().unsent(r, error{engine_.dialling_of(node_).why()});
        }
        choose_link();
    }
    current_->expect(r);
    connection& on = *current_->on();
    try {
        on.submit(r, r.route.asking);
    } catch (const std::bad_alloc&) {
        if (!on.ready() && !on.connecting()) on.no_memory();
        throw;
    }
}

void commit_group::choose_link() {
    replica_wait* link = open_link();
    if (link == nullptr) {
        spare_.reserve(links_.size() + spare_.size() + 1);
        links_.reserve(links_.size() + 1);
        if (spare_.empty()) spare_.push_back(owner_.make_wait());
        spare_.back()->attach(engine_.exclusive().lend_to_side_channel(node_));
        link = links_.emplace_back(std::move(spare_.back())).get();
        spare_.pop_back();
    }
    current_ = link;
    checkpoint_turn_ = 0;
}

void commit_group::give_back_idle() noexcept {
    for (std::size_t i = links_.size(); i-- != 0;) {
        if (!links_[i]->is_idle()) continue;
        if (current_ == links_[i].get()) current_ = nullptr;
        connection_lease lease{.on = links_[i]->detach()};
        spare_.push_back(std::move(links_[i]));
        links_.erase(links_.begin() + static_cast<std::ptrdiff_t>(i));
        if (engine_.closed()) continue;
        engine_.exclusive().give_back(lease);
    }
}

}  // namespace valkeyxx::clients
