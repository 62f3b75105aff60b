#include "protocol/second_auth.hpp"

#include <array>
#include <string_view>

#include "protocol/handshake.hpp"
#include "resp/encoder.hpp"

namespace valkeyxx::protocol {

std::string second_auth(const credentials& with) {
    std::string bytes;
    append_auth(bytes, with.username, with.password);
    resp::append_command(bytes, std::array<std::string_view, 1>{"HELLO"});
    return bytes;
}

}  // namespace valkeyxx::protocol
