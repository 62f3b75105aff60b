// What callers and laws share in one run.
#pragma once

#include <memory>
#include <string>

#include "laws/findings.hpp"
#include "laws/ledger.hpp"
#include "laws/scenario.hpp"
#include "laws/timeline.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::laws {

struct stage {
    stage(scenario s, trace::mode m);

    scenario plan;
    world servers;
    std::unique_ptr<world> neighbour;  ///< if a fault needs one
    timeline history{servers};
    ledger calls{servers, history};
    findings found;
    time_point closed = time_point::max();  ///< the old client

    [[nodiscard]] const config& settings() const noexcept { return plan.servers.client; }
    [[nodiscard]] bool has_fault(fault kind) const;
    void violates(symptom what, const call_record& r, const std::string& text);

    // The keys. Those with an even index hold tokens that are appended, the others a value that is replaced.
    [[nodiscard]] const std::string& name_of(std::size_t key) const { return servers.keys.keys()[key].name; }
    [[nodiscard]] std::size_t data_keys() const noexcept {
        return servers.keys.keys().size() - 2 * plan.servers.queues;
    }
    /// The second key of a command with several.
    [[nodiscard]] std::size_t key_beside(std::size_t key) const { return (key + 2) % data_keys(); }
    [[nodiscard]] static bool holds_tokens(std::size_t key) noexcept { return key % 2 == 0; }
    /// Each caller has a list of its own, and after it one for what BLMOVE takes.
    [[nodiscard]] std::size_t queue_of(std::size_t caller) const noexcept { return data_keys() + 2 * caller; }
    /// Shard channels are in the slot of key 0.
    [[nodiscard]] std::string channel_of(channel_kind kind) const;

    /// The nodes that the client may use for the command.
    [[nodiscard]] node_set nodes_for(const call_record& r) const;
    [[nodiscard]] bool share_a_slot(const call_record& a, const call_record& b) const;
    /// At the end of a run: whether its key has changed nodes, and the data lacks this APPEND.
    [[nodiscard]] bool is_lost(const call_record& write) const;
    [[nodiscard]] bool replicas_may_answer(const call_record& r) const;
    [[nodiscard]] bool takes_effect_once(const call_record& r) const;
    /// Whether the client may send this write again without a record.
    [[nodiscard]] bool may_run_twice(const call_record& r) const;
    /// How many replicas must have it before the call may succeed.
    [[nodiscard]] int confirmations_for(const call_record& r) const;
    /// The same if the client gives it a record that it need not have, or confirms its whole transaction.
    [[nodiscard]] int most_confirmations_for(const call_record& r) const;
};

}  // namespace valkeyxx::simulation::laws
