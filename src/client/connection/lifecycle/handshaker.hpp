// Performs the handshake of a connection, with credentials from the configuration or from a credential_source, and
// keeps its result. Authenticates again when the credentials change. protocol::handshake decides what to send.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "client/connection/connection_context.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "client/connection/sending/transaction_writer.hpp"
#include "client/connection/transport/connection_socket.hpp"
#include "protocol/handshake.hpp"
#include "protocol/multiplexer.hpp"

#include <valkeyxx/credentials.hpp>

namespace valkeyxx::clients {

class handshaker final : private protocol::membership {
  public:
    handshaker(connection& owner, connection_context& context, protocol::multiplexer<request>& mux,
               connection_socket& socket, send_buffer& out, transaction_writer& transactions) noexcept
        : owner_{owner}, context_{context}, mux_{mux}, socket_{socket}, out_{out}, transactions_{transactions} {}

    // --- the handshake ---

    /// Requires that the socket has reached the node.
    void begin();
    [[nodiscard]] bool awaits_credentials() const noexcept { return stage_ == stage::authorizing; }
    [[nodiscard]] bool awaits_reply() const noexcept { return stage_ == stage::handshaking; }
    /// The answer of the credential_source, for the handshake or for a connection that is ready.
    void authorize(const result<credentials>& answer);
    /// Requires awaits_reply(). The next reply needs at least so many bytes. False: that has ended the connection.
    [[nodiscard]] bool accepts_size(std::size_t bytes);
    /// True: the handshake has succeeded. Call accept() and finish() next.
    [[nodiscard]] bool handshake_reply(reply_view reply);
    /// Before accept(): whether a client with may_become_cluster() has reached a node of a cluster.
    [[nodiscard]] bool finds_cluster() const noexcept;
    /// Keeps the result. The returned handshake exists until finish().
    /// @param now  when the connection became ready
    const protocol::handshake& accept(io::time_point now);
    void finish();
    /// The server has closed the connection. Requires awaits_reply(). True: try again at once.
    [[nodiscard]] bool hung_up() noexcept;
    /// Whether the server has replied to a part of the handshake that is in progress.
    [[nodiscard]] bool has_reply() const noexcept { return handshake_ && handshake_->has_reply(); }

    // --- its result ---

    [[nodiscard]] int protocol() const noexcept { return protocol_; }
    [[nodiscard]] protocol::server_version server() const noexcept { return server_; }
    [[nodiscard]] std::int64_t client_id() const noexcept { return client_id_; }
    /// From the last commands of the handshake to their replies.
    [[nodiscard]] io::clock::duration round_trip() const noexcept { return round_trip_; }
    /// Whether the channels of a sentinel were subscribed.
    [[nodiscard]] bool subscribed() const noexcept { return subscribed_; }
    /// A new connection may get what the server has refused to this one for the moment.
    [[nodiscard]] bool incomplete() const noexcept { return incomplete_; }
    /// Whether the handshake was incomplete, and it is time for another one, also if the connection is in constant use.
    [[nodiscard]] bool may_get_more() const noexcept { return incomplete_ && io::clock::now() >= repeat_at_; }

    /// See protocol::peer_evidence. False for the nodes of a cluster or a Sentinel service.
    [[nodiscard]] bool may_be_proxy() const noexcept { return may_be_proxy_; }
    /// Whether the server was a replica then, as far as it has told.
    [[nodiscard]] bool at_replica() const noexcept { return at_replica_; }
    /// The ID of the node in its cluster; empty: it was not asked, or has not told it.
    [[nodiscard]] const std::string& node_id() const noexcept { return node_id_; }
    /// The ID of the server's process, in which client_id() is valid; empty: it was not asked, or has not told it. It
    /// stays after the end of the connection, until the next handshake has succeeded.
    [[nodiscard]] const std::string& run_id() const noexcept { return run_id_; }
    /// The same, but empty behind a proxy, which may pass INFO on to any of its servers, and has its own client IDs.
    [[nodiscard]] std::string sure_run_id() const { return may_be_proxy_ ? std::string{} : run_id_; }
    /// See protocol::handshake::is_anonymous().
    [[nodiscard]] bool is_anonymous() const noexcept { return is_anonymous_; }
    /// The connection has been idle for long, and its node may have changed clusters meanwhile.
    void review_identity() noexcept;
    /// The node was too busy to say to which cluster it belongs, or has said it long ago. It gets no commands of
    /// users until it has answered.
    [[nodiscard]] bool is_unidentified() const noexcept { return is_unidentified_; }
    /// The answer to that question. False: the connection was closed.
    [[nodiscard]] bool identify(reply_view slots);

    // --- changed credentials ---

    void authenticate_again();
    /// Uses the credentials that have arrived while a session had the connection, if there are any.
    void catch_up();
    void auth_reply(reply_view reply);

    /// The connection has ended.
    void reset() noexcept;

  private:
    enum class stage : std::uint8_t { none, authorizing, handshaking };

    void shake_hands(const credentials& with);
    // Whether the node is a primary that sentinels know by a host name.
    [[nodiscard]] bool checks_name() const;
    [[nodiscard]] protocol::run_id_wish wish_for_run_id() const;
    [[nodiscard]] std::optional<error> objection_to_run_id() const;
    void keep_run_id(io::time_point now);
    void send(const protocol::handshake::round& round);
    [[nodiscard]] error refusal(const error& why) const;
    void say_auth(const credentials& with);
    [[nodiscard]] bool is_known(std::string_view id) const noexcept override;
    [[nodiscard]] std::optional<error> objection_to(reply_view slots, std::string_view id) override;

    connection& owner_;
    connection_context& context_;
    protocol::multiplexer<request>& mux_;
    connection_socket& socket_;
    send_buffer& out_;
    transaction_writer& transactions_;
    std::optional<protocol::handshake> handshake_;
    std::optional<credentials> newer_;    // new credentials, for use after the session
    io::clock::duration repeat_after_{};  // grows while the handshakes stay incomplete
    io::time_point repeat_at_{};
    io::time_point sent_at_{};
    io::clock::duration round_trip_{};
    std::int64_t client_id_ = 0;
    std::string node_id_;
    std::string run_id_;
    protocol::server_version server_;
    int protocol_ = 0;
    stage stage_ = stage::none;
    bool subscribed_ = false;
    bool incomplete_ = false;
    bool at_replica_ = false;
    bool may_be_proxy_ = false;
    bool is_anonymous_ = false;
    bool is_unidentified_ = false;
    bool outdated_ = false;  // the credentials have changed since they were requested
};

}  // namespace valkeyxx::clients
