// Encodes the commands of valkey-json.
#include <valkeyxx/modules/json.hpp>

#include <algorithm>

#include "base/immortal.hpp"
#include "command_core/module_table.hpp"
#include "commands/arguments.hpp"
#include "commands/modules/json_updates.hpp"
#include "commands/modules/syntax.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx {
namespace {

// Paths without `$` have another syntax, and replies of another form.
std::string_view checked_path(std::string_view path) {
    if (!path.starts_with('$')) detail::refuse("a JSON path must begin with $, as in $.name");
    // valkey-json would ignore the rest, and so change a parent of what was meant.
    if (path.contains('\0')) detail::refuse("a JSON path must not contain a zero byte");
    return path;
}

std::vector<std::string_view> texts_of(const std::vector<commands::json_argument>& jsons) {
    std::vector<std::string_view> texts(jsons.size());
    std::ranges::transform(jsons, texts.begin(), &commands::json_argument::text);
    return texts;
}

template <class R = commands::json_counts, class... More>
command<R> at_path(command_id id, std::string_view key, std::string_view path, const More&... more) {
    return detail::by_first<R>(id, detail::arguments{key, checked_path(path), more...});
}

}  // namespace

namespace detail {

encoded_command json_get(std::string_view key, std::optional<std::string_view> path) {
    constexpr command_id id = module_id("JSON.GET");
    return path ? at_path(id, key, *path).encoded() : encoded_command{id, key};
}

encoded_command json_mget(const strings& keys, std::string_view path) {
    const arguments args{keys.view(), checked_path(path)};
    return args.as<void>(module_id("JSON.MGET"), encoded_command::keys::by_table).encoded();
}

encoded_command json_numincrby(std::string_view key, std::string_view path, const argument& by) {
    return at_path(module_id("JSON.NUMINCRBY"), key, path, by).encoded();
}

encoded_command json_nummultby(std::string_view key, std::string_view path, const argument& by) {
    return at_path(module_id("JSON.NUMMULTBY"), key, path, by).encoded();
}

encoded_command json_arrpop(std::string_view key, std::string_view path, std::int64_t index) {
    return at_path(module_id("JSON.ARRPOP"), key, path, index).encoded();
}

}  // namespace detail

namespace commands {

std::string json_member(std::string_view path, std::string_view name) {
    // valkey-json writes "a/b" to the member b of a, and answers OK to "a~b" without writing anything.
    const auto is_misread = [](unsigned char c) { return c < 0x20 || c == '"' || c == '\\' || c == '/' || c == '~'; };
    if (std::ranges::any_of(name, is_misread)) {
        detail::refuse("a name in a JSON path must not contain \", \\, /, ~ or control characters; encode it first");
    }
    return std::string{checked_path(path)}.append("[\"").append(name).append("\"]");
}

command<void> json_set(std::string_view key, const json_argument& json) {
    return json_set(key, "$", json).as<void>();
}

command<bool> json_set(std::string_view key, std::string_view path, const json_argument& json, set_if when) {
    detail::arguments args{key, checked_path(path), json.text()};
    args.when(when == set_if::exists, "XX").when(when == set_if::does_not_exist, "NX");
    return detail::by_first<bool>(module_id("JSON.SET"), args);
}

command<bool> json_set_if_match(std::string_view key, std::string_view path, const json_argument& json) {
    static const base::immortal<script> set_if_match{R"(
local types = redis.call('JSON.TYPE', KEYS[1], ARGV[1])
if not types or #types == 0 then return 0 end
return redis.call('JSON.SET', KEYS[1], ARGV[1], ARGV[2]) and 1 or 0
)"};
    return (*set_if_match).call<bool>(key, checked_path(path), json.text());
}

command<void> json_mset(const std::vector<json_update>& updates) {
    for (const json_update& update : updates) checked_path(update.path);
    const std::vector<json_update> checked = detail::checked_updates(updates);
    detail::arguments args;
    for (const json_update& update : checked) args << update.key << update.path << update.json;
    return args.as<void>(module_id("JSON.MSET"), encoded_command::keys::by_table);
}

command<std::int64_t> json_del(std::string_view key, std::string_view path) {
    return at_path<std::int64_t>(module_id("JSON.DEL"), key, path);
}

command<std::int64_t> json_clear(std::string_view key, std::string_view path) {
    return at_path<std::int64_t>(module_id("JSON.CLEAR"), key, path);
}

command<json_matches<std::string>> json_type(std::string_view key, std::string_view path) {
    return at_path<json_matches<std::string>>(module_id("JSON.TYPE"), key, path);
}

command<json_matches<std::optional<bool>>> json_toggle(std::string_view key, std::string_view path) {
    return at_path<json_matches<std::optional<bool>>>(module_id("JSON.TOGGLE"), key, path);
}

command<json_counts> json_strappend(std::string_view key, std::string_view path, const json_argument& json) {
    return at_path(module_id("JSON.STRAPPEND"), key, path, json.text());
}

command<json_counts> json_strlen(std::string_view key, std::string_view path) {
    return at_path(module_id("JSON.STRLEN"), key, path);
}

command<json_counts> json_arrappend(std::string_view key, std::string_view path,
                                    const std::vector<json_argument>& jsons) {
    return at_path(module_id("JSON.ARRAPPEND"), key, path, texts_of(jsons));
}

command<json_counts> json_arrinsert(std::string_view key, std::string_view path, std::int64_t index,
                                    const std::vector<json_argument>& jsons) {
    return at_path(module_id("JSON.ARRINSERT"), key, path, index, texts_of(jsons));
}

command<json_counts> json_arrindex(std::string_view key, std::string_view path, const json_argument& json) {
    return at_path(module_id("JSON.ARRINDEX"), key, path, json.text());
}

command<json_counts> json_arrlen(std::string_view key, std::string_view path) {
    return at_path(module_id("JSON.ARRLEN"), key, path);
}

command<json_counts> json_arrtrim(std::string_view key, std::string_view path, std::int64_t first, std::int64_t last) {
    return at_path(module_id("JSON.ARRTRIM"), key, path, first, last);
}

command<json_matches<std::optional<std::vector<std::string>>>> json_objkeys(std::string_view key,
                                                                            std::string_view path) {
    return at_path<json_matches<std::optional<std::vector<std::string>>>>(module_id("JSON.OBJKEYS"), key, path);
}

command<json_counts> json_objlen(std::string_view key, std::string_view path) {
    return at_path(module_id("JSON.OBJLEN"), key, path);
}

}  // namespace commands
}  // namespace valkeyxx
