#include "cli/monitor/monitor_feeds.hpp"

#include <algorithm>
#include <future>
#include <set>
#include <utility>

#include "cli/connection/connect.hpp"
#include "cli/connection/roster.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

monitor_feeds::monitor_feeds(const config& settings, target nodes, const time_limit& limit) : nodes_{std::move(nodes)} {
    if (!nodes_.nodes().empty()) {
        for (const endpoint& address : std::set(nodes_.nodes().begin(), nodes_.nodes().end())) {
            clients_.emplace_back(settings_for_node(settings, address));
        }
        nodes_ = on_all_nodes();
        return;
    }
    auto servers = connected(settings);
    tell_unreached(servers.get(limit), servers.settings(), nodes_, "MONITOR", limit);
    clients_.push_back(std::move(servers).take());
}

bool monitor_feeds::start(const time_limit& limit) {
    // A server would keep what is not read, without a limit: so it is read, and dropped where the output is too slow.
    constexpr std::size_t most_waiting = 100'000;
    for (client& one : clients_) feeds_.push_back(one.command_monitor(nodes_, {.max_messages = most_waiting}));
    std::vector<std::future<result<void>>> started;  // at the same time: a node that hangs takes until the limit
    started.reserve(feeds_.size());
    for (command_monitor& feed : feeds_) {
        started.push_back(std::async(std::launch::async, &command_monitor::ready, &feed, limit.left()));
    }
    std::vector<error> failures;
    for (auto& one : started) {
        if (const auto ready = one.get(); !ready) failures.push_back(ready.error());
    }
    const bool is_live = std::ranges::any_of(feeds_, [](command_monitor& f) { return f.statistics().live != 0; });
    for (const error& why : failures) {
        if (!is_live && &why == &failures.back()) throw exception{why};
        complain(why.message());
    }
    return failures.empty();
}

}  // namespace valkeyxx::cli
