#include "patterns/common/replica_rules.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "base/later.hpp"
#include "patterns/common/failures.hpp"
#include "routing/replication/script_proof.hpp"

#include <valkeyxx/detail/call_options.hpp>

namespace valkeyxx::patterns {
namespace {

using namespace std::chrono_literals;

// A replica reports each second, so a lag of 3 s is silence. The lag is -1 at the turn of a second, since the server
// compares two clocks.
//
// More replicas than expected are a negative number. Fewer are an error, since the client would keep any other reply
// back until they have confirmed it. So a script without INFO first counts none, and then says that it cannot count.
//
// Without INFO, the client has no offsets either. So the reply must show whether WAIT counts for the script.
// More replicas than expected are then an error, too.
constexpr std::string_view counting_lua = R"lua(
local function call_if_allowed(...)
  if not redis.acl_check_cmd or redis.acl_check_cmd(...) then return redis.call(...) end
end
local function goes_by_list() return string.match(ARGV[#ARGV], 'listed (%d+)') end
local function written(number)
  return goes_by_list() and redis.status_reply(string.format('VALKEYXX_WROTE %.0f', number)) or number
end
local function other_replicas(writes)
  local fewest, most, least_offset, lag_limit = string.match(ARGV[#ARGV], '(%d+) (%d+) (%d) (%d)')
  if not most or (not writes and fewest == '0') then return end
  local is_told, info = pcall(call_if_allowed, 'INFO', 'replication')
  local online = 0
  if is_told and type(info) == 'string' then
    for offset, lag in string.gmatch(info, 'state=online,offset=(%d+),lag=(%-?%d+)') do
      if tonumber(lag) < tonumber(lag_limit) and tonumber(offset) >= tonumber(least_offset) then online = online + 1 end
    end
  elseif goes_by_list() then
    if not writes then return redis.error_reply('NOTWRITTEN so no replica has to confirm it') end
    local found = string.find(ARGV[#ARGV], 'ask') and select(2, pcall(call_if_allowed, 'WAIT', '0', '0'))
    found = type(found) == 'number' and math.min(found, 30) or 0
    if math.max(found, tonumber(goes_by_list())) <= tonumber(most) then return end
    return redis.error_reply('MOREREPLICAS ' .. found .. ' were counted by WAIT')
  elseif fewest == '0' then return -31 end
  online = math.min(online, 30)
  if writes and online > tonumber(most) then return -online end
  if online < tonumber(fewest) then return redis.error_reply('FEWERREPLICAS ' .. online .. ' are online now') end
end
)lua";
constexpr std::string_view fewer_replicas = "FEWERREPLICAS ";
constexpr std::string_view more_replicas = "MOREREPLICAS ";
constexpr std::string_view not_written = "NOTWRITTEN ";
constexpr int cannot_count = 31;
static_assert(counting_lua.contains(routing::script_has_written));
static_assert(detail::call_options::most_replicas == 30);

constexpr std::string_view if_wait_is_refused =
    "the call waits for the replicas that are online. If the server cannot allow WAIT, set `wait_for_replicas = false` "
    "in the options of the lock or cache";
constexpr std::string_view if_a_replica_lags =
    "the call waits for the replicas that are online. Find the one that lags, or set `wait_for_replicas = false` in "
    "the options of the lock or cache, so that a failover can undo the call";

// A replica whose lag is below this has reported within that time. The server's clock may be 100 ms old.
constexpr std::int64_t lag_limit_for(time_point::duration silence) noexcept {
    return (silence - 100ms) / 1s;
}
static_assert(lag_limit_for(0ms) == 0 && lag_limit_for(silence_shows_after) == 3);

value integer_of(std::string_view digits) {
    const resp::node node{.at = 0,
                          .size = static_cast<decltype(resp::node::size)>(digits.size()),
                          .span = 1,
                          .kind = value_kind::integer};
    return value{reply_view{digits.data(), &node}};
}

// -1 if the text of the error has no number after `mark`.
int number_after(std::string_view mark, const error& why) {
    std::string_view text = why.text();
    const auto at = text.find(mark);
    if (at == std::string_view::npos) return -1;
    text.remove_prefix(at + mark.size());
    int number = -1;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// Only the text of routing::too_few_replicas() has the number. If it is too low, the probes correct it.
int answered_in(const error& why) {
    return std::max(0, number_after("", why));
}

}  // namespace

std::string with_replica_count(std::string_view script) {
    return std::string{counting_lua}.append(script);
}

void known_replicas::counted(int online, time_point now) noexcept {
    goes_by_list_ = false;
    if (online == online_) return;
    has_loading_one_ = online < online_ && needs_offset(now);
    online_ = online;
    silent_since_.reset();
}

void known_replicas::not_counted() noexcept {
    if (goes_by_list_) return;
    *this = {};
    goes_by_list_ = true;
}

void known_replicas::listed(int replicas) noexcept {
    replicas = std::min<int>(replicas, detail::call_options::most_replicas);
    if (!goes_by_list_ || replicas == listed_) return;
    // A replica that is new in the list may have been found already.
    const int online = replicas > listed_ ? std::max(online_, std::min(online_ + replicas - listed_, replicas))
                                          : std::min(online_, replicas);
    if (online != online_) silent_since_.reset();
    online_ = online;
    listed_ = replicas;
}

void known_replicas::found(int replicas, time_point now) noexcept {
    if (!asks_wait(now) || replicas <= online_) return;
    online_ = replicas;
    silent_since_.reset();
}

void known_replicas::confirmed(int replicas) noexcept {
    if (replicas >= online_) silent_since_.reset();
    if (!goes_by_list_ || replicas <= online_) return;
    online_ = std::max(online_, std::min(replicas, listed_));
    next_probe_ = {};  // others may be back, too
}

void known_replicas::not_confirmed(int replicas, time_point sent, int answered) noexcept {
    if (replicas != online_) return;
    if (!silent_since_) silent_since_ = sent;
    answered_ = answered;
}

void known_replicas::leave_out_silent(time_point now) noexcept {
    if (!goes_by_list_ || !silent_since_ || !is_overdue(now)) return;
    online_ = std::min(online_, answered_);
    next_probe_ = *silent_since_ + silence_shows_after + probe_interval;
    asks_wait_from_ = now + server_drops_after;
    silent_since_.reset();
}

bool known_replicas::take_probe(time_point now) noexcept {
    if (!goes_by_list_ || online_ >= listed_ || now < next_probe_) return false;
    next_probe_ = now + probe_interval;
    return true;
}

// A replica that hangs must end no lease. So shortly before that end, a renewal waits only for the replicas that have
// reported since the silence began. After 2.1 s, these are all that do not hang. Without INFO, it knows of none.
time_point replica_plan::last_resort(const known_replicas& known) const noexcept {
    if (terms_.lease_end == time_point::max()) return time_point::max();
    const auto left = terms_.lease_end - known.silent_since().value_or(began_);
    return std::max(terms_.lease_end - std::min<time_point::duration>(left / 2, 1s),
                    began_ + (std::min(terms_.deadline, terms_.lease_end) - began_) / 4);
}

replica_try replica_plan::next(known_replicas& known, time_point now) {
    known.leave_out_silent(now);
    const bool expects_count = terms_.waits_for_online && !std::exchange(terms_.expects_no_write, false);
    const time_point resort = last_resort(known);
    is_last_resort_ = now >= resort && known.may_have_stopped(now);
    replicas_ = std::max(terms_.least, !expects_count ? 0 : is_last_resort_ ? reporting_ : known.online());
    sent_ = now;
    time_point end = terms_.deadline;
    const bool is_probe =
        expects_count && may_probe_ && !is_last_resort_ && replicas_ == known.online() && known.take_probe(now);
    if (expects_count) may_probe_ = false;
    if (is_probe) {
        ++replicas_;
        const auto left = std::min(terms_.deadline, terms_.lease_end) - now;
        end = now + std::min<time_point::duration>(probe_time, left / 4);
    } else if (waits_for_more() && now - began_ < silence_shows_after) {
        end = std::min({end, now + silence_shows_after, now < resort ? resort : end});
    }
    is_cut_short_ = end < std::min(terms_.deadline, base::later(now, terms_.command_timeout));
    if (!terms_.waits_for_online) return {.replicas = replicas_, .deadline = end};
    return {.replicas = replicas_,
            .expectation = expectation(known, now),
            .deadline = end,
            .must_write = known.goes_by_list()};
}

std::string replica_plan::expectation(const known_replicas& known, time_point now) const {
    const int fewest = waits_for_more() && !is_last_resort_ ? replicas_ : 0;
    const auto silence = is_last_resort_ ? now - known.silent_since().value_or(now) : silence_shows_after;
    std::string text = std::to_string(fewest) + ' ' + std::to_string(replicas_) +
                       (known.needs_offset(now) ? " 1 " : " 0 ") + std::to_string(lag_limit_for(silence));
    if (!known.goes_by_list()) return text;
    if (is_last_resort_) return text + " listed 0";
    return text + " listed " + std::to_string(known.online()) + (known.asks_wait(now) ? " ask" : "");
}

std::optional<result<value>> replica_plan::take(result<value> reply, known_replicas& known, time_point now) {
    if (takes_count(reply, known, now)) {
        has_earlier_try_ = true;
        if (now < terms_.deadline) return std::nullopt;
        return failure(error{errc::timed_out, "the number of online replicas has changed, and the time is over"});
    }
    if (reply) {
        known.confirmed(replicas_);
        const reply_view said = reply->view();
        if (said.kind() != value_kind::simple_string || !said.text().starts_with(routing::script_has_written))
            return reply;
        return integer_of(said.text().substr(routing::script_has_written.size()));
    }
    const error& why = reply.error();
    if (why.text().contains(not_written)) return integer_of("0");
    if (!waits_for_more()) return failure(why);
    if (why == errc::timed_out) {
        if (!goes_on_after_timeout(why, known, now)) return failure(unconfirmed_.value_or(why));
        has_earlier_try_ = true;
        return std::nullopt;
    }
    const bool refuses_wait = is_unconfirmed(why) && why == errc::server_error && !is_outage(why);
    return failure(refuses_wait ? with_advice(why, if_wait_is_refused) : why);
}

// Whether the script has told of other replicas instead of finishing.
bool replica_plan::takes_count(const result<value>& reply, known_replicas& known, time_point now) {
    if (!terms_.waits_for_online) return false;
    if (const int found = reply ? -1 : number_after(more_replicas, reply.error()); found >= 0) {
        known.found(std::min<int>(found, detail::call_options::most_replicas), now);
        return true;
    }
    const auto online = other_count_in(reply);
    if (!online) return false;
    if (*online == cannot_count) {
        known.not_counted();
    } else if (is_last_resort_) {
        reporting_ = *online;
    } else {
        known.counted(*online, now);
    }
    return true;
}

std::optional<int> replica_plan::other_count_in(const result<value>& reply) const {
    if (reply) {
        const std::int64_t number = reply->view().as_integer().value_or(0);
        if (number >= -replicas_ || number < -cannot_count) return std::nullopt;
        return static_cast<int>(-number);
    }
    const int online = number_after(fewer_replicas, reply.error());
    return waits_for_more() && online >= 0 && online < replicas_ ? std::optional{online} : std::nullopt;
}

// A try that begins when a silence would show has counted only replicas that answer. So it is the last one.
bool replica_plan::goes_on_after_timeout(const error& why, known_replicas& known, time_point now) {
    const bool has_run = is_unconfirmed(why);
    if (has_run) {
        unconfirmed_ = with_advice(why, if_a_replica_lags);
        known.not_confirmed(replicas_, sent_, answered_in(why));
    }
    return now < terms_.deadline && sent_ - began_ < silence_shows_after && (has_run || is_cut_short_);
}

error replica_plan::failure(const error& last) const {
    if (!has_earlier_try_ || last.executed() != executed::no) return last;
    return last.with(last.command(), last.node(), last.attempts(), executed::unknown);
}

bool is_unconfirmed(const error& why) noexcept {
    return why.executed() == executed::yes && why.may_have_run();
}

error with_advice(const error& why, std::string_view advice) {
    const error advised{{.code = why.which(),
                         .text = (why.text() + ": ").append(advice),
                         .server_code = std::string{why.server_code()},
                         .unconfirmed = is_unconfirmed(why)}};
    return advised.with(why.command(), why.node(), why.attempts(), why.executed());
}

error proxy_refuses_wait() {
    return with_advice(error{errc::invalid_argument, "the proxy would close the connection at WAIT"},
                       if_wait_is_refused);
}

}  // namespace valkeyxx::patterns
