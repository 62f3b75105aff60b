// Connections to sentinels that several clients share.
//
//   vk::config c = vk::parse_url("valkey+sentinel://10.0.0.1:26379,10.0.0.2:26379/orders").value();
//   c.shared_sentinels = std::make_shared<vk::sentinel_link>(c);
//   vk::client orders{c};
//   c.service = "users";
//   vk::client users{c};  // this process has one connection to each sentinel, not two
#pragma once

#include <memory>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/same_asio.hpp>

namespace valkeyxx {

namespace clients {
class engine;
class shared_sentinel_channel;
}  // namespace clients

/// Connects to a set of sentinels for all clients that have it in `config::shared_sentinels`. It sends their queries,
/// and forwards the events of its service to each client. Each client evaluates them itself.
///
/// The link has its own thread or uses your io_context, since it has to receive events at any time. Clients that an
/// `async_sentinel` creates on an io_context share a link automatically. Thread-safe. The link exists as long as a
/// client uses it.
class sentinel_link : private async_client {
  public:
    /// A link with its own thread. It uses these options: `sentinel_username`, `sentinel_password`,
    /// `sentinel_credentials`, `sentinel_events`, `tls`, `sentinel_tls`, `proxy`, `protocol`, `client_name`,
    /// `framework`, `connect_timeout`, `sentinel_connect_timeout`, `tcp_keepalive`, `tcp_user_timeout`,
    /// `ping_interval`, `suspect_after`, `address_remap`, `remap_seeds` and `watcher`. The addresses of the sentinels
    /// come from the `seeds` of the clients; here there may be none. Throws `exception` with `invalid_argument`. Does
    /// not connect.
    explicit sentinel_link(config settings);
    /// A link that uses your io_context. At least one thread has to run it, and it must outlive the link and its
    /// clients.
    [[VALKEYXX_SAME_ASIO]] sentinel_link(boost::asio::io_context& loop, config settings);
    sentinel_link(const sentinel_link&) = delete;
    sentinel_link& operator=(const sentinel_link&) = delete;
    ~sentinel_link();

  private:
    friend class clients::shared_sentinel_channel;
    std::shared_ptr<clients::engine> engine_;
};

}  // namespace valkeyxx
