// Credentials that change at run time: from a vault, a file, or tokens that expire. file_credentials.hpp and
// aws_iam.hpp have sources that are ready to use.
//
//   auto source = std::make_shared<vk::credential_source>([](const vk::endpoint&, auto answer) {
//       answer(vk::credentials{.username = "app", .password = read_token(), .renew_after = 10min});
//   });
//   vk::config c{.seeds = {{"10.0.0.1", 6379}}};
//   c.credentials = source;
//   vk::cluster cluster{c};
//   ...
//   source->changed();  // open connections authenticate again
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

namespace clients {
class authenticator;
}  // namespace clients

/// User and password for a connection. They do not appear in errors, logs or metrics.
struct credentials {
    std::string username = {};  ///< the ACL user; empty: the default user
    std::string password = {};  ///< empty: no authentication
    /// Connections request new credentials after this time, for example before a token expires. 0: only after
    /// credential_source::changed().
    time_span renew_after = {};
};

/// Supplies credentials: for each new connection, and for open ones when the credentials have changed. Any number of
/// clients can share a source, and it may outlive them. Thread-safe.
///
/// An open connection sends AUTH with the new credentials (https://valkey.io/commands/auth/) and stays usable: if the
/// server rejects them, the previous ones remain in effect. The client then calls observer::authentication_failed() and
/// retries after about a second, later after up to 30 s. Some connections authenticate later: that of a session, which
/// could be in a MULTI, when the session has ended; that of a blocking command after its reply; and in RESP2, those
/// with subscriptions or a command monitor when they reconnect.
class credential_source {
  public:
    /// The function that receives the credentials, or an error such as `errc::cannot_connect`. Call it once,
    /// immediately or later, on any thread. Further calls, and calls after the client was destroyed, have no effect. If
    /// it is destroyed without a call, the connection fails; if it is kept and never called, the connection fails after
    /// `config::connect_timeout`.
    using answer = std::function<void(result<credentials>)>;
    using question = std::function<void(const endpoint& node, answer)>;

    /// @param ask  supplies the credentials for a connection to `node`. It runs on the thread that runs the client's
    ///   event loop. It does not hold the client's lock, but all other work of the client waits, so it should not
    ///   block. Several clients can call it at the same time. If it throws, the connection fails; the error contains
    ///   only the type of the exception, since its text may be secret.
    explicit credential_source(question ask);
    // Copies share everything. There is no move, which would leave an object that cannot be used.
    credential_source(const credential_source&) = default;
    credential_source& operator=(const credential_source&) = default;
    ~credential_source() = default;

    /// Call this when the credentials have changed: all open connections request new ones. Does not wait. Any thread
    /// may call it. Synchronous clients authenticate in their next call.
    void changed();

  private:
    friend class clients::authenticator;
    struct core;
    std::shared_ptr<core> core_;
};

}  // namespace valkeyxx
