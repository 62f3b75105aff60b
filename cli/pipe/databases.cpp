#include "cli/pipe/databases.hpp"

#include <string>
#include <utility>

#include <valkeyxx/session.hpp>

#include "cli/connection/connect.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::size_t most_open = 16;  // the default number of databases of a server

}  // namespace

databases::databases(const config& settings, std::optional<target> group) {
    auto first = connected(settings, redirects::refused);
    settings_ = first.settings();
    scope_ = first.situation_for(named_address(settings));
    scope_.group = std::move(group);
    scope_.is_sequence = scope_.is_pipe = true;
    if (const auto* named = first.named(time_limit{settings_.command_timeout})) named_id_ = named->id;
    if (auto* nodes = first.of_cluster()) prefer_named_node(*nodes);
    selected_ = &open_.emplace(settings_.database, std::move(first).take()).first->second;
}

node_link& databases::home() {
    return home_ ? *home_ : home_.emplace(settings_, *scope_.named);
}

// For commands without keys.
void databases::prefer_named_node(cluster& nodes) const {
    if (named_id_.empty()) return;
    const auto named = nodes.find_node_by_id(named_id_);
    if (named) static_cast<void>(nodes.set_default_node(named->address));  // if it has left, any node will do
}

client databases::open(const config& settings) const {
    if (!settings.cluster) {
        client server{settings};
        server.connect();
        return server;
    }
    cluster nodes{settings};
    nodes.connect();
    prefer_named_node(nodes);
    return client{std::move(nodes)};
}

result<void> databases::select(int number) {
    auto found = open_.find(number);
    if (found == open_.end()) {
        auto settings = settings_;
        settings.database = number;
        // A client retries a SELECT that fails, so a session first finds out whether the database exists.
        auto there = selected_->new_session().try_execute(raw<void>("SELECT", std::to_string(number)));
        if (!there) return there;
        try {
            auto one = open(settings);
            if (open_.size() == most_open) open_.clear();
            found = open_.emplace(number, std::move(one)).first;
        } catch (const exception& failure) {
            return failure.error();
        }
    }
    selected_ = &found->second;
    if (std::exchange(settings_.database, number) != number) home_.reset();
    return {};
}

}  // namespace valkeyxx::cli
