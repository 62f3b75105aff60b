#include "testing/scripted/scripted_node.hpp"

#include <string>
#include <utility>

#include "testing/protocol/words.hpp"
#include "testing/scripted/reply_access.hpp"

namespace valkeyxx::testing {
namespace {

// For INFO: as many replicas as a write can ask for, and each has everything.
std::string offsets_of_replicas() {
    std::string text = "master_replid:" + std::string(40, '1') + "\r\nmaster_repl_offset:1\r\n";
    for (int i = 0; i < 30; ++i) text += "slave" + std::to_string(i) + ":state=online,offset=1\r\n";
    return text;
}

}  // namespace

answer scripted_node::respond(int connection, const command_words& request) {
    client_state& from = clients_[connection + 1];
    from.id = connection + 1;
    const unwrapped_request inside = unwrapper_.unwrap(request);
    const bool has_ended = from.is_silent || from.is_closed;
    // An exactly-once write that is sent again gets its first reply.
    if (const auto known = answered_once_.find(inside.identity); known != answered_once_.end() && !has_ended) {
        return reply_access::to_answer(known->second, from.resp3);
    }
    for (const command_words& words : inside.commands) {
        if (is_upkeep(words)) continue;
        expectations_.record(words, has_ended ? "not answered: its connection was silent or closed" : "");
        if (has_ended) expectations_.check(words);
    }
    if (has_ended) return answer::silence();

    const reply given = inside.was == unwrapped_request::wrapping::none ? respond_plain(from, inside.commands.front())
                                                                        : respond_once(inside);
    from.is_silent = reply_access::is_silence(given);
    from.is_closed = !from.is_silent && !reply_access::is_value(given);
    return reply_access::to_answer(given, from.resp3);
}

// As the script for exactly-once writes: an error if nothing has run, otherwise a status and the reply.
reply scripted_node::respond_once(const unwrapped_request& request) {
    if (request.was == unwrapped_request::wrapping::unknown_script) return reply::error("NOSCRIPT No matching script.");
    std::vector<reply> all;
    all.reserve(request.commands.size());
    for (const command_words& words : request.commands) all.push_back(expectations_.take_or_refuse(words));
    reply inner = request.was == unwrapped_request::wrapping::once ? all.front() : reply_access::joined(all);
    if (reply_access::is_error(inner) || !reply_access::is_value(inner)) return inner;
    answered_once_.emplace(request.identity, reply::array({1, inner.after({})}));
    return reply_access::joined({0, inner});
}

reply scripted_node::respond_plain(client_state& from, const command_words& words) {
    if (frames_transaction(words)) return respond_to_frame(from, words);
    if (from.transaction) {
        from.transaction->push_back(words);
        return reply::status("QUEUED");
    }
    if (!is_upkeep(words)) return expectations_.take_or_refuse(words);
    auto given = expectations_.take(words);
    if (!given) return respond_to_upkeep(from, words);
    expectations_.record(words);
    return *std::move(given);
}

reply scripted_node::respond_to_frame(client_state& from, const command_words& words) {
    const auto given = expectations_.take(words);
    if (is_any_of(words, {"MULTI"}) && !(given && reply_access::is_error(*given))) from.transaction.emplace();
    if (!is_any_of(words, {"EXEC", "DISCARD"})) return given.value_or(reply::ok());

    const auto queued = std::exchange(from.transaction, std::nullopt);
    if (!queued) return reply::error("ERR " + in_upper_case(words[0]) + " without MULTI");
    if (is_any_of(words, {"DISCARD"}) || (given && (reply_access::is_null(*given) || reply_access::is_error(*given)))) {
        for (const command_words& one : *queued) expectations_.check(one);
        return given.value_or(reply::ok());
    }
    std::vector<reply> all;
    all.reserve(queued->size());
    for (const command_words& one : *queued) all.push_back(respond_plain(from, one));
    return given.value_or(reply_access::joined(std::move(all)));
}

reply scripted_node::respond_to_upkeep(client_state& from, const command_words& words) {
    const auto is = [&words](std::string_view name) { return is_any_of(words, {name}); };
    const std::string id(40, '1');
    if (is("HELLO")) {
        if (words.size() > 1) from.resp3 = words[1] == "3";
        return reply::map({{"server", "valkey"},
                           {"version", "8.0.0"},
                           {"proto", from.resp3 ? 3 : 2},
                           {"id", from.id},
                           {"mode", "standalone"},  // else each client would become that of a cluster
                           {"role", "master"},
                           {"modules", reply::array({})}});
    }
    if (is("PING")) return words.size() > 1 ? reply{words[1]} : reply::status("PONG");
    if (is("ROLE")) return reply::array({"master", 0, reply::array({})});
    if (is("INFO")) return "run_id:" + id + "\r\nrole:master\r\n" + offsets_of_replicas();
    if (is("CLUSTER INFO"))
        return "cluster_state:ok\r\ncluster_slots_assigned:16384\r\ncluster_known_nodes:1\r\ncluster_size:1\r\ncluster_"
               "current_epoch:1\r\n";
    if (is("CLUSTER SLOTS")) return reply::array({reply::array({0, 16383, reply::array({"127.0.0.1", port_, id})})});
    if (is("CLUSTER MYID")) return id;
    if (is("CLUSTER NODES"))
        return id + " 127.0.0.1:" + std::to_string(port_) + "@0 myself,master - 0 0 1 connected 0-16383\n";
    if (is("COMMAND INFO")) return reply::array({std::nullopt});
    if (is("WAIT") && words.size() > 1) return whole_number<int>(words[1]).value_or(0);
    if (is("CLIENT KILL") || is("EVAL")) return 0;
    // Without tracking, cached() has no effect, so each read arrives as the plain command.
    if (is("CLIENT TRACKING")) return reply::error("ERR the scripted server does not track keys");
    if (is("CLIENT LIST")) {
        // The client asks about a connection that is late or was lost. It closes one that the server does not list.
        const auto asked = clients_.find(whole_number<std::int64_t>(words.back()).value_or(0));
        const bool is_open = asked != clients_.end() && !asked->second.is_closed;
        return is_open ? reply::error("ERR the scripted server does not list connections") : reply{""};
    }
    if (is("SENTINEL") || is("COMMAND")) return expectations_.take_or_refuse(words);
    return reply::ok();
}

}  // namespace valkeyxx::testing
