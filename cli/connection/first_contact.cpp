#include "cli/connection/first_contact.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <thread>
#include <utility>

#include <valkeyxx/session.hpp>

namespace valkeyxx::cli {

namespace {

// Each result is a reply or a refusal. Some proxies refuse a command by closing the connection.
class contact_questions {
  public:
    contact_questions(node_link& link, const time_limit& limit, bool waits)
        : link_{link}, limit_{limit}, waits_{waits} {}

    result<value> ask(const command<value>& c) {
        return once_connected([&] { return link_.run(command<value>{c}.within(limit_.left())); });
    }

    bool says_cluster() {
        if (hello_says_cluster(once_connected([this] { return ask_hello(link_, limit_); }))) return true;
        const auto info = ask(raw("INFO"));
        return info && info_says_cluster(info->text());
    }

  private:
    result<value> once_connected(const std::function<result<value>()>& send) const {
        constexpr std::chrono::milliseconds pause{20};  // the client has longer ones between attempts to connect
        std::optional<error> earlier;
        for (;;) {
            auto reply = send();
            if (reply || is_error_reply(reply.error())) return reply;
            const error& why = reply.error();
            if (why == errc::connection_lost && why.may_have_run()) return reply;
            if (why == errc::timed_out && !why.may_have_run() && earlier) throw exception{*earlier};
            const bool may_pass = why == errc::cannot_connect || why == errc::connection_lost || why == errc::timed_out;
            if (!waits_ || !may_pass || limit_.left() <= pause) throw exception{why};
            earlier = why;
            std::this_thread::sleep_for(pause);
        }
    }

    node_link& link_;
    const time_limit& limit_;
    bool waits_;
};

named_node find_in(const std::vector<listed_node>& all, const endpoint& address, contact_questions& node) {
    const auto count_at = [&all](const endpoint& at) { return std::ranges::count(all, at, &listed_node::address); };
    named_node named{.address = address, .has_peers = all.size() > 1};
    if (count_at(address) == 1) {
        named.listed = *std::ranges::find(all, address, &listed_node::address);
        named.id = named.listed->id;
        named.has_slots = !named.listed->slots.empty();
        return named;
    }
    const auto id = node.ask(raw("CLUSTER", "MYID"));
    if (!id) {  // most likely, the user has written its address in another way
        if (!all.empty()) named.listed = listed_node{.address = address};
        return named;
    }
    named.id = id->text();
    const auto own = std::ranges::find(all, named.id, &listed_node::id);
    named.has_slots = own != all.end() && !own->slots.empty();
    if (own == all.end()) {
        named.has_peers = !all.empty();
    } else if (own->address == address || count_at(own->address) == 1) {
        named.listed = *own;
    }
    return named;
}

}  // namespace

std::optional<named_node> first_contact(node_link& link, const time_limit& limit, bool waits) {
    const endpoint& address = link.address();
    contact_questions node{link, limit, waits};
    const auto slots = node.ask(raw("CLUSTER", "SLOTS"));
    if (slots && slots->size() != 0) return find_in(read_cluster({.slots = *slots}, address, false), address, node);
    if ((!slots && says_no_cluster(slots.error())) || !node.says_cluster()) return std::nullopt;
    if (slots) return find_in({}, address, node);
    return named_node{.address = address,
                      .listed = listed_node{.address = address},
                      .is_busy = slots.error().server_code() == "BUSY",
                      .refusal = cluster_refusal(address, slots.error())};
}

bool says_no_cluster(const error& why) {
    return why.text().contains("cluster support disabled");
}

bool info_says_cluster(std::string_view info) {
    return info_field(info, "cluster_enabled") == "1" || info_field(info, "redis_mode") == "cluster" ||
           info_field(info, "server_mode") == "cluster";
}

result<value> ask_hello(node_link& link, const time_limit& limit) {
    return link.server().new_session().try_execute(raw("HELLO").within(limit.left()));
}

bool hello_says_cluster(const result<value>& hello) {
    return hello && map_field(*hello, "mode").text() == "cluster";
}

std::optional<error> cluster_refusal(const endpoint& node, const error& why) {
    const auto code = why.server_code();
    if (!is_error_reply(why) || code == "LOADING" || code == "BUSY" || code == "CLUSTERDOWN" || code == "TRYAGAIN") {
        return std::nullopt;
    }
    const auto* const remedy = why.which() == errc::access_denied ? "give the user the right +cluster|slots"
                                                                  : "the command must not be renamed or blocked";
    return error{{.code = why.which(),
                  .text = node.text() + " is a node of a cluster, but refuses CLUSTER SLOTS (" + why.text() +
                          "): " + remedy + ", or use exec --node",
                  .server_code = std::string{code}}};
}

}  // namespace valkeyxx::cli
