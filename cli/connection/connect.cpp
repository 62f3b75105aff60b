#include "cli/connection/connect.hpp"

#include <algorithm>
#include <chrono>

#include <valkeyxx/observer.hpp>

namespace valkeyxx::cli {

namespace {

config for_first_contact(config settings) {
    settings.watcher = nullptr;
    settings.database = 0;
    return settings;
}

// Whether a client with these settings keeps a command while its server cannot be reached.
bool waits_for_server(const config& settings) {
    return (settings.retries & retry_on::connection) != retry_on::nothing && settings.max_retries > 0 &&
           settings.when_down == down_policy::wait;
}

// A server without TLS does not answer the handshake. The library says so only after the connect timeout.
error with_tls_advice(const error& why, const config& settings) {
    if (!settings.tls.enabled || !why.text().starts_with("no connection within the deadline")) return why;
    return error{why.which(), why.text() + "; check that the server speaks TLS on this port"};
}

void report_failed_contact(observer& to, const endpoint& node, const error& why) {
    to.disconnected(node, why);
    if (to.wants_commands() && !why.command().empty()) {
        to.command_ended({.name = why.command(), .node = &node, .why = &why});
    }
}

// An announced address that works is kept: the named one may be a load balancer, which leads to any node.
void replace_wrong_address(config& settings, const named_node& named, const time_limit& limit) {
    if (!named.listed || named.listed->address == named.address || named.listed->address.host.empty()) return;
    const endpoint announced = named.listed->address;
    const auto wait = std::min<time_span>(settings.connect_timeout, (limit.left() / 2) + std::chrono::milliseconds{1});
    const auto id = node_link{for_first_contact(settings), announced}.run(raw("CLUSTER", "MYID").within(wait));
    if (id && id->text() == named.id) return;
    settings.address_remap = [announced, address = named.address](const endpoint& told) {
        return told == announced ? address : told;
    };
}

// The program reads at the single server that it is given, whatever its role.
void use_named_server(config& settings, redirects rule) {
    if (settings.cluster || !settings.service.empty()) return;
    settings.never_cluster = true;  // The program has decided where its commands may run.
    if (rule == redirects::refused) settings.max_redirects = 0;
    if (!settings.replicas.empty() || settings.reads != read_from::primary) return;
    settings.may_be_cluster = settings.read_own_writes = false;
    settings.max_staleness = {};
    settings.reads = read_from::prefer_replica;
}

// A write that a replica has refused is not worth repeating.
void adapt_to_replica(config& settings, node_link& link, const time_limit& limit) {
    const auto role = link.run(raw("ROLE").within(limit.left()));
    if (!role || role->size() == 0 || role->view()[0].text() != "slave") return;
    settings.retries = settings.retries & ~retry_on::topology;
}

}  // namespace

any_client::any_client(config settings, std::optional<time_limit> limit, redirects rule)
    : settings_{std::move(settings)}, limit_{limit}, redirects_{rule} {
    const auto& seeds = settings_.seeds;
    const bool is_alone = seeds.size() == 1 && (seeds.front().is_unix_socket() || settings_.never_cluster);
    if (!settings_.service.empty() || is_alone || !settings_.replicas.empty()) {
        use_named_server(settings_, rule);
    } else if (seeds.size() == 1) {
        unasked_.emplace(for_first_contact(settings_), seeds.front());
    } else {
        settings_.cluster = true;
    }
}

const named_node* any_client::named(const time_limit& limit, const std::string& command) {
    if (unasked_) {
        try {
            named_ = first_contact(*unasked_, limit, waits_for_server(settings_));
        } catch (const exception& failure) {
            const error why =
                with_tls_advice(failure.error(), settings_).with(command, unasked_->address().text(), 0, executed::no);
            if (settings_.watcher) report_failed_contact(*settings_.watcher, unasked_->address(), why);
            throw exception{why};
        }
        if (named_) settings_.cluster = true;
        use_named_server(settings_, redirects_);
        if (!settings_.cluster && redirects_ == redirects::refused) adapt_to_replica(settings_, *unasked_, limit);
        const bool may_change = named_ && (named_->refusal || named_->is_busy || !named_->listed);
        if (!may_change) unasked_.reset();
    }
    return named_ ? &*named_ : nullptr;
}

client& any_client::get(const time_limit& limit) {
    if (nodes_) return *nodes_;
    if (server_) return *server_;
    if (const named_node* node = named_ ? &*named_ : named(limit)) {
        if (node->refusal) throw exception{*node->refusal};
        replace_wrong_address(settings_, *node, limit);
    }
    unasked_.reset();  // the client also works without the named node
    if (limit_) settings_.command_timeout = limit_->left();
    return settings_.cluster ? nodes_.emplace(settings_) : server_.emplace(settings_);
}

situation any_client::situation_for(std::optional<endpoint> address) const {
    return {.is_cluster = settings_.cluster,
            .is_service = !settings_.service.empty(),
            .named = std::move(address),
            .named_has_slots = !named_ || named_->has_slots,
            .named_is_listed = !named_ || named_->listed.has_value()};
}

client any_client::take() && {
    return with([](client& made) { return std::move(made); });
}

any_client connected(const config& settings, redirects rule) {
    any_client all{settings, rule};
    all.with([](client& nodes) { nodes.connect(); });
    return all;
}

}  // namespace valkeyxx::cli
