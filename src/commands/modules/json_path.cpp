#include "commands/modules/json_path.hpp"

#include <algorithm>
#include <cstddef>

#include "commands/modules/json_text.hpp"
#include "commands/modules/syntax.hpp"
#include "resp/number.hpp"

#include <valkeyxx/modules/json.hpp>

namespace valkeyxx::detail {
namespace {

using step_kind = json_step::kind;

// The position of the bracket that closes the first one; the size of the path if there is none.
std::size_t closing_bracket(std::string_view path) noexcept {
    std::size_t depth = 0;
    for (std::size_t i = 0; i < path.size(); ++i) {
        const char c = path[i];
        if (c == '"' || c == '\'') {
            for (++i; i < path.size() && path[i] != c;) i += path[i] == '\\' ? 2U : 1U;
        } else if (c == '[') {
            ++depth;
        } else if (c == ']') {
            if (--depth == 0) return i;
        }
    }
    return path.size();
}

json_step step_in_brackets(std::string_view text) noexcept {
    if (text == "*") return {.is = step_kind::wildcard};
    if (text.starts_with('?')) return {.is = step_kind::filter, .condition = text};
    if (!text.starts_with('"') && !text.starts_with('\''))
        return {.is = step_kind::element, .index = resp::parse_integer(text)};
    const bool is_plain_name =
        text.find(text.front(), 1) == text.size() - 1 && text.find('\\') == std::string_view::npos;
    if (!is_plain_name) return {.is = step_kind::member};
    return {.is = step_kind::member, .name = text.substr(1, text.size() - 2)};
}

bool may_select_same(const json_step& a, const json_step& b) noexcept {
    if (a.is == step_kind::wildcard || b.is == step_kind::wildcard) return true;
    if (a.name && b.name) return a.name == b.name;
    if (a.index && b.index) return a.index == b.index || (*a.index < 0) != (*b.index < 0);
    return (a.is == step_kind::member) == (b.is == step_kind::member);
}

// Whether `step` is a filter that stays at its value, if `other` is a step from the same value.
bool may_stay(const json_step& step, const json_step& other) noexcept {
    return step.is == step_kind::filter && (other.is == step_kind::member || other.is == step_kind::wildcard);
}

// Whether the condition of a filter may test a member on this path.
bool may_test(std::string_view condition, std::span<const json_step> path) {
    if (condition.empty() || path.empty()) return false;
    const auto is_named = [condition](const json_step& step) {
        if (!step.name) return step.is == step_kind::member;
        for (auto at = condition.find(*step.name, 1); at < condition.size(); at = condition.find(*step.name, at + 1)) {
            const std::string_view after = condition.substr(at + step.name->size());
            if (!is_name_character(condition[at - 1]) && (after.empty() || !is_name_character(after.front())))
                return true;
        }
        return false;
    };
    return path.back().is == step_kind::wildcard || std::ranges::any_of(path, is_named);
}

// For a path that begins with a filter: whether a value that it selects may have no place for the write. One that has
// a member is an object, to which any member can be added.
bool needs_more_than_a_match(std::span<const json_step> path) noexcept {
    const std::string_view condition = path.front().condition;
    const bool selects_objects =
        condition.starts_with("?(@.") && condition.find_first_of("|!*") == std::string_view::npos;
    return path.size() > 2 || (path.size() == 2 && (!path.back().name || !selects_objects));
}

// The values that the step may select in an array or object.
std::vector<std::string_view> selected_by(const json_step& step, std::string_view json) {
    std::vector<std::string_view> parts = json_parts(json);
    if (json.starts_with('[')) {
        if (step.is == step_kind::member) return {};
        if (!step.index) return parts;
        const std::int64_t at = *step.index < 0 ? *step.index + std::ssize(parts) : *step.index;
        if (at < 0 || at >= std::ssize(parts)) return {};
        return {parts[static_cast<std::size_t>(at)]};
    }
    if (step.is == step_kind::filter) return {json};
    std::vector<std::string_view> values;
    for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
        const auto name = commands::json_unquote(parts[i]);
        if (step.is == step_kind::wildcard || (name && step.name == *name)) values.push_back(parts[i + 1]);
    }
    return values;
}

bool has_place_for(std::span<const json_step> path, std::string_view json) {
    if (path.empty()) return true;
    if (!json.starts_with('{') && !json.starts_with('[')) return false;
    if (path.front().is == step_kind::descent) return true;
    if (path.size() == 1 && path.front().is == step_kind::member) return json.starts_with('{');  // it can be added
    const auto values = selected_by(path.front(), json);
    return !values.empty() &&
           std::ranges::all_of(values, [path](std::string_view v) { return has_place_for(path.subspan(1), v); });
}

}  // namespace

std::vector<json_step> json_steps(std::string_view path) {
    std::vector<json_step> steps;
    for (std::size_t at = 1; at < path.size();) {
        const std::string_view rest = path.substr(at);
        if (rest.starts_with("..")) {
            steps.push_back({.is = step_kind::descent});
            at += 2;
        } else if (rest.starts_with('.') || rest.starts_with(' ')) {
            ++at;
        } else if (rest.starts_with('[')) {
            const std::size_t end = closing_bracket(rest);
            const json_step step = step_in_brackets(without_json_space(rest.substr(1, end - 1)));
            // valkey-json reads a wildcard with a filter as the filter alone.
            if (step.is == step_kind::filter && !steps.empty() && steps.back().is == step_kind::wildcard)
                steps.pop_back();
            steps.push_back(step);
            at += end + 1;
        } else {
            const std::string_view name = rest.substr(0, rest.find_first_of(".[ "));
            steps.push_back(name == "*" ? json_step{.is = step_kind::wildcard}
                                        : json_step{.is = step_kind::member, .name = name});
            at += name.size();
        }
    }
    return steps;
}

bool may_remove_path(std::span<const json_step> earlier, std::string_view json, std::span<const json_step> later) {
    for (const json_step& step : later) {  // a filter can refer to any part of the document
        if (step.condition.find('$') != std::string_view::npos && may_test(step.condition, earlier)) return true;
    }
    for (; !earlier.empty(); later = later.subspan(1)) {
        if (later.empty() || later.front().is == step_kind::descent) return false;  // which takes what it finds
        if (needs_more_than_a_match(later) && may_test(later.front().condition, earlier)) return true;
        const json_step& step = earlier.front();
        const bool descends = step.is == step_kind::descent;
        if ((descends || may_stay(step, later.front())) && may_remove_path(earlier.subspan(1), json, later))
            return true;
        if (descends) continue;
        if (may_stay(later.front(), step) && may_remove_path(earlier, json, later.subspan(1))) return true;
        if (!may_select_same(step, later.front())) return false;
        earlier = earlier.subspan(1);
    }
    return !has_place_for(later, without_json_space(json));
}

bool set_in_text(std::string& document, std::span<const json_step> path, std::string_view json) {
    // Text such as `1,"admin":true` must not become valid by its surroundings.
    const std::string listed = '[' + std::string{json} + ']';
    if (path.empty() || json_parts(listed) != std::vector{without_json_space(json)}) return false;
    std::string_view place = without_json_space(document);
    const auto offset = [&] { return static_cast<std::size_t>(place.data() - document.data()); };
    for (const json_step& step : path) {
        if (!(step.name && place.starts_with('{')) && !(step.index && place.starts_with('['))) return false;
        const auto values = selected_by(step, place);
        if (values.empty() && step.name && &step == &path.back()) {
            const std::string comma = json_parts(place).empty() ? "" : ",";
            document.insert(offset() + place.size() - 1, (comma + commands::json_quote(*step.name) + ':').append(json));
            return true;
        }
        if (values.size() != 1) return false;
        place = values.front();
    }
    document.replace(offset(), place.size(), json);
    return true;
}

}  // namespace valkeyxx::detail
