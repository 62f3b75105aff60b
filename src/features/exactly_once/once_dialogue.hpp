// All attempts of one once_request: in which form the next one is sent, and whether the server may still run it.
//
// A server that has no record runs the request. That is wrong if it had one, and has lost it. So an attempt may only
// look for its record
//   - at a node that has answered it before, in the same replication history, and
//   - if an earlier attempt may have run, and the server's clock has gone on so far that its record may have expired.
// The same applies if a later command has overtaken the request, since a run would then change their order.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "features/exactly_once/once_request.hpp"
#include "routing/router.hpp"

#include <cstddef>
#include <utility>
#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

class once_dialogue {
  public:
    /// @param script  which the request calls; nullptr: the_once_script()
    once_dialogue(once_request request, std::shared_ptr<const once_script> script, bool named) noexcept;

    [[nodiscard]] const once_request& request() const noexcept { return request_; }
    [[nodiscard]] once_form form() const noexcept { return request_.form(); }
    [[nodiscard]] const once_script& script() const { return script_ ? *script_ : the_once_script(); }

    struct attempt_terms {
        routing::node_id node = routing::no_node;
        std::chrono::milliseconds latest{};  ///< until when it may run, by the node's clock
        int protocol = 2;
        bool in_doubt = false;  ///< an earlier attempt was sent, and has no reply
        protocol::peer_kind peer = protocol::peer_kind::one_server;
        std::size_t history = 0;    ///< see routing::offset_memory::history()
        bool is_overtaken = false;  ///< a later command for its keys may have run
    };
    /// Prepares the tail of the request for the next attempt.
    void begin_attempt(const attempt_terms& terms) noexcept;
    /// See once_request::leave_out().
    void leave_out(std::size_t nth) { request_.leave_out(nth); }
    /// For once_head.
    [[nodiscard]] bool passes_keys() const noexcept { return passes_keys_; }
    /// Of the last attempt.
    [[nodiscard]] int protocol() const noexcept { return protocol_; }

    /// The error, if this result of the script says that the request has not run. It refers to the result.
    [[nodiscard]] std::optional<std::string_view> refusal_in(reply_view result);
    /// What came with the last such error: see once_status::refused. Null if there is nothing.
    [[nodiscard]] const value& beside_refusal() const noexcept { return beside_refusal_; }
    /// How far the server's clock is ahead of ours, after it has refused the attempt for its time. Call it before
    /// refused().
    /// @param so_far  the estimate until now
    /// @param told    the server's clock in the refusal, which is read at `now` by our clock
    [[nodiscard]] std::chrono::milliseconds corrected_estimate(std::chrono::milliseconds so_far,
                                                               std::chrono::milliseconds told,
                                                               std::chrono::milliseconds now) const noexcept;
    /// The attempt was refused. True: it has another form now, which the server may accept.
    [[nodiscard]] bool refused(std::string_view error);
    /// The attempt has its reply, and the request will be sent again.
    void answered(routing::node_id node, std::size_t history = 0);

  private:
    void may_have_run() noexcept;
    [[nodiscard]] bool may_miss_its_server(protocol::peer_kind peer) const noexcept;
    [[nodiscard]] bool may_have_expired(std::chrono::milliseconds at) const noexcept;

    once_request request_;
    std::shared_ptr<const once_script> script_;
    std::optional<std::chrono::milliseconds> open_;      // `latest` of the last attempt, unless that was refused
    std::optional<std::chrono::milliseconds> earliest_;  // the lowest `latest` of those that may have run
    std::vector<std::pair<routing::node_id, std::size_t>> answered_;  // with their histories
    value beside_refusal_;
    int protocol_ = 2;
    bool named_;
    bool passes_keys_ = true;
    bool expired_ = false;  // a server has shown a time at which the record may have expired
};

}  // namespace valkeyxx::features
