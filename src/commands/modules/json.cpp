// Encodes the commands of valkey-json.
#include <valkeyxx/modules/json.hpp>

#include <algorithm>
#include <map>
#include <set>

#include "base/immortal.hpp"
#include "command_core/module_table.hpp"
#include "commands/arguments.hpp"
#include "commands/modules/json_path.hpp"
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

// valkey-json adds "a/b" as the member b of a, and answers OK to "a~b" without writing anything.
std::string_view checked_place(std::string_view path) {
    if (detail::last_name_in(checked_path(path)).find_first_of("/~") != std::string_view::npos) {
        detail::refuse("valkey-json cannot add a member with / or ~ in its name; change one with json_set_if_match()");
    }
    return path;
}

// For any other path, valkey-json answers OK even if it has found no place to write.
bool has_only_names(std::string_view path) {
    const auto fixed = detail::as_fixed(path);
    return fixed && fixed->end_of_last_index == 0;
}

// For JSON.MSET to write at the path; empty if the server checks that itself. In `$.items[0].id`, the member may be
// new, and the server fails if `$.items[0]` is no object.
std::string_view what_must_exist(std::string_view path) {
    const auto fixed = detail::as_fixed(path);
    if (!fixed) return path;
    return path.substr(0, fixed->end_of_last_index);
}

// valkey-json checks all paths of JSON.MSET before its first write. If one is gone when its turn comes, versions up to
// 1.0.2 crash, and later ones skip it. The former also use freed memory if a key that is replaced is there twice.
void check_repeated_keys(const std::vector<commands::json_update>& updates) {
    std::map<std::string_view, int> counts;
    for (const commands::json_update& update : updates) ++counts[update.key];
    std::set<std::string> written;  // a key and steps; paths have no zero byte
    for (std::size_t i = 0; i < updates.size(); ++i) {
        if (counts[updates[i].key] == 1) continue;
        const auto refuse = [i](const char* why) {
            detail::refuse(("update " + std::to_string(i + 1) + " of json_mset could crash the server, since " + why +
                            ": use json_set() in a transaction")
                               .c_str());
        };
        const auto fixed = detail::as_fixed(updates[i].path).value_or(detail::fixed_json_path{});
        if (fixed.steps.empty()) refuse("its key occurs twice, and its path is $ or has more than names and indexes");
        std::string place = std::to_string(updates[i].key.size()) + ':' + updates[i].key;
        for (const std::string& step : fixed.steps) {
            if (written.contains(place)) refuse("its path leads into the value of an earlier update");
            place.append(1, '\0').append(step);
        }
        written.insert(std::move(place));
    }
}

constexpr auto selects_lua = R"lua(
local function selects(key, path)
  local types = redis.call('JSON.TYPE', key, path)
  return types and #types > 0
end
)lua";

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

encoded_command json_arrpop(std::string_view key, std::string_view path, exact<std::int64_t> index) {
    return at_path(module_id("JSON.ARRPOP"), key, path, index).encoded();
}

}  // namespace detail

namespace commands {

std::string json_member(std::string_view path, std::string_view name) {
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
    detail::arguments args{key, checked_place(path), json.text()};
    args.when(when == set_if::exists, "XX").when(when == set_if::does_not_exist, "NX");
    if (has_only_names(path)) return detail::by_first<bool>(module_id("JSON.SET"), args);
    // A value that was replaced may not meet the filter any more, and one that was added did not exist before.
    static const base::immortal<script> code{std::string{selects_lua} + R"lua(
local existed = selects(KEYS[1], ARGV[1])
return redis.call('JSON.SET', KEYS[1], unpack(ARGV)) and (existed or selects(KEYS[1], ARGV[1])) and 1 or 0
)lua"};
    return (*code).call<bool>(key, strings{args.view().subspan(1)});
}

command<bool> json_set_if_match(std::string_view key, std::string_view path, const json_argument& json) {
    static const base::immortal<script> code{std::string{selects_lua} + R"lua(
return selects(KEYS[1], ARGV[1]) and redis.call('JSON.SET', KEYS[1], ARGV[1], ARGV[2]) and 1 or 0
)lua"};
    return (*code).call<bool>(key, checked_path(path), json.text());
}

command<void> json_mset(const std::vector<json_update>& updates) {
    detail::arguments args;
    for (const json_update& update : updates) args << update.key << checked_place(update.path) << update.json;
    check_repeated_keys(updates);
    if (std::ranges::all_of(updates, has_only_names, &json_update::path))
        return args.as<void>(module_id("JSON.MSET"), encoded_command::keys::by_table);
    // Each update has three arguments: a path that has to select a value (or none), its own path, and its value.
    static const base::immortal<script> code{std::string{selects_lua} + R"lua(
for i = 1, #KEYS do
  if ARGV[3 * i - 2] ~= '' and not selects(KEYS[i], ARGV[3 * i - 2]) then
    return redis.error_reply('ERR json_mset has written nothing, since the path of update ' .. i .. ' selects no value')
  end
  ARGV[3 * i - 2] = KEYS[i]
end
return redis.call('JSON.MSET', unpack(ARGV))
)lua"};
    std::vector<std::string_view> keys;
    std::vector<std::string_view> words;
    for (const json_update& update : updates) {
        keys.emplace_back(update.key);
        words.insert(words.end(), {what_must_exist(update.path), update.path, update.json});
    }
    return (*code).call<void>(keys, words);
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

command<json_counts> json_arrinsert(std::string_view key, std::string_view path, exact<std::int64_t> index,
                                    const std::vector<json_argument>& jsons) {
    return at_path(module_id("JSON.ARRINSERT"), key, path, index, texts_of(jsons));
}

command<json_counts> json_arrindex(std::string_view key, std::string_view path, const json_argument& json) {
    return at_path(module_id("JSON.ARRINDEX"), key, path, json.text());
}

command<json_counts> json_arrlen(std::string_view key, std::string_view path) {
    return at_path(module_id("JSON.ARRLEN"), key, path);
}

command<json_counts> json_arrtrim(std::string_view key, std::string_view path, exact<std::int64_t> first,
                                  upper_limit<> last) {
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
