// The ACL commands, and their replies.
#include <valkeyxx/commands/acl.hpp>

#include "base/reported_time.hpp"
#include "commands/arguments.hpp"
#include "commands/fields.hpp"

namespace valkeyxx {

using detail::arguments;
using detail::decode_fields;
using detail::field;
using detail::member;

namespace {

// Servers before version 7 send an array of patterns instead of the rules.
result<void> read_patterns(std::string& rules, char sign, reply_view v) {
    if (!v.is_aggregate()) return detail::read_into(rules, v);
    const auto patterns = decode<std::vector<std::string>>(v);
    if (!patterns) return patterns.error();
    for (const std::string& pattern : *patterns) rules.append(rules.empty() ? "" : " ").append(1, sign).append(pattern);
    return {};
}

}  // namespace

namespace commands {
namespace {

using keys_of = encoded_command::keys;
using texts = std::vector<std::string>;

}  // namespace

command<texts> acl_cat() {
    return arguments{}.as<texts>(command_id::acl_cat, keys_of::none);
}

command<texts> acl_cat(std::string_view category) {
    return arguments{category}.as<texts>(command_id::acl_cat, keys_of::none);
}

command<std::int64_t> acl_deluser(const strings& users) {
    return command<std::int64_t>{std::in_place, command_id::acl_deluser, users.view(), keys_of::none};
}

command<acl_verdict> acl_dryrun(std::string_view user, const strings& words) {
    arguments args{user};
    args << words.view();
    return args.as<acl_verdict>(command_id::acl_dryrun, keys_of::none);
}

command<std::string> acl_genpass(exact<std::int64_t> bits) {
    return arguments{bits}.as<std::string>(command_id::acl_genpass, keys_of::none);
}

command<std::optional<acl_user>> acl_getuser(std::string_view user) {
    return arguments{user}.as<std::optional<acl_user>>(command_id::acl_getuser, keys_of::none);
}

command<texts> acl_list() {
    return arguments{}.as<texts>(command_id::acl_list, keys_of::none);
}

command<void> acl_load() {
    return arguments{}.as<void>(command_id::acl_load, keys_of::none);
}

command<void> acl_save() {
    return arguments{}.as<void>(command_id::acl_save, keys_of::none);
}

command<std::vector<acl_log_entry>> acl_log(upper_limit<> count) {
    return arguments{count}.as<std::vector<acl_log_entry>>(command_id::acl_log, keys_of::none);
}

command<void> acl_log_reset() {
    return arguments{"RESET"}.as<void>(command_id::acl_log, keys_of::none);
}

command<void> acl_setuser(std::string_view user, const strings& rules) {
    arguments args{user};
    args << rules.view();
    return args.as<void>(command_id::acl_setuser, keys_of::none);
}

command<texts> acl_users() {
    return arguments{}.as<texts>(command_id::acl_users, keys_of::none);
}

command<std::string> acl_whoami() {
    return arguments{}.as<std::string>(command_id::acl_whoami, keys_of::none);
}

}  // namespace commands

result<commands::acl_verdict> reply_to<commands::acl_verdict>::from(reply_view v) {
    if (!v.is_string()) return detail::shape_error("OK or a reason", v);
    if (v.kind() == value_kind::simple_string && v.text() == "OK") return commands::acl_verdict{.allowed = true};
    return commands::acl_verdict{.allowed = false, .reason = std::string{v.text()}};
}

result<commands::acl_selector> reply_to<commands::acl_selector>::from(reply_view v) {
    using selector = commands::acl_selector;
    static constexpr field<selector> fields[] = {
        member<&selector::commands>("commands"),
        member<&selector::keys>("keys"),
        member<&selector::channels>("channels"),
        member<&selector::databases>("databases"),
    };
    return decode_fields(v, "a selector", fields);
}

result<commands::acl_user> reply_to<commands::acl_user>::from(reply_view v) {
    using user = commands::acl_user;
    static constexpr field<user> fields[] = {
        member<&user::flags>("flags"),
        member<&user::passwords>("passwords"),
        member<&user::commands>("commands"),
        {"keys", [](user& to, reply_view rules) { return read_patterns(to.keys, '~', rules); }},
        {"channels", [](user& to, reply_view rules) { return read_patterns(to.channels, '&', rules); }},
        member<&user::databases>("databases"),
        member<&user::selectors>("selectors"),
    };
    return decode_fields(v, "a user", fields);
}

result<commands::acl_log_entry> reply_to<commands::acl_log_entry>::from(reply_view v) {
    using entry = commands::acl_log_entry;
    static constexpr field<entry> fields[] = {
        member<&entry::count>("count"),
        member<&entry::reason>("reason"),
        member<&entry::context>("context"),
        member<&entry::object>("object"),
        member<&entry::username>("username"),
        {"age-seconds",
         [](entry& to, reply_view content) -> result<void> {
             const auto seconds = content.as_real();
             if (!seconds) return seconds.error();
             const auto age = base::in_milliseconds(*seconds);
             if (!age) return detail::shape_error("an age in seconds", content);
             to.age = *age;
             return {};
         }},
        member<&entry::client_info>("client-info"),
        member<&entry::entry_id>("entry-id"),
        member<&entry::created>("timestamp-created"),
        member<&entry::updated>("timestamp-last-updated"),
    };
    return decode_fields(v, "an entry of the log", fields);
}

}  // namespace valkeyxx
