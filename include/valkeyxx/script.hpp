// Lua scripts that the client sends once and then calls by their digest.
//
//   const vk::script add_if_less{"local n = tonumber(redis.call('GET', KEYS[1]) or '0') ..."};
//   auto n = cluster.execute(add_if_less.call<std::int64_t>({"hits"}, {"10"}));
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/detail/shared_script.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx {

/// A Lua script. Its calls are ordinary commands and can be part of pipelines and transactions.
///
/// The first call on each connection sends the script (EVAL), later ones only its digest (EVALSHA). If the server does
/// not know the digest (NOSCRIPT, after a restart or SCRIPT FLUSH), the client repeats the call with the script. The
/// script does not run twice because of that, nor after a later write for one of its keys: then the call fails.
/// Calls share the text with this object, and may outlive it. Thread-safe to read.
class script {
  public:
    /// Stores the text. The server compiles it when the script is first called.
    explicit script(std::string text);

    [[nodiscard]] const std::string& text() const noexcept { return code_.text(); }
    /// The SHA1 digest in hexadecimal, by which servers identify the script.
    [[nodiscard]] const std::string& digest() const noexcept { return code_.digest(); }

    /// A command that runs the script and returns its result as an `R`. `keys` has to contain all keys that the script
    /// uses. They must be in one slot, which determines the node. The client does not repeat the call if its reply is
    /// lost.
    /// Source: https://valkey.io/commands/evalsha
    template <class R = value>
    [[nodiscard]] command<R> call(const strings& keys = {}, const strings& args = {}) const {
        return command<R>{std::in_place, command_id::eval, code(), keys.view(), args.view()};
    }
    /// With arguments as commands take them. Example, with one key: `call({"user:1"}, "ada", 36, true)`
    template <class R = value, class... More>
        requires argument_types<More...> && detail::separate_arguments<More...>
    [[nodiscard]] command<R> call(const strings& keys, const More&... args) const {
        return call<R>(keys, strings{std::array{argument{args}...}});
    }

    /// The same for a script that only reads: replicas can run it (see config::reads), and the client repeats it if its
    /// reply is lost. Errors: ERR if the script writes.
    /// Source: https://valkey.io/commands/evalsha_ro
    template <class R = value>
    [[nodiscard]] command<R> call_ro(const strings& keys = {}, const strings& args = {}) const {
        return command<R>{std::in_place, command_id::eval_ro, code(), keys.view(), args.view()};
    }
    /// With arguments as commands take them. Example, with one key: `call_ro({"user:1"}, "ada", 36, true)`
    template <class R = value, class... More>
        requires argument_types<More...> && detail::separate_arguments<More...>
    [[nodiscard]] command<R> call_ro(const strings& keys, const More&... args) const {
        return call_ro<R>(keys, strings{std::array{argument{args}...}});
    }

  private:
    // Throws if the object was moved from.
    [[nodiscard]] const detail::shared_script& code() const;

    detail::shared_script code_;
};

}  // namespace valkeyxx
