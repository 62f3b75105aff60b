#include "testing/protocol/request_unwrapper.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "testing/protocol/words.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx::testing {
namespace {

using word_span = std::span<const std::string>;
using wrapping = unwrapped_request::wrapping;

bool is_digits(const std::string& word, std::size_t count) {
    return word.size() == count && word.find_first_not_of("0123456789") == std::string::npos;
}

// Each command follows a code, whose last four digits are the number of its words.
std::optional<unwrapped_request> unwrap_commands(wrapping was, word_span rest) {
    unwrapped_request found{.was = was, .commands = {}};
    while (!rest.empty()) {
        const auto count = static_cast<std::size_t>(std::abs(whole_number<int>(rest[0]).value_or(0) % 10'000));
        if (count == 0 || count >= rest.size()) return std::nullopt;
        const word_span words = rest.subspan(1, count);
        found.commands.emplace_back(words.begin(), words.end());
        rest = rest.subspan(1 + count);
    }
    return found;
}

std::optional<unwrapped_request> unwrap_script(const std::string& text, word_span keys, word_span rest) {
    constexpr std::string_view before = "local function program(KEYS, ARGV, ...) ";
    const auto end = text.rfind("\nend local sets_protocol = ");
    if (!text.starts_with(before) || end == std::string::npos) return std::nullopt;
    command_words call{"EVAL", text.substr(before.size(), end - before.size()), std::to_string(keys.size())};
    call.insert(call.end(), keys.begin(), keys.end());
    call.insert(call.end(), rest.begin(), rest.end());
    return unwrapped_request{.was = wrapping::once, .commands = {std::move(call)}};
}

std::optional<unwrapped_request> unwrap_once(const command_words& request) {
    constexpr std::size_t least_words = 9;  // besides the keys
    if (!is_any_of(request, {"EVAL", "EVALSHA"}) || request.size() < least_words) return std::nullopt;
    const auto key_count = whole_number<std::size_t>(request[2]).value_or(0);
    if (key_count > request.size() - least_words) return std::nullopt;
    const word_span argv = word_span{request}.subspan(3 + key_count);
    const std::size_t records = std::max<std::size_t>(argv[0].size() / 16, 1);
    if (key_count < records || !is_digits(argv[0].substr(0, 16 * records), 16 * records) || !is_digits(argv[1], 16) ||
        !is_digits(argv[2], 1)) {
        return std::nullopt;
    }
    const std::string& form = argv[4];
    if (form == "1" || form == "k") return unwrap_commands(wrapping::once, argv.subspan(5));
    if (form == "n" || form == "m" || form == "t") return unwrap_commands(wrapping::once_group, argv.subspan(6));
    if (form != "s" && form != "p") return std::nullopt;
    if (is_any_of(request, {"EVALSHA"})) return unwrapped_request{.was = wrapping::unknown_script, .commands = {}};
    return unwrap_script(request[1], word_span{request}.subspan(3, key_count - records), argv.subspan(6));
}

}  // namespace

unwrapped_request request_unwrapper::unwrap(command_words request) {
    if (request.size() > 2) {
        if (is_any_of(request, {"EVAL", "EVAL_RO", "SCRIPT LOAD"})) {
            const std::string& text = request[is_any_of(request, {"SCRIPT"}) ? 2 : 1];
            scripts_.try_emplace(script{text}.digest(), text);
        } else if (is_any_of(request, {"EVALSHA", "EVALSHA_RO"}) && scripts_.contains(request[1])) {
            request[0].erase(4, 3);
            request[1] = scripts_.at(request[1]);
        }
    }
    if (auto once = unwrap_once(request)) {
        const std::size_t record_at = 2 + std::stoul(request[2]);  // the last key, which its number follows
        once->identity = request[record_at] + request[record_at + 1].substr(0, 16);
        return *std::move(once);
    }
    unwrapped_request plain;
    plain.commands.push_back(std::move(request));
    return plain;
}

}  // namespace valkeyxx::testing
