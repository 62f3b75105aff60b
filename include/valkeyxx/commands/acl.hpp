// ACL commands of the group "server": users and their permissions.
//
//   cluster.execute(acl_setuser("ada", {"on", ">secret", "~ada:*", "+@read"}));
//
// Each server has its own users, which are not replicated. ACL SETUSER, DELUSER and SAVE run on all nodes. The other
// commands run on the default node, or on the node of a target.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {

/// Returns the categories of commands.
/// Source: https://valkey.io/commands/acl-cat
[[nodiscard]] command<std::vector<std::string>> acl_cat();

/// Returns the commands of a category. Errors: ERR if the category does not exist.
/// Source: https://valkey.io/commands/acl-cat
[[nodiscard]] command<std::vector<std::string>> acl_cat(std::string_view category);

/// Deletes users on all nodes, closes their connections, and returns how many users existed.
/// Source: https://valkey.io/commands/acl-deluser
[[nodiscard]] command<std::int64_t> acl_deluser(const strings& users);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> acl_deluser(std::string_view user, const More&... more) {
    return acl_deluser(strings{user, std::string_view{more}...});
}

/// The result of ACL DRYRUN.
struct acl_verdict {
    bool allowed = false;
    std::string reason = {};  ///< why the command is not allowed
};

/// Checks whether a user may run a command, without running it. Example: `acl_dryrun("ada", {"GET", "ada:1"})` Errors:
/// ERR if the user or the command does not exist.
/// Source: https://valkey.io/commands/acl-dryrun
[[nodiscard]] command<acl_verdict> acl_dryrun(std::string_view user, const strings& words);

/// Returns a random password of this many bits, in hexadecimal.
/// Source: https://valkey.io/commands/acl-genpass
[[nodiscard]] command<std::string> acl_genpass(exact<std::int64_t> bits = 256);

/// An additional set of permissions of a user.
struct acl_selector {
    std::string commands = {};
    std::string keys = {};
    std::string channels = {};
    std::string databases = {};  ///< empty before Valkey 9.1
};

/// The rules of a user, in the format of acl_setuser.
struct acl_user {
    std::vector<std::string> flags = {};      ///< "on" or "off", "nopass", ...
    std::vector<std::string> passwords = {};  ///< the SHA-256 digests of the passwords
    std::string commands = {};                ///< "-@all +get"
    std::string keys = {};                    ///< "~ada:*"
    std::string channels = {};                ///< "&news"
    std::string databases = {};               ///< "alldbs" or "db=0,1"; empty before Valkey 9.1
    std::vector<acl_selector> selectors = {};
};

/// Returns the rules of a user; nullopt if the user does not exist.
/// Source: https://valkey.io/commands/acl-getuser
[[nodiscard]] command<std::optional<acl_user>> acl_getuser(std::string_view user);

/// Returns all users and their rules, one line per user, in the format of ACL files.
/// Source: https://valkey.io/commands/acl-list
[[nodiscard]] command<std::vector<std::string>> acl_list();

/// Reloads the users of the node from its ACL file (`aclfile`). Errors: ERR if no file is configured, or if the file is
/// invalid.
/// Source: https://valkey.io/commands/acl-load
[[nodiscard]] command<void> acl_load();

/// Saves the users of all nodes in their ACL files. Errors: ERR if no file is configured.
/// Source: https://valkey.io/commands/acl-save
[[nodiscard]] command<void> acl_save();

/// A command, key, channel or login that was denied.
struct acl_log_entry {
    using time_point = std::chrono::sys_time<std::chrono::milliseconds>;
    std::int64_t count = 0;    ///< how often, within a period
    std::string reason = {};   ///< "command", "key", "channel", "auth"
    std::string context = {};  ///< "toplevel", "multi", "lua", "module"
    std::string object = {};   ///< the name of the command, key, channel or user
    std::string username = {};
    std::chrono::milliseconds age{0};
    std::string client_info = {};  ///< the connection, in the format of CLIENT LIST
    std::int64_t entry_id = 0;
    time_point created{};
    time_point updated{};
};

/// Returns the latest denials, the newest first.
/// Source: https://valkey.io/commands/acl-log
[[nodiscard]] command<std::vector<acl_log_entry>> acl_log(upper_limit<> count = 10);

/// Clears the log of denials.
/// Source: https://valkey.io/commands/acl-log
[[nodiscard]] command<void> acl_log_reset();

/// Creates or changes a user on all nodes. Applies the rules one after the other. Errors: ERR if a rule is invalid;
/// nothing is changed then.
/// Source: https://valkey.io/commands/acl-setuser
[[nodiscard]] command<void> acl_setuser(std::string_view user, const strings& rules);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<void> acl_setuser(std::string_view user, std::string_view rule, const More&... more) {
    return acl_setuser(user, strings{rule, std::string_view{more}...});
}

/// Returns the names of all users.
/// Source: https://valkey.io/commands/acl-users
[[nodiscard]] command<std::vector<std::string>> acl_users();

/// Returns the name of the client's own user.
/// Source: https://valkey.io/commands/acl-whoami
[[nodiscard]] command<std::string> acl_whoami();

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::acl_verdict> {
    static result<commands::acl_verdict> from(reply_view v);
};
template <>
struct reply_to<commands::acl_selector> {
    static result<commands::acl_selector> from(reply_view v);
};
template <>
struct reply_to<commands::acl_user> {
    static result<commands::acl_user> from(reply_view v);
};
template <>
struct reply_to<commands::acl_log_entry> {
    static result<commands::acl_log_entry> from(reply_view v);
};

}  // namespace valkeyxx
