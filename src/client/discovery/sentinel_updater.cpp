#include "client/discovery/sentinel_updater.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "io/stream.hpp"
#include "topology/node_facts.hpp"
#include "topology/refresh_policy.hpp"
#include "topology/sentinel_event.hpp"

#include <valkeyxx/observer.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;
using topology::sentinel_discovery;

constexpr auto least_pause = 20ms;  // between the starts of two rounds, in any case
constexpr auto longest_hold = 500ms;
constexpr auto first_retry = 100ms;
constexpr auto longest_retry = 1000ms;
constexpr auto hold_after_no_answer = 200ms;  // after a round in which no sentinel has answered
constexpr auto listening_period = topology::age::listening_period;
constexpr auto deaf_period = topology::age::polling_period;

}  // namespace

sentinel_updater::sentinel_updater(engine& e)
    : node_watching_updater{e},
      engine_{e},
      discovery_{e.settings().seeds, {.min_other_sentinels = e.settings().min_other_sentinels}},
      channel_{make_sentinel_channel(e, *this)} {}

sentinel_updater::~sentinel_updater() = default;

// --- when to ask -----------------------------------------------------------------------------------------------------

void sentinel_updater::want(io::time_point now, routing::node_id /*informed*/) {
    doubts_.note(now);
    if (!discovery_.running()) ask_again(std::max(earliest_, calm_until_), now);
}

void sentinel_updater::demand(io::time_point now) {
    if (discovery_.running()) {
        due_ = std::min(due_, std::max(earliest_, now));  // its answers may be older than this request
    } else {
        ask_again(earliest_, now);
    }
}

void sentinel_updater::need(io::time_point since, io::time_point now) {
    if (discovery_.running() && last_start_ >= since) return;
    const auto at = std::max(std::min(earliest_, last_start_ + deaf_period), now);
    if (discovery_.running()) {
        due_ = std::min(due_, at);
    } else {
        ask_again(at, now);
    }
}

// A replaced primary accepts writes until a sentinel tells it, which takes seconds, and then loses them. So commands
// wait for the sentinels if the client may have missed a failover. They keep half of their time for the case that no
// sentinel answers.
void sentinel_updater::resumed(io::time_point now) noexcept {
    topology::age& age = engine_.router().age();
    if (stopped_ || !engine_.router().ready() || !age.overdue(now)) return;
    age.waited_for(now);
    io::clock::duration limit = engine_.settings().command_timeout / 2;
    if (unanswered_) limit = std::min<io::clock::duration>(limit, hold_after_no_answer);
    const bool has_just_begun = discovery_.running() && last_start_ >= now - engine::long_rest;
    carry_out([&] {
        hold(has_just_begun ? round_ : round_ + 1, now + limit);
        if (!has_just_begun) start(now);
    });
}

void sentinel_updater::hint(io::time_point now) {
    ask_again(last_start_ + least_pause, now);
}

void sentinel_updater::ask_about_news(io::time_point now) {
    ask_again(std::max(pace_.heard(now), last_start_ + least_pause), now);
}

void sentinel_updater::ask_again(io::time_point at, io::time_point now) {
    if (stopped_) return;
    due_ = std::min(due_, at);
    if (due_ <= now) {
        carry_out([&] { start(now); });
    } else if (!discovery_.running()) {
        engine_.timers().add(*this, due_);
    }
}

void sentinel_updater::lost_answer() noexcept {
    if (stopped_) return;
    begins_again_ = true;
    engine_.timers().add(*this, io::clock::now() + timer_queue::a_moment);
}

void sentinel_updater::start(io::time_point now) {
    ++round_;
    if (now - last_start_ > deaf_period / 2) first_recent_round_ = round_;
    pace_.asked();
    writes_.asked(now);
    refusal_.reset();
    has_silent_ = false;
    engine_.topology().refresh_started();
    last_start_ = now;
    earliest_ = now + topology::refresh_gap(engine_.settings().refresh_interval, engine_.router().random());
    calm_until_ =
        now + topology::pause_in_outage({}, doubts_.age(now), topology::between_refreshes, engine_.router().random());
    due_ = io::time_point::max();
    // If queries to a sentinel are still in progress, they are sent again after their answers.
    for (const endpoint& sentinel : discovery_.begin(now, announcers_)) ask(sentinel, now);
    advance(now);
}

void sentinel_updater::ask(const endpoint& sentinel, io::time_point now) {
    const auto& seats = discovery_.roster().seats();
    const bool seed =
        std::any_of(seats.begin(), seats.end(), [&](const auto& s) { return s.at == sentinel && s.seed; });
    const auto& settings = engine_.settings();
    const io::clock::duration limit =
        settings.sentinel_command_timeout.count() != 0
            ? settings.sentinel_command_timeout
            : std::min<std::chrono::milliseconds>(settings.connect_timeout, longest_question);
    channel_->ask(sentinel, seed, now + limit, round_);
}

void sentinel_updater::on_due(io::time_point now) noexcept {
    carry_out([&] {
        if (std::exchange(begins_again_, false)) {
            start(now);
            return;
        }
        if (discovery_.running()) {
            advance(now);
            return;
        }
        forget_unlisted();  // none of them is on the stack here
        if (due_ <= now) start(now);
    });
}

void sentinel_updater::forget_unlisted() {
    std::vector<endpoint> known;
    for (const auto& seat : discovery_.roster().seats()) known.push_back(seat.at);
    channel_->keep_only(std::move(known));
}

// --- what to make of the answers -------------------------------------------------------------------------------------

void sentinel_updater::told(sentinel_answer answer) {
    if (stopped_) return;
    const auto now = io::clock::now();
    // These answers belong to an earlier round, and may not contain the change that this round is about.
    const bool outdated = answer.round != round_ && discovery_.running();
    const bool has_change =
        answer.problem.empty() && discovery_.found() && answer.report.state.epoch > discovery_.found()->epoch;
    const bool is_too_old =
        outdated && !has_change && (answer.round < first_recent_round_ || discovery_.awaits(answer.sentinel));
    if (is_too_old || (answer.lost_connection && discovery_.takes_second_try(answer.sentinel, now))) {
        ask(answer.sentinel, now);
        return;
    }
    bool news = false;
    bool another = false;
    if (answer.problem.empty()) {
        const auto understand = [&](endpoint& told) { told = engine_.router().meant(told, answer.sentinel.host); };
        topology::for_each_address(answer.report, understand);
        answer.problem = discovery_.roster().objection(answer.sentinel, answer.report.id, answer.report.peers);
    }
    if (answer.problem.empty()) {
        writes_.told(answer, now);
        another = discovery_.found() && answer.report.primary != discovery_.found()->primary;
        news = discovery_.answered(answer.sentinel, std::move(answer.report), now);
        for (const endpoint& other : discovery_.take_called_in()) ask(other, now);
    } else {
        const error why = answer.refusal ? *answer.refusal : error{errc::no_topology, answer.problem};
        const bool worse = answer.refusal && answer.refusal->which() == errc::authentication_failed;
        has_silent_ = has_silent_ || answer.is_silent;
        if (worse || (answer.refusal && !refusal_)) refusal_ = answer.refusal;
        engine_.report().tell(&observer::refresh_failed, answer.sentinel, why);
        discovery_.failed(answer.sentinel, answer.problem);
    }
    if (outdated) ask(answer.sentinel, now);
    advance(now);
    if (!news) return;
    if (another) expect_switch(answer.sentinel, now);
    ask_about_news(now);
}

void sentinel_updater::advance(io::time_point now) {
    using what = sentinel_discovery::what;
    const routing::node_id primary = engine_.router().primary(0);
    discovery_.set_primary_answers(primary != routing::no_node && engine_.nodes().answers(primary));
    discovery_.set_reads_replicas(engine_.topology().reads_replicas());
    const auto step = discovery_.next(now);
    const auto round = round_;  // commands that continue may start the next one
    switch (step.what) {
        case what::nothing:
            return;
        case what::wait:
            if (step.until != io::time_point::max()) engine_.timers().add(*this, step.until);
            return;
        case what::verify:
            if (step.replaces) hold(round_, io::time_point::max());  // the question has a time limit
            verify(step.node, now);
            return;
        case what::adopt:
            failures_ = 0;
            unadopted_ = true;
            engine_.topology().refreshed(last_start_, channel_->listens());
            finish(now);
            adopt();
            break;
        case what::keep:
            failures_ = 0;
            engine_.topology().refreshed(last_start_, channel_->listens());
            finish(now);
            if (unadopted_) adopt();
            break;
        case what::give_up:
            give_up(now);
            break;
    }
    if (step.what != what::give_up && !stopped_ && knows_primary_by_name()) engine_.timers().add(name_check_, now);
    unanswered_ = step.what == what::give_up && !discovery_.may_pass();
    // Only now: subscriptions that have just left the old primary had to know when it was confirmed.
    engine_.router().set_confirmed_at(discovery_.confirmed_at());
    if (round >= held_until_) {
        end_hold();
    } else if (engine_.nodes().held() != routing::no_node && limit_.due() == io::time_point::max()) {
        engine_.timers().add(limit_, now + longest_hold);
    }
}

// Sends ROLE to a node that is reported to be the primary. The handshake of its connection sends ROLE as well.
void sentinel_updater::verify(const endpoint& candidate, io::time_point now) {
    const auto node = engine_.router().named(candidate);
    if (node == routing::no_node)
        return role_told(candidate, sentinel_discovery::role::unreachable,
                         "too many different addresses were reported");
    if (!verifying_.try_emplace(candidate, ++verifications_).second) return;
    try {
        engine_.queries().ask(
            node, routing::query_of(routing::question::role),
            now + std::min<io::clock::duration>(engine_.settings().connect_timeout, longest_question),
            [this, candidate, number = verifications_, old = engine_.nodes().mark_of(node)](const auto& answer) {
                if (!answer && answer.error() == errc::timed_out && !stopped_ &&
                    node_connections::close_if_silent(old)) {
                    verifying_.erase(candidate);
                    return carry_out([&] { advance(io::clock::now()); });  // It is asked again.
                }
                role_answered(candidate, number, answer);
            });
    } catch (const std::bad_alloc&) {
        verifying_.erase(candidate);
        throw;
    }
}

void sentinel_updater::role_answered(const endpoint& of, std::uint64_t number, const result<reply_view>& answer) {
    using is = sentinel_discovery::role;
    if (const auto awaited = verifying_.find(of); awaited != verifying_.end()) {
        if (awaited->second != number) return;  // This call reports a lack of memory after the next query has begun.
        verifying_.erase(awaited);
    }
    if (answer) {
        const auto role = topology::read_role(*answer);
        role_told(of, !role ? is::not_told : role->primary ? is::primary : is::replica, {});
        return;
    }
    // A node that refuses the client, or runs a script, is there. Commands get its refusal themselves.
    const routing::query_outcome outcome = routing::outcome_of(answer);
    const bool may_not_ask = routing::is_declined(outcome) || outcome == routing::query_outcome::shut_out ||
                             routing::is_busy(answer.error());
    role_told(of, may_not_ask ? is::not_told : is::unreachable, answer.error().text());
}

void sentinel_updater::role_told(const endpoint& of, sentinel_discovery::role is, const std::string& why) {
    if (stopped_) return;
    carry_out([&] {
        discovery_.role_told(of, is, why);
        advance(io::clock::now());
    });
}

void sentinel_updater::adopt() {
    const auto& found = *discovery_.found();
    auto& router = engine_.router();
    const auto before = router.ready() ? router.primary(0) : routing::no_node;
    const auto replicas_before = router.replicas();
    shard_info shard{
        .primary = {.id = found.id, .address = found.primary}, .replicas = {}, .slots = {{0, slot_count - 1}}};
    for (const auto& replica : found.replicas) shard.replicas.push_back({.id = replica.id, .address = replica.at});
    router.adopt(shard_map{{std::move(shard)}}, router.tick());
    cut_off_.clear();
    for (const auto& replica : found.replicas) {
        if (replica.linked) continue;
        const auto node = router.named(replica.at);
        if (node == routing::no_node) continue;
        cut_off_.insert(node);
        // It may have no data yet. replica_watch finds out, and knows more than the sentinels once it has checked a
        // node.
        const bool checked = engine_.topology().reads_replicas() &&
                             std::find(replicas_before.begin(), replicas_before.end(), node) != replicas_before.end();
        if (!checked && router.is_replica(node)) router.set_health(node, routing::health::silent);
    }
    const auto now = router.primary(0);
    // Until now, replica_watch took a promoted node for a replica that had gone astray.
    if (now != before)
        router.set_health(now, discovery_.has_refused(found.primary) ? routing::health::silent : routing::health::well);
    if (before != routing::no_node && before != now) {
        engine_.report().tell(&observer::primary_switched, engine_.settings().service, router.at(before),
                              router.at(now));
    }
    writes_.found(found.primary, found.epoch, io::clock::now());
    engine_.topology().changed();
    writes_.release_if_over();
    unadopted_ = false;
}

void sentinel_updater::give_up(io::time_point now) {
    gave_up_at_ = now;
    failures_ = std::min(failures_ + 1, 10);
    // Repeated refusals could lock the user out, so the pause is long. The next command starts a round earlier.
    const bool waits_longer = refusal_ && refusal_->which() == errc::authentication_failed &&
                              !engine_.router().ready() && !discovery_.may_pass();
    const auto pause =
        waits_longer ? listening_period
                     : std::min<io::clock::duration>(first_retry * (1 << std::min(failures_ - 1, 4)), longest_retry);
    doubts_.note(now);
    due_ = std::min(due_, std::max(now + pause, calm_until_));
    finish(now);
    const bool shut_out = refusal_ && refusal_->which() == errc::authentication_failed;
    const error why{{.code = shut_out ? errc::authentication_failed : errc::no_topology,
                     .text = "no sentinel reported the primary of \"" + engine_.settings().service + "\" (" +
                             discovery_.problems() + ")",
                     .server_code = refusal_ ? std::string{refusal_->server_code()} : std::string{}}};
    engine_.topology().refresh_failed(last_start_, why, !shut_out || discovery_.may_pass());
    // One that was not reached may know the service, or its address may lead to another one next time.
    if (!engine_.router().ready() && !discovery_.may_pass()) engine_.topology().missing(why, has_silent_ && !shut_out);
    if (const auto sentinel = discovery_.take_replacement()) {
        const error news{errc::no_topology, "the URL leads to other sentinels than before, which the client uses now"};
        engine_.report().tell(
            &observer::happened,
            {.name = "deployment_replaced", .level = log_level::warning, .node = &*sentinel, .why = &news});
        ask_again(now + least_pause, now);
    }
}

// Another round follows within listening_period, except between the calls of a synchronous client. What the sentinels
// reported before a long pause does not explain a failure after it.
std::string sentinel_updater::problem() const {
    return io::clock::now() - gave_up_at_ < 2 * listening_period ? discovery_.problems() : std::string{};
}

void sentinel_updater::finish(io::time_point now) {
    if (due_ == io::time_point::max()) {
        const auto& settings = engine_.settings();
        io::clock::duration period = channel_->listens() ? listening_period : deaf_period;
        if (engine_.topology().reads_replicas()) {
            period = std::min<io::clock::duration>(period, replicas_come_back_within);
        }
        if (settings.refresh_every.count() != 0) period = settings.refresh_every;
        const auto tenth = static_cast<std::uint64_t>(period.count()) / 10;
        due_ = now + period + io::clock::duration{engine_.router().random().below(tenth + 1)};
    }
    engine_.timers().add(*this, due_);
}

// --- outdated host names ---------------------------------------------------------------------------------------------

bool sentinel_updater::knows_primary_by_name() const {
    const routing::node_id primary = engine_.router().primary(0);
    return primary != routing::no_node && !io::stream::address_of(engine_.router().at(primary));
}

std::optional<error> sentinel_updater::objection_to(routing::node_id node, std::string_view run_id) {
    const auto& found = discovery_.found();
    const auto is_other = [&](const endpoint& at) {
        return engine_.router().named(at) == node && discovery_.is_other_server(at, run_id);
    };
    const bool is_candidate = std::ranges::any_of(verifying_ | std::views::keys, is_other);
    if (!is_candidate && !(found && is_other(found->primary))) return std::nullopt;
    error why{errc::cannot_connect,
              "the server has another run ID than the primary that the sentinels monitor: its host name is "
              "outdated, or it has restarted in the last 10 s"};
    engine_.report().tell(
        &observer::happened,
        {.name = "wrong_node", .level = log_level::warning, .node = &engine_.router().at(node), .why = &why});
    return why;
}

// The name may have moved on while the server of an open connection still runs.
void sentinel_updater::leave_other_servers() {
    if (!knows_primary_by_name()) return;
    const routing::node_id primary = engine_.router().primary(0);
    leave_server(
        engine_, primary,
        error{errc::client_closed, "the name has led to another server than the one that the sentinels monitor"},
        [&](const connection& c) { return objection_to(primary, c.greeting().run_id()).has_value(); });
}

// --- sentinels as nodes ----------------------------------------------------------------------------------------------

bool sentinel_updater::asks(routing::node_id node) const noexcept {
    // Not by the roster: it forgets an address of a sentinel that it knows under another one, while a connection to the
    // first is being made.
    return channel_->sentinel_at(node) != nullptr;
}

void sentinel_updater::gone(routing::node_id node) {
    // Not after each failed connection attempt: the next round would make another one, and so on.
    if (channel_->lost(node)) deaf();
}

void sentinel_updater::deaf() {
    const auto now = io::clock::now();
    engine_.router().age().may_have_missed_announcement(now);
    want(now, routing::no_node);
}

bool sentinel_updater::linked(routing::node_id replica) const {
    return !cut_off_.contains(replica);
}

void sentinel_updater::heard(routing::node_id from, reply_view push) {
    const endpoint* const sentinel = channel_->sentinel_at(from);
    if (sentinel == nullptr) return;
    auto event = topology::read_sentinel_event(push, engine_.settings().service);
    event.told_by = *sentinel;
    announced(event);
}

void sentinel_updater::announced(const topology::sentinel_event& event) {
    const auto now = io::clock::now();
    using kind = enum topology::sentinel_event::kind;
    writes_.announced(event, now);
    if (event.kind == kind::elected || event.kind == kind::aborted) return;
    const auto& found = discovery_.found();
    // Another sentinel has announced it already, or a round has found it.
    const bool known =
        found && event.primary && engine_.router().meant(*event.primary, event.told_by.host) == found->primary;
    if (event.kind == kind::switched && !known) {
        if (event.primary) expect_switch(event.told_by, now);
        ask_about_news(now);
    } else if (event.kind != kind::none && !discovery_.running()) {
        ask_again(earliest_, now);
    }
}

// A sentinel reports another primary. Writes that the known one still accepts might be lost, so commands wait. But only
// if the next round starts immediately: otherwise a sentinel that repeats such reports could block all commands.
void sentinel_updater::expect_switch(const endpoint& told_by, io::time_point now) {
    if (pace_.heard(now) > now || stopped_ || !engine_.router().ready()) return;
    hold(round_ + 1, now + longest_hold);
    if (std::find(announcers_.begin(), announcers_.end(), told_by) == announcers_.end()) announcers_.push_back(told_by);
}

// Commands for the primary wait until that round is over. A second reason does not extend a limit that is still
// running, except to none.
void sentinel_updater::hold(std::uint64_t round, io::time_point until) {
    held_until_ = std::max(held_until_, round);
    const auto primary = engine_.router().primary(0);
    if (primary == routing::no_node) return;
    if (engine_.nodes().held() != primary) {
        end_hold();
        engine_.nodes().hold(primary);
        engine_.timers().add(limit_, until);
    } else if (until == io::time_point::max() || limit_.due() <= io::clock::now()) {
        engine_.timers().add(limit_, until);
    }
}

void sentinel_updater::end_hold() {
    timer_queue::remove(limit_);
    announcers_.clear();
    engine_.nodes().end_hold();
}

void sentinel_updater::stop() noexcept {
    node_watching_updater::stop();
    stopped_ = true;
    channel_->stop();
    writes_.stop();
    timer_queue::remove(*this);
    timer_queue::remove(limit_);
    timer_queue::remove(name_check_);
}

}  // namespace valkeyxx::clients
