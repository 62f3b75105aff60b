#include "topology/sentinel_discovery.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

namespace valkeyxx::topology {
namespace {

template <class List, class T>
bool contains(const List& list, const T& item) {
    return std::find(list.begin(), list.end(), item) != list.end();
}

}  // namespace

sentinel_discovery::sentinel_discovery(const std::vector<endpoint>& seeds, rules r) : rules_{r}, roster_{seeds} {}

std::vector<endpoint> sentinel_discovery::begin(time_point now, const std::vector<endpoint>& announcers) {
    open_.clear();
    called_in_.clear();
    retried_.clear();
    silent_.clear();
    foreign_.clear();
    returned_ = 0;
    heard_.clear();
    verified_.clear();
    refused_.clear();
    problems_.clear();
    first_claim_.reset();
    may_pass_ = false;
    asked_at_ = now;
    running_ = true;
    for (const auto& seat : roster_.seats()) open_.push_back(seat.at);
    awaited_ = announcers;
    // An announcer that is not asked may be known under another address.
    const auto asked = [this](const endpoint& at) { return contains(open_, at); };
    if (!std::all_of(announcers.begin(), announcers.end(), asked)) awaited_ = open_;
    return open_;
}

bool sentinel_discovery::awaits(const endpoint& sentinel) const noexcept {
    return running_ && contains(open_, sentinel) && contains(awaited_, sentinel);
}

bool sentinel_discovery::awaits_announcers() const noexcept {
    return std::any_of(awaited_.begin(), awaited_.end(), [this](const endpoint& at) { return awaits(at); });
}

std::string sentinel_discovery::reason_against(const sentinel_report& r) const {
    if (!r.primary) return "it does not monitor the service";
    const auto& state = r.state;
    if (!r.tells_state) {
        return rules_.min_other_sentinels == 0 ? "" : "the user may not query the number of other sentinels";
    }
    if (!state.flags.primary) return "it does not consider the node a primary";
    if (state.other_sentinels < rules_.min_other_sentinels) {
        return "it knows " + std::to_string(state.other_sentinels) + " other sentinels, but " +
               std::to_string(rules_.min_other_sentinels) + " are required";
    }
    // The node was promoted a moment ago: the flags are those of the previous primary.
    if (*r.primary != state.address) return {};
    if (state.flags.o_down) return "a quorum of sentinels considers the primary down";
    if (state.flags.s_down) return "it considers the primary down";
    return {};
}

bool sentinel_discovery::answered(const endpoint& sentinel, sentinel_report says, time_point now) {
    if (const std::string why = roster_.objection(sentinel, says.id, says.peers); !why.empty()) {
        failed(sentinel, why);
        return false;
    }
    if (is_foreign(sentinel, says)) {
        if (running_ && contains(open_, sentinel)) {
            foreign_.push_back(sentinel);
            if (former_ && former_->roster.has_id(says.id)) ++returned_;
        }
        failed(sentinel, "it belongs to another deployment: it knows other sentinels and servers than the client does");
        return false;
    }
    const bool expected = running_ && std::erase(open_, sentinel) > 0;
    roster_.identify(sentinel, says.id);
    testimony t{.by = sentinel, .voter = says.id.empty() ? sentinel.text() : says.id, .unfit = reason_against(says)};
    t.down = !t.unfit.empty() && says.primary && says.tells_state && says.state.flags.primary &&
             says.state.other_sentinels >= rules_.min_other_sentinels;
    t.report = std::move(says);
    const bool news = found_ && t.unfit.empty() && t.report.state.epoch > found_->epoch;
    if (!contains(connected_, sentinel)) connected_.push_back(sentinel);
    if (!expected) return news && !running_;
    if (t.report.primary) may_pass_ = true;
    if (t.unfit.empty()) {
        if (!first_claim_) first_claim_ = now;
    } else {
        complain(sentinel.text() + ": " + t.unfit);
    }
    // If its primary is down, the others may know a later one.
    if ((t.unfit.empty() || t.down) && (!found_ || (!verdict_.empty() && roster_.is_seed(sentinel))))
        call_in(t.report.peers);
    // The same sentinel may have answered already, under another address.
    const bool again =
        std::any_of(heard_.begin(), heard_.end(), [&](const testimony& other) { return other.voter == t.voter; });
    if (!again) heard_.push_back(std::move(t));
    return false;
}

void sentinel_discovery::call_in(const std::vector<commands::sentinel_peer>& peers) {
    const auto before = roster_.seats();
    if (found_) {
        roster_.add(peers);  // this sentinel may be outdated, and name former addresses of the others
    } else {
        roster_.learn(peers);
    }
    for (const auto& seat : roster_.seats()) {
        const bool known =
            std::any_of(before.begin(), before.end(), [&](const auto& other) { return other.at == seat.at; });
        if (known) continue;
        open_.push_back(seat.at);
        called_in_.push_back(seat.at);
    }
}

// Many deployments give their service the same name. An outdated sentinel of this one still knows its former peers.
bool sentinel_discovery::is_foreign(const endpoint& sentinel, const sentinel_report& says) const {
    if (!found_ || !says.primary || says.id.empty() || !roster_.is_seed(sentinel) || !roster_.has_ids()) return false;
    const auto is_known_sentinel = [this](const commands::sentinel_peer& peer) { return roster_.has_id(peer.id); };
    const auto is_known_server = [this](const endpoint& at, const std::string& id) {
        const auto is_it = [&](const auto& r) { return r.at == at || (!id.empty() && r.id == id); };
        return at == found_->primary || (!id.empty() && id == found_->id) ||
               std::any_of(found_->replicas.begin(), found_->replicas.end(), is_it);
    };
    return !roster_.has_id(says.id) && std::none_of(says.peers.begin(), says.peers.end(), is_known_sentinel) &&
           !is_known_server(*says.primary, says.state.id);
}

// While a known sentinel monitors the service, it decides where the primary is. True: the client starts from the URL.
bool sentinel_discovery::judge_url(time_point now) {
    const bool is_monitored =
        std::any_of(heard_.begin(), heard_.end(), [](const auto& t) { return t.report.primary.has_value(); });
    const auto& seats = roster_.seats();
    const url_findings found{
        .addresses =
            static_cast<std::size_t>(std::count_if(seats.begin(), seats.end(), [](auto& s) { return s.seed; })),
        .same = is_monitored ? 1U : 0U,
        .other = foreign_.size(),
        .former = returned_,
        .members = static_cast<std::size_t>(
            std::count_if(heard_.begin(), heard_.end(), [this](auto& t) { return roster_.is_seed(t.by); })),
        .has_entry_point = std::any_of(seats.begin(), seats.end(), [](auto& s) { return s.seed && !s.is_named; }),
        .learned = primary_answers_ ? standing::works : standing::silent};
    const bool leads_back = url_.leads_back(found);
    if (!url_.starts_again(found, now)) return false;
    replacement_ = foreign_.front();
    if (leads_back) {
        roster_ = std::move(former_->roster);
        found_ = std::move(former_->found);
        former_.reset();
    } else {
        former_ = {roster_, std::exchange(found_, std::nullopt)};
        roster_.keep_seeds();
    }
    contradiction_.reset();
    confirmed_by_most_ = false;
    return true;
}

bool sentinel_discovery::takes_second_try(const endpoint& sentinel, time_point now) {
    if (!running_ || !contains(open_, sentinel) || contains(retried_, sentinel)) return false;
    retried_.push_back(sentinel);
    retried_at_ = now;
    return true;
}

void sentinel_discovery::failed(const endpoint& sentinel, const std::string& why) {
    std::erase(connected_, sentinel);  // A silent one usually fails after the others have ended the round.
    if (!running_ || std::erase(open_, sentinel) == 0) return;
    silent_.push_back(sentinel);
    complain(sentinel.text() + ": " + why);
}

void sentinel_discovery::role_told(const endpoint& node, role is, const std::string& why) {
    if (!running_) return;
    switch (is) {
        case role::primary:
        case role::not_told:
            verified_.push_back(node);
            return;
        case role::replica:
            complain(node.text() + ", which is named as the primary, reports that it is a replica");
            break;
        case role::unreachable:
            complain(node.text() + ", which is named as the primary, cannot be reached" +
                     (why.empty() ? "" : ": " + why));
            break;
    }
    refused_.push_back(node);
}

void sentinel_discovery::complain(const std::string& text) {
    problems_ += (problems_.empty() ? "" : "; ") + text;
}

// Sorted by epoch, the newest first, then by the number of voters.
std::vector<sentinel_discovery::claim> sentinel_discovery::claims(bool also_down) const {
    std::vector<claim> all;
    for (const testimony& t : heard_) {
        if (!t.unfit.empty() && !(also_down && t.down)) continue;
        const auto epoch = t.report.state.epoch;
        auto found = std::find_if(all.begin(), all.end(),
                                  [&](const claim& c) { return c.epoch == epoch && c.primary == *t.report.primary; });
        if (found == all.end()) {
            all.push_back({.primary = *t.report.primary, .epoch = epoch});
            found = all.end() - 1;
        }
        found->voters.push_back(t.voter);
    }
    std::stable_sort(all.begin(), all.end(), [](const claim& a, const claim& b) {
        return std::pair{a.epoch, a.voters.size()} > std::pair{b.epoch, b.voters.size()};
    });
    return all;
}

// The number of all sentinels, including those that the answers name.
std::size_t sentinel_discovery::voters() const {
    std::size_t all = heard_.size();
    for (const testimony& t : heard_) all = std::max(all, t.report.peers.size() + 1);
    return std::min(all, sentinel_roster::most);
}

std::size_t sentinel_discovery::majority() const {
    return voters() / 2 + 1;
}

// The silence of an old connection says nothing about its sentinel. So a minority decides only after the others were
// asked on new connections.
sentinel_discovery::time_point sentinel_discovery::end_of_patience() const {
    const auto is_on_old_connection = [this](const endpoint& at) {
        return contains(connected_, at) && !contains(retried_, at);
    };
    if (heard_.size() < majority() && std::ranges::any_of(open_, is_on_old_connection)) return time_point::max();
    return std::max(*first_claim_, retried_at_) + rules_.patience;
}

bool sentinel_discovery::enough(const std::vector<claim>& all, time_point now) const {
    if (open_.empty()) return true;
    if (all.empty()) return false;
    if (found_ && all.front().epoch > found_->epoch) return true;
    // A new client has heard no announcement, and only the leader of a failover knows of it.
    const bool needs_all = !found_ || awaits_announcers() || url_.is_provisional();
    if (all.front().voters.size() >= majority() && !needs_all) return true;
    return now >= end_of_patience();
}

bool sentinel_discovery::believable(const claim& c, const claim& newest, time_point now) const {
    const bool by_most = c.voters.size() >= majority();
    if (found_ && c.epoch < found_->epoch) return by_most && insisted(c, now);
    if (c.epoch < newest.epoch) return by_most;
    // Two primaries with the same epoch: one of the reports is wrong.
    if (found_ && c.epoch == found_->epoch && c.primary != found_->primary) return by_most || insisted(c, now);
    return true;
}

// By most sentinels, or by all that answer.
bool sentinel_discovery::is_agreed(const claim& c, const std::vector<claim>& all, time_point now) const {
    return (c.voters.size() >= majority() || all.size() == 1) && believable(c, all.front(), now);
}

bool sentinel_discovery::insisted(const claim& c, time_point now) const {
    return contradiction_ && contradiction_->primary == c.primary && contradiction_->epoch == c.epoch &&
           now - contradiction_->since >= rules_.doubt;
}

// Records since when the sentinels have contradicted the known primary, as rules::doubt describes it.
void sentinel_discovery::note_insistence(const std::vector<claim>& all, time_point now) {
    if (!found_ || all.empty()) {
        contradiction_.reset();
        return;
    }
    const claim& newest = all.front();
    const bool behind = newest.epoch < found_->epoch && newest.voters.size() >= majority();
    const bool moved = newest.epoch == found_->epoch && newest.primary != found_->primary && all.size() == 1;
    if (!behind && !moved) {
        contradiction_.reset();
    } else if (!contradiction_ || contradiction_->primary != newest.primary || contradiction_->epoch != newest.epoch) {
        contradiction_ = {.primary = newest.primary, .epoch = newest.epoch, .since = now};
    }
}

sentinel_discovery::step sentinel_discovery::next(time_point now) {
    if (!running_) return {};
    const auto all = claims();
    if (!enough(all, now)) {
        return {.what = what::wait, .until = first_claim_ ? end_of_patience() : time_point::max()};
    }
    if (url_.is_provisional() && judge_url(now)) {
        settle(nullptr);
        return {.what = what::give_up};
    }
    note_insistence(all, now);
    for (const claim& c : all) {
        if (contains(refused_, c.primary) || !believable(c, all.front(), now)) continue;
        const bool same = found_ && found_->primary == c.primary;
        if (same || contains(verified_, c.primary)) return conclude(c);
        return {.what = what::verify, .node = c.primary, .replaces = found_ && c.voters.size() >= majority()};
    }
    // The sentinels that have not answered yet may still confirm the known primary, or that it was replaced.
    if (const auto other = successor(now); other && other->voters.size() >= majority()) return conclude(*other);
    if (found_ && !open_.empty() && first_claim_ && now < *first_claim_ + rules_.patience) {
        return {.what = what::wait, .until = *first_claim_ + rules_.patience};
    }
    if (const auto other = successor(now)) return conclude(*other);
    if (const auto first = start_without_primary(now)) return *first;
    return give_up(all, now);
}

// A new client that reads from replicas takes the primary that the sentinels agree on, once it has seen that this
// node accepts no writes. It is then in the same state as a running client.
std::optional<sentinel_discovery::step> sentinel_discovery::start_without_primary(time_point now) {
    if (found_ || !reads_replicas_) return std::nullopt;
    const auto all = claims(true);
    for (const claim& c : all) {
        if (!is_agreed(c, all, now) || contains(verified_, c.primary) || finding_of(c).replicas.empty()) continue;
        return has_refused(c.primary) ? conclude(c) : step{.what = what::verify, .node = c.primary};
    }
    return std::nullopt;
}

bool sentinel_discovery::has_refused(const endpoint& node) const noexcept {
    return contains(refused_, node);
}

// The node that has replaced the known primary according to most sentinels, or to all that answer, although it cannot
// be used at the moment. The known one may still answer as a primary, perhaps without data, and what it accepts is
// lost.
std::optional<sentinel_discovery::claim> sentinel_discovery::successor(time_point now) const {
    if (!found_) return std::nullopt;
    const auto all = claims(true);
    for (const claim& c : all) {
        if (c.primary != found_->primary && is_agreed(c, all, now)) return c;
    }
    return std::nullopt;
}

sentinel_discovery::step sentinel_discovery::conclude(const claim& c) {
    auto finding = finding_of(c);
    run_ids_ = run_ids_of(c.primary);
    // Sentinels that were cut off from the others do not know of a failover.
    const bool by_most = c.voters.size() >= majority();
    if (by_most || !confirmed_by_most_) confirmed_at_ = asked_at_;
    confirmed_by_most_ = confirmed_by_most_ || by_most;
    verdict_.clear();
    if (!url_.is_provisional()) url_.end_doubt();
    settle(&c);
    note_left_out(finding);
    if (found_ == finding) return {.what = what::keep};
    found_ = std::move(finding);
    return {.what = what::adopt};
}

// Why a claim is not believed, although its node was not refused.
std::string sentinel_discovery::reason_against(const claim& c, const claim& newest) const {
    if (c.epoch < newest.epoch || !found_ || c.epoch != found_->epoch) {
        return c.primary.text() + " was the primary in epoch " + std::to_string(c.epoch) + ", and there are newer ones";
    }
    const auto doubt = std::chrono::duration_cast<std::chrono::seconds>(rules_.doubt).count();
    return std::to_string(c.voters.size()) + " of " + std::to_string(voters()) + " sentinels name " + c.primary.text() +
           " instead of " + found_->primary.text() +
           ", which takes a majority, or the agreement of all that answer for " + std::to_string(doubt) + " s";
}

sentinel_discovery::step sentinel_discovery::give_up(const std::vector<claim>& all, time_point now) {
    for (const claim& c : all) {
        if (!contains(refused_, c.primary)) complain(reason_against(c, all.front()));
    }
    settle(nullptr);
    verdict_ = problems_;
    judge_url(now);
    return {.what = what::give_up};
}

// Ends the round: useful sentinels move to the front, and new ones are asked next time.
void sentinel_discovery::settle(const claim* believed) {
    running_ = false;
    first_claim_.reset();
    std::vector<endpoint> named;
    bool front = false;
    for (const testimony& t : heard_) {
        for (const auto& peer : t.report.peers) named.push_back(peer.address);
        const bool agrees = believed != nullptr && t.unfit.empty() && *t.report.primary == believed->primary;
        if (!agrees) continue;
        if (!std::exchange(front, true)) roster_.move_to_front(t.by);
        roster_.learn(t.report.peers);
    }
    if (!front) return;
    for (const endpoint& at : silent_) {
        if (!contains(named, at)) roster_.forget(at);
    }
}

void sentinel_discovery::note_left_out(const sentinel_finding& finding) {
    auto& missing = left_out_.replicas;
    missing.clear();
    std::set<endpoint> seen{finding.primary};
    for (const auto& r : finding.replicas) seen.insert(r.at);
    for (const testimony& t : heard_) {
        if (!t.unfit.empty()) continue;
        for (const auto& r : t.report.replicas) {
            if (seen.insert(r.address).second) missing.push_back(r.address);
        }
    }
}

sentinel_discovery::run_ids sentinel_discovery::run_ids_of(const endpoint& at) const {
    run_ids all;
    if (found_ && found_->primary == at) all = run_ids_;
    std::erase_if(all, [this](const auto& each) { return roster_.has_ids() && !roster_.has_id(each.first); });
    for (const testimony& t : heard_) {
        // A server that was just promoted is still among the replicas.
        const auto& replicas = t.report.replicas;
        const auto replica = std::ranges::find(replicas, at, &commands::sentinel_replica::address);
        if (replica != replicas.end() && !replica->id.empty()) all[t.voter] = replica->id;
        if (t.report.state.address == at && !t.report.state.id.empty()) all[t.voter] = t.report.state.id;
    }
    return all;
}

bool sentinel_discovery::is_other_server(const endpoint& at, std::string_view run_id) const {
    const run_ids known = run_ids_of(at);
    return !run_id.empty() && !known.empty() && !std::ranges::contains(known | std::views::values, run_id);
}

// The replicas that the voters of the claim report. A replica is left out if half of them consider it down or do not
// announce it.
sentinel_finding sentinel_discovery::finding_of(const claim& c) const {
    struct tally {
        sentinel_finding::replica what;
        std::size_t fit = 0;
    };
    sentinel_finding finding{.primary = c.primary, .epoch = c.epoch};
    std::map<endpoint, tally> replicas;  // sorted by address, since each sentinel lists them in an order of its own
    for (const testimony& t : heard_) {
        if (!contains(c.voters, t.voter)) continue;
        if (finding.id.empty() && t.report.state.address == c.primary) finding.id = t.report.state.id;
        for (const auto& r : t.report.replicas) {
            const bool down = r.flags.s_down || r.flags.o_down || r.flags.disconnected;
            if (r.address == c.primary || down || !r.announced) continue;
            tally& known = replicas.try_emplace(r.address, tally{{.at = r.address, .id = r.id}}).first->second;
            ++known.fit;
            known.what.linked = known.what.linked || r.linked;
        }
    }
    for (auto& [at, t] : replicas) {
        if (t.fit * 2 > c.voters.size()) finding.replicas.push_back(std::move(t.what));
    }
    return finding;
}

}  // namespace valkeyxx::topology
