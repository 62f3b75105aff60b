// What a command with a buffer returns: the string is put there, and its size takes the place of the reply.
#pragma once

#include <array>
#include <cstddef>
#include <span>

#include <valkeyxx/result.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::resp {

/// The error for a buffer of `size` bytes.
[[nodiscard]] error too_small(std::size_t size, std::size_t needed) noexcept;

class size_reply {
  public:
    /// Copies the string to the buffer, unless it is there already. Returns a null for a null, and otherwise an integer
    /// that is valid as long as this object.
    [[nodiscard]] result<reply_view> fill(std::span<char> buffer, reply_view reply) noexcept;

  private:
    std::array<char, 20> digits_{};
    node node_{};
};

}  // namespace valkeyxx::resp
