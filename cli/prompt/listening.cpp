#include "cli/prompt/listening.hpp"

#include <unistd.h>

#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/command_monitor.hpp>
#include <valkeyxx/subscriber.hpp>

#include "cli/output/feed_text.hpp"
#include "cli/output/text.hpp"
#include "cli/prompt/made_reply.hpp"

namespace valkeyxx::cli::prompt {

namespace {

template <class Feed, class Print>
void print_until_cancelled(Feed& feed, std::chrono::milliseconds limit, Print print) try {
    if (const auto ready = feed.ready(limit); !ready) {
        if (feed.statistics().live == 0) throw exception{ready.error()};
        complain(ready.error().message());
    }
    if (::isatty(STDIN_FILENO) != 0) write_error("Reading messages... (press Ctrl-C to stop)\n");
    for (std::uint64_t reported = 0; !this_thread_cancelled();) {
        if (const auto next = feed.next(); !next.queue_was_full) print(next);
        const auto dropped = feed.statistics().dropped;
        if (dropped == reported) continue;
        complain(std::to_string(dropped - std::exchange(reported, dropped)) +
                 " messages are left out: they come faster than they can be printed");
    }
} catch (const exception& failure) {
    if (failure.error() != errc::cancelled) throw;
}

value message_reply(const message& m, std::size_t subscriptions) {
    std::string name = m.is_message() ? "message" : "subscribe";
    if (m.kind != channel_kind::channel) name = (m.kind == channel_kind::pattern ? 'p' : 's') + name;
    std::vector<value> parts{value::of_text(name)};
    if (m.is_message() && m.kind == channel_kind::pattern) parts.push_back(value::of_text(m.pattern));
    parts.push_back(value::of_text(m.channel));
    parts.push_back(m.is_message() ? value::of_text(m.payload)
                                   : scalar_reply(value_kind::integer, std::to_string(subscriptions)));
    return array_reply(parts);
}

}  // namespace

void print_messages(client& nodes, word_span words, const run_choices& choices) {
    if (words.size() < 2) throw std::invalid_argument{std::string{words[0]} + " needs at least one channel"};
    auto feed = nodes.subscriber();
    for (const std::string_view name : words.subspan(1)) {
        if (same_word(words[0], "SUBSCRIBE")) feed.subscribe(name);
        if (same_word(words[0], "PSUBSCRIBE")) feed.psubscribe(name);
        if (same_word(words[0], "SSUBSCRIBE")) feed.ssubscribe(name);
    }
    std::size_t subscriptions = 0;
    print_until_cancelled(feed, nodes.command_timeout(), [&](const message& m) {
        if (m.what == message_kind::subscribed) ++subscriptions;
        if (m.what == message_kind::subscribed || m.is_message()) {
            write_result(shown(message_reply(m, subscriptions), words, choices.how, choices.delimiter));
        } else {
            complain(sentence_of(m));
        }
    });
}

void print_monitored(client& nodes, const run_choices& choices) {
    auto feed = nodes.command_monitor(choices.to.value_or(on_all_nodes()));
    print_until_cancelled(feed, nodes.command_timeout(),
                          [&](const monitored_command& c) { write_result(report_monitored(c, choices.how)); });
}

}  // namespace valkeyxx::cli::prompt
