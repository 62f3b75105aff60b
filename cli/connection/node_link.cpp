#include "cli/connection/node_link.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace valkeyxx::cli {

error in_words_of_server(const error& why) {
    const auto reworded = [&why](errc code, std::string text) {
        return error{code, std::move(text)}.with(why.command(), why.node(), why.attempts(), why.executed());
    };
    if (const auto at = why.text().find("REDIRECT "); why == errc::too_many_redirects && at != std::string::npos)
        return reworded(errc::server_error, why.text().substr(at));
    const auto advice = why.text().find(" (the server is part of a cluster");
    return advice == std::string::npos ? why : reworded(why.which(), why.text().substr(0, advice));
}

bool is_error_reply(const error& why) {
    if (why.which() != errc::server_error && why.which() != errc::access_denied) return false;
    return why.server_code() != "DENIED" && !why.text().starts_with("ERR max number of clients");
}

bool has_keys(std::span<const std::string_view> words, client& server, const time_limit& limit) {
    std::vector<std::string_view> asked{"COMMAND", "GETKEYS"};
    asked.insert(asked.end(), words.begin(), words.end());
    const auto keys = server.try_execute(raw(std::span{std::as_const(asked)}).within(limit.left()));
    return keys && keys->size() != 0;
}

config settings_for_node(config settings, const endpoint& address) {
    settings.seeds = {address};
    settings.address_remap = {};
    settings.max_redirects = 0;
    settings.reads = read_from::prefer_replica;  // whatever its role
    settings.retries = retry_on::nothing;
    settings.repeat = repeat_policy::at_most_once;
    settings.limit_by_latency = false;
    settings.cache = {};
    // These need several nodes.
    settings.cluster = settings.may_be_cluster = false;
    settings.never_cluster = true;
    settings.service.clear();
    settings.replicas.clear();
    settings.read_own_writes = false;
    settings.max_staleness = {};
    return settings;
}

config with_sentinel_access(config settings) {
    settings.username = settings.sentinel_username;
    settings.password = settings.sentinel_password;
    settings.credentials = settings.sentinel_credentials;
    if (settings.sentinel_tls) settings.tls = *settings.sentinel_tls;
    if (settings.sentinel_connect_timeout.count() != 0) settings.connect_timeout = settings.sentinel_connect_timeout;
    settings.database = 0;
    settings.confirmed_by = 0;  // sentinels have no WAIT
    settings.on_connect.clear();
    return settings;
}

node_link::node_link(config settings, endpoint address)
    : address_{std::move(address)}, server_{settings_for_node(std::move(settings), address_)} {}

result<value> node_link::run(const command<value>& c) {
    auto reply = server_.try_execute(c, on(address_));
    if (!reply) return in_words_of_server(reply.error());
    return reply;
}

node_answers node_link::ask(std::span<const question> questions, std::chrono::milliseconds limit) {
    pipeline all;
    for (const question& one : questions) {
        const std::vector<std::string_view> words(one.begin(), one.end());
        all.add(raw(std::span{words}).within(limit), on(address_));
    }
    const auto start = std::chrono::steady_clock::now();
    const auto done = server_.execute(all);
    node_answers answers{
        .round_trip = std::chrono::ceil<std::chrono::microseconds>(std::chrono::steady_clock::now() - start),
        .answered_at = std::chrono::system_clock::now()};
    auto& replies = answers.replies;
    for (std::size_t i = 0; i < done.size(); ++i) {
        replies.push_back(done.failed(i) ? result<value>{in_words_of_server(done.failure(i))} : value{done.reply(i)});
    }
    const auto is_reply = [](const result<value>& reply) { return reply || is_error_reply(reply.error()); };
    if (!replies.empty() && std::ranges::none_of(replies, is_reply)) answers.failure = replies.front().error();
    return answers;
}

}  // namespace valkeyxx::cli
