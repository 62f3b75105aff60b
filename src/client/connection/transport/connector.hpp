// Connects a socket to its node: looks up the host, tries its addresses, asks the proxy and agrees on TLS.
// protocol::connect_sequence and protocol::proxy_dialogue decide; this class performs the decisions.
//
// An attempt leads to connection::greet() or connection::fail(). Its time limit also holds for the handshake.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <system_error>

#include "client/connection/connection_context.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/connection/transport/connection_socket.hpp"
#include "io/address.hpp"
#include "protocol/connect_sequence.hpp"
#include "protocol/proxy_dialogue.hpp"

namespace valkeyxx::clients {

class connector {
  public:
    using finding = protocol::connect_sequence<io::address>::finding;

    /// @param timer  that of the connection
    connector(connection& owner, connection_context& context, timed& timer, connection_socket& socket) noexcept
        : owner_{owner}, context_{context}, timer_{timer}, socket_{socket} {}

    /// Opens the socket, and starts the time of the attempt. Call connect() next.
    void begin(io::time_point now);
    void connect();
    /// When the timer is due. Unless the attempt has timed out, call go_on() next.
    /// @param arrived  see protocol::connect_sequence::look()
    [[nodiscard]] finding look(io::time_point now, std::size_t arrived);
    void go_on(const finding& found);
    /// Why the node has not been reached. @param limit  " within ... ms"
    [[nodiscard]] std::string why_not_connected(const std::string& limit) const;
    [[nodiscard]] io::time_point began() const noexcept { return sequence_.began(); }
    /// See node_dialling::failure::left_until.
    [[nodiscard]] io::time_point left_until() const noexcept { return left_until_; }
    [[nodiscard]] bool was_left_to_others() const noexcept { return left_until_ != io::time_point::max(); }
    /// The other end of the connected socket. Known only if the observer wants the starts of commands.
    [[nodiscard]] const endpoint& peer() const noexcept { return peer_; }

    /// The handshake has succeeded: tells the other connections to the node.
    void succeeded();
    /// If the name of the server has several addresses, the current one is tried last next time.
    void avoid_address();
    /// The connection has ended.
    void reset() noexcept;

  private:
    void set_timer() noexcept { context_.timers().add(timer_, sequence_.due()); }
    // False: no address is left, and the attempt has failed.
    [[nodiscard]] bool drop_known_outages(std::vector<io::address>& found);
    void try_next_address(std::error_code last);
    void connect_to(const io::address& address);
    void connected();
    [[nodiscard]] bool through_proxy() const noexcept { return static_cast<bool>(context_.settings().proxy); }
    // What the socket connects to: the proxy or the node.
    [[nodiscard]] const endpoint& first_hop() const noexcept;
    [[nodiscard]] std::string named_proxy() const;
    void talk_to_proxy();
    void connected_to_node();
    void agree_on_tls();

    connection& owner_;
    connection_context& context_;
    timed& timer_;
    connection_socket& socket_;
    protocol::connect_sequence<io::address> sequence_;
    endpoint peer_;
    io::time_point left_until_ = io::time_point::max();
    std::unique_ptr<protocol::proxy_dialogue> proxy_;  // until the proxy has connected to the node
    std::uint64_t tries_ = 0;                          // counts addresses: handlers of earlier ones are ignored
    bool encrypting_ = false;                          // the TLS handshake is in progress
};

}  // namespace valkeyxx::clients
