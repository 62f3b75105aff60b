// A Sentinel service as a server_group.
#include <stdexcept>
#include <utility>

#include "testing/deployment/server_group.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {
namespace {

constexpr std::chrono::milliseconds never_down = std::chrono::hours{24};

sentinel_options settings_for(const local_sentinel_options& options, link_filters filters) {
    arguments extra{"--repl-timeout", "86400"};  // the link stays up however long replication stalls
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
    sentinel_group(const local_sentinel_options& options, link_filters filters)
        : service_{settings_for(options, std::move(filters))}, automatic_{options.automatic_failover} {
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
            if (!automatic_ || !one.is_up()) continue;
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
    proxied_node with_proxy(valkey_server& node) { return {&node, &service_.proxy_of(node)}; }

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
            if (facts.find("failover_in_progress") != std::string::npos) return true;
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
    bool automatic_;
};

}  // namespace

std::unique_ptr<server_group> start_group(const local_sentinel_options& options, link_filters filters) {
    return std::make_unique<sentinel_group>(options, std::move(filters));
}

}  // namespace valkeyxx::testing
