#include "client/connection/reply_cache.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "io/system/system.hpp"

#include <valkeyxx/shared_cache.hpp>

namespace valkeyxx::clients {
namespace {

// What has to be the same for all clients of a shared cache, as far as the configuration tells it: two clients of one
// cluster can have different seeds.
std::string description_of(const config& settings, detail::layout servers) {
    std::string text = std::to_string(static_cast<int>(servers)) + " " + std::to_string(settings.database) + " " +
                       settings.username + "@" + settings.service;
    if (servers == detail::layout::one_server) text += settings.seeds.front().text();
    return text;
}

}  // namespace

reply_cache::reply_cache(const config& settings, detail::layout servers)
    : rules_{settings.cache}, keep_{settings.cache.shared}, slots_move_{servers == detail::layout::cluster} {
    // Its mutex may be locked by a thread that does not exist here.
    if (keep_ && keep_->replies_->process != io::system::process_id())
        throw exception{error{errc::after_fork, "the shared cache is of the process that has forked this one"}};
    if (!keep_ || servers == detail::layout::undecided) {
        use_own(keep_ ? keep_->replies_->limits : settings.cache);
        if (!keep_ && settings.cache.check_interval.count() != 0) readers_ = std::make_unique<cache_readers>();
    } else if (!join_shared(settings, servers)) {
        throw exception{
            error{errc::invalid_argument,
                  "config::cache.shared is used by clients of other servers, or of another database or user"}};
    }
}

void reply_cache::use_own(const cache_options& limits) {
    own_ = std::make_unique<protocol::client_cache>(limits, slots_move_);
    cache_ = own_.get();
}

bool reply_cache::join_shared(const config& settings, detail::layout servers) {
    shared_replies& all = *keep_->replies_;
    const std::lock_guard lock{all.mutex};
    std::string description = description_of(settings, servers);
    if (!all.cache) {
        all.cache = std::make_unique<protocol::client_cache>(all.limits, slots_move_);
        all.servers = std::move(description);
    } else if (all.servers != description) {
        return false;
    }
    client_ = ++all.joined;
    ++all.members;
    admitted_ = servers == detail::layout::one_server;
    cache_ = all.cache.get();
    shared_ = &all;
    own_.reset();
    return true;
}

void reply_cache::set_layout(const config& settings, detail::layout servers) {
    exclude_readers();
    slots_move_ = servers == detail::layout::cluster;
    if (shared_ != nullptr) {  // The other clients have the same seed, and will find the same cluster.
        beside_readers([](auto& c) { c.let_slots_move(); });
    } else if (!keep_ || !join_shared(settings, servers)) {
        use_own(keep_ ? keep_->replies_->limits : settings.cache);
    }
}

reply_cache::~reply_cache() {
    if (shared_ != nullptr) leave_shared();
}

void reply_cache::leave_shared() noexcept {
    const std::lock_guard lock{shared_->mutex};
    if (shared_->counted_by == this) shared_->counted_by = nullptr;
    if (--shared_->members == 0) shared_->nodes.clear();
}

bool reply_cache::has_nodes(std::set<std::string> names) {
    {
        const std::lock_guard lock{shared_->mutex};
        std::set<std::string>& known = shared_->nodes;
        const bool same = admitted_ || known.empty() || std::any_of(names.begin(), names.end(), [&](const auto& name) {
                              return known.contains(name);
                          });
        if (same) {
            known = std::move(names);
            admitted_ = true;
            return true;
        }
    }
    use_own(shared_->limits);
    leave_shared();
    shared_ = nullptr;
    client_ = 0;
    admitted_ = true;
    return false;
}

auto reply_cache::find_shared(std::string_view request, std::chrono::milliseconds ttl, time_point now) -> hit {
    if (!admitted_) return {};
    const std::lock_guard lock{shared_->mutex};
    const hit found = hit_of(cache_->find(request, ttl, now, source_of(0)));
    if (found.reply == nullptr) return {};
    ++own_stats_.hits;
    found_ = *found.reply;  // another client may remove it while this one still reads
    found_key_ = found.key;
    return {.reply = &found_, .key = found_key_, .ask = found.ask};
}

void reply_cache::missed(std::string_view request, time_point now) noexcept {
    ++own_stats_.misses;
    if (admitted_) with([&](auto& c) { c.missed(request, now); });
}

void reply_cache::owners_changed(const std::function<routing::node_id(std::uint16_t)>& owner) {
    with([&](auto& c) { c.owners_changed([&](std::uint16_t slot) { return source_of(owner(slot)); }); });
}

cache_stats reply_cache::statistics() const {
    if (shared_ == nullptr) {
        cache_stats all = cache_->statistics();
        all.untracked = own_stats_.untracked;
        all.hits += hits_of_readers();
        return all;
    }
    cache_stats own = own_stats_;
    const std::lock_guard lock{shared_->mutex};
    if (shared_->counted_by == nullptr) shared_->counted_by = this;
    if (shared_->counted_by == this) {
        const cache_stats all = cache_->statistics();
        own.entries = all.entries;
        own.bytes = all.bytes;
    }
    return own;
}

}  // namespace valkeyxx::clients

namespace valkeyxx {

shared_cache::shared_cache(const cache_options& limits) : replies_{std::make_unique<clients::shared_replies>(limits)} {
    using namespace std::chrono_literals;
    if (limits.longest_ttl < 1ms || limits.max_silence < 2ms) {
        throw exception{error{errc::invalid_argument,
                              "shared_cache: longest_ttl is less than 1 ms, or max_silence less than 2 ms"}};
    }
    replies_->process = io::system::process_id();
}

shared_cache::~shared_cache() = default;

cache_stats shared_cache::statistics() const {
    const std::lock_guard lock{replies_->mutex};
    return replies_->cache ? replies_->cache->statistics() : cache_stats{};
}

}  // namespace valkeyxx
