// What a server sends without being asked: a line of MONITOR or, if the input begins with '>', a push for a subscriber
// in the notation of reply_notation.hpp.
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "features/pubsub/subscription_push.hpp"
#include "fuzz/reply_notation.hpp"
#include "fuzz/target.hpp"
#include "protocol/monitor_line.hpp"

namespace valkeyxx::monitor_line_fuzz {
namespace {

using fuzz::require;

// As a server writes a word.
std::string in_quotes(std::string_view word, bool omits_escapes) {
    constexpr std::string_view special = "\\\"\n\r\t\a\b";
    constexpr std::string_view letters = "\\\"nrtab";
    std::string text = "\"";
    for (const char c : word) {
        const bool is_bare = omits_escapes && (c == '"' || c == '\\');
        if (const auto which = special.find(c); which != std::string_view::npos && !is_bare) {
            text += {'\\', letters[which]};
        } else if (c >= ' ' && c <= '~') {
            text += c;
        } else {
            text += "\\x" + fuzz::in_hex(c);
        }
    }
    return text + '"';
}

std::string line_of(const std::vector<std::string>& words, bool omits_escapes) {
    std::string line = "1339518083.107412 [3 [::1]:60866]";
    for (const std::string& word : words) line += ' ' + in_quotes(word, omits_escapes);
    return line;
}

void read_back(const std::vector<std::string>& words) {
    monitored_command again;
    protocol::read_monitor_line(line_of(words, false), again);
    require(again.words == words && again.database == 3 && again.client == "[::1]:60866",
            "a command is read as the server has written it");
    const std::string ambiguous = line_of(words, true);
    protocol::read_monitor_line(protocol::with_monitor_escapes(ambiguous), again);
    require(line_of(again.words, true) == ambiguous, "a line without escapes is read as a command that has this line");
}

void read_push(reply_view reply) {
    using meaning = features::subscription_push::meaning;
    const auto push = features::read_subscription_push(reply);
    if (push.what == meaning::other || push.what == meaning::unclear) return;
    require(reply.size() >= 3 && push.name == reply[1].text(), "a push names its subscription");
    if (push.what != meaning::message) return;
    const std::size_t channel = push.kind == channel_kind::pattern ? 2 : 1;
    require(push.channel == reply[channel].text() && push.payload == reply[channel + 1].text(),
            "a message has its channel and payload");
}

}  // namespace

void run(std::string_view input) {
    if (input.starts_with('>')) {
        read_push(fuzz::read_reply(input));
        return;
    }
    monitored_command command;
    protocol::read_monitor_line(input, command);
    require(!command.words.empty(), "a command has a word");
    if (command.words.front() == input) {
        require(command.words.size() == 1 && command.client.empty() && command.database == 0,
                "a line that is not understood is only a word");
    }
    read_back(command.words);
}

}  // namespace valkeyxx::monitor_line_fuzz
