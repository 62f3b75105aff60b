#include "cli/connection/survey_visit.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cli/connection/first_contact.hpp"

namespace valkeyxx::cli {

namespace survey_visit_detail {
namespace {

reply_view or_null(const result<value>& reply) {
    return reply ? reply->view() : reply_view{};
}

void ask_sentinel(node_link& link, const std::string& service, const time_limit& limit, node_visit& visit) {
    const std::vector<question> questions{
        {"SENTINEL", "MASTER", service}, {"SENTINEL", "REPLICAS", service}, {"SENTINEL", "SENTINELS", service}};
    const auto replies = link.ask(questions, limit.left()).replies;
    std::vector<listed_node> view;
    const auto add = [&](reply_view entry, node_role role) {
        view.push_back(read_sentinel_entry(entry, role, visit.address));
    };
    const auto refused = std::ranges::find_if(replies, [](const auto& reply) { return !reply; });
    if (refused != replies.end()) visit.view_refused = refused->error();
    if (!replies[0]) return;
    add(*replies[0], node_role::primary);
    for (const reply_view entry : or_null(replies[1])) add(entry, node_role::replica);
    for (const reply_view entry : or_null(replies[2])) add(entry, node_role::sentinel);
    visit.view = std::move(view);
}

void ask_cluster(node_link& link, bool is_entry, bool tls, const time_limit& limit, node_visit& visit) {
    std::vector<question> questions{{"CLUSTER", "NODES"}};
    if (is_entry) questions.insert(questions.end(), {{"CLUSTER", "SLOTS"}, {"CLUSTER", "SHARDS"}});
    auto replies = link.ask(questions, limit.left()).replies;
    replies.resize(3, value{});
    visit.view =
        read_cluster({.nodes = or_null(replies[0]), .slots = or_null(replies[1]), .shards = or_null(replies[2])},
                     visit.address, tls);
    const auto info = or_null(visit.info).text();
    visit.is_in_cluster =
        !visit.view.empty() || info_says_cluster(info) ||
        (info_field(info, "cluster_enabled") != "0" && (!is_entry || hello_says_cluster(ask_hello(link, limit))));
    if (!visit.is_in_cluster) return;
    if (!replies[0]) visit.view_refused = replies[0].error();
    if (visit.view.empty() && !replies[1]) visit.view_refused = replies[1].error();
    const auto own = std::ranges::find_if(visit.view, [](const listed_node& n) { return n.has_flag("myself"); });
    if (own != visit.view.end()) {
        visit.id = own->id;
    } else if (const auto id = link.run(raw("CLUSTER", "MYID").within(limit.left()))) {
        constexpr std::size_t id_size = 40;  // a proxy may answer anything
        if (id->text().size() == id_size) visit.id = id->text();
    }
}

}  // namespace
}  // namespace survey_visit_detail

node_visit visit_node(node_link& link, visit_as what, const config& settings, const survey_questions& asked,
                      std::chrono::milliseconds time, const std::function<void()>& wait_for_turn) {
    const auto& questions = what == visit_as::sentinel ? asked.of_sentinels : asked.of_servers;
    time_limit whole{time};
    const auto limit = [&] { return asked.limits_each_query ? time_limit{time} : whole; };
    node_visit visit{.address = link.address(), .ping = link.run(raw("PING").within(limit().left()))};
    visit.is_sentinel = what == visit_as::sentinel;
    const auto has_failed = [&](const result<value>& reply) {
        if (reply || is_error_reply(reply.error())) return false;
        visit.failure = visit.answers.failure = reply.error();
        visit.ping = visit.info = *visit.failure;
        visit.answers.replies.assign(questions.size(), visit.ping);
        return true;
    };
    if (has_failed(visit.ping)) return visit;
    const node_answers pong = link.ask(std::vector<question>{{"PING"}}, limit().left());
    if (asked.ends_at_silence && has_failed(pong.replies.front())) return visit;
    visit.round_trip = pong.round_trip;
    visit.info = link.run(raw("INFO").within(limit().left()));
    visit.info_at = std::chrono::steady_clock::now();
    if (asked.ends_at_silence && has_failed(visit.info)) return visit;
    if (wait_for_turn) {
        const auto left = whole.left();
        wait_for_turn();
        whole = time_limit{left};
    }
    if (what == visit_as::sentinel) {
        survey_visit_detail::ask_sentinel(link, settings.service, limit(), visit);
    } else {
        const bool is_entry = what == visit_as::entry;
        if (what != visit_as::server)
            survey_visit_detail::ask_cluster(link, is_entry, settings.tls.enabled, limit(), visit);
        if (!visit.is_in_cluster && visit.info) visit.view = read_replication(visit.info->text(), visit.address);
    }
    if (asked.ends_at_silence && visit.view_refused && has_failed(*visit.view_refused)) return visit;
    visit.answers = link.ask(questions, limit().left());
    return visit;
}

}  // namespace valkeyxx::cli
