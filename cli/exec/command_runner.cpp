#include "cli/exec/command_runner.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <utility>
#include <vector>

#include <valkeyxx/observer.hpp>
#include <valkeyxx/session.hpp>
#include <valkeyxx/topology_refresh.hpp>

#include "base/same_word.hpp"
#include "cli/connection/node_choice.hpp"
#include "cli/connection/node_tasks.hpp"
#include "cli/connection/roster.hpp"
#include "cli/exec/delivery_watch.hpp"
#include "cli/observation/observation.hpp"
#include "cli/output/text.hpp"
#include "cli/prompt/made_reply.hpp"

namespace valkeyxx::cli {

namespace command_runner_detail {

namespace {

// One command on its way.
struct call {
    std::span<const std::string_view> words;
    command<value> request;
    time_limit limit;
    bool may_block_longer;

    [[nodiscard]] key_route route() const { return request.encoded().facts().route; }
    [[nodiscard]] command<value> timed() const {
        const bool may_block = request.encoded().facts().how == handling::blocks || route() == key_route::unlisted;
        return may_block && may_block_longer ? request : command<value>{request}.within(limit.left());
    }
    // A server that does what SHUTDOWN requests closes the connection without a reply.
    [[nodiscard]] bool has_shut_down(const result<value>& reply) const {
        return !reply && same_word(words[0], "SHUTDOWN") && reply.error() == errc::connection_lost &&
               reply.error().may_have_run();
    }
};

bool is_redirect(const result<value>& reply) {
    return !reply && (reply.error().server_code() == "MOVED" || reply.error().server_code() == "ASK");
}

result<value> as_from_server(const result<value>& reply) {
    return reply ? reply : result<value>{in_words_of_server(reply.error())};
}

std::vector<endpoint> addresses_of(const shard_map& known, bool with_primaries, bool with_replicas) {
    std::vector<endpoint> all;
    for (const shard_info& shard : known.shards()) {
        if (with_primaries) all.push_back(shard.primary.address);
        if (!with_replicas) continue;
        for (const node_info& replica : shard.replicas) all.push_back(replica.address);
    }
    return all;
}

// Of two replies to WAIT or WAITAOF.
value lower_counts(const value& one, const value& other) {
    const auto lower = [](reply_view a, reply_view b) {
        return value{a.as_integer().value() <= b.as_integer().value() ? a : b};
    };
    if (one.size() != 2 || other.size() != 2) return lower(one.view(), other.view());
    return prompt::array_reply({lower(one.view()[0], other.view()[0]), lower(one.view()[1], other.view()[1])});
}

config watched(config settings, std::shared_ptr<observer> watch) {
    settings.watcher = both(settings.watcher, std::move(watch));
    return settings;
}

}  // namespace

}  // namespace command_runner_detail

class command_runner::state {
  public:
    state(config settings, run_choices choices)
        : choices_{std::move(choices)},
          servers_{command_runner_detail::watched(std::move(settings), watch_), redirects::refused} {}

    int run(std::span<const std::string_view> words) {
        answered_by_.reset();
        call c = prepare(words);
        if (waits_for_replicas(words[0])) return run_wait(c);
        if (has_one_node()) return print(c, run_only_at(c, choices_.to->nodes().at(0)));
        const named_node* const named = servers_.named(c.limit, c.request.encoded().name());
        const place where = require_place(words, false);
        const bool is_unknown = choices_.to && c.route() == key_route::unlisted;
        if (where == place::group || (is_unknown && !has_keys(words, servers_.get(c.limit), c.limit)))
            return run_each(c, *choices_.to, named);
        if (where == place::named) return print_from(c, named, run_at(c, link_to(*choices_.named)));
        if (named != nullptr && belongs_on(c, *named)) {
            const auto reply = run_at(c, link_to(named->address));
            if (!command_runner_detail::is_redirect(reply)) return print_from(c, named, reply);
        }
        client& nodes = servers_.get(c.limit);
        if (const auto group = implied_nodes(words); group && servers_.settings().cluster)
            return run_joined(c, nodes, *group, where == place::usual_and_named ? named : nullptr);
        return run_anywhere(c, nodes, named != nullptr);
    }

    std::optional<endpoint> required_node(std::span<const std::string_view> words) {
        if (has_one_node()) return std::nullopt;
        if (require_place(words, true) == place::named) return choices_.named;
        const call c = prepare(words);
        if (!choices_.named || !servers_.settings().cluster || c.route() != key_route::unlisted) return std::nullopt;
        return has_keys(words, link_to(*choices_.named).server(), c.limit) ? std::nullopt : choices_.named;
    }

    [[nodiscard]] const std::optional<endpoint>& answered_by() const { return answered_by_; }
    any_client& servers() { return servers_; }

    // A session stays at one server, and its writes have no records.
    kept_connection* kept() {
        if (choices_.to) return has_one_node() ? choices_.kept : nullptr;
        const config& settings = servers_.settings();
        const bool is_single = !settings.cluster && settings.service.empty() && settings.replicas.empty();
        const bool fits = !has_several(on_all_nodes()) && (is_single || settings.reads == read_from::primary) &&
                          settings.repeat != repeat_policy::exactly_once;
        return fits ? choices_.kept : nullptr;
    }

  private:
    using call = command_runner_detail::call;

    [[nodiscard]] call prepare(std::span<const std::string_view> words) const {
        auto request = with_documented_reach(raw(words), words[0]);
        if (choices_.across_slots) request = across_slots(std::move(request));
        // Such a command ends the connection. If it were repeated, a server that was restarted would end again.
        if (may_end_a_node(words[0])) request = std::move(request).retry(retry_on::nothing);
        return {.words = words,
                .request = std::move(request),
                .limit = time_limit{servers_.settings().command_timeout},
                .may_block_longer = !servers_.settings().limit_blocking};
    }

    [[nodiscard]] bool has_several(const target& group) const {
        const config& settings = servers_.settings();
        const bool has_replicas = !settings.service.empty() || !settings.replicas.empty();
        return settings.cluster || (has_replicas && group.to() != target::where::all_primaries);
    }

    [[nodiscard]] bool has_one_node() const { return choices_.to && !choices_.to->many(); }

    [[nodiscard]] place require_place(std::span<const std::string_view> words, bool in_transaction) const {
        situation now = servers_.situation_for(choices_.named);
        now.group = choices_.to;
        now.is_sequence = choices_.is_sequence;
        const placement found = place_of(words, now, in_transaction);
        if (found.where == place::refused) throw refused_command{found.refusal};
        return found.where;
    }

    // Other commands that the named node of a cluster gets first. It may redirect them.
    bool belongs_on(const call& c, const named_node& named) {
        if (c.route() == key_route::unlisted) return !has_keys(c.words, link_to(named.address).server(), c.limit);
        // No client of the cluster finds its keys. For those of other nodes it redirects.
        const bool has_key = c.route() == key_route::slot && c.request.encoded().facts().how != handling::names_slot;
        if (c.route() != key_route::any) return has_key && named.has_slots && !named.listed;
        if (named.is_busy && c.words.size() == 2 && same_word(c.words[1], "KILL")) return true;
        if (implied_nodes(c.words))
            return !named.listed && (concerns_one_node(c.words) || same_word(c.words[0], "PING"));
        return !may_need_primary(c.words[0]) || (named.has_slots && servers_.settings().reads == read_from::primary);
    }

    // A runner has only one such address.
    node_link& link_to(const endpoint& address, bool read_only = false) {
        auto& link = links_.at(read_only ? 1 : 0);
        if (link) return *link;
        config settings = servers_.settings();
        const bool is_sentinel = !settings.service.empty() && std::ranges::contains(settings.seeds, address);
        if (is_sentinel) settings = with_sentinel_access(std::move(settings));
        if (read_only) settings.on_connect.push_back({"READONLY"});
        return link.emplace(std::move(settings), address);
    }

    result<value> run_at(const call& c, node_link& link, kept_connection* on = nullptr) {
        auto reply = on != nullptr ? command_runner_detail::as_from_server(on->run(link.server(), c.words, c.timed()))
                                   : link.run(c.timed());
        if (reply || is_error_reply(reply.error())) answered_by_ = link.address();
        return reply;
    }

    result<value> run_only_at(const call& c, const endpoint& address) {
        return or_as_read(c, address, run_at(c, link_to(address), kept()));
    }

    // A replica answers reads only after READONLY, which other servers may refuse.
    result<value> or_as_read(const call& c, const endpoint& address, result<value> reply) {
        if (reply) return reply;
        const error why = in_words_of_server(reply.error());
        if (why.server_code() != "MOVED" && why.server_code() != "REDIRECT") return reply;
        auto read = run_at(c, link_to(address, true));
        return read || read.error().executed() != executed::no ? read : result<value>{why};
    }

    int run_anywhere(const call& c, client& nodes, bool is_named) {
        const config& settings = servers_.settings();
        const bool is_unknown = settings.cluster && !is_named && c.route() == key_route::unlisted;
        const bool names_node = tells_of_its_node(c) || (is_named && c.route() == key_route::any) ||
                                (is_unknown && !has_keys(c.words, nodes, c.limit));
        watch_->take();
        auto reply = kept() != nullptr ? kept()->run(nodes, c.words, c.timed()) : nodes.try_execute(c.timed());
        const auto made = watch_->take();
        answered_by_ = made.size() == 1 && !made.begin()->second ? std::optional{made.begin()->first} : std::nullopt;
        if (choices_.named && !settings.cluster) reply = or_as_read(c, *choices_.named, std::move(reply));
        print(c, reply);
        if (names_node && settings.cluster && nodes.topology()->nodes().size() > 1) tell_node(c);
        if (const auto note = note_on_replicas(c.words, settings); !note.empty()) complain(note);
        return 0;
    }

    // The library joins the replies. @param also  a node that it does not know, or nullptr
    int run_joined(const call& c, client& nodes, const target& group, const named_node* also) {
        const std::string name = c.request.encoded().name();
        roster expected{nodes, servers_.settings(), group, c.limit};
        if (group.to() == target::where::all_primaries && name != "FUNCTION LOAD") expected.excuse_spares();
        if (const auto& wrong = expected.wrong_address()) {
            throw exception{error{
                errc::unknown_node,
                name + " was not sent: a node announces " + wrong->text() +
                    ", where another server answers; use --all-primaries or --all-nodes, which check each address"}};
        }
        watch_->take();
        const auto reply = nodes.try_execute(c.timed());
        auto made = watch_->take();
        if (made.empty()) return print(c, reply);
        if (reply && also != nullptr && !made.contains(also->address)) {
            expected.adopt(*also);
            const auto own = link_to(also->address).run(c.timed());
            note_delivery(made, also->address, own ? nullptr : &own.error());
        }
        const reach found = expected.compare(name, made);
        if (reply) print(c, reply);
        // Health checks compare all output with PONG.
        if (!found.is_complete() || !same_word(c.words[0], "PING")) std::ranges::for_each(found.sentences, complain);
        if (!reply) throw exception{reply.error()};
        return found.exit_code();
    }

    int run_each(const call& c, const target& group, const named_node* named) {
        roster expected{servers_.get(c.limit), servers_.settings(), group, c.limit};
        std::vector<node_result<value>> replies;
        if (named != nullptr && expected.adopt(*named)) {
            replies.push_back({.node = named->address, .reply = link_to(named->address).run(c.timed())});
        }
        try {
            for (auto& one : servers_.get(c.limit).execute_each(c.timed(), expected.checked_target()))
                replies.push_back(std::move(one));
        } catch (const exception& failure) {
            if (failure.error() != errc::unknown_node) throw;
            if (replies.empty()) {  // clients know no node of the group: all may have failed
                const reach none = expected.compare(c.request.encoded().name(), {});
                if (!none.is_complete()) std::ranges::for_each(none.sentences, complain);
                throw;
            }
        }
        return print_each(c, group, expected, std::move(replies));
    }

    int print_each(const call& c, const target& group, const roster& expected,
                   std::vector<node_result<value>> replies) {
        deliveries made;
        for (const auto& [node, reply] : replies) {
            note_delivery(made, node, reply || c.has_shut_down(reply) ? nullptr : &reply.error());
        }
        std::erase_if(replies, [&c](const auto& one) { return c.has_shut_down(one.reply); });
        std::ranges::sort(replies, {}, &node_result<value>::node);
        write_result(shown(replies, c.words, choices_.how));
        bool has_failed = false;
        for (const auto& [_, reply] : replies) {
            has_failed = has_failed || !reply;
            if (!reply && choices_.how != format::json) complain(reply.error().message());  // JSON includes the errors
        }
        const reach found = expected.compare(c.request.encoded().name(), made);
        if (has_several(group) || (!has_failed && !found.is_complete()))
            std::ranges::for_each(found.sentences, complain);
        return has_failed ? 1 : found.exit_code();
    }

    int run_wait(const call& c) {
        client& server = has_one_node() ? link_to(choices_.to->nodes().at(0)).server() : servers_.get(c.limit);
        if (kept() != nullptr) return print(c, kept()->wait(server, c.timed()));
        if (choices_.kept != nullptr) {
            // With --node, writes would no longer run exactly once.
            const bool is_once = servers_.settings().repeat == repeat_policy::exactly_once;
            throw std::invalid_argument{
                c.request.encoded().name() +
                " cannot count for earlier writes here, since they do not share a connection: add confirmed_by to "
                "the URL" +
                (is_once ? "" : ", or start with --node HOST:PORT")};
        }
        if (has_one_node() || (!choices_.to && !servers_.settings().cluster))
            return print(c, server.new_session().try_execute(c.timed()));
        return wait_at_each(c, server, choices_.to.value_or(on_all_primaries()));
    }

    int wait_at_each(const call& c, client& nodes, const target& group) {
        roster expected{nodes, servers_.settings(), group, c.limit};
        if (!choices_.to) expected.excuse_spares();
        nodes.execute(topology_refresh());
        std::vector<node_result<value>> replies;
        for (const endpoint& node :
             command_runner_detail::addresses_of(*nodes.topology(), group.to() != target::where::all_replicas,
                                                 group.to() != target::where::all_primaries))
            replies.push_back({.node = node, .reply = value{}});
        if (replies.empty()) throw exception{error{errc::unknown_node, "there is no node to send it to"}};
        for_each_node("", replies.size(), [&](std::size_t i) {
            node_link link{servers_.settings(), replies[i].node};
            replies[i].reply = link.server().new_session().try_execute(c.timed());
        });
        if (choices_.to) return print_each(c, group, expected, std::move(replies));
        deliveries made;
        value lowest = replies.front().reply.value();
        for (const auto& [node, reply] : replies) {
            lowest = command_runner_detail::lower_counts(lowest, reply.value());
            note_delivery(made, node, nullptr);
        }
        print(c, lowest);
        const reach found = expected.compare(c.request.encoded().name(), made);
        std::ranges::for_each(found.sentences, complain);
        return found.exit_code();
    }

    int print(const call& c, const result<value>& reply) {
        if (!c.has_shut_down(reply)) write_result(shown(reply.value(), c.words, choices_.how, choices_.delimiter));
        return 0;
    }

    // @param named  nullptr if a prompt has replaced it by other nodes of its cluster
    int print_from(const call& c, const named_node* named, const result<value>& reply) {
        print(c, reply);
        if (named != nullptr && !named->has_peers) return 0;
        if (implied_nodes(c.words) && concerns_one_node(c.words)) {
            complain(c.request.encoded().name() + " reached only " + choices_.named->text() +
                     ", which clients of its cluster do not use; for the other nodes too, use --all-nodes");
        } else if (tells_of_its_node(c)) {
            tell_node(c);
        }
        return 0;
    }

    static bool tells_of_its_node(const call& c) { return concerns_one_node(c.words) && tells_of_a_node(c.words[0]); }
    void tell_node(const call& c) const {
        if (!choices_.tells_node || !answered_by_) return;
        complain(std::string{c.words[0]} + " was answered by " + answered_by_->text());
    }

    run_choices choices_;
    std::shared_ptr<delivery_watch> watch_ = std::make_shared<delivery_watch>();
    any_client servers_;
    std::optional<endpoint> answered_by_;
    std::array<std::optional<node_link>, 2> links_;  // without and with READONLY
};

command_runner::command_runner(config settings, run_choices choices)
    : state_{std::make_unique<state>(std::move(settings), std::move(choices))} {}
command_runner::~command_runner() = default;

int command_runner::run(std::span<const std::string_view> command) {
    return state_->run(command);
}

std::optional<endpoint> command_runner::required_node(std::span<const std::string_view> command) {
    return state_->required_node(command);
}

std::optional<endpoint> command_runner::answered_by() const {
    return state_->answered_by();
}

kept_connection* command_runner::kept() {
    return state_->kept();
}

any_client& command_runner::servers() {
    return state_->servers();
}

}  // namespace valkeyxx::cli
