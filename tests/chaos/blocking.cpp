#include "chaos/blocking.hpp"

#include <chrono>

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {

using namespace std::chrono_literals;

blocking::blocking(load& users, const std::vector<face_kind>& kinds, const risks& losses) : users_{users} {
    config settings = users.settings();
    settings.command_timeout = testing::stretched(1s);
    for (const auto kind : kinds) {
        for (const auto command : {waiter::blocks_in::blpop, waiter::blocks_in::xread}) {
            waiters_.push_back(
                &users.add<waiter>(waiter::plan{command, kind, settings}, *users.faces().front(), losses));
        }
    }
}

std::vector<fault> blocking::faults(cluster_under_test& cluster) {
    const auto forget = [this, &cluster] {
        const auto tag = waiters_.at(cluster.random().below(waiters_.size()))->tag();
        auto& proxy = cluster.nodes().proxy_of(cluster.nodes().node_serving(key_slot(tag_text(tag))));
        proxy.forget_open(cluster.random().below(2) == 0, true);
        await_calls();
        proxy.clear();
    };
    const auto hang = [this, &cluster] {
        cluster.replace_primary([&](testing::valkey_server& old) {
            old.pause();
            cluster.nodes().wait_ok();
            await_calls();
        });
    };
    return {{"a firewall forgets connections until calls that block have ended", forget, 4s},
            {"a primary is replaced and hangs until calls that block have ended", hang, 5s}};
}

std::vector<fault> blocking::faults(service_under_test& service) {
    const auto hang = [this, &service] {
        service.replace([&] {
            auto& old = service.servers().primary();
            old.pause();
            service.servers().wait_replaced(old);
            await_calls();
        });
    };
    return {{"service: the primary is replaced and hangs until calls that block have ended", hang, 4s}};
}

void blocking::await_calls() {
    std::vector<std::uint64_t> calls;
    calls.reserve(waiters_.size());
    for (waiter* each : waiters_) calls.push_back(each->hurry());
    for (std::size_t i = 0; i < waiters_.size(); ++i) {
        testing::poll_until(
            waiters_[i]->description() + " to end while the fault lasts",
            [&] {
                users_.check();
                return waiters_[i]->has_ended(calls[i]);
            },
            40s);
    }
}

}  // namespace valkeyxx::chaos
