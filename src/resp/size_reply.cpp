#include "resp/size_reply.hpp"

#include <algorithm>
#include <cstdint>
#include <new>
#include <string>

#include "base/brief_error.hpp"
#include "resp/number.hpp"

namespace valkeyxx::resp {

error too_small(std::size_t size, std::size_t needed) noexcept try {
    return error{{.code = errc::unexpected_reply,
                  .text = "the buffer of into() has " + std::to_string(size) + " bytes, but the reply needs " +
                          std::to_string(needed),
                  .executed = executed::yes,
                  .needed_size = needed}};
} catch (const std::bad_alloc&) {
    return base::no_memory(executed::yes);
}

result<reply_view> size_reply::fill(std::span<char> buffer, reply_view reply) noexcept try {
    if (reply.is_null()) return reply;
    if (!reply.is_string()) {
        return error{
            {.code = errc::unexpected_reply,
             .text = "into() needs a string, but the reply is of the type " + std::string{to_string(reply.kind())},
             .executed = executed::yes}};
    }
    const std::string_view text = reply.text();
    if (text.size() > buffer.size()) return too_small(buffer.size(), text.size());
    if (text.data() != buffer.data()) std::copy(text.begin(), text.end(), buffer.begin());
    const auto size =
        static_cast<std::uint32_t>(put_decimal(digits_.data(), std::uint64_t{text.size()}) - digits_.data());
    node_ = {.at = 0, .size = size, .span = 1, .kind = value_kind::integer};
    return reply_view{digits_.data(), &node_};
} catch (const std::bad_alloc&) {
    return base::no_memory(executed::yes);
}

}  // namespace valkeyxx::resp
