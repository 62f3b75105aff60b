#include "protocol/client_cache.hpp"

#include <algorithm>
#include <iterator>
#include <new>
#include <utility>

namespace valkeyxx::protocol {
namespace {

constexpr std::size_t place_in_table = 32;  // in bytes, for an element of a hash table and for the allocation itself
constexpr int looked_at = 16;               // least recently used entries, from which the one to remove is chosen
constexpr std::uint8_t most_new_uses = 32;  // from then on, threads only read the entry
constexpr std::chrono::hours for_ever{24 * 365};  // can be added to any time without overflow

constexpr auto no_sole_source = ~client_cache::source{0};

bool same_client(client_cache::source a, client_cache::source b) noexcept {
    return a >> 32U == b >> 32U;
}

std::size_t size_of(reply_view reply) noexcept {
    std::size_t size = 0;
    for (const resp::node* n = reply.node(); n != reply.node() + reply.node()->span; ++n) {
        size += sizeof *n + reply_view{reply.bytes(), n}.text().size();
    }
    return size;
}

}  // namespace

client_cache::client_cache(const cache_options& limits, bool slots_move)
    : limits_{limits}, slots_move_{slots_move}, slots_{std::make_unique<std::array<slot_list, slot_count>>()} {
    limits_.max_entry_bytes = std::min(limits_.max_entry_bytes, limits_.max_bytes);
    limits_.longest_ttl = std::min<std::chrono::milliseconds>(limits_.longest_ttl, for_ever);
    limits_.max_silence = std::min<std::chrono::milliseconds>(limits_.max_silence, for_ever);
}

client_cache::~client_cache() {
    while (!entries_.empty()) drop(*entries_.begin()->second);
}

inline auto client_cache::valid(std::string_view request, duration ttl, time_point now) const noexcept -> entry* {
    const auto found = entries_.find(request);
    if (found == entries_.end() || !kept(*found->second)) return nullptr;
    entry& e = *found->second;
    if (e.until <= now) return nullptr;
    const auto silence = now - e.of->sure;
    // Invalidations may be missing, and the connection may be dead. Or only this caller needs a newer reply.
    return silence > limits_.max_silence || now - e.asked >= ttl ? nullptr : &e;
}

[[gnu::flatten]] auto client_cache::find(std::string_view request, duration ttl, time_point now, source asker) noexcept
    -> std::optional<hit> {
    entry* const found = valid(request, ttl, now);
    if (found == nullptr) return std::nullopt;
    entry& e = *found;
    peer& by = *e.of;
    ++stats_.hits;
    ++e.uses;
    in_use_.splice(in_use_.begin(), in_use_, in_use_.iterator_to(e));
    const bool is_silent = now - by.sure >= limits_.max_silence / 2;
    const bool ask = is_silent && same_client(e.by, asker) && !std::exchange(by.asked, true);
    if (!is_silent) by.asked = false;
    return hit{.reply = &e.reply, .from = e.by, .key = ask ? e.keys.front().at->key : std::string_view{}, .ask = ask};
}

void client_cache::missed(std::string_view request, time_point now) noexcept {
    ++stats_.misses;
    const auto found = entries_.find(request);
    if (found != entries_.end() && kept(*found->second) && found->second->until <= now) {
        drop(*found->second, stats_.expirations);
    }
}

[[gnu::flatten]] const value* client_cache::find_checked(std::string_view request, duration ttl,
                                                         time_point now) const noexcept {
    entry* const found = valid(request, ttl, now);
    if (found == nullptr || needs_check(*found->of, now)) return nullptr;
    const std::uint8_t uses = found->new_uses.load(std::memory_order_relaxed);
    if (uses < most_new_uses) found->new_uses.store(static_cast<std::uint8_t>(uses + 1), std::memory_order_relaxed);
    return &found->reply;
}

// A silent connection has to be asked, and its answer has to be read.
bool client_cache::needs_check(const peer& by, time_point now) const noexcept {
    return now >= by.checked_until.load(std::memory_order_relaxed) || now - by.sure >= limits_.max_silence / 2;
}

bool client_cache::needs_check(source by, time_point now) const noexcept {
    const auto found = peers_.find(by);
    return found != peers_.end() && needs_check(found->second, now);
}

void client_cache::checked(source by, time_point until) noexcept {
    const auto found = peers_.find(by);
    if (found != peers_.end()) found->second.checked_until.store(until, std::memory_order_relaxed);
}

bool client_cache::awaits_expiry(std::string_view request, source asker) const noexcept {
    const auto found = entries_.find(request);
    if (found == entries_.end()) return false;
    const entry& e = *found->second;
    return !kept(e) && e.has_reply && same_client(e.by, asker);
}

auto client_cache::begin(const question& q, time_point now) -> ticket {
    if (awaited_bytes_ > limits_.max_bytes / 4) return 0;
    const auto found = entries_.find(q.request);
    if (found != entries_.end()) {
        if (!kept(*found->second)) return 0;
        drop(*found->second);  // find() did not return it
    }
    auto made = std::make_unique<entry>();
    entry& e = *made;
    e.bytes = sizeof(entry) + place_in_table + q.request.size();
    for (std::string_view key : q.keys) e.bytes += sizeof(link) + sizeof(group) + place_in_table + key.size();
    if (e.bytes > limits_.max_entry_bytes) return 0;
    e.request = q.request;
    e.by = q.by;
    e.id = ++last_ticket_;
    e.asked = now;
    e.until = now + std::min<time_span>(q.ttl, limits_.longest_ttl);
    e.replies_due = q.keys.size();
    e.keys = std::vector<link>(q.keys.size());  // its elements do not move
    peer& by = peers_[e.by];
    e.of = &by;
    waited_for_.emplace(e.id, &e);
    try {
        for (std::size_t i = 0; i < q.keys.size(); ++i) {
            group& g = group_of(q.keys[i]);
            e.keys[i].of = &e;
            e.keys[i].at = &g;
            g.entries.push_back(e.keys[i]);
            if (!sole_sources_.empty()) {
                source& sole = sole_sources_[key_slot(q.keys[i])];
                if (sole != e.by) sole = no_sole_source;
            }
        }
        entries_.try_emplace(std::string_view{e.request}).first->second = std::move(made);
    } catch (const std::bad_alloc&) {
        waited_for_.erase(e.id);
        leave_groups(e);
        throw;
    }
    by.entries.push_back(e);
    awaited_bytes_ += e.bytes;
    return e.id;
}

auto client_cache::waited_for(ticket t) noexcept -> entry* {
    const auto found = waited_for_.find(t);
    return found == waited_for_.end() ? nullptr : found->second;
}

auto client_cache::group_of(std::string_view key) -> group& {
    const auto found = groups_.find(key);
    if (found != groups_.end()) return *found->second;
    auto made = std::make_unique<group>();
    group& g = *made;
    g.key = key;
    groups_.try_emplace(std::string_view{g.key}).first->second = std::move(made);
    (*slots_)[key_slot(key)].push_back(g);
    return g;
}

void client_cache::answered(ticket t, reply_view reply) {
    entry* const e = waited_for(t);
    if (e == nullptr) return;
    const std::size_t size = reply.is_error() ? 0 : size_of(reply);
    if (reply.is_error() || e->bytes + size > limits_.max_entry_bytes) {
        drop(*e);
        return;
    }
    e->reply = value{reply};
    e->has_reply = true;
    e->bytes += size;
    awaited_bytes_ += size;
}

void client_cache::expires(ticket t, reply_view reply) {
    entry* const e = waited_for(t);
    if (e == nullptr) return;
    constexpr std::int64_t for_good = -1;
    constexpr std::int64_t absent = -2;
    const auto left = reply.as_integer();
    // The lifetime is unknown, or the key is absent and may be created on another node without a notification.
    const bool unsure = !left || *left < absent || (*left == absent && slots_move_);
    if (unsure) {
        e->until = std::min<time_point>(e->until, e->asked + limits_.max_silence);
    } else if (*left > for_good && *left < limits_.longest_ttl.count()) {
        e->until = std::min<time_point>(e->until, e->asked + std::chrono::milliseconds{*left});
    }
    if (--e->replies_due != 0) return;
    if (e->has_reply) {
        keep(*e);
    } else {
        drop(*e);
    }
}

void client_cache::give_up(ticket t) {
    if (entry* const e = waited_for(t)) drop(*e);
}

void client_cache::keep(entry& e) {
    waited_for_.erase(std::exchange(e.id, 0));
    awaited_bytes_ -= e.bytes;
    bytes_ += e.bytes;
    in_use_.push_front(e);
    ++stats_.stored;
    while (bytes_ > limits_.max_bytes && !in_use_.empty()) {
        ++stats_.evictions;
        drop(next_to_go());
    }
}

// Entries that seem to be the least recently used ones, but were found by find_checked(), move behind the newest one.
void client_cache::take_over_uses() noexcept {
    while (const auto uses = in_use_.back().new_uses.exchange(0, std::memory_order_relaxed)) {
        entry& last = in_use_.back();
        last.uses += uses;
        in_use_.splice(std::next(in_use_.begin()), in_use_, in_use_.iterator_to(last));
    }
}

auto client_cache::next_to_go() noexcept -> entry& {
    take_over_uses();
    entry* found = &in_use_.back();
    if (limits_.eviction == cache_eviction::least_recently_used) return *found;
    // Each comparison lowers the number of uses. Otherwise, an entry that was used often long ago would never be
    // removed.
    auto next = in_use_.end();
    for (int i = 0; i < looked_at && next != in_use_.begin(); ++i) {
        --next;
        next->uses += next->new_uses.exchange(0, std::memory_order_relaxed);
        if (next->uses < found->uses) found = &*next;
        if (next->uses != 0) next->uses -= 1 + next->uses / 64;
    }
    return *found;
}

void client_cache::leave_groups(entry& e) noexcept {
    for (link& l : e.keys) {
        if (l.at == nullptr) return;  // the remaining keys were not linked yet
        group& g = *l.at;
        g.entries.erase(g.entries.iterator_to(l));
        if (!g.entries.empty()) continue;
        auto& of_slot = (*slots_)[key_slot(g.key)];
        of_slot.erase(of_slot.iterator_to(g));
        const auto place = groups_.find(std::string_view{g.key});
        const auto over = std::move(place->second);  // the key in it is needed to find the place
        groups_.erase(place);
    }
}

void client_cache::drop(entry& e) noexcept {
    leave_groups(e);
    auto& of_source = e.of->entries;
    of_source.erase(of_source.iterator_to(e));
    if (kept(e)) {
        in_use_.erase(in_use_.iterator_to(e));
        bytes_ -= e.bytes;
    } else {
        waited_for_.erase(e.id);
        awaited_bytes_ -= e.bytes;
    }
    const auto place = entries_.find(std::string_view{e.request});
    const auto over = std::move(place->second);
    entries_.erase(place);
}

// --- invalidation ----------------------------------------------------------------------------------------------------

// An entry whose reply is still awaited counts as `raced`: its reply will not be kept.
void client_cache::drop(entry& e, std::uint64_t& counted_as) noexcept {
    ++(kept(e) ? counted_as : stats_.raced);
    drop(e);
}

void client_cache::drop_key(std::string_view key, std::uint64_t& counted_as) noexcept {
    for (auto found = groups_.find(key); found != groups_.end(); found = groups_.find(key)) {
        drop(*found->second->entries.front().of, counted_as);
    }
}

void client_cache::invalidate(std::string_view key) {
    drop_key(key, stats_.invalidations);
}

void client_cache::overwrite(std::string_view key) {
    drop_key(key, stats_.overwritten);
}

void client_cache::overwrite_slot(std::uint16_t slot) {
    auto& groups = (*slots_)[slot];
    while (!groups.empty()) drop(*groups.front().entries.front().of, stats_.overwritten);
}

void client_cache::overwrite_all() {
    while (!entries_.empty()) drop(*entries_.begin()->second, stats_.overwritten);
}

void client_cache::await_invalidations(time_point now, source ran_on) noexcept {
    for (auto& [by, connection] : peers_) {
        connection.sure = now - 2 * for_ever;
        if (by != ran_on) connection.counts_from = now;
    }
}

std::optional<std::string> client_cache::some_key_of(source by) const {
    const auto found = peers_.find(by);
    if (found == peers_.end() || found->second.entries.empty()) return std::nullopt;
    return found->second.entries.back().keys.front().at->key;
}

void client_cache::clear() noexcept {
    while (!entries_.empty()) drop(*entries_.begin()->second, stats_.removed);
}

void client_cache::forget_key(std::string_view key) noexcept {
    drop_key(key, stats_.removed);
}

void client_cache::forget_request(std::string_view request) noexcept {
    const auto found = entries_.find(request);
    if (found != entries_.end()) drop(*found->second, stats_.removed);
}

void client_cache::flush(source by) {
    const auto found = peers_.find(by);
    if (found == peers_.end() || found->second.entries.empty()) return;
    ++stats_.flushes;
    std::uint64_t uncounted = 0;
    while (!found->second.entries.empty()) drop(found->second.entries.front(), uncounted);
}

void client_cache::lost(source by) {
    flush(by);
    peers_.erase(by);
}

void client_cache::confirmed(source by, time_point asked) {
    const auto found = peers_.find(by);
    if (found == peers_.end()) return;
    if (asked >= found->second.counts_from) found->second.sure = std::max(found->second.sure, asked);
    found->second.asked = false;
}

void client_cache::owners_changed(const std::function<source(std::uint16_t)>& owner) {
    sole_sources_.resize(slot_count, no_sole_source);
    std::vector<entry*> outdated;
    for (std::size_t slot = 0; slot < slot_count; ++slot) {
        auto& groups = (*slots_)[slot];
        if (groups.empty()) continue;
        const source now = owner(static_cast<std::uint16_t>(slot));
        if (sole_sources_[slot] == now) continue;
        for (group& g : groups) {
            for (link& l : g.entries) {
                const bool once = &l == &l.of->keys.front();  // an entry with several keys is counted once
                if (once && l.of->by != now && same_client(l.of->by, now)) outdated.push_back(l.of);
            }
        }
        for (entry* const e : std::exchange(outdated, {})) drop(*e, stats_.moved);
        sole_sources_[slot] = now;
    }
}

cache_stats client_cache::statistics() const noexcept {
    cache_stats all = stats_;
    all.entries = entries_.size() - waited_for_.size();
    all.bytes = bytes_;
    return all;
}

}  // namespace valkeyxx::protocol
