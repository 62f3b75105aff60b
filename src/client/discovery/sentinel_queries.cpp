#include "client/discovery/sentinel_queries.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include <array>
#include "client/engine/engine.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "routing/question_memory.hpp"

namespace valkeyxx::clients {

// All queries to one sentinel. They are usually sent in one write, and again in each round.
class sentinel_queries::sentinel_query final {
  public:
    sentinel_query(sentinel_queries& of, endpoint sentinel, routing::node_id node)
        : of_{of}, sentinel_{std::move(sentinel)}, node_{node} {
        for (const auto what : topology::sentinel_questions) {
            const encoded_command words = topology::request_for(what, of.service_);
            questions_.push_back(std::make_unique<internal_query>(
                of.engine_, node, routing::query{std::string{words.bytes()}, words.facts().info},
                [this, what](const auto& answer) { answered(what, answer); }));
        }
    }

    /// Requires !under_way().
    void ask(io::time_point deadline, std::uint64_t round) {
        round_ = round;
        asked_at_ = io::clock::now();
        report_ = {};
        problem_.clear();
        refusal_.reset();
        lost_connection_ = false;
        old_connection_ = of_.engine_.nodes().mark_of(node_);
        open_ = questions_.size();
        deadline_ = deadline;
        is_one_by_one_ = std::ranges::any_of(records_, &routing::question_record::is_suspect);
        if (is_one_by_one_) return ask_next();
        for (const auto& q : questions_) q->ask(deadline);
    }

    [[nodiscard]] bool under_way() const noexcept { return open_ != 0; }
    [[nodiscard]] bool idle() const noexcept {
        return std::all_of(questions_.begin(), questions_.end(), [](const auto& q) { return q->idle(); });
    }
    [[nodiscard]] const endpoint& sentinel() const noexcept { return sentinel_; }
    [[nodiscard]] routing::node_id node() const noexcept { return node_; }
    [[nodiscard]] bool was_answered() const noexcept { return answered_; }
    bool lost() noexcept { return std::exchange(answered_, false); }

  private:
    void ask_next() noexcept {
        const std::size_t next = questions_.size() - open_;
        if (!records_[next].is_withheld(io::clock::now())) return questions_[next]->ask(deadline_);
        try {
            take(topology::sentinel_questions[next], routing::not_asked());
        } catch (const std::bad_alloc&) {
            lost_ = true;
        }
        --open_;
        ask_next();  // The last question is never withheld.
    }

    void remember(topology::sentinel_question what, const result<reply_view>& answer) noexcept {
        if (what == topology::sentinel_question::address) return;
        const auto index =
            std::ranges::find(topology::sentinel_questions, what) - std::begin(topology::sentinel_questions);
        routing::question_record& record = records_[static_cast<std::size_t>(index)];
        if (answer || answer.error() == errc::server_error) {
            record.replied();
        } else if (answer.error() == errc::connection_lost && answer.error().may_have_run()) {
            record.hung_up(io::clock::now(), io::clock::now());
        }
    }

    // Each answer counts, also if there is no memory to read it: otherwise, this sentinel would not be asked again.
    void answered(topology::sentinel_question what, const result<reply_view>& answer) noexcept {
        try {
            take(what, answer);
        } catch (const std::bad_alloc&) {
            lost_ = true;
        }
        remember(what, answer);
        if (--open_ != 0) return is_one_by_one_ ? ask_next() : void();
        if (!answer && answer.error() == errc::timed_out && node_connections::close_if_silent(old_connection_))
            lost_connection_ = true;
        all_answered();
    }
    void take(topology::sentinel_question what, const result<reply_view>& answer) {
        if (answer) {
            const auto read = topology::read_answer(what, *answer, report_);
            if (!read && what == topology::sentinel_question::address) complain(read.error().text());
            if (!read && what == topology::sentinel_question::state) report_.tells_state = false;
            // It does not monitor the service.
            const bool useless = what == topology::sentinel_question::address && !report_.primary;
            if (useless && !of_.reader_.shares(node_))
                node_connections::try_other_addresses(*questions_.back()->wire.on);
        } else {
            // Only the address is required. A sentinel that is too old to have an ID can be told apart by its address.
            using topology::sentinel_question;
            const error& why = answer.error();
            const routing::query_outcome outcome = routing::outcome_of(answer);
            const bool may_not = routing::is_declined(outcome) && !why.text().starts_with("ERR No such master");
            const bool without = may_not || (what == sentinel_question::myid && routing::has_reply(outcome));
            if (what == sentinel_question::state && may_not) report_.tells_state = false;
            if (what == sentinel_question::address || !without) complain(why);
        }
    }

    void complain(const std::string& what) {
        if (problem_.empty()) problem_ = what;
    }
    void complain(const error& why) {
        complain(why.text());
        is_silent_ =
            is_silent_ || why == errc::cannot_connect || why == errc::connection_lost || why == errc::timed_out;
        if (why == errc::connection_lost) lost_connection_ = true;
        if (!refusal_ && !why.server_code().empty()) refusal_ = why;
    }
    void all_answered() noexcept {
        answered_ = problem_.empty() && !lost_;
        if (std::exchange(lost_, false)) {
            of_.reader_.lost_answer();
            return;
        }
        try {
            of_.reader_.told({.sentinel = sentinel_,
                              .round = round_,
                              .asked_at = asked_at_,
                              .report = std::move(report_),
                              .problem = problem_,
                              .refusal = refusal_,
                              .listening = of_.listens(),
                              .is_silent = std::exchange(is_silent_, false),
                              .lost_connection = lost_connection_});
        } catch (const std::bad_alloc&) {
            of_.reader_.lost_answer();
        }
    }

    sentinel_queries& of_;
    endpoint sentinel_;
    routing::node_id node_;
    std::vector<std::unique_ptr<internal_query>> questions_;
    topology::sentinel_report report_;
    std::string problem_;
    std::optional<error> refusal_;
    std::array<routing::question_record, std::size(topology::sentinel_questions)> records_;
    io::time_point asked_at_{};
    io::time_point deadline_{};
    bool is_one_by_one_ = false;      // one of the questions may end the connection
    connection_mark old_connection_;  // was ready before the queries
    std::size_t open_ = 0;
    std::uint64_t round_ = 0;
    bool answered_ = false;  // the last queries
    bool is_silent_ = false;
    bool lost_connection_ = false;
    bool lost_ = false;  // there was no memory to read an answer
};

sentinel_queries::sentinel_queries(engine& e, std::string service, reader& told)
    : engine_{e}, service_{std::move(service)}, reader_{told} {}

sentinel_queries::~sentinel_queries() = default;

void sentinel_queries::ask(const endpoint& sentinel, bool seed, io::time_point deadline, std::uint64_t round) {
    auto found = std::find_if(all_.begin(), all_.end(), [&](const auto& i) { return i->sentinel() == sentinel; });
    if (found == all_.end()) {
        auto& router = engine_.router();
        const bool remapped = !seed || engine_.settings().remap_seeds;
        const auto node = remapped ? router.named(sentinel) : router.intern(sentinel);
        if (node == routing::no_node) {
            reader_.told(
                {.sentinel = sentinel, .round = round, .problem = "too many different addresses were reported"});
            return;
        }
        all_.push_back(std::make_unique<sentinel_query>(*this, sentinel, node));
        found = all_.end() - 1;
    }
    if (!(*found)->under_way()) (*found)->ask(deadline, round);
}

void sentinel_queries::keep_only(const std::vector<endpoint>& sentinels) {
    std::vector<routing::node_id> left;
    left.reserve(all_.size());
    std::erase_if(all_, [&](const auto& i) {
        if (!i->idle() || std::find(sentinels.begin(), sentinels.end(), i->sentinel()) != sentinels.end()) return false;
        left.push_back(i->node());
        return true;
    });
    for (const auto node : left) engine_.nodes().close_if_unneeded(node);
}

bool sentinel_queries::idle() const noexcept {
    return std::none_of(all_.begin(), all_.end(), [](const auto& i) { return i->under_way(); });
}

const endpoint* sentinel_queries::sentinel_at(routing::node_id node) const noexcept {
    const auto found = std::find_if(all_.begin(), all_.end(), [=](const auto& i) { return i->node() == node; });
    return found != all_.end() ? &(*found)->sentinel() : nullptr;
}

bool sentinel_queries::listens() const noexcept {
    return std::any_of(all_.begin(), all_.end(), [&](const auto& i) { return engine_.nodes().hears(i->node()); });
}

bool sentinel_queries::answered_by(routing::node_id node) const noexcept {
    return std::any_of(all_.begin(), all_.end(), [=](const auto& i) { return i->node() == node && i->was_answered(); });
}

bool sentinel_queries::lost(routing::node_id node) noexcept {
    bool news = false;
    for (const auto& i : all_) {
        if (i->node() == node) news = i->lost() || news;
    }
    return news;
}

}  // namespace valkeyxx::clients
