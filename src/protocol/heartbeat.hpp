// When to send a PING on a connection that may be unused for hours, and when to close it. PINGs are sent also while
// data arrives: that data may have been sent long ago, and only the answer to a PING proves that the peer was there
// after it was sent.
//
//   heartbeat h{2s};
//   h.heard(now);                    // whenever bytes come
//   switch (h.look(now)) { ... }     // at h.due()
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace valkeyxx::protocol {

class heartbeat {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    /// The peer gets a PING in each half of `patience`. If it sends nothing for all of it, it is gone.
    explicit heartbeat(duration patience) noexcept : patience_{patience} {}

    void begin(time_point now) noexcept {
        heard(now);
        due_ = ask_at_ = now + patience_ / 2;
    }
    void heard(time_point now) noexcept {
        heard_ = since_ = now;
        late_ = 0;
    }
    [[nodiscard]] time_point last_heard() const noexcept { return heard_; }
    [[nodiscard]] time_point due() const noexcept { return due_; }

    /// The peer has a reason for its silence, which counts from now on.
    void excuse(time_point now) noexcept {
        since_ = now;
        due_ = ask_at_ = now + patience_ / 2;
    }

    enum class finding : std::uint8_t { well, ask, gone };
    /// Call this at due(). If the call is late, nothing was read for a while, and the silence says little about the
    /// peer. Then received data is read first, a PING follows, and the peer gets another half of `patience` in all.
    /// This happens at most twice.
    /// @param listening  false if the connection is not being read at the moment
    finding look(time_point now, bool listening) noexcept {
        if (!listening) {
            excuse(now);
            return finding::well;
        }
        if (now - due_ > patience_ / 4 && late_ < 2) {
            ++late_;
            since_ = now - patience_ / 2;
            ask_at_ = now + patience_ / 4;  // a write now could discard data that the peer sent before it left
        }
        if (now - since_ >= patience_) return finding::gone;
        const bool ask = now >= ask_at_;
        if (ask) ask_at_ = now + patience_ / 2;
        due_ = std::min(since_ + patience_, ask_at_);
        return ask ? finding::ask : finding::well;
    }

  private:
    duration patience_;
    time_point heard_{};
    time_point since_{};  // the start of the silence that counts
    time_point due_{};
    time_point ask_at_{};
    int late_ = 0;  // late calls of look() since the peer was last heard
};

}  // namespace valkeyxx::protocol
