#include "fleet/load.hpp"

#include <array>
#include <span>
#include <string>
#include <utility>

#include <valkeyxx/command_id.hpp>

namespace valkeyxx::simulation::fleet {
namespace {

using namespace std::chrono_literals;

constexpr auto overload_deadline = 200ms;
constexpr auto between_proofs = 250ms;
constexpr int write_percent = 20;

// The number is in the last word, where the nodes look for it.
encoded_command numbered_command(command_number n, const std::string& key_name, bool write) {
    const std::string last = (write ? "#" : key_name + "#") + std::to_string(n);
    const std::array<std::string_view, 2> words{key_name, last};
    return {write ? command_id::set : command_id::get, std::span{words}.last(write ? 2 : 1),
            encoded_command::keys::first};
}

}  // namespace

load::load(world& w, const fleet_size& size, const course& faults, std::vector<member>& clients, counter& counts,
           std::deque<recovery>& recoveries)
    : world_{w},
      size_{size},
      course_{faults},
      clients_{clients},
      counts_{counts},
      recoveries_{recoveries},
      keys_(size.shards) {
    for (const key& k : w.keys.keys()) {
        keys_[static_cast<std::size_t>(w.nodes.at(w.nodes.owner(k.chunk)).shard)].push_back(&k);
    }
}

void load::start() {
    for (std::size_t client = 0; client < clients_.size(); ++client) {
        const auto begin = world_.random.between(duration{0}, duration{1s});
        next(begin, &load::to_any_shard, client);
        // An overloaded shard gets enough commands to tell when it works, and more would change its load.
        next(begin, course_.overload ? &load::to_overloaded_shard : &load::to_unproven_shards, client);
    }
}

void load::to_any_shard(std::size_t client) {
    const std::size_t shard = world_.random.below(size_.shards);
    if (!course_.overload || shard != first_shard) send(client, shard);
    next(pause_for(size_.shards), &load::to_any_shard, client);
}

void load::to_overloaded_shard(std::size_t client) {
    send(client, first_shard);
    const incident& high = course_.incidents.front();
    const bool is_high = scheduler::elapsed() >= high.begin && scheduler::elapsed() < high.earliest_end;
    const std::size_t capacity = size_.capacity_per_client;
    next(pause_for(is_high ? 2 * capacity : capacity / 2), &load::to_overloaded_shard, client);
}

void load::to_unproven_shards(std::size_t client) {
    for (const recovery& r : recoveries_) {
        for (const std::size_t shard : r.unproven(client)) send(client, shard);
    }
    next(between_proofs, &load::to_unproven_shards, client);
}

void load::next(duration delay, step what, std::size_t client) {
    if (scheduler::elapsed() + delay >= course_.length) return;
    world_.time.after(delay, [this, what, client] { (this->*what)(client); });
}

duration load::pause_for(std::size_t commands_a_second) {
    return world_.random.between(duration{0}, duration{2s} / static_cast<duration::rep>(commands_a_second));
}

void load::send(std::size_t client, std::size_t shard) {
    const command_number n = ++numbered_;
    const std::string& name = world_.random.one_of(keys_[shard])->name;
    encoded_command c = numbered_command(n, name, world_.random.percent(write_percent));
    duration limit = world_.settings.client.command_timeout;
    if (course_.overload && shard == first_shard) {
        c.options().set_within(overload_deadline);
        limit = overload_deadline;
    }
    ++under_way_;
    clients_[client].start(std::move(c), [this, client, shard, n, limit, started = scheduler::elapsed()](bool replied) {
        --under_way_;
        const bool succeeded = replied && scheduler::elapsed() - started <= limit;
        if (succeeded) counts_.succeeded(n);
        for (recovery& r : recoveries_) r.ended(client, shard, started, succeeded);
    });
}

}  // namespace valkeyxx::simulation::fleet
