// Cuts a server's byte stream into replies, in RESP2 or RESP3.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace valkeyxx::testing {

class reply_splitter {
  public:
    void feed(std::string_view bytes);

    /// The bytes of the next complete reply, which are valid until feed(). None until more bytes come.
    std::optional<std::string_view> next();

    /// Takes the bytes that next() has not returned.
    std::string take_rest();

  private:
    std::string buffer_;
    std::size_t begin_ = 0;      // of the current reply
    std::size_t at_ = 0;         // of its next value, which may be beyond the buffer
    std::uint64_t missing_ = 1;  // values of the current reply, at all levels
};

}  // namespace valkeyxx::testing
