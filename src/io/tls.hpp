// TLS on a socket that other code waits for. tls/ implements it with OpenSSL; a build without has tls_absent.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "io/file_state.hpp"
#include "io/secret_files.hpp"
#include "io/tls/resumption.hpp"
#include "io/tls/socket.hpp"
#include "io/tls/system_authorities.hpp"
#include "io/transfer.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/tls.hpp>

struct ssl_ctx_st;
struct ssl_st;

namespace valkeyxx::io {

/// What a handshake needs before it can continue.
struct tls_progress {
    /// new_connection: the server has failed on the offer of a session, and is offered none on the next connection.
    enum class next : std::uint8_t { done, readable, writable, new_connection, failed };
    next step = next::failed;
    std::string problem = {};      ///< the reason, if it has failed
    std::error_code failure = {};  ///< of the socket, if that is the reason
};

/// The TLS session of one connection. Not thread-safe. The destructor tells the peer that the session ends, if it can
/// do so without waiting.
class tls_layer {
  public:
    tls_layer(const tls_layer&) = delete;
    tls_layer& operator=(const tls_layer&) = delete;
    ~tls_layer();

    static constexpr std::size_t longest_record = 16384;  // bytes before encryption

    /// Requires a completed handshake, as encrypt() does.
    transfer read(std::span<char> into) noexcept;
    /// Takes nothing more from the socket.
    transfer read_held(std::span<char> into) noexcept;
    /// See stream::read_blocking().
    transfer read_blocking(std::span<char> into, std::chrono::milliseconds slice, std::mutex& held) noexcept;
    /// Returns what is to be sent of one record with the first of these bytes. Pass the result of that to count_sent().
    [[nodiscard]] std::string_view encrypt(std::string_view bytes) noexcept;
    /// Returns the bytes in the record if it is complete now. If it returns 0 bytes, the next call of encrypt() must
    /// begin with the same pending() bytes.
    transfer count_sent(const transfer& sent) noexcept;
    [[nodiscard]] std::size_t pending() const noexcept { return pending_; }
    /// The next read() may return data or an error although the socket is not readable.
    [[nodiscard]] bool may_hold_more() const noexcept { return has_rest_ || socket_.has_unread() || read_failure_; }

    tls_progress shake_hands();
    /// Sends close_notify, if it can do so without waiting. Reading goes on.
    void end_sending() noexcept;

  private:
    friend class tls_context;
    struct deleter {
        void operator()(ssl_st* s) const noexcept;
    };

    tls_layer(std::shared_ptr<ssl_ctx_st> of, int fd) : context_{std::move(of)}, socket_{fd} {}
    std::error_code failure_of(int returned) noexcept;
    std::size_t decrypt(std::span<char> into) noexcept;
    [[nodiscard]] transfer outcome_of_read(std::size_t bytes) const noexcept;
    tls_progress refusal(std::error_code failure);

    std::shared_ptr<ssl_ctx_st> context_;
    tls_socket socket_;
    std::optional<tls_resumption> resumption_;
    std::unique_ptr<ssl_st, deleter> session_;
    std::error_code read_failure_;  // reported after the data that came before it
    std::error_code write_failure_;
    std::size_t pending_ = 0;       // bytes in the record that encrypt() has begun, and that is not sent completely
    std::string staple_problem_;    // why the check of the OCSP response has ended the handshake
    std::string name_;              // the host name or address that the certificate has to be for
    std::string bundle_flaw_;       // see system_authorities::flaw()
    bool has_server_name_ = false;  // name_ is tls_options::server_name
    bool has_rest_ = false;         // of a decrypted record, in OpenSSL
    bool is_encrypted_ = false;     // the pending bytes
    bool ready_ = false;
    bool broken_ = false;
};

/// What all connections of a client share. Thread-safe.
class tls_context {
  public:
    explicit tls_context(tls_options options);

    /// Reads the certificates. Fails with `invalid_argument`, which names the certificate that cannot be used and the
    /// reason.
    result<void> load();

    /// Creates a session on the socket `fd`, which is connected to `node`. Requires a successful load(). Files that
    /// have changed are read again first. If they cannot be used, the previous contents stay in use: see
    /// take_problem(). `now` decides whether an earlier session may be resumed.
    result<std::unique_ptr<tls_layer>> begin(int fd, const endpoint& node, calendar_time now);

    /// Why changed files cannot be used. Returned once for each change and each reason.
    std::optional<error> take_problem();
    /// Whether the certificates of servers are verified.
    [[nodiscard]] bool verifies() const noexcept { return options_.verify != tls_verify::none; }

  private:
    [[nodiscard]] std::vector<file_state> look_at_files() const;
    result<std::shared_ptr<ssl_ctx_st>> make(reading when) const;
    result<void> renew(std::vector<file_state> files, reading when);

    const tls_options options_;
    std::optional<system_authorities> system_;  // if these are trusted
    std::mutex mutex_;
    std::shared_ptr<ssl_ctx_st> context_;
    std::shared_ptr<tls_sessions> sessions_;  // made with context_; nullptr: none are resumed
    std::vector<file_state> files_;           // as they were when context_ was made
    std::vector<file_state> bad_;             // as they were when the last attempt failed
    std::string bad_reason_;
    std::optional<error> problem_;  // not yet returned by take_problem()
};

}  // namespace valkeyxx::io
