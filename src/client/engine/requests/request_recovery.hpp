// What happens to a request after an error reply, or when its connection ends: routing/retry/recovery.hpp decides, and
// the request_dispatcher performs the next step. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "client/connection/connection_events.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "routing/retry/recovery.hpp"

namespace valkeyxx::clients {

class request_recovery final : public request_events {
  public:
    explicit request_recovery(engine& e);

    void track(request& r, connection& on, std::uint64_t position) noexcept override;
    void turned_away(request& r, std::string_view text) noexcept override;
    void rejected(request& r, std::string_view text) noexcept override { refused(r, text, false); }
    void withheld(request& r) noexcept override;
    bool has_overtaken(request& r, reply_view reply) noexcept override;
    [[nodiscard]] bool loses_reply(request& r) noexcept override;
    void blocked_in_vain(request& r, reply_view reply) noexcept override;
    [[nodiscard]] bool held_back(request& r) override;
    void unsent(request& r, const error& why) noexcept override;
    void caught_up(const connection& c) noexcept override;
    void closing(connection& c, const connection_end& how) noexcept override;
    void lost(std::span<const casualty> all, const connection_end& how) noexcept override;
    void unreadable(request& r, const error& why) noexcept override;
    void no_memory(request& r, executed ran) noexcept override;
    [[nodiscard]] bool may_go_elsewhere(const request& r) const noexcept override;
    [[nodiscard]] bool may_be_retried(const request& r) const noexcept override;

    /// Sends a write again that has run, since its confirmation has failed.
    void repeat(request& r, const error& why);
    /// The same after a pause, if the server cannot confirm it at the moment.
    void repeat_after_pause(request& r);
    /// Routes a request again that was stopped just before its connection.
    void start_again(request& r);
    /// If the shared connection is silent, the requests leave it that may be repeated and have another primary by now.
    void leave_former_primary(connection& c);
    /// Whether closing the connection would fail a request that its server may still refuse.
    [[nodiscard]] bool has_calls_to_drain(connection& c) const;

  private:
    void refused(request& r, std::string_view text, bool is_withheld) noexcept;
    void review_server(connection& on, const routing::redirect& said);
    [[nodiscard]] std::vector<casualty> repeatable_on(connection& c) const;
    // The request gets the state that it would have if it had been tracked from its start.
    // @param read  what plain_features::choose() has noted in it
    void track_with_features(request& r, const connection& on, routing::read_reason read) noexcept;
    [[nodiscard]] routing::error_reply describe_reply(const request& r, std::string_view text, bool is_withheld) const;
    [[nodiscard]] bool keeps_its_place(request& r, const routing::sequel& then);
    void report(const request& r, const routing::sequel& then, routing::node_id from);
    // Sends a command again, without counting a retry.
    void start_over(request& r, std::string_view text);
    // For the request whose redirect has shown that the server is a node of a cluster.
    void start_after_redirect(request& r);
    void lost_by_proxy(request& r, std::string_view text);
    void lost(request& r, const routing::loss& how, const connection_end& end);
    void leave_detour(request& r);

    engine& engine_;
    internal_query other_connection_;  // whether the primary of a service accepts one
};

}  // namespace valkeyxx::clients
