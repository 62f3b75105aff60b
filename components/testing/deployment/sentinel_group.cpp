// A Sentinel service as a server_group.
#include <stdexcept>
#include <utility>

#include "testing/deployment/server_group.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {
namespace {

constexpr std::chrono::milliseconds never_down = std::chrono::hours{24};

// The link stays up however long replication stalls.
arguments keeping_links() {
    return {"--repl-timeout", "86400"};
}

sentinel_options settings_for(const local_sentinel_options& options, link_filters filters) {
    arguments extra = keeping_links();
    extra.insert(extra.end(), options.arguments.begin(), options.arguments.end());
    return {.replicas = options.replicas,
            .down_after = never_down,
            .password = options.password,
            .sentinel_password = options.password,
            .extra = std::move(extra),
            .proxies = true,
            .filters = std::move(filters)};
}

class sentinel_group final : public server_group {
  public:
    sentinel_group(const sentinel_options& options, bool switches_failover)
        : service_{options}, proxies_{options.proxies}, switches_failover_{switches_failover} {
        service_.wait();
    }

    std::string url() override { return service_.url(); }

    std::vector<members> shards() override {
        members all;
        for (int i = 0; i < service_.servers(); ++i) all.push_back(with_proxy(service_.server(i)));
        return {all};
    }

    members sentinels() override {
        members all;
        for (int i = 0; i < service_.sentinels(); ++i) all.push_back(with_proxy(service_.sentinel(i)));
        return all;
    }

    // They notice the failure one after the other: a split vote would delay the failover by several seconds. The first
    // one still needs the votes of a majority.
    void allow_failover(const members& /*shard*/, bool allowed) override {
        std::chrono::seconds silence{1};
        for (const proxied_node& one : sentinels()) {
            if (!switches_failover_ || !one.is_up()) continue;
            const auto down_after = allowed ? stretched(silence++) : never_down;
            one.server->insist({"SENTINEL", "SET", service_.name(), "quorum", allowed ? "1" : "2",
                                "down-after-milliseconds", std::to_string(down_after.count())});
        }
    }

    void replace(const members& shard, const proxied_node& old) override {
        const valkey_server& leader = running_sentinel();
        const auto is_replaced = [&] {
            const bool has_begun = is_failing_over();  // asked first, since it may end at any time
            valkey_server& named = service_.primary();
            if (&named != old.server) return follow(shard, named);
            if (!has_begun) leader.admin()({"SENTINEL", "FAILOVER", service_.name()});
            return false;
        };
        poll_until("the sentinels to replace " + old.address().text(), is_replaced, agreement_limit);
    }

    void direct_followers(const members& shard) override {
        running_sentinel();
        poll_until(
            "the sentinels to agree on the primary",
            [&] { return !is_failing_over() && follow(shard, service_.primary()); }, agreement_limit);
    }

    void wait_healthy() override { service_.wait(); }

  private:
    proxied_node with_proxy(valkey_server& node) { return {&node, proxies_ ? &service_.proxy_of(node) : nullptr}; }

    valkey_server& running_sentinel() {
        for (const proxied_node& one : sentinels()) {
            if (one.is_up()) return *one.server;
        }
        throw std::logic_error{"all sentinels are down: revive one first"};
    }

    bool is_failing_over() {
        for (const proxied_node& one : sentinels()) {
            if (!one.is_up()) continue;
            const std::string facts = one.server->admin()({"SENTINEL", "MASTER", service_.name()});
            if (facts.contains("failover_in_progress")) return true;
        }
        return false;
    }

    // Sentinels do the same, but only after seconds. A server that was restarted has the role of its first start.
    bool follow(const members& shard, valkey_server& primary) {
        if (!primary.is_answering()) return false;
        const std::string port = std::to_string(service_.client_port(primary));
        primary.admin()({"REPLICAOF", "NO", "ONE"});
        for (const proxied_node& one : shard) {
            if (one.is_up() && one.server != &primary) one.server->admin()({"REPLICAOF", primary.host(), port});
        }
        return true;
    }

    sentinel_set service_;
    bool proxies_;
    bool switches_failover_;  // otherwise, the settings with which the sentinels have started stay
};

}  // namespace

std::unique_ptr<server_group> start_group(const local_sentinel_options& options, link_filters filters) {
    return std::make_unique<sentinel_group>(settings_for(options, std::move(filters)), options.automatic_failover);
}

std::unique_ptr<server_group> start_playground_service(const playground_options& options, link_filters filters) {
    const sentinel_options settings{.replicas = options.replicas,
                                    .down_after = stretched(std::chrono::seconds{1}),
                                    .extra = options.proxies ? keeping_links() : arguments{},
                                    .proxies = options.proxies,
                                    .filters = std::move(filters),
                                    .first_port = options.first_port};
    return std::make_unique<sentinel_group>(settings, false);
}

}  // namespace valkeyxx::testing
