#include "cli/output/feed_text.hpp"

#include <chrono>

#include "cli/output/csv.hpp"
#include "cli/output/date.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

std::string json_of(const monitored_command& c) {
    std::string line = R"({"event":")" + std::string{to_string(c.what)} + '"';
    if (!c.node.host.empty()) line += R"(,"node":)" + json_text(c.node.text());
    if (c.is_command()) {
        line += R"(,"time":)" + date_of(c.time) + R"(,"database":)" + std::to_string(c.database) + R"(,"client":)" +
                json_text(c.client) + R"(,"command":[)";
        for (std::size_t i = 0; i < c.words.size(); ++i) line += (i == 0 ? "" : ",") + json_text(c.words[i]);
        line += "]";
    }
    if (!c.reason.empty()) line += R"(,"reason":)" + json_text(c.reason);
    const bool of_gap = c.what == monitor_event::gap_began || c.what == monitor_event::gap;
    if (of_gap) line += R"(,"from":)" + date_of(c.from);
    if (c.what == monitor_event::gap) line += R"(,"to":)" + date_of(c.to);
    return line + "}\n";
}

// As valkey-cli has it, behind the node.
std::string line_of(const monitored_command& c) {
    std::string line = c.node.text() + " " + date_of(c.time) + " [" + std::to_string(c.database) + " " + c.client + "]";
    for (const std::string& word : c.words) line += " " + quoted_text(word);
    return line + "\n";
}

std::string csv_of(const monitored_command& c) {
    std::string record =
        csv_field(c.node.text()) + "," + date_of(c.time) + "," + std::to_string(c.database) + "," + csv_field(c.client);
    for (const std::string& word : c.words) record += "," + csv_field(word);
    return record + "\r\n";
}

std::string sentence_of(const monitored_command& c) {
    const std::string node = c.node.text() + ": ";
    switch (c.what) {
        case monitor_event::gap_began:
            return node + "the connection was lost";
        case monitor_event::gap:
            return node + "connected again; the commands of " +
                   std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(c.to - c.from).count()) +
                   " ms are missing";
        case monitor_event::refused:
            return node + c.reason;
        default:
            return node + std::string{to_string(c.what)};
    }
}

}  // namespace

std::string sentence_of(const message& m) {
    switch (m.what) {
        case message_kind::gap_began:
            return m.channel + ": the subscription was lost";
        case message_kind::gap:
            return m.channel + ": subscribed again, messages of " +
                   std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(m.to - m.from).count()) +
                   " ms may be missing";
        case message_kind::refused:
            return m.channel + ": " + m.payload;
        default:
            return m.channel + ": " + std::string{to_string(m.what)};
    }
}

std::string report_monitored(const monitored_command& c, format how) {
    if (how == format::json) return json_of(c);
    if (c.is_command()) return how == format::csv ? csv_of(c) : line_of(c);
    if (c.what != monitor_event::started) complain(sentence_of(c));
    return {};
}

}  // namespace valkeyxx::cli
