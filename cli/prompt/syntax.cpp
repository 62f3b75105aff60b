#include "cli/prompt/syntax.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include <valkeyxx/print.hpp>

#include "base/same_word.hpp"
#include "cli/connection/server_replies.hpp"

namespace valkeyxx::cli::prompt {

namespace {

using part_kind = syntax_part::kind;

constexpr int deepest_argument = 8;

syntax_part sequence_of(syntax parts) {
    return {.what = part_kind::sequence, .parts = std::move(parts)};
}

// x [x ...]
syntax_part once_or_more(const syntax_part& one) {
    syntax_part more = one;
    more.is_optional = more.repeats = true;
    return sequence_of({one, more});
}

syntax read_arguments(reply_view arguments, int depth);

syntax_part read_argument(reply_view argument, int depth) {
    const auto text = [argument](std::string_view field) { return to_line(map_field(argument, field).text()); };
    const auto has_flag = [flags = map_field(argument, "flags")](std::string_view name) {
        return std::any_of(flags.begin(), flags.end(), [name](reply_view flag) { return flag.text() == name; });
    };
    const std::string type = text("type");
    const syntax_part keyword{.what = part_kind::keyword, .name = text("token")};
    syntax_part part{.what = part_kind::placeholder,
                     .name = text(text("display_text").empty() ? "name" : "display_text")};
    if (type == "pure-token") part = keyword;
    if (type == "block" || type == "oneof")
        part = sequence_of(read_arguments(map_field(argument, "arguments"), depth + 1));
    if (type == "oneof") part.what = part_kind::choice;
    if (has_flag("multiple") && !has_flag("multiple_token")) part = once_or_more(part);
    if (type != "pure-token" && !keyword.name.empty()) part = sequence_of({keyword, part});
    if (has_flag("multiple_token")) part = once_or_more(part);
    part.is_optional = has_flag("optional");
    return part;
}

syntax read_arguments(reply_view arguments, int depth) {
    syntax all;
    if (depth > deepest_argument) return all;
    for (const reply_view argument : arguments) all.push_back(read_argument(argument, depth));
    return all;
}

// These two return what is left if the word is taken as a keyword, or as a placeholder; nullopt if it cannot be.
std::optional<syntax> take_from_list(const syntax& parts, std::string_view word, part_kind as);

std::optional<syntax> take_from_part(const syntax_part& part, std::string_view word, part_kind as) {
    if (part.what == part_kind::sequence) return take_from_list(part.parts, word, as);
    for (const syntax_part& alternative : part.parts) {
        if (auto left = take_from_part(alternative, word, as)) return left;
    }
    if (part.what == as && (as == part_kind::placeholder || same_word(part.name, word))) return syntax{};
    return std::nullopt;
}

std::optional<syntax> take_from_list(const syntax& parts, std::string_view word, part_kind as) {
    for (auto part = parts.begin(); part != parts.end(); ++part) {
        if (auto left = take_from_part(*part, word, as)) {
            for (auto passed = parts.begin(); passed != part; ++passed) {  // options can have any order
                const bool is_option = !first_keywords({*passed}).empty();
                if (is_option && part->is_optional && as == part_kind::keyword) left->push_back(*passed);
            }
            left->insert(left->end(), part->repeats ? part : part + 1, parts.end());
            return left;
        }
        if (!part->is_optional) break;
    }
    return std::nullopt;
}

void collect_keywords(const syntax& parts, bool is_choice, std::vector<std::string>& into) {
    for (const syntax_part& part : parts) {
        if (part.what == part_kind::keyword) into.push_back(part.name);
        collect_keywords(part.parts, part.what == part_kind::choice, into);
        if (!is_choice && !part.is_optional) return;
    }
}

std::string joined_parts(const syntax& parts, char separator) {
    std::string all;
    for (const syntax_part& part : parts) {
        if (!all.empty()) all += separator;
        if (part.is_optional) all += '[';
        all += part.name + joined_parts(part.parts, part.what == part_kind::choice ? '|' : ' ');
        if (part.repeats) all += " ...";
        if (part.is_optional) all += ']';
    }
    return all;
}

}  // namespace

syntax read_syntax(reply_view arguments) {
    return read_arguments(arguments, 0);
}

syntax after_word(const syntax& expected, std::string_view word) {
    if (auto left = take_from_list(expected, word, part_kind::keyword)) return *std::move(left);
    return take_from_list(expected, word, part_kind::placeholder).value_or(syntax{});
}

std::vector<std::string> first_keywords(const syntax& expected) {
    std::vector<std::string> all;
    collect_keywords(expected, false, all);
    return all;
}

std::string syntax_text(const syntax& parts) {
    return joined_parts(parts, ' ');
}

}  // namespace valkeyxx::cli::prompt
