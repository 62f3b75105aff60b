#include "client/engine/nodes/stalled_connection_check.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <list>
#include <optional>
#include <unordered_map>
#include <vector>

#include "client/connection/connection_mark.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "protocol/run_id_memory.hpp"
#include "protocol/server_version.hpp"
#include "resp/field.hpp"
#include "routing/nodes/former_primary.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {

// Asks one node: about its connections for reads from replicas, or about the others.
class stalled_connection_check::question final : private timed {
  public:
    question(engine& e, const connection& about)
        : engine_{e},
          settings_{e.settings()},
          query_{e, about.node(), {}, [this](const auto& reply) { told(reply); }, about.reading()} {}

    void add(connection& c) {
        while (!subjects_.empty() && !subjects_.front().still_silent()) forget(subjects_.begin());
        if (const auto known = places_.find(&c); known != places_.end() && !known->second->still_silent())
            forget(known->second);
        if (subjects_.empty() && !scheduled() && !is_reviewing_) primary_.answered();
        if (!c.suspected() || places_.contains(&c)) return;
        std::list<subject> one;
        one.push_back({.key = &c, .on = connection_mark{c}, .oldest = c.oldest(), .since = io::clock::now()});
        places_.emplace(&c, one.begin());
        subjects_.splice(subjects_.end(), one);
    }

    [[nodiscard]] bool finds_dead(const connection& c, io::time_point now) {
        if (version_of(c).stays_paused_after_failover()) return true;  // MOVED would come after the usual deadlines
        if (const auto from = primary_.dead_from(c.round_trip()); from && now >= *from) return true;
        ask(now, routing::former_primary::patience / 4);
        review_by(primary_.dead_from(c.round_trip()).value_or(now + routing::former_primary::patience / 4));
        return false;
    }

    [[nodiscard]] bool finds_overdue(connection& c, io::time_point now) {
        awaited_redirect& known = redirects_[&c];
        if (!known.is_missing()) {
            const io::time_point until = now + routing::former_primary::time_to_answer(c.round_trip());
            known = {.on = connection_mark{c}, .oldest = c.oldest(), .until = until};
        }
        if (now >= known.until) return true;
        review_by(known.until);
        return false;
    }

    void ask(io::time_point now, io::clock::duration pause) {
        if (query_.under_way() || now - asked_at_ < pause) return;
        primary_.asked(now);
        forget_recovered();
        std::vector<std::int64_t> clients;
        for (subject& s : subjects_) {
            const auto c = s.on.open();
            s.connected_for = std::chrono::floor<std::chrono::seconds>(now - c->ready_at());
            if (c->client_id() != 0) clients.push_back(c->client_id());
            // An earlier refusal must not be the reason why a connection is closed.
            if (!s.was_named && now - s.since >= settings_.connect_timeout / 2) refused_until_ = {};
        }
        // A PING at least shows whether the node answers.
        asks_for_list_ = !clients.empty() && now >= refused_until_;
        for (subject& s : subjects_) s.was_named = s.was_named || asks_for_list_;
        asks_for_version_ = std::exchange(wants_version_, false);
        const auto otherwise = asks_for_version_ ? routing::question::hello_in_resp2 : routing::question::ping;
        auto what = asks_for_list_ ? routing::about_connections(command_id::client_list, clients)
                                   : routing::on_own_connection(routing::query_of(otherwise));
        asked_at_ = now;
        is_answered_ = false;
        query_.ask(std::move(what), now + settings_.connect_timeout);
    }

    [[nodiscard]] bool has_no_answer(io::time_point now) const noexcept {
        return !is_answered_ && now - asked_at_ < settings_.connect_timeout + 2 * settings_.suspect_after &&
               std::any_of(subjects_.begin(), subjects_.end(), [](const subject& s) { return s.still_silent(); });
    }

  private:
    using answer = protocol::liveness::answer;
    // The user may get the right. Each refusal is an entry in the server's ACL LOG.
    static constexpr std::chrono::seconds refusal_lasts{60};

    struct subject {
        const connection* key = nullptr;  // in `places_`; it may have been destroyed
        connection_mark on;
        std::uint64_t oldest = 0;
        io::time_point since{};
        bool was_named = false;                               // in a CLIENT LIST
        std::optional<std::chrono::seconds> connected_for{};  // at the last question; nullopt: it has come later
        std::optional<topology::client_work> work{};          // as last reported
        std::optional<protocol::server_version> server{};     // nullopt: version_of() has not needed it

        [[nodiscard]] bool still_silent() const noexcept {
            const auto c = on.open();
            return c && c->suspected() && c->oldest() == oldest;
        }
    };

    struct awaited_redirect {
        connection_mark on;
        std::uint64_t oldest = 0;
        io::time_point until{};

        [[nodiscard]] bool is_missing() const noexcept {
            const auto c = on.open();
            return c && c->oldest() == oldest;
        }
    };

    // A handshake in RESP2 does not tell it. One question then asks for it, and until its answer it is unknown.
    [[nodiscard]] protocol::server_version version_of(const connection& c) {
        const auto found = places_.find(&c);
        if (settings_.protocol != 2 || found == places_.end() || !found->second->on.is(c)) return c.server();
        auto& server = found->second->server;
        if (server) return *server;
        wants_version_ = true;
        return server.emplace();
    }

    void review_by(io::time_point latest) {
        if (!scheduled() || latest < due()) engine_.timers().add(*this, latest);
    }

    void forget(std::list<subject>::iterator s) noexcept {
        places_.erase(s->key);
        subjects_.erase(s);
    }

    void forget_recovered() noexcept {
        for (auto next = subjects_.begin(); next != subjects_.end();) {
            if (const auto s = next++; !s->still_silent()) forget(s);
        }
    }

    // While the process did not run, a question could make no progress.
    void on_due(io::time_point now) override {
        if (engine_.closed()) return;
        if (now - due() > routing::former_primary::patience / 2) primary_.answered();
        is_reviewing_ = true;
        engine_.nodes().close_unneeded();
        engine_.exclusive().close_unneeded();
        is_reviewing_ = false;
        std::erase_if(redirects_, [](const auto& each) { return !each.second.is_missing(); });
    }

    void told(const result<reply_view>& reply) {
        // A refused handshake is no answer: while no other connection can be made, closing one does not help.
        const routing::query_outcome outcome = routing::outcome_of(reply);
        is_answered_ = routing::has_reply(outcome);
        if (is_answered_) primary_.answered();
        const bool is_busy = outcome == routing::query_outcome::busy;
        if (routing::is_declined(outcome) && asks_for_list_) refused_until_ = io::clock::now() + refusal_lasts;
        const auto list = reply ? std::optional{topology::client_list{*reply}} : std::nullopt;
        for (subject& s : subjects_) {
            if (asks_for_version_ && reply) s.server.emplace(resp::field(*reply, "version").text());
            if (!s.connected_for || !s.still_silent()) continue;
            const auto c = s.on.open();
            c->answered(!is_answered_ ? answer::none
                        : is_busy     ? answer::works
                        : list        ? read(*list, *c, s)
                                      : answer::does_not_tell);
        }
    }

    // The oldest command was sent before the question. It has reached the node by now, or never will.
    [[nodiscard]] answer read(const topology::client_list& list, connection& c, subject& s) const {
        const std::int64_t client = c.client_id();
        if (!asks_for_list_ || client == 0) return answer::does_not_tell;
        const topology::client_identity own{client, c.greeting().sure_run_id(), c.own_address()};
        const std::string answered_by = query_.answered_on().greeting().sure_run_id();
        // A single server may only have paused writes while its address has passed to its successor.
        if (protocol::are_different_servers(own.run_id, answered_by)) {
            if (engine_.layout() != detail::layout::one_server || c.reading()) return answer::owes_nothing;
            // Once the successor is known, only writes without a reply keep the connection open. A WAIT does not.
            if (!engine_.router().is_primary(c.node()) && !engine_.recovery().has_calls_to_drain(c))
                return answer::owes_nothing;
            engine_.updater().primary_down(c.node(), io::clock::now());
            return answer::does_not_tell;
        }
        const bool is_own = topology::find_client(list, answered_by, own) == topology::listing::present;
        const auto least_age = is_own ? std::chrono::seconds{} : *s.connected_for;
        const auto before = std::exchange(s.work, topology::read_client_work(list, client, least_age));
        switch (s.work ? topology::outlook_of(*s.work, before) : topology::outlook::unclear) {
            case topology::outlook::replies:
                return answer::works;
            case topology::outlook::nothing:
                return answer::owes_nothing;
            case topology::outlook::unclear:
                break;
        }
        return answer::does_not_tell;
    }

    engine& engine_;
    const config& settings_;
    routing::former_primary primary_;
    internal_query query_;
    std::list<subject> subjects_;  // Some may have recovered since the last question.
    std::unordered_map<const connection*, std::list<subject>::iterator> places_;
    std::unordered_map<const connection*, awaited_redirect> redirects_;
    io::time_point asked_at_{};
    io::time_point refused_until_{};
    bool asks_for_list_ = false;
    bool wants_version_ = false;
    bool asks_for_version_ = false;
    bool is_answered_ = true;
    bool is_reviewing_ = false;
};

stalled_connection_check::stalled_connection_check(engine& e) noexcept : engine_{e} {}
stalled_connection_check::~stalled_connection_check() = default;

auto stalled_connection_check::question_for(const connection& c) -> question& {
    auto& asking = questions_[{c.node(), c.reading()}];
    if (!asking) asking = std::make_unique<question>(engine_, c);
    return *asking;
}

void stalled_connection_check::ask_about(connection& c, io::time_point now) {
    question& asking = question_for(c);
    asking.add(c);
    asking.ask(now, engine_.settings().suspect_after * 3 / 4);
}

bool stalled_connection_check::is_dead_former_primary(connection& c, io::time_point now) {
    question& asking = question_for(c);
    asking.add(c);
    return asking.finds_dead(c, now);
}

bool stalled_connection_check::is_redirect_overdue(connection& c, io::time_point now) {
    return question_for(c).finds_overdue(c, now);
}

bool stalled_connection_check::has_no_answer_from(routing::node_id node, io::time_point now) const noexcept {
    const auto found = questions_.find({node, false});
    return found != questions_.end() && found->second && found->second->has_no_answer(now);
}

}  // namespace valkeyxx::clients
