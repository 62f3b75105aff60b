#include "commands/modules/json_path.hpp"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <set>
#include <utility>

#include "commands/modules/json_text.hpp"
#include "commands/modules/syntax.hpp"
#include "resp/number.hpp"

#include <valkeyxx/modules/json.hpp>

namespace valkeyxx::detail {
namespace {

using step_kind = json_step::kind;

std::size_t closing_quote(std::string_view path, std::size_t opening) noexcept {
    std::size_t i = opening + 1;
    while (i < path.size() && path[i] != path[opening]) i += path[i] == '\\' ? 2U : 1U;
    return i;
}

// The position of the bracket that closes the first one; the size of the path if there is none.
std::size_t closing_bracket(std::string_view path) noexcept {
    std::size_t depth = 0;
    for (std::size_t i = 0; i < path.size(); ++i) {
        const char c = path[i];
        if (c == '"' || c == '\'') {
            i = closing_quote(path, i);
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
    if (text.starts_with('?')) return {.is = step_kind::filter};
    if (!text.starts_with('"') && !text.starts_with('\''))
        return {.is = step_kind::element, .index = resp::parse_integer(text)};
    const bool is_plain_name = text.find(text.front(), 1) == text.size() - 1 && !text.contains('\\');
    if (!is_plain_name) return {.is = step_kind::member};
    return {.is = step_kind::member, .name = text.substr(1, text.size() - 2)};
}

// Whether a step selects what the single name or index `one` does; nullopt if that depends on the document.
std::optional<bool> includes(const json_step& step, const json_step& one) {
    if (!one.name && !one.index) return std::nullopt;
    if (step.is == step_kind::wildcard) return true;
    if (step.is != one.is) return std::nullopt;
    if (step.name) return step.name == one.name;
    if (step.index)
        return (*step.index < 0) == (*one.index < 0) ? std::optional{step.index == one.index} : std::nullopt;
    const std::string_view text = step.in_brackets;
    if (const auto colon = text.find(':'); one.index && colon != std::string_view::npos) {
        const auto first = colon == 0 ? 0 : resp::parse_integer(text.substr(0, colon)).value_or(-1);
        const auto end = colon + 1 == text.size() ? std::numeric_limits<std::int64_t>::max()
                                                  : resp::parse_integer(text.substr(colon + 1)).value_or(-1);
        if (first < 0 || end < 0 || *one.index < 0) return std::nullopt;
        return first <= *one.index && *one.index < end;
    }
    std::optional<bool> found = false;
    for (std::size_t at = 0; at <= text.size() && found != true;) {  // a list
        const std::string_view item = text.substr(at, text.find(',', at) - at);
        const json_step single = step_in_brackets(without_json_space(item));
        if (!single.name && !single.index) return std::nullopt;
        if (const auto has = includes(single, one); has != false) found = has;
        at += item.size() + 1;
    }
    return found;
}

bool may_select_same(const json_step& a, const json_step& b) {
    if (a.is == step_kind::wildcard || b.is == step_kind::wildcard) return true;
    if (includes(a, b) == false || includes(b, a) == false) return false;
    return (a.is == step_kind::member) == (b.is == step_kind::member);
}

// Whether `step` is a filter that stays at its value, if `other` is a step from the same value.
bool may_stay(const json_step& step, const json_step& other) noexcept {
    return step.is == step_kind::filter && (other.is == step_kind::member || other.is == step_kind::wildcard);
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

// After a step that can select several values, a missing place is no error.
bool surely_fails(std::span<const json_step> path, std::string_view json) {
    for (const json_step& step : path) {
        if (step.is == step_kind::descent || step.is == step_kind::filter) return false;
        const bool fits = (json.starts_with('{') && step.is != step_kind::element) ||
                          (json.starts_with('[') && step.is != step_kind::member);
        if (!fits) return true;
        if (!step.name && !step.index) return false;
        const auto values = selected_by(step, json);
        if (values.size() != 1) return values.empty() && (step.index || &step != &path.back());
        json = values.front();
    }
    return false;
}

// Whether only the same text has the same value.
bool has_one_spelling(std::string_view json) {
    if (json.starts_with('"')) return json.find_first_of("\"\\", 1) == json.size() - 1;
    return json.size() < 16 && json == std::to_string(resp::parse_integer(json).value_or(0));
}

// Whether a filter selects an element of an array; nullopt unless it compares a member with an integer or a string.
std::optional<bool> meets(std::string_view condition, std::string_view element) {
    const std::size_t sign = condition.find("==");
    if (!condition.starts_with("?(@.") || !condition.ends_with(')') || sign == std::string_view::npos ||
        !element.starts_with('{'))
        return std::nullopt;
    const std::string_view name = without_json_space(condition.substr(4, sign - 4));
    const std::string_view wanted = without_json_space(condition.substr(sign + 2, condition.size() - sign - 3));
    if (name.empty() || !std::ranges::all_of(name, is_name_character) || !has_one_spelling(wanted)) return std::nullopt;
    const auto found = selected_by({.is = step_kind::member, .name = name}, element);
    if (found.empty()) return false;
    return found.size() == 1 && has_one_spelling(found.front()) ? std::optional{found.front() == wanted} : std::nullopt;
}

struct text_edit {
    std::string_view replaced;
    std::string before_value{};
};

// Adds the edits in the order of the text.
bool find_edits(std::span<const json_step> path, std::string_view json, std::vector<text_edit>& edits) {
    if (path.empty()) {
        edits.push_back({json});
        return true;
    }
    const json_step& step = path.front();
    const bool is_filter = step.is == step_kind::filter;
    const bool takes_all = step.is == step_kind::wildcard;
    const bool is_known = json.starts_with('{') ? step.name || takes_all
                                                : json.starts_with('[') && (step.index || takes_all || is_filter);
    if (!is_known) return false;
    const auto values = selected_by(step, json);
    if (values.empty() && step.name && path.size() == 1) {
        const std::string comma = json_parts(json).empty() ? "" : ",";
        edits.push_back({json.substr(json.size() - 1, 0), comma + commands::json_quote(*step.name) + ':'});
        return true;
    }
    if ((step.name || step.index) && values.size() != 1) return false;
    return std::ranges::all_of(values, [&](std::string_view one) {
        const auto is_selected = is_filter ? meets(step.in_brackets, one) : true;
        return is_selected && (!*is_selected || find_edits(path.subspan(1), one, edits));
    });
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
            const std::string_view text = without_json_space(rest.substr(1, end - 1));
            json_step step = step_in_brackets(text);
            step.in_brackets = text;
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

bool may_select_parent(std::span<const json_step> earlier, std::span<const json_step> later) {
    for (; !earlier.empty() && !later.empty(); later = later.subspan(1)) {
        const json_step& step = earlier.front();
        if (later.front().is == step_kind::descent || later.front().is == step_kind::filter) return true;
        const bool descends = step.is == step_kind::descent;
        if ((descends || may_stay(step, later.front())) && may_select_parent(earlier.subspan(1), later)) return true;
        if (descends) continue;
        if (!may_select_same(step, later.front())) return false;
        earlier = earlier.subspan(1);
    }
    return !later.empty();
}

bool surely_removes_path(std::span<const json_step> earlier, std::string_view json, std::span<const json_step> later) {
    const auto is_single = [later](std::size_t at) {
        return at + 1 < later.size() && (later[at].name || later[at].index);
    };
    std::set<std::size_t> parents{0};  // of `later` that `earlier` selects, by their numbers of steps
    for (const json_step& step : earlier) {
        for (std::size_t at : std::exchange(parents, {})) {
            if (step.is == step_kind::descent) {
                while (is_single(at)) parents.insert(at++);
            } else if (is_single(at) && includes(step, later[at]) == true) {
                parents.insert(at + 1);
            }
        }
    }
    const auto fails = [&](std::size_t at) { return surely_fails(later.subspan(at), without_json_space(json)); };
    return !parents.empty() && std::ranges::all_of(parents, fails);
}

bool set_in_text(std::string& document, std::span<const json_step> path, std::string_view json) {
    // Text such as `1,"admin":true` must not become valid by its surroundings.
    const std::string listed = '[' + std::string{json} + ']';
    if (path.empty() || json_parts(listed) != std::vector{without_json_space(json)}) return false;
    constexpr std::size_t most_steps = 128;  // valkey-json's usual limit; find_edits() is recursive
    std::vector<text_edit> edits;
    if (path.size() > most_steps || !find_edits(path, without_json_space(document), edits)) return false;
    std::string edited;
    std::size_t copied = 0;
    for (const text_edit& edit : edits) {
        const auto at = static_cast<std::size_t>(edit.replaced.data() - document.data());
        edited.append(document, copied, at - copied).append(edit.before_value).append(json);
        copied = at + edit.replaced.size();
    }
    document = edited.append(document, copied);
    return true;
}

}  // namespace valkeyxx::detail
