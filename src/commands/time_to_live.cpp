// Decodes the time to live of keys and hash fields.
#include <valkeyxx/commands/time_to_live.hpp>

namespace valkeyxx::detail {

result<std::optional<std::int64_t>> decode_life(reply_view v, bool& exists) {
    const auto number = v.as_integer();
    if (!number) return number.error();
    exists = *number != -2;
    if (*number < -2) return shape_error("a time to live", v);
    return *number < 0 ? std::optional<std::int64_t>{} : std::optional<std::int64_t>{*number};
}

error duration_without_unit() {
    return error{{.code = errc::unexpected_reply,
                  .text = "a stored value cannot be read as a plain duration, since it does not say its unit: read it "
                          "as in_milliseconds<T>, or as a number",
                  .executed = executed::yes}};
}

}  // namespace valkeyxx::detail
