// Long requests that have their places in an output buffer, but whose bytes are still only in their owners' memory.
//
// One gathering write sends the buffer with these bytes in their places. Only what the socket does not accept is
// copied. Since the places exist all the time, no position in the buffer changes by that, and it cannot fail.
//
//   buffer   | short | short |         | short |         |
//   borrowed                 | long    |       | long    |
#pragma once

#include <algorithm>
#include <array>
#include <cassert>
#include <cstddef>
#include <span>
#include <string_view>

#include "base/bytes.hpp"

namespace valkeyxx::protocol {

/// Unless empty(), the buffer may only be appended to.
class borrowed_parts {
  public:
    /// Requests up to this size are better copied.
    static constexpr std::size_t longest_copied = 16384;
    static constexpr std::size_t most = 16;

    using pieces = std::array<std::string_view, 2 * most + 1>;

    [[nodiscard]] bool empty() const noexcept { return count_ == 0; }
    [[nodiscard]] bool is_full() const noexcept { return count_ == most; }

    /// Appends a place for the bytes, which must exist until give_back() or forget(). Requires !is_full(). If this
    /// throws std::bad_alloc, nothing has changed.
    void append(base::bytes& buffer, std::string_view bytes) {
        assert(!is_full());
        buffer.prepare(bytes.size());
        parts_[count_++] = {.at = buffer.size(), .bytes = bytes};
        buffer.commit(bytes.size());
    }

    /// All that is to be sent, in its order.
    [[nodiscard]] std::span<const std::string_view> gather(const base::bytes& buffer, pieces& into) const noexcept {
        std::size_t count = 0;
        std::size_t next = 0;
        for (const part& p : std::span{parts_}.first(count_)) {
            if (p.at != next) into[count++] = buffer.view().substr(next, p.at - next);
            into[count++] = p.bytes;
            next = p.at + p.bytes.size();
        }
        if (next != buffer.size()) into[count++] = buffer.view().substr(next);
        return std::span{into}.first(count);
    }

    /// Copies the borrowed bytes to their places, except for those among the first `sent` of the buffer.
    void give_back(base::bytes& buffer, std::size_t sent = 0) noexcept {
        for (const part& p : std::span{parts_}.first(count_)) {
            const std::size_t skipped = std::clamp(sent, p.at, p.at + p.bytes.size()) - p.at;
            buffer.overwrite(p.at + skipped, p.bytes.substr(skipped));
        }
        forget();
    }
    /// Nothing of the buffer will be sent.
    void forget() noexcept { count_ = 0; }

  private:
    struct part {
        std::size_t at = 0;  // from the front of the buffer
        std::string_view bytes;
    };

    std::array<part, most> parts_;
    std::size_t count_ = 0;
};

}  // namespace valkeyxx::protocol
