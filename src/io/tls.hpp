// TLS with OpenSSL, on a socket that other code waits for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "io/transfer.hpp"

#include <valkeyxx/result.hpp>
#include <valkeyxx/tls.hpp>

struct ssl_ctx_st;
struct ssl_st;

namespace valkeyxx::io {

/// What a handshake needs before it can continue.
struct tls_progress {
    enum class next : std::uint8_t { done, readable, writable, failed };
    next step = next::failed;
    std::string problem = {};  ///< the reason, if it has failed
};

/// The TLS session of one connection. Not thread-safe. The destructor tells the peer that the session ends, if it can
/// do so without waiting.
class tls_layer {
  public:
    tls_layer(const tls_layer&) = delete;
    tls_layer& operator=(const tls_layer&) = delete;
    ~tls_layer();

    static constexpr std::size_t longest_record = 16384;  // bytes before encryption

    /// Requires a completed handshake, as write() does.
    transfer read(std::span<char> into) noexcept;
    /// Sends at most one record. If it returns 0 bytes, a part of the record may have been sent: the next call must
    /// begin with the same pending() bytes.
    transfer write(std::string_view bytes) noexcept;
    [[nodiscard]] std::size_t pending() const noexcept { return pending_; }
    /// The next read() may return data or an error although the socket is not readable.
    [[nodiscard]] bool may_hold_more() const noexcept { return filled_; }

    tls_progress shake_hands();

  private:
    friend class tls_context;
    struct deleter {
        void operator()(ssl_st* s) const noexcept;
    };

    tls_layer(std::shared_ptr<ssl_ctx_st> of, ssl_st* session, int fd)
        : context_{std::move(of)}, session_{session}, fd_{fd} {}
    transfer outcome(int code, int kept_errno) noexcept;

    std::shared_ptr<ssl_ctx_st> context_;
    std::unique_ptr<ssl_st, deleter> session_;
    int fd_;                        // the session's BIO points here
    std::size_t pending_ = 0;       // bytes in the record that write() has begun, but not sent completely
    std::string staple_problem_;    // why the check of the OCSP response has ended the handshake
    std::string name_;              // the host name or address that the certificate has to be for
    bool has_server_name_ = false;  // name_ is tls_options::server_name
    bool filled_ = false;
    bool ready_ = false;
    bool broken_ = false;
};

/// What all connections of a client share. Thread-safe.
class tls_context {
  public:
    explicit tls_context(tls_options options) : options_{std::move(options)} {}

    /// Reads the certificates. Fails with `invalid_argument`, which names the certificate that cannot be used and the
    /// reason.
    result<void> load();

    /// Creates a session on the socket `fd`, which is connected to `host`. Requires a successful load(). Files that
    /// have changed are read again first. If they cannot be used, the previous contents stay in use: see
    /// take_problem().
    result<std::unique_ptr<tls_layer>> begin(int fd, const std::string& host);

    /// Why changed files cannot be used. Returned once for each change and each reason.
    std::optional<error> take_problem();
    /// Whether the certificates of servers are verified.
    [[nodiscard]] bool verifies() const noexcept { return options_.verify != tls_verify::none; }

  private:
    struct file_state {
        std::string path;
        timespec changed{};  // of the inode, so it also shows a new file with an old modification time
        std::uint64_t number = 0;
        std::int64_t size = 0;
        bool operator==(const file_state& other) const noexcept {
            return path == other.path && number == other.number && size == other.size &&
                   changed.tv_sec == other.changed.tv_sec && changed.tv_nsec == other.changed.tv_nsec;
        }
    };

    [[nodiscard]] std::vector<file_state> look_at_files() const;
    result<std::shared_ptr<ssl_ctx_st>> make() const;

    const tls_options options_;
    std::mutex mutex_;
    std::shared_ptr<ssl_ctx_st> context_;
    std::vector<file_state> files_;  // as they were when context_ was made
    std::vector<file_state> bad_;    // as they were when the last attempt failed
    std::string bad_reason_;
    std::optional<error> problem_;  // not yet returned by take_problem()
};

}  // namespace valkeyxx::io
