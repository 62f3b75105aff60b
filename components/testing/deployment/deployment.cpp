// The public classes: they check arguments, take the lock, and pass each call to the part that it concerns.
#include <valkeyxx/testing/deployment.hpp>

#include <unistd.h>

#include <future>
#include <iostream>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <utility>

#include "testing/deployment/node_set.hpp"
#include "testing/deployment/playground_deployment.hpp"
#include "testing/protocol/url_text.hpp"
#include "testing/proxy/reply_losses.hpp"
#include "testing/tls/tls_filter.hpp"

namespace valkeyxx::testing {
namespace {

void require_between(const char* option, int given, int least, int most) {
    if (given >= least && given <= most) return;
    throw std::invalid_argument{std::string{option} + " is " + std::to_string(given) + ", but must be from " +
                                std::to_string(least) + " to " + std::to_string(most)};
}

local_cluster_options in_range(const local_cluster_options& options) {
    require_between("local_cluster_options::shards", options.shards, 1, 30);
    require_between("local_cluster_options::replicas", options.replicas, 0, 5);
    return options;
}

local_sentinel_options in_range(const local_sentinel_options& options) {
    require_between("local_sentinel_options::replicas", options.replicas, 0, 5);
    return options;
}

}  // namespace

struct deployment::state {
    template <class Options>
    explicit state(const Options& options)
        : nodes{start_group(options, filters(options.tls))}, url{nodes.group().url()} {
        if (const std::string password = percent_encoded(options.password); !password.empty()) {
            url.insert(url.find("://") + 3, ':' + password + '@');
            if (!nodes.group().sentinels().empty()) url = with_url_options(url, "sentinel_password=" + password);
        }
        if (authority) {
            url.insert(std::string_view{"valkey"}.size(), "s");
            url = with_url_options(url, "tls_ca=" + percent_encoded(authority->file()));
        }
    }
    explicit state(const playground_options& options)
        : nodes{(options.sentinel ? start_playground_service : start_playground_cluster)(options, filters(false))},
          url{nodes.group().url()} {}
    ~state() { end_missed_faults(); }

    void end_missed_faults() {
        for (const std::string& fault : losses.cancel())
            std::cerr << "the fault " + fault + " has never happened: no command has matched it\n";
    }

    link_filters filters(bool tls) {
        if (!tls) return losses.filters();
        return behind_tls(tls_server_context(authority.emplace().issue("IP:127.0.0.1,DNS:localhost")),
                          losses.filters());
    }

    local_shard& shard_of(std::string_view key) { return nodes.slots().shard_of(key); }

    // On a thread of its own, since it waits for the replicas, which get their data from the thread of the proxy.
    void kill_soon(const endpoint& node) {
        const std::lock_guard of_list{kills_mutex};
        kills.push_back(std::async(std::launch::async, [this, node] {
            const std::lock_guard held{mutex};
            nodes.kill(nodes.at(node));
        }));
    }

    // Kills that have begun go first. If one has failed, this throws its error.
    std::unique_lock<std::mutex> lock() {
        std::unique_lock of_list{kills_mutex};
        auto begun = std::exchange(kills, {});
        of_list.unlock();
        for (auto& one : begun) one.get();
        return std::unique_lock{mutex};
    }

    pid_t process = ::getpid();
    reply_losses losses;
    std::optional<certificate_authority> authority;
    std::mutex mutex;  // for `nodes`
    node_set nodes;
    std::string url;
    std::mutex kills_mutex;
    std::vector<std::future<void>> kills;  // last: their destructors wait
};

local_server::local_server(const local_server_options& options) : deployment{std::make_unique<state>(options)} {}

local_cluster::local_cluster(const local_cluster_options& options)
    : deployment{std::make_unique<state>(in_range(options))} {}

local_sentinel::local_sentinel(const local_sentinel_options& options)
    : deployment{std::make_unique<state>(in_range(options))} {}

playground_deployment::playground_deployment(const playground_options& options)
    : deployment{std::make_unique<state>(options)} {}

deployment::deployment(std::unique_ptr<state> started) : state_{std::move(started)} {}

deployment::~deployment() {
    // The copy in a child of fork(), as in a death test, has no threads to join, and the servers are not its own.
    if (state_->process != ::getpid()) [[maybe_unused]]
        const state* const left = state_.release();
}

std::string deployment::url(std::string_view options) const {
    return with_url_options(state_->url, options);
}

std::string deployment::ca_file() const {
    return state_->authority ? state_->authority->file() : std::string{};
}

std::vector<local_node> deployment::nodes() const {
    const auto lock = state_->lock();
    std::vector<local_node> all;
    for (const proxied_node& one : state_->nodes.all()) {
        all.push_back({.address = one.address(),
                       .process_id = one.server->is_running() ? one.server->pid() : 0,
                       .folder = one.server->folder(),
                       .is_sentinel = state_->nodes.shard_with(one) == nullptr});
    }
    return all;
}

int deployment::shards() const {
    return static_cast<int>(state_->nodes.shards());
}

endpoint deployment::primary_of(std::string_view key) const {
    const auto lock = state_->lock();
    return state_->shard_of(key).primary().address();
}

std::vector<endpoint> deployment::replicas_of(std::string_view key) const {
    const auto lock = state_->lock();
    local_shard& shard = state_->shard_of(key);
    const proxied_node primary = shard.primary();
    std::vector<endpoint> others;
    for (const proxied_node& one : shard.nodes()) {
        if (one != primary) others.push_back(one.address());
    }
    return others;
}

std::vector<std::string> deployment::keys(std::size_t limit) const {
    const auto lock = state_->lock();
    return state_->nodes.keys(limit);
}

void deployment::kill(const endpoint& node) {
    const auto lock = state_->lock();
    state_->nodes.kill(state_->nodes.at(node));
}

endpoint deployment::kill_primary(std::string_view key) {
    const auto lock = state_->lock();
    const proxied_node primary = state_->shard_of(key).primary();
    state_->nodes.kill(primary);
    return primary.address();
}

void deployment::hang(const endpoint& node) {
    const auto lock = state_->lock();
    state_->nodes.hang(state_->nodes.at(node));
}

endpoint deployment::hang_primary(std::string_view key) {
    const auto lock = state_->lock();
    const proxied_node primary = state_->shard_of(key).primary();
    state_->nodes.hang(primary);
    return primary.address();
}

void deployment::revive(const endpoint& node) {
    const auto lock = state_->lock();
    state_->nodes.revive(state_->nodes.at(node));
    state_->nodes.settle();
}

void deployment::revive(std::string_view key) {
    const auto lock = state_->lock();
    local_shard& shard = state_->shard_of(key);
    shard.revive(shard.nodes());
    state_->nodes.settle();
}

endpoint deployment::fail_over(std::string_view key) {
    const auto lock = state_->lock();
    state_->shard_of(key).fail_over();
    state_->nodes.settle();
    return state_->shard_of(key).primary().address();
}

endpoint deployment::move_slot(std::string_view key) {
    const auto lock = state_->lock();
    state_->nodes.slots().move(key);
    return state_->shard_of(key).primary().address();
}

void deployment::half_move_slot(std::string_view key) {
    const auto lock = state_->lock();
    state_->nodes.slots().half_move(key);
}

void deployment::stall_replication(std::string_view key) {
    const auto lock = state_->lock();
    state_->shard_of(key).stall();
}

void deployment::resume_replication(std::string_view key) {
    const auto lock = state_->lock();
    state_->shard_of(key).end_stall();
    state_->shard_of(key).await_replicas();
}

void deployment::fill_memory(std::string_view key) {
    const auto lock = state_->lock();
    state_->nodes.memory().fill(state_->shard_of(key).running_primary("fill the memory"));
}

void deployment::free_memory(std::string_view key) {
    const auto lock = state_->lock();
    for (const proxied_node& one : state_->shard_of(key).nodes()) state_->nodes.memory().release(one);
}

void deployment::lose_next_reply(command_pattern of) {
    state_->losses.add(std::move(of));
}

void deployment::kill_before_reply(command_pattern of) {
    state_->losses.add(std::move(of), [all = state_.get()](std::uint16_t port) {
        all->kill_soon({"127.0.0.1", port});
    });
}

std::uint64_t deployment::executed_commands() const {
    return state_->losses.commands();
}

std::vector<std::string> deployment::take_used_keys() {
    return state_->losses.take_keys();
}

std::vector<std::string> deployment::take_missed_faults() {
    return state_->losses.cancel();
}

int deployment::lost_replies() const {
    return state_->losses.count();
}

void deployment::delay(const endpoint& node, time_span time) {
    if (time.count() < 0 || time > std::chrono::hours{24}) {
        throw std::invalid_argument{"the delay is " + std::to_string(time.count()) + " ms, but must be from 0 to 24 h"};
    }
    const auto lock = state_->lock();
    state_->nodes.delay(state_->nodes.at(node), time);
}

void deployment::cut_connections() {
    for (const proxied_node& one : state_->nodes.all()) one.proxy->reset_clients();
}

void deployment::cut_connections(const endpoint& node) {
    state_->nodes.at(node).proxy->reset_clients();
}

void deployment::heal() {
    state_->end_missed_faults();
    const auto lock = state_->lock();
    state_->nodes.heal();
}

void deployment::reset() {
    state_->end_missed_faults();
    const auto lock = state_->lock();
    state_->nodes.reset();
    state_->losses.reset_counts();
}

}  // namespace valkeyxx::testing
