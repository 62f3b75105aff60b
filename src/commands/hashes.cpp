// The commands of the group "hash" that take more than a few strings.
#include <valkeyxx/commands/hashes.hpp>

#include "commands/arguments.hpp"
#include "commands/scan_arguments.hpp"

namespace valkeyxx::commands {
namespace {

using detail::arguments;
using keys_of = encoded_command::keys;
using texts = std::vector<std::string>;
using optional_texts = std::vector<std::optional<std::string>>;
using text_pair = std::pair<std::string, std::string>;

}  // namespace

command<std::int64_t> hset(std::string_view key, const string_pairs& fields) {
    return arguments{key, fields.view()}.as<std::int64_t>(command_id::hset, keys_of::first);
}

command<void> hmset(std::string_view key, const string_pairs& fields) {
    return arguments{key, fields.view()}.as<void>(command_id::hmset, keys_of::first);
}

command<optional_texts> hmget(std::string_view key, const strings& fields) {
    return arguments{key, fields.view()}.as<optional_texts>(command_id::hmget, keys_of::first);
}

command<std::int64_t> hdel(std::string_view key, const strings& fields) {
    return arguments{key, fields.view()}.as<std::int64_t>(command_id::hdel, keys_of::first);
}

command<std::int64_t> hincrby(std::string_view key, const argument& field, exact<std::int64_t> summand) {
    return arguments{key, field, summand}.as<std::int64_t>(command_id::hincrby, keys_of::first);
}

command<double> hincrbyfloat(std::string_view key, const argument& field, exact<double> summand) {
    return arguments{key, field, summand}.as<double>(command_id::hincrbyfloat, keys_of::first);
}

command<texts> hrandfield(std::string_view key, upper_limit<> count) {
    return arguments{key, count}.as<texts>(command_id::hrandfield, keys_of::first);
}

command<std::vector<text_pair>> hrandfield_with_values(std::string_view key, upper_limit<> count) {
    return arguments{key, count, "WITHVALUES"}.as<std::vector<text_pair>>(command_id::hrandfield, keys_of::first);
}

command<scan_step<text_pair>> hscan(std::string_view key, exact<std::uint64_t> cursor, element_scan_options options) {
    return detail::scan_arguments(key, cursor, options).as<scan_step<text_pair>>(command_id::hscan, keys_of::first);
}

command<scan_step<std::string>> hscan_fields(std::string_view key, exact<std::uint64_t> cursor,
                                             element_scan_options options) {
    arguments args = detail::scan_arguments(key, cursor, options);
    args << "NOVALUES";
    return args.as<scan_step<std::string>>(command_id::hscan, keys_of::first);
}

}  // namespace valkeyxx::commands
