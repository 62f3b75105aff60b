// How plain requests are written to a connection, and take their replies from it: see request.hpp.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "client/connection/request.hpp"
#include "protocol/multiplexer.hpp"
#include "resp/decoder.hpp"
#include "routing/node_id.hpp"

#include <valkeyxx/detail/copy_bytes.hpp>

namespace valkeyxx::clients {

/// Writes plain requests to the free memory of one connection: see connection::open_sink().
class plain_sink {
  public:
    /// Has no room.
    plain_sink() = default;
    plain_sink(protocol::multiplexer<request>::filler entries, std::span<char> out) noexcept
        : entries_{entries}, out_{out.data()}, end_{out_ + (out.size() - std::min(out.size(), detail::padded_size))} {}

    /// False: there is no room for it. There is never room for a request that should not be copied.
    /// @param bytes  detail::padded_size bytes can be read where they begin, as in commands and pipelines
    [[nodiscard, gnu::always_inline]] bool add(request* whose, std::string_view bytes) noexcept {
        char* const to = out_;
        if (entries_.is_full() || end_ - to < static_cast<std::ptrdiff_t>(bytes.size())) return false;
        entries_.add(whose, bytes.size());
        out_ = to + bytes.size();
        detail::copy_padded(to, bytes, true);
        return true;
    }
    /// Called for each request with keys that was added.
    [[gnu::always_inline]] void note(const command_facts& command) noexcept {
        common_flags_ &= static_cast<std::uint32_t>(command.info->flags);
    }
    [[nodiscard]] bool only_publishes() const noexcept {
        const auto common = static_cast<command_flags>(common_flags_);
        return has(common, command_flags::pubsub) && !has(common, command_flags::readonly);
    }
    [[nodiscard]] const protocol::multiplexer<request>::filler& entries() const noexcept { return entries_; }

  private:
    protocol::multiplexer<request>::filler entries_;
    char* out_ = nullptr;
    char* end_ = nullptr;
    std::uint32_t common_flags_ = ~std::uint32_t{0};
};

/// What a connection offers to the plain request that its next reply belongs to.
struct unread_replies {
    std::string_view bytes;
    const resp::decoder& decoder;
    /// The entries that get the next replies, as far as they follow each other in memory. The first is the request's.
    std::span<const protocol::multiplexer<request>::entry> due;
    routing::node_id from;
    const connection& on;

    /// The size of the requests of the first `count` entries. The multiplexer does not know where the first one begins.
    [[nodiscard]] std::size_t request_bytes(std::size_t size_of_first, std::size_t count) const noexcept {
        return size_of_first + static_cast<std::size_t>(due[count - 1].end() - due.front().end());
    }
};

/// Whether the owner of an entry is one of these parts. Otherwise it may be of another class.
template <class Part>
[[nodiscard]] bool is_among(std::span<Part> parts, const request* owner) noexcept {
    return reinterpret_cast<std::uintptr_t>(owner) - reinterpret_cast<std::uintptr_t>(parts.data()) <
           parts.size_bytes();
}

}  // namespace valkeyxx::clients
