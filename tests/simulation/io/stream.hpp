// One simulated TCP connection, in the place of the io room's: the same names and contracts.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "io/address.hpp"
#include "io/context.hpp"
#include "io/tls.hpp"
#include "io/transfer.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx::simulation {
class link;
struct dialling;
}  // namespace valkeyxx::simulation

namespace valkeyxx::io {

/// The kernel's part is played by the simulated network.
struct tcp_options {
    std::chrono::milliseconds keepalive{};
    std::chrono::milliseconds user_timeout{};
};

class stream {
  public:
    using address = io::address;

    explicit stream(context& loop) : loop_{loop.loop()} {}
    stream(const stream&) = delete;
    stream& operator=(const stream&) = delete;
    ~stream() { close(); }

    static std::optional<address> address_of(const endpoint& at);
    static std::string numeric_host(const address& of) { return of.address().to_string(); }
    /// Only for proxies, which are not simulated.
    static std::string numeric_bytes(const std::string& /*host*/) { return {}; }
    void resolve(const endpoint& at, std::function<void(std::error_code, std::vector<address>)> done);
    void connect(const address& to, std::function<void(std::error_code)> done);
    void connected(const tcp_options& how);

    result<void> encrypt(tls_context& with, const endpoint& /*node*/) { return with.load(); }
    tls_progress shake_hands() { return {}; }

    bool allow_blocking(std::chrono::milliseconds slice) noexcept {
        slice_ = slice;
        return true;
    }

    transfer read(std::span<char> into) noexcept;
    transfer write(std::string_view bytes) noexcept;
    [[nodiscard]] static bool gathers() noexcept { return true; }
    [[nodiscard]] static std::string_view begin_write(std::string_view bytes) noexcept { return bytes; }
    transfer send(std::string_view begun) noexcept { return write(begun); }
    static transfer end_write(const transfer& sent) noexcept { return sent; }
    transfer write_gathered(std::span<const std::string_view> pieces) noexcept { return write(pieces.front()); }
    [[nodiscard]] static std::size_t promised() noexcept { return 0; }
    transfer read_blocking(std::span<char> into, std::mutex& held) noexcept;

    [[nodiscard]] bool has_ended() const noexcept;
    [[nodiscard]] bool may_have_ended() const noexcept { return has_ended(); }
    [[nodiscard]] std::string own_address() const;
    [[nodiscard]] static int socket() noexcept { return -1; }
    [[nodiscard]] static bool may_hold_more() noexcept { return false; }
    static transfer read_held(std::span<char> /*into*/) noexcept { return {}; }

    template <class Handler>
    void wait_readable(Handler&& ready) {
        await_readable(std::forward<Handler>(ready));
    }
    template <class Handler>
    void wait_writable(Handler&& ready) {
        await_writable(std::forward<Handler>(ready));
    }

    void end_sending() noexcept;
    void interrupt() noexcept;
    void reset() const noexcept;
    void close() noexcept;

  private:
    using handler = simulation::task<boost::system::error_code>;
    struct resolving;

    using wait = std::shared_ptr<handler>;  // empty: the handler has run, or was cancelled

    void await_readable(handler ready);
    void await_writable(handler ready);
    [[nodiscard]] handler by_loop(const wait& pending) const;
    void cancel_dialling() noexcept;

    std::shared_ptr<simulation::event_loop> loop_;
    std::chrono::milliseconds slice_{};
    wait readable_;
    wait writable_;
    std::shared_ptr<resolving> resolving_;
    std::shared_ptr<simulation::dialling> dialling_;
    std::shared_ptr<simulation::link> link_;
    std::shared_ptr<void> descriptor_;
};

}  // namespace valkeyxx::io
