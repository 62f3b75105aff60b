#include "cli/prompt/setting_commands.hpp"

#include <algorithm>
#include <stdexcept>
#include <string>
#include <string_view>

#include "cli/pipe/command_role.hpp"

namespace valkeyxx::cli::prompt {

namespace {

void require_form(bool holds, const char* form) {
    if (!holds) throw std::invalid_argument{std::string{"wrong arguments: use "} + form};
}

// The library would replace the characters that a server refuses.
void apply_name(config& settings, std::string_view name) {
    require_form(std::ranges::all_of(name, [](char c) { return c >= '!' && c <= '~'; }),
                 "a name of printable ASCII characters without blanks");
    settings.client_name = name;
}

void apply_auth(config& settings, word_span words) {
    require_form(words.size() == 2 || words.size() == 3, "AUTH [username] password");
    settings.username = words.size() == 3 ? words[1] : "";
    settings.password = words.back();
    settings.credentials = nullptr;
}

void apply_hello(config& settings, word_span words) {
    constexpr const char* form = "HELLO 2|3 [AUTH username password] [SETNAME name]";
    require_form(is_any_of(words[1], {"2", "3"}), form);
    settings.protocol = words[1] == "2" ? 2 : 3;
    for (word_span left = words.subspan(2); !left.empty();) {
        const bool logs_in = same_word(left[0], "AUTH") && left.size() >= 3;
        if (logs_in) {
            apply_auth(settings, left.first(3));
        } else {
            require_form(same_word(left[0], "SETNAME") && left.size() >= 2, form);
            apply_name(settings, left[1]);
        }
        left = left.subspan(logs_in ? 3 : 2);
    }
}

}  // namespace

bool changes_settings(word_span words) {
    if (same_word(words[0], "CLIENT"))
        return words.size() == 3 && is_any_of(words[1], {"SETNAME", "NO-EVICT", "NO-TOUCH"});
    if (same_word(words[0], "HELLO")) return words.size() > 1;
    return is_any_of(words[0], {"SELECT", "AUTH", "READONLY", "READWRITE"});
}

config changed_settings(config settings, word_span words) {
    if (same_word(words[0], "SELECT")) {
        settings.database = selected_database(words).value_or(-1);
        require_form(settings.database >= 0, "SELECT with the number of a database");
    } else if (same_word(words[0], "AUTH")) {
        apply_auth(settings, words);
    } else if (same_word(words[0], "HELLO")) {
        apply_hello(settings, words);
    } else if (!same_word(words[0], "CLIENT")) {
        require_form(words.size() == 1, "READONLY or READWRITE by itself");
        settings.reads = same_word(words[0], "READONLY") ? read_from::prefer_replica : read_from::primary;
    } else if (same_word(words[1], "SETNAME")) {
        apply_name(settings, words[2]);
    } else {
        require_form(is_any_of(words[2], {"ON", "OFF"}), "ON or OFF");
        (same_word(words[1], "NO-EVICT") ? settings.no_evict : settings.no_touch) = same_word(words[2], "ON");
    }
    return settings;
}

}  // namespace valkeyxx::cli::prompt
