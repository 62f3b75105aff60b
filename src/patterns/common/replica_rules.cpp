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

// A replica reports each second, so a lag of 3 s is silence. The lag is -1 at the turn of a second, since the server
// compares two clocks.
//
// More replicas than expected are a negative number. Fewer are an error, since the client would keep any other reply
// back until they have confirmed it. So a script without INFO first counts none, and then says that it cannot count.
//
// Without INFO, the client has no offsets either. So the reply must show whether WAIT counts for the script.
constexpr std::string_view counting_lua = R"lua(
local function replication_info()
  if redis.acl_check_cmd and not redis.acl_check_cmd('INFO', 'replication') then return end
  return redis.call('INFO', 'replication')
end
local function goes_by_list() return string.find(ARGV[#ARGV], 'listed') end
local function written(number)
  return goes_by_list() and redis.status_reply(string.format('VALKEYXX_WROTE %.0f', number)) or number
end
local function other_replicas(writes)
  local fewest, most, least_offset = string.match(ARGV[#ARGV], '(%d+) (%d+) (%d+)')
  if not most or (not writes and fewest == '0') then return end
  local is_told, info = pcall(replication_info)
  local online = 0
  if is_told and type(info) == 'string' then
    for offset, lag in string.gmatch(info, 'state=online,offset=(%d+),lag=(%-?%d+)') do
      if tonumber(lag) < 3 and tonumber(offset) >= tonumber(least_offset) then online = online + 1 end
    end
  elseif goes_by_list() then
    if writes then return end
    return redis.error_reply('NOTWRITTEN so no replica has to confirm it')
  elseif fewest == '0' then return -31 end
  online = math.min(online, 30)
  if writes and online > tonumber(most) then return -online end
  if online < tonumber(fewest) then return redis.error_reply('FEWERREPLICAS ' .. online .. ' are online now') end
end
)lua";
constexpr std::string_view fewer_replicas = "FEWERREPLICAS ";
constexpr std::string_view not_written = "NOTWRITTEN ";
constexpr int cannot_count = 31;
static_assert(counting_lua.contains(routing::script_has_written));
static_assert(detail::call_options::most_replicas == 30);

constexpr std::string_view how_to_stop_waiting =
    "the call waits for the replicas that are online. If the server cannot allow WAIT, set `wait_for_replicas = false` "
    "in the options of the lock or cache";

value integer_of(std::string_view digits) {
    const resp::node node{.at = 0,
                          .size = static_cast<decltype(resp::node::size)>(digits.size()),
                          .span = 1,
                          .kind = value_kind::integer};
    return value{reply_view{digits.data(), &node}};
}

// Only the text of routing::too_few_replicas() has the number. If it is too low, the probes correct it.
int answered_in(const error& why) {
    const std::string_view text = why.text();
    int answered = 0;
    std::from_chars(text.data(), text.data() + text.size(), answered);
    return answered;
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
    const int online = replicas > listed_ ? online_ + replicas - listed_ : std::min(online_, replicas);
    if (online != online_) silent_since_.reset();
    online_ = online;
    listed_ = replicas;
}

void known_replicas::confirmed(int replicas) noexcept {
    if (replicas >= online_) silent_since_.reset();
    if (!goes_by_list_ || replicas <= online_) return;
    online_ = std::min(replicas, listed_);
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
    silent_since_.reset();
}

bool known_replicas::take_probe(time_point now) noexcept {
    if (!goes_by_list_ || online_ >= listed_ || now < next_probe_) return false;
    next_probe_ = now + probe_interval;
    return true;
}

replica_plan::replica_plan(const replica_terms& terms, time_point now) noexcept
    : terms_{terms}, began_{now}, counts_{terms.waits_for_online} {
    if (terms.lease_end < now + 2 * silence_shows_after)
        last_resort_ = now + (std::min(terms.deadline, terms.lease_end) - now) / 2;
}

replica_try replica_plan::next(known_replicas& known, time_point now) {
    known.leave_out_silent(now);
    const bool expects_count = counts_ && !std::exchange(terms_.expects_no_write, false);
    replicas_ = std::max(terms_.least, expects_count ? known.online() : 0);
    sent_ = now;
    time_point end = terms_.deadline;
    const bool is_probe = expects_count && may_probe_ && replicas_ == known.online() && known.take_probe(now);
    if (expects_count) may_probe_ = false;
    if (is_probe) {
        ++replicas_;
        const auto left = std::min(terms_.deadline, terms_.lease_end) - now;
        end = now + std::min<time_point::duration>(probe_time, left / 4);
    } else if (waits_for_more() && now - began_ < silence_shows_after) {
        end = std::min({end, now + silence_shows_after, now < last_resort_ ? last_resort_ : end});
    }
    is_cut_short_ = end < std::min(terms_.deadline, base::later(now, terms_.command_timeout));
    if (!counts_) return {.replicas = replicas_, .deadline = end};
    const int fewest = waits_for_more() ? replicas_ : 0;
    std::string expectation =
        std::to_string(fewest) + ' ' + std::to_string(replicas_) + (known.needs_offset(now) ? " 1" : " 0");
    if (known.goes_by_list()) expectation += " listed";
    return {.replicas = replicas_,
            .expectation = std::move(expectation),
            .deadline = end,
            .must_write = known.goes_by_list()};
}

std::optional<result<value>> replica_plan::take(result<value> reply, known_replicas& known, time_point now) {
    if (const auto online = other_count_in(reply)) {
        if (*online == cannot_count) {
            known.not_counted();
        } else {
            known.counted(*online, now);
        }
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
    return failure(refuses_wait ? with_advice(why, how_to_stop_waiting) : why);
}

std::optional<int> replica_plan::other_count_in(const result<value>& reply) const {
    if (!counts_) return std::nullopt;
    if (reply) {
        const std::int64_t number = reply->view().as_integer().value_or(0);
        if (number >= -replicas_ || number < -cannot_count) return std::nullopt;
        return static_cast<int>(-number);
    }
    std::string_view text = reply.error().text();
    const auto at = text.find(fewer_replicas);
    if (!waits_for_more() || at == std::string_view::npos) return std::nullopt;
    text.remove_prefix(at + fewer_replicas.size());
    int online = -1;
    std::from_chars(text.data(), text.data() + text.size(), online);
    return online >= 0 && online < replicas_ ? std::optional{online} : std::nullopt;
}

// A try that begins when a silence would show has counted only replicas that answer. So it is the last one.
bool replica_plan::goes_on_after_timeout(const error& why, known_replicas& known, time_point now) {
    const bool has_run = is_unconfirmed(why);
    if (has_run) {
        unconfirmed_ = why;
        known.not_confirmed(replicas_, sent_, answered_in(why));
    }
    if (now >= last_resort_ && known.may_have_stopped(now)) counts_ = false;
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
                       how_to_stop_waiting);
}

}  // namespace valkeyxx::patterns
