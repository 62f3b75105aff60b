#include <valkeyxx/outcome.hpp>

#include <array>
#include <string>

#include "routing/exactly_once/once_records.hpp"

#include <valkeyxx/command_id.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::detail {
namespace {

// A record of 16 bytes has a number, but no reply yet.
constexpr std::string_view reads_the_record = R"(
local record = redis.call('GET', KEYS[1])
if not record or #record <= 16 then return false end
return {cmsgpack.unpack(string.sub(record, 17))}
)";

}  // namespace

encoded_command outcome_request(std::string_view name, std::string_view key) {
    const std::string record = routing::once_records::name_of(key_slot(key), name);
    const std::array<std::string_view, 3> args{reads_the_record, "1", record};
    encoded_command question{command_id::eval_ro, args, encoded_command::keys::by_table};
    question.options().set_reads(read_from::primary);  // a replica may not know of the command yet
    return question;
}

}  // namespace valkeyxx::detail
