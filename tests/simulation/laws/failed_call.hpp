// A call that has failed, and what has happened to its nodes and connections.
#pragma once

#include <string_view>
#include <vector>

#include "laws/stage.hpp"

namespace valkeyxx::simulation::laws {

struct failed_call {
    failed_call(const stage& of, const call_record& r);

    const stage& run;
    const call_record& call;
    const error& failure;
    /// The last single command for its key that had worked when this one started; null: none.
    const call_record* last_success;
    /// The commands of its pipeline, transaction or session that keep their order with it, and itself.
    std::vector<const call_record*> siblings;
    time_point began;  ///< of its session
    time_point ended;
    time_point informed = scheduler::start;  ///< when the client last reached the owner of its key
    int confirmations = 0;
    /// Those that it may need, those that have refused it, and those to which they have redirected it.
    node_set nodes = 0;
    /// Those that had its key before it started. The client may not know that they have lost it, or still waits
    /// for their replies.
    node_set former_nodes = 0;
    /// Its error is about this node, which does not have its key. Its primary has named the node in a MOVED, so it
    /// counts as a former one.
    node_set wrongly_named = 0;

    [[nodiscard]] time_point known_since() const noexcept {
        return last_success != nullptr ? last_success->started : scheduler::start;
    }
    /// Whether the client may send it again when its reply is lost (errors.md).
    [[nodiscard]] bool may_be_repeated() const;
    /// Whether the client tries again when it has not run.
    [[nodiscard]] bool has_retries() const;
    /// A connection to one of its nodes has failed while it was in progress.
    [[nodiscard]] bool has_met_broken_connection() const;
    /// One of its nodes has lost its key, role or address, and had one of these conditions during the call.
    [[nodiscard]] bool has_met_replaced_node(conditions in) const;
    /// The one of `former_nodes` that its error is about; 0: none.
    [[nodiscard]] node_set named_former_node() const;
    /// It was sent to a cluster node that had lost its slot, and a paused write has held up the redirect.
    [[nodiscard]] bool has_timed_out_in_pause_of_former_node() const;
    [[nodiscard]] bool was_redirected() const;
    [[nodiscard]] bool says(std::string_view words) const { return failure.message().find(words) != std::string::npos; }
};

/// Whether it may need another connection than the shared one to its primary.
[[nodiscard]] bool needs_own_connection(const stage& s, const call_record& r);

}  // namespace valkeyxx::simulation::laws
