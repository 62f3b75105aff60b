#include "testing/protocol/words.hpp"

#include <algorithm>
#include <cstddef>

#include "base/same_word.hpp"

#include <valkeyxx/print.hpp>

namespace valkeyxx::testing {
namespace {

constexpr std::size_t most_shown_bytes = 200;
constexpr std::size_t most_shown_words = 40;

// The script that removes a large reply from the record of an exactly-once write.
bool trims_record(const command_words& words) {
    return (words.size() == 6 || words.size() == 7) && words[0] == "EVAL" &&
           words[1].starts_with(
               "local key = KEYS[#KEYS] if string.sub(redis.call('GET', key) or '', 1, 16) ~= ARGV[1]");
}

}  // namespace

std::string in_upper_case(std::string_view word) {
    std::string upper{word};
    std::transform(upper.begin(), upper.end(), upper.begin(), ascii_upper);
    return upper;
}

bool is_any_of(const command_words& words, std::initializer_list<std::string_view> names) {
    return !words.empty() && std::any_of(names.begin(), names.end(), [&words](std::string_view name) {
        const auto blank = name.find(' ');
        if (!same_word(words[0], name.substr(0, blank))) return false;
        return blank == std::string_view::npos || (words.size() > 1 && same_word(words[1], name.substr(blank + 1)));
    });
}

bool is_upkeep(const command_words& words) {
    return is_any_of(words,
                     {"HELLO", "AUTH", "SELECT", "READONLY", "ASKING", "PING", "ROLE", "INFO", "WAIT", "SENTINEL"}) ||
           is_any_of(words, {"CLUSTER INFO", "CLUSTER SLOTS", "CLUSTER NODES", "CLUSTER MYID", "COMMAND INFO",
                             "COMMAND GETKEYS"}) ||
           is_any_of(words, {"CLIENT SETINFO", "CLIENT SETNAME", "CLIENT CAPA", "CLIENT NO-EVICT", "CLIENT NO-TOUCH",
                             "CLIENT TRACKING", "CLIENT CACHING", "CLIENT LIST", "CLIENT KILL"}) ||
           trims_record(words);
}

bool frames_transaction(const command_words& words) {
    return is_any_of(words, {"MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH"});
}

std::size_t blocking_time_at(const command_words& words) {
    if (is_any_of(words, {"BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX"})) return words.size() - 1;
    if (is_any_of(words, {"BLMPOP", "BZMPOP"})) return 1;
    if (!is_any_of(words, {"XREAD", "XREADGROUP"})) return 0;
    for (std::size_t i = 1; i < words.size(); ++i) {
        const std::string option = in_upper_case(words[i]);
        if (option == "BLOCK") return i + 1;
        if (option == "STREAMS") break;
        if (option == "GROUP") i += 2;
    }
    return 0;
}

std::string command_text(const command_words& words) {
    std::string line;
    for (std::size_t i = 0; i < std::min(words.size(), most_shown_words); ++i) {
        const std::string shown = to_line(std::string_view{words[i]}.substr(0, most_shown_bytes));
        if (i > 0) line += ' ';
        line += shown.empty() || shown.contains(' ') ? '"' + shown + '"' : shown;
        if (words[i].size() > most_shown_bytes) line += "...(" + std::to_string(words[i].size()) + " bytes)";
    }
    if (words.size() > most_shown_words) line += " ...(" + std::to_string(words.size()) + " words)";
    return line;
}

}  // namespace valkeyxx::testing
