// The state of a request that waits in the retry_queue, or that is in the sequences of request_order. Other requests
// have none, so it is not a part of `request`.
#pragma once

#include <cstdint>
#include <memory>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "routing/order/call_order.hpp"

namespace valkeyxx::clients {

class request_order;

class order_entry final : public routing::call_order::call, public timed {
    using auto_unlink = boost::intrusive::link_mode<boost::intrusive::auto_unlink>;

  public:
    order_entry(request_order& of, request& r) noexcept : who{r}, owner_{of} {}

    /// Whether it waits for a time or in a line, and not only for other requests.
    [[nodiscard]] bool has_own_reason() const noexcept { return scheduled() || in_line.is_linked(); }
    [[nodiscard]] bool is_in(routing::node_id that) const noexcept { return in_line.is_linked() && line == that; }

    request& who;
    /// The reply of a read that has run before an earlier command: valid only if that one never runs.
    std::unique_ptr<value> early_reply;
    /// The node of the step that it has had to put off: one after ASK, or one for the connection with READONLY.
    routing::node_id sent_on_to = routing::no_node;
    routing::order_key enrolled = routing::no_slot;  ///< what its sequences were chosen for
    std::uint64_t calm_since = 0;                    ///< see request_order::changes_; 0: it has had trouble
    bool has_just_passed = false;                    ///< request_order::lets_pass() after a wait, and is being routed
    bool is_probe = false;                           ///< it has had TRYAGAIN, and has waited for no other call since
    bool is_reading = false;                         ///< see `sent_on_to`
    // Kept by the retry_queue.
    routing::node_id line = routing::no_node;
    boost::intrusive::set_member_hook<auto_unlink> in_line;
    boost::intrusive::list_member_hook<auto_unlink> at_shard;

  private:
    void on_due(io::time_point now) noexcept override;

    request_order& owner_;
};

}  // namespace valkeyxx::clients
