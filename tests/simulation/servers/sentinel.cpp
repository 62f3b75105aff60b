#include "servers/sentinel.hpp"

#include <algorithm>
#include <utility>

#include "servers/notifications.hpp"
#include "servers/replies.hpp"
#include "servers/request_reader.hpp"
#include "servers/server.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

using fields = std::initializer_list<std::pair<const char*, std::string>>;

void write_fields(std::string& out, int protocol, fields all) {
    reply::map(out, all.size(), protocol);
    for (const auto& [name, text] : all) {
        reply::bulk(out, name);
        reply::bulk(out, text);
    }
}

}  // namespace

sentinel::sentinel(world& w, int number, place at, configuration known)
    : world_{w},
      number_{number},
      at_{at},
      known_{known},
      answered_(w.nodes.size(), scheduler::now()),
      down_(w.nodes.size()) {
    world_.net.listen(at_.on_network(), *this);
}

std::string sentinel::id() const {
    const std::string digits = std::to_string(number_);
    return std::string(40 - digits.size(), 'e') + digits;
}

std::string sentinel::host_of(int server, place at) const {
    return world_.settings.host_names ? world_.nodes.at(server).name() : at.host();
}

std::string sentinel::primary_address() const {
    return host_of(known_.primary, known_.at) + " " + std::to_string(known_.at.port);
}

void sentinel::become(process p) {
    const process before = std::exchange(state_, p);
    world_.log([&] { return name() + (runs() ? " runs" : p == process::down ? " has crashed" : " is stopped"); });
    if (p == process::down) {
        leads_ = false;
        for (const auto& l : std::exchange(links_, {})) l->close_by_server();
    } else if (runs() && before != process::up) {
        answered_.assign(answered_.size(), scheduler::now());
        for (const auto& l : std::vector{links_}) heard(*l);
    }
}

void sentinel::look() {
    for (std::size_t i = 0; i < answered_.size(); ++i) {
        const node& server = world_.nodes.at(static_cast<int>(i));
        const bool is_primary = server.index() == known_.primary;
        const bool has_moved = is_primary && server.at != known_.at && !world_.settings.host_names;
        if (server.runs() && server.group == 0 && !has_moved) answered_[i] = scheduler::now();
        const bool down = scheduler::now() - answered_[i] >= world_.settings.node_timeout;
        if (is_primary) misses_primary_ = down;
        if (down == down_[i]) continue;
        down_[i] = down;
        announce(down ? "+sdown" : "-sdown", subject_of(server));
    }
}

std::string sentinel::subject_of(const node& server) const {
    const std::string service = service_name + (" " + primary_address());
    if (server.index() == known_.primary) return "master " + service;
    const std::string host = host_of(server.index(), server.at);
    const std::string port = std::to_string(server.at.port);
    return "slave " + host + ":" + port + " " + host + " " + port + " @ " + service;
}

void sentinel::announce_election() {
    leads_ = true;
    announce("+elected-leader", subject_of(world_.nodes.at(known_.primary)));
}

void sentinel::announce_abort() {
    leads_ = false;
    announce("-failover-abort-no-good-slave", subject_of(world_.nodes.at(known_.primary)));
}

void sentinel::announce_promotion(const node& replica) {
    announce("+promoted-slave", subject_of(replica));
}

void sentinel::believe(const configuration& newer) {
    known_ = newer;
    misses_primary_ = leads_ = false;
    answered_[static_cast<std::size_t>(newer.primary)] = scheduler::now();
}

void sentinel::adopt(const configuration& newer) {
    const std::string before = primary_address();
    believe(newer);
    announce("+switch-master", service_name + (" " + before) + " " + primary_address());
}

void sentinel::announce(std::string_view channel, const std::string& text) {
    world_.log([&] { return name() + " announces " + std::string{channel} + " " + text; });
    for (const auto& l : links_) {
        if (!l->state().subscriptions[to_channel].contains(channel)) continue;
        std::string bytes;
        reply::push(bytes, 3, l->state().protocol);
        for (const std::string_view word : {std::string_view{"message"}, channel, std::string_view{text}}) {
            reply::bulk(bytes, word);
        }
        l->reply(bytes);
    }
}

duration sentinel::latency() noexcept {
    return world_.random.between(world_.settings.near, world_.settings.far);
}

void sentinel::accepted(const std::shared_ptr<link>& from) {
    from->state().id = static_cast<std::int64_t>(from->number());
    links_.push_back(from);
}

void sentinel::heard(link& from) {
    if (!runs() || !from.open_at_server()) return;
    from.read_by_server();
    server_session& s = from.state();
    std::string out;
    request_reader requests{s.unread};
    while (const auto* const words = s.closes ? nullptr : requests.next()) {
        if (!answer_oddly(world_, s, *words, out)) answer(s, *words, out);
    }
    s.unread.erase(0, requests.consumed());
    from.reply(out);
    if (from.ended_by_client() || s.closes) from.close_by_server();
    std::erase_if(links_, [](const auto& l) { return !l->open_at_server(); });
}

void sentinel::answer(server_session& s, const std::vector<std::string_view>& words, std::string& out) const {
    const std::string_view command = words[0];
    if (command == "HELLO") {
        if (words.size() > 1) s.protocol = words[1] == "3" ? 3 : 2;
        reply::map(out, 6, s.protocol);
        for (const char* text : {"server", "valkey", "version", "8.0.1", "proto"}) reply::bulk(out, text);
        reply::integer(out, s.protocol);
        reply::bulk(out, "id");
        reply::integer(out, s.id);
        for (const char* text : {"mode", "sentinel", "modules"}) reply::bulk(out, text);
        reply::array(out, 0);
    } else if (command == "CLIENT") {
        reply::simple(out, "OK");
    } else if (command == "PING" && s.protocol == 2 && s.subscribed()) {
        notifications::answer_subscribed_ping(words.size() > 1 ? words[1] : "", out);
    } else if (command == "PING") {
        reply::simple(out, "PONG");
    } else if (command == "SUBSCRIBE") {
        for (std::size_t i = 1; i < words.size(); ++i) notifications::add_subscription(s, to_channel, words[i], out);
    } else if (command == "SENTINEL" && words.size() > 1) {
        answer_sentinel(s.protocol, words, out);
    } else {
        reply::error(out, "ERR unknown command '" + std::string{command} + "', with args beginning with: ");
    }
}

void sentinel::answer_sentinel(int protocol, const std::vector<std::string_view>& words, std::string& out) const {
    const std::string_view question = words[1];
    const bool known = words.size() == 3 && words[2] == service_name;
    if (question == "MYID") {
        reply::bulk(out, id());
    } else if (question == "GET-MASTER-ADDR-BY-NAME") {
        if (!known) return reply::null_array(out, protocol);
        ++questions_;
        world_.log([&] { return name() + " names " + primary_address() + ", epoch " + std::to_string(known_.epoch); });
        reply::array(out, 2);
        reply::bulk(out, host_of(known_.primary, known_.at));
        reply::bulk(out, std::to_string(known_.at.port));
    } else if (!known) {
        reply::error(out, "ERR No such master with that name");
    } else if (question == "MASTER" && !tells_state_) {
        reply::error(out, "NOPERM User default has no permissions to run the 'sentinel|master' command");
    } else if (question == "MASTER") {
        describe_primary(protocol, out);
    } else if (question == "REPLICAS" || question == "SLAVES") {
        describe_replicas(protocol, out);
    } else if (question == "SENTINELS") {
        describe_peers(protocol, out);
    } else {
        reply::error(out, "ERR unknown subcommand '" + std::string{question} + "'. Try SENTINEL HELP.");
    }
}

void sentinel::describe_primary(int protocol, std::string& out) const {
    const auto in_ms = [](duration d) { return std::to_string(d / std::chrono::milliseconds{1}); };
    const std::size_t peers = world_.sentinels.all().size();
    const std::string flags = misses_primary_ ? "s_down,master" : "master";
    write_fields(out, protocol,
                 {{"name", service_name},
                  {"ip", host_of(known_.primary, known_.at)},
                  {"port", std::to_string(known_.at.port)},
                  {"runid", world_.nodes.at(known_.primary).run_id()},
                  {"flags", leads_ ? flags + ",failover_in_progress" : flags},
                  {"last-ok-ping-reply", in_ms(scheduler::now() - answered_[static_cast<std::size_t>(known_.primary)])},
                  {"down-after-milliseconds", in_ms(world_.settings.node_timeout)},
                  {"config-epoch", std::to_string(known_.epoch)},
                  {"num-slaves", std::to_string(world_.nodes.size() - 1)},
                  {"num-other-sentinels", std::to_string(peers - 1)},
                  {"quorum", std::to_string(peers / 2 + 1)}});
}

void sentinel::describe_replicas(int protocol, std::string& out) const {
    reply::array(out, world_.nodes.size() - 1);
    for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
        const node& server = world_.nodes.at(static_cast<int>(i));
        if (server.index() == known_.primary) continue;
        const std::string host = host_of(server.index(), server.at);
        const node* const followed = server.is_primary() ? nullptr : &world_.nodes.at(server.primary);
        write_fields(out, protocol,
                     {{"name", host + ":" + std::to_string(server.at.port)},
                      {"ip", host},
                      {"port", std::to_string(server.at.port)},
                      {"runid", server.run_id()},
                      {"flags", down_[i] ? "s_down,slave" : "slave"},
                      {"master-link-status", followed != nullptr && server.linked ? "ok" : "err"},
                      {"master-host", followed != nullptr ? host_of(followed->index(), followed->at) : "?"},
                      {"master-port", followed != nullptr ? std::to_string(followed->at.port) : "0"},
                      {"slave-priority", "100"},
                      {"slave-repl-offset", std::to_string(server.stream.now.offset)},
                      {"replica-announced", "1"}});
    }
}

void sentinel::describe_peers(int protocol, std::string& out) const {
    const auto& peers = world_.sentinels.all();
    reply::array(out, peers.size() - 1);
    for (const auto& peer : peers) {
        if (peer.get() == this) continue;
        write_fields(out, protocol,
                     {{"name", peer->id()},
                      {"ip", peer->at_.host()},
                      {"port", std::to_string(peer->at_.port)},
                      {"runid", peer->id()},
                      {"flags", peer->runs() ? "sentinel" : "s_down,sentinel"}});
    }
}

}  // namespace valkeyxx::simulation
