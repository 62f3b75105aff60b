#include "cli/doctor/replies.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>

#include "cli/common/split.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// Positions in second_questions().
enum server_reply : std::uint8_t { of_info, of_settings, of_users, of_slow_log, of_cluster, of_links, of_pings };
enum sentinel_reply : std::uint8_t { of_service = 1, of_quorum };

using real_seconds = std::chrono::duration<double>;

// Null, with a note on the node, if there is none.
reply_view reply_for(const std::string& subject, const node_answers& answers, std::size_t at, examined_node& node) {
    if (at >= answers.replies.size()) return {};
    const auto& reply = answers.replies[at];
    if (reply) return reply->view();
    if (node.state == contact::answers) node.unanswered[subject] = reply.error().text();
    return {};
}

double integer_in(reply_view reply) {
    return static_cast<double>(reply.as_integer().value_or(0));
}

bool is_late(const node_visit& visit) {
    return visit.answers.failure && *visit.answers.failure == errc::timed_out;
}

const error* main_error(const node_visit& visit) {
    if (visit.failure) return &*visit.failure;
    if (!visit.ping) return &visit.ping.error();
    return visit.answers.failure && !is_late(visit) ? &*visit.answers.failure : nullptr;
}

void note_round_trip(std::chrono::microseconds took, examined_node& node) {
    const double seconds = real_seconds{took}.count();
    if (seconds > 0) node.round_trip = std::min(seconds, node.round_trip.value_or(seconds));
}

void read_users(reply_view lines, examined_node& node) {
    for (const reply_view line : lines) {
        const auto words = parts_of(line.text(), " ");  // user NAME RULE...
        for (std::size_t i = 2; i < words.size(); ++i) {
            // This one depends on how the user was created.
            if (words[i] != "sanitize-payload") node.users[std::string{words[1]}].emplace(words[i]);
        }
    }
}

void read_slow_log(reply_view entries, double now, examined_node& node) {
    for (const reply_view entry : entries) {  // ID, time, duration, words, client
        if (entry.size() < 5 || entry[3].empty()) continue;
        std::string name{entry[3][0].text()};
        for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        node.slow_log.push_back({.name = name,
                                 .client = std::string{entry[4].text()},
                                 .seconds = integer_in(entry[2]) / 1e6,
                                 .age = now - integer_in(entry[1])});
    }
}

bool is_suspected(std::string_view flags) {
    return std::ranges::any_of(parts_of(flags, ","), [](auto flag) { return flag == "fail" || flag == "fail?"; });
}

// Errors are no news: old servers lack CLUSTER LINKS, and the survey has asked for CLUSTER NODES too.
void read_bus(const node_answers& answers, double now, examined_node& node) {
    const auto reply = [&all = answers.replies](std::size_t at) {
        return at < all.size() && all[at] ? all[at]->view() : reply_view{};
    };
    std::vector<std::string> callers;
    for (const reply_view link : reply(of_links)) {
        if (map_field(link, "direction").text() == "from") callers.emplace_back(map_field(link, "node").text());
    }
    node.callers = std::move(callers);
    for (const auto line : parts_of(reply(of_pings).text(), "\n")) {
        const auto words = parts_of(line, " ");  // ID, address, flags, primary, ping-sent
        const double sent = words.size() > 4 ? std::strtod(std::string{words[4]}.c_str(), nullptr) / 1000 : 0;
        if (sent > 0 && !is_suspected(words[2])) node.open_pings.emplace(words[0], now - sent);
    }
}

void read_server(const node_visit& visit, examined_node& node) {
    const node_answers& answers = visit.answers;
    const double now = node.info.has("server_time_usec") ? node.info.number("server_time_usec") / 1e6
                                                         : real_seconds{answers.answered_at.time_since_epoch()}.count();
    node.settings = fields::of_map(reply_for("settings", answers, of_settings, node));
    read_users(reply_for("users", answers, of_users, node), node);
    read_slow_log(reply_for("slow commands", answers, of_slow_log, node), now, node);
    if (visit.is_in_cluster)
        node.cluster = fields::of_info(reply_for("state of the cluster", answers, of_cluster, node).text());
    read_bus(answers, now, node);
    node.holds_writes = node.info.text("paused_actions") == "write";
}

void read_sentinel(const node_answers& answers, examined_node& node) {
    const auto error_at = [&answers](std::size_t at) {
        return at >= answers.replies.size() || answers.replies[at] ? "" : answers.replies[at].error().text();
    };
    node.watched.is_unknown = error_at(of_service).starts_with("ERR No such");
    if (node.watched.is_unknown) return;
    node.watched.primary = fields::of_map(reply_for("quorum", answers, of_service, node));
    if (error_at(of_quorum).starts_with("NOQUORUM")) {
        node.watched.no_quorum = error_at(of_quorum);
    } else {
        reply_for("quorum", answers, of_quorum, node);
    }
}

void read_first_visit(const node_visit& first, const node_visit& second, examined_node& node) {
    node.was_late = is_late(first) || is_late(second);
    if (first.answers.replies.empty() || !first.answers.replies.front()) return;
    node.earlier = fields::of_info(first.answers.replies.front()->text());
    if (node.earlier.text("run_id") != node.info.text("run_id")) return;
    node.interval = node.info.has("server_time_usec")
                        ? (node.info.number("server_time_usec") - node.earlier.number("server_time_usec")) / 1e6
                        : real_seconds{second.answers.answered_at - first.answers.answered_at}.count();
    if (node.state == contact::answers) note_round_trip(first.round_trip, node);
}

}  // namespace

survey_questions first_questions() {
    return {.of_servers = {question{"INFO", "all"}}, .of_sentinels = {question{"INFO"}}, .step = "first look"};
}

survey_questions second_questions(const std::string& service) {
    return {.of_servers = {{"INFO", "all"},
                           {"CONFIG", "GET", "*"},
                           {"ACL", "LIST"},
                           {"SLOWLOG", "GET", "128"},
                           {"CLUSTER", "INFO"},
                           {"CLUSTER", "LINKS"},
                           {"CLUSTER", "NODES"}},
            .of_sentinels = {{"INFO"}, {"SENTINEL", "MASTER", service}, {"SENTINEL", "CKQUORUM", service}},
            .step = "second look"};
}

contact state_of(const node_visit& visit) {
    const error* why = main_error(visit);
    if (why == nullptr) return contact::answers;
    const auto says = [why](std::string_view words) { return why->text().contains(words); };
    if (says("max number of clients")) return contact::full;
    if (says("BUSY ")) return contact::busy;
    if (says("LOADING ")) return contact::loading;
    if (why->which() == errc::authentication_failed || says("DENIED ") || says("NOAUTH ") || says("WRONGPASS "))
        return contact::login_refused;
    if (is_error_reply(*why)) return contact::answers;
    if (says("certificate") || says("unknown ca")) return contact::certificate_refused;
    return why->which() == errc::timed_out || says("timed out") || says(" within ") ? contact::silent
                                                                                    : contact::unreachable;
}

examined_node read_visits(const node_visit* first, const node_visit& second) {
    examined_node node{.address = second.address,
                       .is_sentinel = second.is_sentinel,
                       .state = state_of(second),
                       .id = second.id,
                       .view = second.view};
    if (const error* why = main_error(second))
        (node.state == contact::answers ? node.ping_error : node.problem) = why->text();
    node.info = fields::of_info(reply_for(subject_of_info, second.answers, of_info, node).text());
    if (node.is_sentinel) {
        read_sentinel(second.answers, node);
    } else {
        read_server(second, node);
    }
    if (first != nullptr) read_first_visit(*first, second, node);
    if (node.state != contact::answers) return node;
    note_round_trip(second.round_trip, node);
    if (second.view_refused && !node.watched.is_unknown)
        node.unanswered["what it knows of other nodes"] = second.view_refused->text();
    return node;
}

void read_time(const node_answers& answers, examined_node& node) {
    const reply_view time = reply_for("clock", answers, 0, node);
    if (time.size() != 2) return;
    note_round_trip(answers.round_trip, node);
    const double told = integer_in(time[0]) + (integer_in(time[1]) / 1e6);
    const double latest = real_seconds{answers.answered_at.time_since_epoch()}.count();
    node.clock_ahead = told - std::clamp(told, latest - real_seconds{answers.round_trip}.count(), latest);
}

void read_clients(const node_answers& answers, examined_node& node) {
    for (const auto line : parts_of(reply_for("single clients", answers, 0, node).text(), "\r\n")) {
        const auto client = fields::of_client(line);
        node.clients.push_back({.id = client.text("id"),
                                .name = client.text("name"),
                                .address = client.text("addr"),
                                .flags = client.text("flags"),
                                .last_command = client.text("cmd"),
                                .user = client.text("user"),
                                .bytes = client.number("tot-mem")});
    }
}

}  // namespace valkeyxx::cli::doctor
