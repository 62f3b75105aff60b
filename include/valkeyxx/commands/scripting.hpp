// Commands of the group "scripting": scripts and functions.
//
//   auto n = cluster.execute(eval<std::int64_t>("return redis.call('INCRBY', KEYS[1], ARGV[1])", {"hits"}, {"2"}));
//
// `keys` has to contain all keys that a script or function uses. They must be in one slot, which determines the node.
// All commands that run a script or function return its errors, and BUSY while another one runs for too long.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/commands/flush_mode.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::detail {

/// The common form of these commands: NAME WHAT numkeys key ... argument ...
encoded_command script_call(command_id id, std::string_view what, const strings& keys, const strings& args);

}  // namespace valkeyxx::detail

namespace valkeyxx::commands {

/// Runs a Lua script and returns its result as an `R`. Each new script takes memory on the server, so do not generate a
/// new text for each call: pass the differences as keys and arguments.
/// Source: https://valkey.io/commands/eval
template <class R = value>
[[nodiscard]] command<R> eval(std::string_view script, const strings& keys = {}, const strings& args = {}) {
    return command<R>{valkeyxx::detail::script_call(command_id::eval, script, keys, args)};
}
template <class R = value, class... More>
    requires argument_types<More...> && valkeyxx::detail::separate_arguments<More...>
[[nodiscard]] command<R> eval(std::string_view script, const script_keys& keys, const More&... args) {
    return eval<R>(script, keys, strings{std::array{argument{args}...}});
}

/// As eval, for a script that only reads: replicas can run it, and it is repeated if its reply is lost. Errors: ERR if
/// the script writes.
/// Source: https://valkey.io/commands/eval_ro
template <class R = value>
[[nodiscard]] command<R> eval_ro(std::string_view script, const strings& keys = {}, const strings& args = {}) {
    return command<R>{valkeyxx::detail::script_call(command_id::eval_ro, script, keys, args)};
}
template <class R = value, class... More>
    requires argument_types<More...> && valkeyxx::detail::separate_arguments<More...>
[[nodiscard]] command<R> eval_ro(std::string_view script, const script_keys& keys, const More&... args) {
    return eval_ro<R>(script, keys, strings{std::array{argument{args}...}});
}

/// As eval, for a script that the server has cached, given by its SHA1 digest in hexadecimal. Errors: NOSCRIPT if the
/// server does not know the script; it did not run then.
/// Source: https://valkey.io/commands/evalsha
template <class R = value>
[[nodiscard]] command<R> evalsha(std::string_view sha1, const strings& keys = {}, const strings& args = {}) {
    return command<R>{valkeyxx::detail::script_call(command_id::evalsha, sha1, keys, args)};
}
template <class R = value, class... More>
    requires argument_types<More...> && valkeyxx::detail::separate_arguments<More...>
[[nodiscard]] command<R> evalsha(std::string_view sha1, const script_keys& keys, const More&... args) {
    return evalsha<R>(sha1, keys, strings{std::array{argument{args}...}});
}

/// As evalsha, for a script that only reads: see eval_ro.
/// Source: https://valkey.io/commands/evalsha_ro
template <class R = value>
[[nodiscard]] command<R> evalsha_ro(std::string_view sha1, const strings& keys = {}, const strings& args = {}) {
    return command<R>{valkeyxx::detail::script_call(command_id::evalsha_ro, sha1, keys, args)};
}
template <class R = value, class... More>
    requires argument_types<More...> && valkeyxx::detail::separate_arguments<More...>
[[nodiscard]] command<R> evalsha_ro(std::string_view sha1, const script_keys& keys, const More&... args) {
    return evalsha_ro<R>(sha1, keys, strings{std::array{argument{args}...}});
}

/// Calls a function of a library and returns its result as an `R`. Errors: ERR if the function does not exist.
/// Source: https://valkey.io/commands/fcall
template <class R = value>
[[nodiscard]] command<R> fcall(std::string_view function, const strings& keys = {}, const strings& args = {}) {
    return command<R>{valkeyxx::detail::script_call(command_id::fcall, function, keys, args)};
}
template <class R = value, class... More>
    requires argument_types<More...> && valkeyxx::detail::separate_arguments<More...>
[[nodiscard]] command<R> fcall(std::string_view function, const script_keys& keys, const More&... args) {
    return fcall<R>(function, keys, strings{std::array{argument{args}...}});
}

/// As fcall, for a function with the flag `no-writes`: see eval_ro.
/// Source: https://valkey.io/commands/fcall_ro
template <class R = value>
[[nodiscard]] command<R> fcall_ro(std::string_view function, const strings& keys = {}, const strings& args = {}) {
    return command<R>{valkeyxx::detail::script_call(command_id::fcall_ro, function, keys, args)};
}
template <class R = value, class... More>
    requires argument_types<More...> && valkeyxx::detail::separate_arguments<More...>
[[nodiscard]] command<R> fcall_ro(std::string_view function, const script_keys& keys, const More&... args) {
    return fcall_ro<R>(function, keys, strings{std::array{argument{args}...}});
}

/// Caches a script on all nodes without running it, and returns its SHA1 digest for evalsha. Errors: ERR if it does not
/// compile.
/// Source: https://valkey.io/commands/script-load
[[nodiscard]] command<std::string> script_load(std::string_view script);

/// Returns for each script, given by its SHA1 digest, whether it is cached on all primaries.
/// Source: https://valkey.io/commands/script-exists
[[nodiscard]] command<std::vector<bool>> script_exists(const strings& sha1s);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<bool>> script_exists(std::string_view sha1, const More&... more) {
    return script_exists(strings{sha1, std::string_view{more}...});
}

/// Returns the text of a script, given by its SHA1 digest. Errors: NOSCRIPT if the node does not know it.
/// Source: https://valkey.io/commands/script-show
[[nodiscard]] command<std::string> script_show(std::string_view sha1);

/// Removes all scripts from the caches of all nodes.
/// Source: https://valkey.io/commands/script-flush
[[nodiscard]] command<void> script_flush(flush_mode mode = flush_mode::by_config);

/// Stops the running script on all nodes, if it has not written anything. Errors: NOTBUSY if no script is running;
/// UNKILLABLE if it has written.
/// Source: https://valkey.io/commands/script-kill
[[nodiscard]] command<void> script_kill();

/// Options of FUNCTION LOAD.
struct function_load_options {
    bool replace = false;  ///< replace a library of the same name; otherwise that is an error
};

/// Loads a library of functions on all primaries, which replicate it, and returns its name. The code starts with a line
/// such as `#!lua name=mylib`. Errors: ERR if it does not compile, or if a library or function of the same name exists.
/// Source: https://valkey.io/commands/function-load
[[nodiscard]] command<std::string> function_load(std::string_view code, function_load_options options = {});

/// Deletes a library and its functions on all primaries. Errors: ERR if the library does not exist.
/// Source: https://valkey.io/commands/function-delete
[[nodiscard]] command<void> function_delete(std::string_view library);

/// Deletes all libraries on all primaries.
/// Source: https://valkey.io/commands/function-flush
[[nodiscard]] command<void> function_flush(flush_mode mode = flush_mode::by_config);

/// Returns all libraries in serialized form, for function_restore.
/// Source: https://valkey.io/commands/function-dump
[[nodiscard]] command<std::string> function_dump();

/// What happens to existing libraries when others are restored.
enum class function_restore_policy : std::uint8_t {
    append,   ///< keep them; error ERR if a restored one has the same name
    flush,    ///< delete them
    replace,  ///< keep them, except those with the same name as a restored one
};

/// Loads the result of function_dump on all primaries. Errors: ERR if the data is invalid, or if a name is in use.
/// Source: https://valkey.io/commands/function-restore
[[nodiscard]] command<void> function_restore(std::string_view dumped,
                                             function_restore_policy policy = function_restore_policy::append);

/// Stops the running function on all nodes, if it has not written anything. Errors: NOTBUSY if no function is running;
/// UNKILLABLE if it has written.
/// Source: https://valkey.io/commands/function-kill
[[nodiscard]] command<void> function_kill();

/// A function of a library.
struct library_function {
    std::string name = {};
    std::optional<std::string> description = {};
    std::vector<std::string> flags = {};  ///< such as "no-writes"
};

/// A library of functions.
struct function_library {
    std::string name = {};
    std::string engine = {};  ///< "LUA"
    std::vector<library_function> functions = {};
    std::optional<std::string> code = {};  ///< only if requested
};

/// Options of FUNCTION LIST.
struct function_list_options {
    std::string_view library = {};  ///< a glob pattern; empty: all
    bool with_code = false;
};

/// Returns the libraries of the node.
/// Source: https://valkey.io/commands/function-list
[[nodiscard]] command<std::vector<function_library>> function_list(function_list_options options = {});

/// The function that is running.
struct running_function {
    std::string name = {};
    std::vector<std::string> command = {};  ///< the command that called it, with its arguments
    std::chrono::milliseconds duration{0};
};

/// The number of libraries and functions of an engine.
struct function_engine {
    std::int64_t libraries = 0;
    std::int64_t functions = 0;
};

/// The result of FUNCTION STATS.
struct function_statistics {
    std::optional<running_function> running = {};  ///< nullopt: none
    std::map<std::string, function_engine> engines = {};
};

/// Returns the running function, and the engines of the node.
/// Source: https://valkey.io/commands/function-stats
[[nodiscard]] command<function_statistics> function_stats();

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::library_function> {
    static result<commands::library_function> from(reply_view v);
};
template <>
struct reply_to<commands::function_library> {
    static result<commands::function_library> from(reply_view v);
};
template <>
struct reply_to<commands::running_function> {
    static result<commands::running_function> from(reply_view v);
};
template <>
struct reply_to<commands::function_engine> {
    static result<commands::function_engine> from(reply_view v);
};
template <>
struct reply_to<commands::function_statistics> {
    static result<commands::function_statistics> from(reply_view v);
};

}  // namespace valkeyxx
