#include "topology/primary_search.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::topology {
namespace {

using namespace std::chrono_literals;
using duration = std::chrono::steady_clock::duration;

constexpr auto first_pause = 5ms;
constexpr int most_doublings = 5;
// Longer than a pause and the next search together.
constexpr auto failure_lasts = 5s;
// Servers can name any number of addresses.
constexpr std::size_t most_named = 4;
constexpr std::size_t most_earlier = 4;
// A replica needs a moment to connect to its new primary, and may need a full synchronization.
constexpr auto longest_unlinked = 3s;
constexpr auto longest_between_listener_searches = 5s;

bool is_gone(primary_search::sign what) noexcept {
    return what == primary_search::sign::lost || what == primary_search::sign::unreachable;
}

bool are_known(const std::string& run_id, const std::string& other) noexcept {
    return !run_id.empty() && !other.empty();
}

}  // namespace

auto primary_search::doubt(evidence found, time_point now) -> std::vector<address> {
    if (found.what == sign::listeners_behind) {
        if (!doubt_ && now >= listeners_due_) doubt_ = std::move(found);
        return {};
    }
    if (now - std::exchange(doubted_at_, now) >= short_outage || (is_gone(found.what) && has_just_changed_))
        failures_ = 0;
    outage_.note(now);
    const bool is_news = found.named != no_address ? found.named != last_.named : found.what > last_.what;
    if (failures_ == 0 || is_news) pause_until_ = {};
    if (!doubt_ || found.what >= doubt_->what) doubt_ = std::move(found);
    if (!is_running_) return {};
    return next_questions();
}

auto primary_search::due() const noexcept -> time_point {
    return doubt_ && !is_running_ ? pause_until_ : time_point::max();
}

bool primary_search::has_failed(address named, time_point now) const noexcept {
    return now < failed_until_ && (named == no_address || named == last_.named);
}

auto primary_search::begin(const position& where) -> std::vector<address> {
    where_ = where;
    asked_.clear();
    answers_.clear();
    auto first = next_questions();
    is_running_ = true;
    return first;
}

bool primary_search::holds_calls() const noexcept {
    if (!is_running_ || asked_.empty()) return false;
    const sign what = doubt_->what;
    if (is_gone(what)) return is_learned(where_.primary) && failures_ == 0;
    return failures_ == 0 && (what == sign::redirect || what == sign::read_only);
}

// A user who names a replica has chosen where to publish, unless the URL itself leads to a primary.
bool primary_search::follows_names() const noexcept {
    return doubt_->what != sign::listeners_behind && (doubt_->what != sign::replica || !where_.means_replica);
}

auto primary_search::next_questions() -> std::vector<address> {
    const sign what = doubt_->what;
    const std::size_t before = asked_.size();
    const auto ask = [&](address at) {
        const bool is_pointless = at == where_.primary && (is_gone(what) || !where_.is_connected);
        if (at != no_address && !is_pointless && std::ranges::find(asked_, at) == asked_.end()) asked_.push_back(at);
    };
    // The client simply connects again to an address of its URL.
    if (what == sign::lost && !is_learned(where_.primary)) return {};
    const bool needs_name = what == sign::read_only || what == sign::replica;
    if (needs_name && where_.can_ask && follows_names()) ask(present_server);
    ask(doubt_->named);
    for (address at = 0; at < in_url_; ++at) ask(at);
    for (const answer& said : answers_) {
        // A replica without REDIRECT may be a copy that is not meant to lead writes to its primary.
        const bool is_offered =
            where_.follows_redirects && follows_names() && (what != sign::read_only || said.redirects);
        if (is_offered && said.follows != where_.primary && asked_.size() <= in_url_ + most_named) ask(said.follows);
    }
    // A listed replica that is taken for the primary would answer reads with old data.
    const auto is_silent = [](const answer& said) { return said.role == role::no_answer; };
    if (what == sign::unreachable && listed_ == in_url_ && answers_.size() == asked_.size() &&
        std::ranges::all_of(answers_, is_silent)) {
        std::ranges::for_each(earlier_, ask);
    }
    return {asked_.begin() + static_cast<std::ptrdiff_t>(before), asked_.end()};
}

auto primary_search::answered(answer said) -> std::vector<address> {
    if (answer_of(said.at) == nullptr) answers_.push_back(std::move(said));
    return successor() != no_address ? std::vector<address>{} : next_questions();
}

auto primary_search::answer_of(address at) const noexcept -> const answer* {
    const auto found = std::ranges::find(answers_, at, &answer::at);
    return found == answers_.end() ? nullptr : &*found;
}

bool primary_search::is_successor(const answer& said) const noexcept {
    const sign what = doubt_->what;
    if (said.role != role::primary || said.at == present_server || what == sign::listeners_behind) return false;
    if (are_known(said.run_id, doubt_->run_id)) return said.run_id != doubt_->run_id;
    if (is_gone(what) || what == sign::redirect || what == sign::replica) return true;
    // Without run IDs, only their roles can show that these are two servers.
    const answer* const present = answer_of(present_server);
    if (present != nullptr) return present->role == role::replica;
    return what == sign::read_only && !where_.can_ask && said.at != where_.primary;
}

auto primary_search::successor() const noexcept -> address {
    const auto found = std::ranges::find_if(answers_, [this](const answer& said) { return is_successor(said); });
    return found == answers_.end() ? no_address : found->at;
}

// It does not tell the client whom it follows, but will answer the next command with a REDIRECT.
auto primary_search::replica_in_url() const noexcept -> address {
    const auto found = std::ranges::find_if(answers_, [this](const answer& said) {
        return said.at < in_url_ && said.role == role::replica && said.follows == no_address;
    });
    return found == answers_.end() ? no_address : found->at;
}

bool primary_search::waits_in_vain() const noexcept {
    const auto may_answer = [this](address at) { return at != silent_ && answer_of(at) == nullptr; };
    return is_running_ && !is_over() && std::ranges::none_of(asked_, may_answer);
}

bool primary_search::is_over() const noexcept {
    return is_running_ && (answers_.size() == asked_.size() || successor() != no_address);
}

auto primary_search::finish(time_point now, base::random& random) -> outcome {
    const sign what = doubt_->what;
    const auto is_primary_in_url = [this](const answer& said) {
        return said.at < in_url_ && said.role == role::primary;
    };
    outcome found{
        .cause = what, .successor = successor(), .url_has_primary = std::ranges::any_of(answers_, is_primary_in_url)};
    if (found.successor == no_address && is_gone(what) && !where_.means_replica) found.successor = replica_in_url();
    if (found.successor != no_address) remember(where_.primary);
    if (found.successor != no_address && doubt_->named != no_address) remember(doubt_->named);

    const answer* const again = answer_of(where_.primary);
    found.renews = found.successor == no_address && what == sign::read_only && again != nullptr &&
                   again->role == role::primary && !are_known(again->run_id, doubt_->run_id);
    // A named server that is still a replica is in the middle of its failover.
    const answer* const named = answer_of(doubt_->named);
    const bool is_refused = what == sign::redirect || what == sign::read_only;
    const bool has_failed =
        is_refused && found.successor == no_address && (named == nullptr || named->role == role::no_answer);

    const auto silent = std::ranges::find_if(answers_, [this](const answer& said) {
        return said.role == role::no_answer && said.at != present_server && is_learned(said.at);
    });
    if (what != sign::listeners_behind) silent_ = silent != answers_.end() ? silent->at : no_address;

    is_running_ = false;
    if (what != sign::listeners_behind) has_just_changed_ = found.successor != no_address;
    evidence done = *std::exchange(doubt_, std::nullopt);
    if (what == sign::listeners_behind) {
        listeners_due_ = now + std::clamp<duration>((now - listeners_since_) / 4, between_listener_checks,
                                                    longest_between_listener_searches);
    } else if (found.successor != no_address && !answer_of(found.successor)->run_id.empty()) {
        failures_ = 0;
        last_ = {};
        pause_until_ = failed_until_ = {};
    } else if (!asked_.empty()) {  // Also after a change to a server without a run ID, which may be the same one.
        const auto usual = first_pause * (1 << std::min(failures_++, most_doublings));
        pause_until_ = now + pause_in_outage(usual, outage_.age(now), between_connects, random);
        if (is_refused || found.successor != no_address)
            failed_until_ = has_failed ? now + failure_lasts : time_point{};
        if (done.named == no_address) done.named = last_.named;
        last_ = std::move(done);
    }
    return found;
}

void primary_search::remember(address former) {
    if (!is_learned(former)) return;
    std::erase(earlier_, former);
    earlier_.insert(earlier_.begin(), former);
    if (earlier_.size() > most_earlier) earlier_.pop_back();
}

void primary_search::listeners_stay(time_point now) noexcept {
    listeners_since_ = listeners_due_ = now;
    unlinked_since_.reset();
}

bool primary_search::keeps_listeners(bool follows_primary, time_point now) noexcept {
    if (follows_primary) {
        unlinked_since_.reset();
        return true;
    }
    unlinked_since_ = unlinked_since_.value_or(now);
    return now - *unlinked_since_ < longest_unlinked;
}

}  // namespace valkeyxx::topology
