// Finds the primary of a service by the answers of its sentinels: which to ask, which to believe, and what to do next.
//
// All sentinels are asked at once. Each answer names an address and the epoch of the failover that made it the primary.
//
//   sentinel_discovery d{seeds, {}};
//   for (const endpoint& s : d.begin(now)) ask(s);
//   d.answered(s, report, now);              // or d.failed(s, why, now), in any order
//   switch (d.next(now).what) ...            // wait, verify a node's ROLE, adopt d.found(), keep it, give up
//
// Uses no sockets, clocks or threads.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "topology/left_out_nodes.hpp"
#include "topology/sentinel_reply.hpp"
#include "topology/sentinel_roster.hpp"
#include "topology/url_rule.hpp"

namespace valkeyxx::topology {

/// A service as its sentinels know it.
struct sentinel_finding {
    struct replica {
        endpoint at;
        std::string id = {};
        bool linked = false;  ///< its link to the primary is up

        bool operator==(const replica&) const = default;
    };

    endpoint primary = {};
    std::string id = {};  ///< the primary's run ID; empty if the sentinels do not know it yet
    std::vector<replica> replicas = {};
    std::uint64_t epoch = 0;

    bool operator==(const sentinel_finding&) const = default;
};

class sentinel_discovery {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    struct rules {
        /// A sentinel that knows fewer others than this is ignored: it may be cut off.
        std::int64_t min_other_sentinels = 0;
        /// How long to wait for a majority to confirm the first usable answer.
        duration patience = std::chrono::milliseconds{250};
        /// How long sentinels must contradict the known primary until they are believed:
        /// - a majority, with an epoch before the known one: the sentinels were set up again. During a failover, most
        /// of
        ///   them report the old epoch for a moment.
        /// - all that answer, but no majority, with another address for the same epoch: the primary has moved, and some
        ///   sentinels are gone or have moved as well.
        duration doubt = std::chrono::seconds{5};
    };

    enum class what : std::uint8_t {
        nothing,  ///< no round is running
        wait,     ///< for answers, up to `until`
        verify,   ///< ask `node` for its ROLE, then call role_told()
        adopt,    ///< the round is over: found() has changed. If it has replaced a primary, it may be unusable for now
        keep,     ///< the round is over: found() is still correct
        give_up,  ///< the round is over: problems() says why there is no primary
    };
    struct step {
        enum what what = what::nothing;
        endpoint node = {};
        time_point until = {};
        bool replaces = false;  ///< verify: most sentinels name this node instead of the known primary

        bool operator==(const step&) const = default;
    };
    enum class role : std::uint8_t {
        primary,
        replica,
        not_told,     ///< the user may not run ROLE: the node counts as a primary
        unreachable,  ///< the node cannot be used for now
    };

    sentinel_discovery(const std::vector<endpoint>& seeds, rules r);

    /// Begins a new round. Returns the sentinels to ask.
    /// @param announcers  sentinels that have reported another primary. The round does not confirm the known one before
    ///                    they have answered, although the others, who learn of it later, may be a majority. It waits
    ///                    for `patience` at most
    std::vector<endpoint> begin(time_point now, const std::vector<endpoint>& announcers = {});
    [[nodiscard]] bool running() const noexcept { return running_; }
    /// Whether the round needs an answer of this sentinel that is newer than its announcement.
    [[nodiscard]] bool awaits(const endpoint& sentinel) const noexcept;

    /// Processes an answer, also a late one to an earlier round. Returns true if it reports a newer failover than the
    /// round that is over: another round is needed.
    bool answered(const endpoint& sentinel, sentinel_report says, time_point now);
    /// More sentinels to ask after an answer: those that it names, if the last round has found no primary. Otherwise
    /// a client that reaches only one sentinel would believe it even if it is cut off, or never find a majority.
    std::vector<endpoint> take_called_in() { return std::exchange(called_in_, {}); }
    /// The connection has ended before the answer. True: ask again, instead of calling failed(). It may have been
    /// closed long ago, so each sentinel gets one more connection in a round.
    [[nodiscard]] bool takes_second_try(const endpoint& sentinel, time_point now = {});
    void failed(const endpoint& sentinel, const std::string& why);
    void role_told(const endpoint& node, role is, const std::string& why = {});

    /// The next step. Call this after each event, and when the time to wait is over.
    step next(time_point now);

    /// The client still has a working connection to found()->primary, or not. Call this before next().
    void set_primary_answers(bool answers) noexcept { primary_answers_ = answers; }
    /// The client can use the replicas while there is no primary.
    void set_reads_replicas(bool reads) noexcept { reads_replicas_ = reads; }
    /// The replicas that sentinels list, but that found() lacks.
    [[nodiscard]] const left_out_nodes& left_out() const noexcept { return left_out_; }
    /// Whether the node was asked in the last round, and was no primary or did not answer.
    [[nodiscard]] bool has_refused(const endpoint& node) const noexcept;
    /// The sentinel of another deployment that the URL leads to, if the last round has decided to use that one. The
    /// next round is like that of a new client. Returned once.
    std::optional<endpoint> take_replacement() { return std::exchange(replacement_, std::nullopt); }

    /// What was adopted last; nullopt if nothing was yet.
    [[nodiscard]] const std::optional<sentinel_finding>& found() const noexcept { return found_; }
    /// When the last round began in which most sentinels named found()->primary. If that has never been so, any round
    /// counts. nullopt: there was none.
    [[nodiscard]] std::optional<time_point> confirmed_at() const noexcept { return confirmed_at_; }
    /// Whether the sentinels know the server at this address by another run ID. A host name may be outdated, and lead
    /// to the primary of another service. This also holds for a server that has restarted, until a sentinel reads its
    /// new ID, which takes up to ten seconds. False if the server or the sentinels tell no ID.
    [[nodiscard]] bool is_other_server(const endpoint& at, std::string_view run_id) const;
    /// Why the last round that is over found no primary; empty if it did.
    [[nodiscard]] const std::string& problems() const noexcept { return verdict_; }
    /// Whether waiting may help: a sentinel knows the service, even if its primary cannot be used at the moment.
    [[nodiscard]] bool may_pass() const noexcept { return may_pass_; }
    /// The sentinels. The one that was useful last comes first.
    [[nodiscard]] const sentinel_roster& roster() const noexcept { return roster_; }

  private:
    struct testimony {
        endpoint by;
        std::string voter;
        sentinel_report report = {};
        std::string unfit;  // why the answer cannot be used; empty: it can
        bool down = false;  // only because the primary that it names is down
    };
    struct claim {
        endpoint primary;
        std::uint64_t epoch = 0;
        std::vector<std::string> voters = {};
    };

    [[nodiscard]] std::string reason_against(const sentinel_report& r) const;
    [[nodiscard]] std::vector<claim> claims(bool also_down = false) const;
    [[nodiscard]] std::optional<claim> successor(time_point now) const;
    [[nodiscard]] std::size_t voters() const;
    [[nodiscard]] std::size_t majority() const;
    // Until when a round that has a claim waits for the other sentinels.
    [[nodiscard]] time_point end_of_patience() const;
    [[nodiscard]] bool awaits_announcers() const noexcept;
    [[nodiscard]] bool enough(const std::vector<claim>& all, time_point now) const;
    [[nodiscard]] bool believable(const claim& c, const claim& newest, time_point now) const;
    [[nodiscard]] sentinel_finding finding_of(const claim& c) const;
    void note_left_out(const sentinel_finding& finding);
    // By the sentinel that has reported them.
    using run_ids = std::map<std::string, std::string>;
    [[nodiscard]] run_ids run_ids_of(const endpoint& at) const;
    [[nodiscard]] bool is_agreed(const claim& c, const std::vector<claim>& all, time_point now) const;
    [[nodiscard]] bool insisted(const claim& c, time_point now) const;
    void note_insistence(const std::vector<claim>& all, time_point now);
    [[nodiscard]] std::string reason_against(const claim& c, const claim& newest) const;
    std::optional<step> start_without_primary(time_point now);
    step conclude(const claim& c);
    step give_up(const std::vector<claim>& all, time_point now);
    void settle(const claim* believed);
    void call_in(const std::vector<commands::sentinel_peer>& peers);
    [[nodiscard]] bool is_foreign(const endpoint& sentinel, const sentinel_report& says) const;
    bool judge_url(time_point now);
    void complain(const std::string& text);

    rules rules_;
    sentinel_roster roster_;
    std::optional<sentinel_finding> found_;

    std::vector<endpoint> called_in_;
    std::vector<endpoint> open_;       // asked, and not answered yet
    std::vector<endpoint> awaited_;    // those of them who have announced another primary
    std::vector<endpoint> retried_;    // have had their second try in this round
    std::vector<endpoint> connected_;  // have answered an earlier round, and have not failed since
    time_point retried_at_{};
    std::vector<endpoint> silent_;    // did not answer in this round
    std::vector<testimony> heard_;    // one for each sentinel, in the order of their answers
    std::vector<endpoint> verified_;  // candidates that are primaries
    std::vector<endpoint> refused_;   // those that are not, or cannot be reached
    std::string problems_;            // of this round
    std::string verdict_;             // those of the last one that ended without a primary
    std::optional<time_point> first_claim_;
    time_point asked_at_{};  // when this round began
    std::optional<time_point> confirmed_at_;
    bool confirmed_by_most_ = false;
    // What contradicts found_, and since when: see rules::doubt.
    struct contradiction {
        endpoint primary;
        std::uint64_t epoch;
        time_point since;
    };
    std::optional<contradiction> contradiction_;
    url_rule url_;
    std::vector<endpoint> foreign_;  // addresses of the URL that have led to another deployment in this round
    // The deployment that the client has left: see url_rule::is_provisional().
    struct deployment {
        sentinel_roster roster;
        std::optional<sentinel_finding> found;
    };
    std::optional<deployment> former_;
    std::size_t returned_ = 0;  // how many of `foreign_` belong to it
    std::optional<endpoint> replacement_;
    bool primary_answers_ = false;
    bool reads_replicas_ = false;
    left_out_nodes left_out_;
    run_ids run_ids_;  // of found_->primary. A round may end before the only sentinel with a new one has answered
    bool running_ = false;
    bool may_pass_ = false;
};

}  // namespace valkeyxx::topology
