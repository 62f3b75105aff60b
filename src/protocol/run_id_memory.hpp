// Whether a handshake asks a server for its run ID, with INFO. Each refusal is an entry in the server's ACL LOG, and
// some proxies close the connection. The user may get the right, so the client asks again after a minute.
#pragma once

#include <chrono>
#include <string_view>
#include <utility>

namespace valkeyxx::protocol {

/// Whether two run IDs show that their connections have reached different servers, or one server before and after its
/// restart. An ID of a connection means nothing at the other server. An empty run ID shows nothing.
[[nodiscard]] inline bool are_different_servers(std::string_view run_id, std::string_view other) noexcept {
    return !run_id.empty() && !other.empty() && run_id != other;
}

class run_id_memory {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    [[nodiscard]] bool may_ask(time_point now) const noexcept { return now >= ask_from_; }
    /// Whether a handshake with INFO has ended the connection, which may have had another reason.
    [[nodiscard]] bool is_suspect(time_point now) const noexcept { return has_hung_up_ && may_ask(now); }

    void told() noexcept { *this = {}; }
    /// The server has refused INFO, or its reply has no run ID.
    void declined(time_point now) noexcept { ask_from_ = now + std::chrono::minutes{1}; }
    /// The server has replied to something, and has then closed the connection in a handshake with INFO.
    void hung_up(time_point now) noexcept {
        if (std::exchange(has_hung_up_, true)) declined(now);
    }

  private:
    time_point ask_from_ = time_point::min();
    bool has_hung_up_ = false;
};

}  // namespace valkeyxx::protocol
