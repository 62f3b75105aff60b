#include "cli/sentinel/successor_check.hpp"

#include <future>
#include <stdexcept>
#include <vector>

#include "cli/connection/node_link.hpp"
#include "cli/connection/time_limit.hpp"
#include "cli/sentinel/unsynced_successor.hpp"

namespace valkeyxx::cli::sentinel {

namespace {

void ask_servers(std::vector<candidate>& candidates, const endpoint& primary, std::string_view cached, config settings,
                 const time_limit& limit) {
    settings.database = 0;
    std::vector<std::future<void>> asked;
    asked.reserve(candidates.size());
    for (candidate& one : candidates) {
        asked.push_back(std::async(std::launch::async, [&settings, &limit, &one] {
            const auto info = node_link{settings, one.address}.run(raw("INFO", "replication").within(limit.left()));
            if (info) read_own_standing(info->text(), one);
        }));
    }
    const auto info = node_link{settings, primary}.run(raw("INFO", "replication").within(limit.left()));
    for (auto& one : asked) one.get();
    mark_foreign(candidates, primary, info ? info->text() : std::string_view{}, cached);
}

}  // namespace

void require_synced_successor(valkeyxx::sentinel& sentinels, const endpoint& primary, const config& settings,
                              std::chrono::milliseconds limit) {
    const time_limit time{limit};
    const auto service = sentinels.try_execute(raw("SENTINEL", "MASTER", settings.service).within(time.left()));
    const auto replicas = sentinels.try_execute(raw("SENTINEL", "REPLICAS", settings.service).within(time.left()));
    if (!replicas) return;
    auto candidates =
        read_candidates(service ? service->view() : reply_view{}, replicas->view(), settings.seeds.front());
    if (candidates.empty()) return;
    // A server that does not answer would leave no time to ask for this afterwards.
    const auto cache = sentinels.try_execute(raw("SENTINEL", "INFO-CACHE", settings.service).within(time.left()));
    ask_servers(candidates, primary, cache ? cached_info_of_primary(cache->view()) : "", settings, time);
    if (const candidate* successor = unsynced_successor(candidates)) {
        throw std::runtime_error{
            "no failover was started: the sentinel may promote " + successor->address.text() +
            ", which does not seem to have synchronized with this primary, so all data that it lacks would be deleted. "
            "Wait until its INFO has master_link_status:up (valkeyxx doctor says what prevents that), or use --force"};
    }
}

}  // namespace valkeyxx::cli::sentinel
