#include "command_core/without_keys.hpp"

namespace valkeyxx {
namespace {

constexpr const char* texts = "0OK";
constexpr resp::node zero_count{.at = 0, .size = 1, .span = 1, .kind = value_kind::integer};
constexpr resp::node done{.at = 1, .size = 2, .span = 1, .kind = value_kind::simple_string};
constexpr resp::node empty{.at = 0, .size = 0, .span = 1, .kind = value_kind::array};

}  // namespace

std::optional<reply_view> reply_without_keys(command_id id) noexcept {
    switch (id) {
        case command_id::del:
        case command_id::exists:
        case command_id::pfcount:
        case command_id::touch:
        case command_id::unlink:
            return reply_view{texts, &zero_count};
        case command_id::mget:
        case command_id::sunion:
            return reply_view{texts, &empty};
        case command_id::mset:
            return reply_view{texts, &done};
        default:
            return std::nullopt;
    }
}

}  // namespace valkeyxx
