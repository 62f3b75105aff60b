#include "fleet/recovery.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::simulation::fleet {
namespace {

using namespace std::chrono_literals;

constexpr auto between_looks = 5ms;
constexpr auto under_way = 10ms;  // a command that is started so shortly before the next incident may be hit by it

bool shard_works(const cluster& nodes, std::size_t shard) {
    if (nodes.primary_of_shard(shard) == nobody) return false;
    const node& primary = nodes.at(nodes.primary_of_shard(shard));
    return primary.runs() && !primary.cut && !primary.loading() && !primary.cluster_down();
}

}  // namespace

recovery::recovery(world& w, incident what, std::chrono::seconds end, std::size_t clients)
    : world_{w}, incident_{std::move(what)}, shards_(w.nodes.shards()) {
    times_.begin = incident_.begin;
    times_.end = end;
    times_.clients.resize(clients);
    for (const std::size_t shard : incident_.shards)
        shards_[shard].first_success.assign(clients, recovery_times::never);
    w.time.at(scheduler::start + incident_.earliest_end, [this] { look_at_servers(); });
}

void recovery::look_at_servers() {
    bool all = true;
    for (const std::size_t shard : incident_.shards) {
        auto& since = shards_[shard].works_since;
        if (!since && shard_works(world_.nodes, shard)) since = scheduler::elapsed();
        all = all && since.has_value();
    }
    if (all) {
        times_.servers_work = scheduler::elapsed();
    } else if (!is_over()) {
        world_.time.after(between_looks, [this] { look_at_servers(); });
    }
}

void recovery::ended(std::size_t client, std::size_t shard, duration started, bool succeeded) {
    if (times_.servers_work && started >= *times_.servers_work + time_to_recover && started < times_.end - under_way) {
        ++times_.later;
        if (!succeeded) ++times_.later_failed;
    }
    shard_state& s = shards_[shard];
    if (!succeeded || !s.works_since || is_over()) return;
    s.first_success[client] = std::min(s.first_success[client], scheduler::elapsed() - *s.works_since);
}

std::vector<std::size_t> recovery::unproven(std::size_t client) const {
    std::vector<std::size_t> found;
    if (is_over()) return found;
    for (const std::size_t shard : incident_.shards) {
        const shard_state& s = shards_[shard];
        if (s.works_since && s.first_success[client] == recovery_times::never) found.push_back(shard);
    }
    return found;
}

recovery_times recovery::times() const {
    recovery_times all = times_;
    for (const shard_state& s : shards_) {
        for (std::size_t client = 0; client < s.first_success.size(); ++client) {
            all.clients[client] = std::max(all.clients[client], s.first_success[client]);
        }
    }
    return all;
}

}  // namespace valkeyxx::simulation::fleet
