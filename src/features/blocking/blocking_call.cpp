#include "features/blocking/blocking_call.hpp"

#include <algorithm>
#include <array>
#include <iterator>

#include "command_core/blocking.hpp"
#include "command_core/keys.hpp"
#include "resp/encoder.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/redirect.hpp"

namespace valkeyxx::features {
namespace {

// A command that is sent this soon after its call is sent as the user wrote it.
constexpr std::chrono::milliseconds no_delay{10};
// An eighth of a call's time is kept for delays in client and server, within these bounds.
constexpr std::chrono::milliseconds least_slack{4};
constexpr std::chrono::milliseconds most_slack{50};
// A deadline that is further away stands for "never".
constexpr std::chrono::hours longest_cut{24 * 365};
// How late an idle server may notice that a time to block is over, with a margin.
constexpr std::chrono::milliseconds servers_delay{250};

template <class Words>
std::string request_from(const Words& words) {
    std::string bytes;
    resp::append_command(bytes, words);
    return bytes;
}

// For XREAD and XREADGROUP. A server accepts several BLOCK options, and follows the last.
void remove_block_options(std::vector<std::string_view>& words) {
    while (const std::size_t at = find_stream_words(words).time_to_block) {
        const auto time = std::next(words.begin(), static_cast<std::ptrdiff_t>(at));
        words.erase(std::prev(time), std::next(time));
    }
}

// The ID of the first entry in a list; empty if the reply is something else.
std::string_view first_id(reply_view entries) noexcept {
    const bool has_entry = entries.kind() == value_kind::array && !entries.empty() &&
                           entries[0].kind() == value_kind::array && !entries[0].empty();
    return has_entry ? entries[0][0].text() : std::string_view{};
}

std::string_view last_id_by_xrevrange(reply_view reply) noexcept {
    return reply.kind() == value_kind::array && reply.empty() ? "0-0" : first_id(reply);
}

// The question reads the stream twice: its last entry (+), and its first. If the newest entry was deleted, some servers
// return no last one although there are others. Then the ID is unknown.
std::string_view last_id_by_xread(reply_view reply) noexcept {
    if (reply.is_null()) return "0-0";
    if (reply.kind() == value_kind::map) return reply.size() == 4 ? first_id(reply[1]) : std::string_view{};
    const bool has_both = reply.kind() == value_kind::array && reply.size() == 2 &&
                          reply[0].kind() == value_kind::array && reply[0].size() == 2;
    return has_both ? first_id(reply[0][1]) : std::string_view{};
}

// For the commands that have no twin for several keys: the last argument of LMPOP or ZMPOP. Otherwise empty.
std::string_view end_popped_by(command_id id) noexcept {
    switch (id) {
        case command_id::blpop:
            return "LEFT";
        case command_id::brpop:
            return "RIGHT";
        case command_id::bzpopmin:
            return "MIN";
        case command_id::bzpopmax:
            return "MAX";
        default:
            return {};
    }
}

// Whether the server does not know the command, or the user may not run it.
bool is_refusal(reply_view reply) noexcept {
    return reply.is_error() && (reply.text().starts_with("NOPERM") || reply.text().starts_with("ERR unknown command"));
}

}  // namespace

blocking_call::blocking_call(const listed_command& command, std::string_view request, time_point begun,
                             milliseconds slice)
    : id_{command.id},
      words_{routing::words_of(request)},
      time_at_{blocking_time_at(command, words_)},
      in_seconds_{command.id != command_id::xread && command.id != command_id::xreadgroup},
      whole_{blocking_time(command, words_).value_or(milliseconds::max())},
      slice_{slice},
      begun_{begun} {
    if (command.id == command_id::xread) find_streams();
}

void blocking_call::find_streams() {
    const std::size_t first_key = find_stream_words(words_).first_key;
    const std::size_t count = (words_.size() - first_key) / 2;
    if (first_key + 2 * count != words_.size()) return;  // the server refuses it
    for (std::size_t key = first_key; key != first_key + count; ++key) {
        if (words_[key + count] == "$") streams_.push_back({.key = key, .id = key + count});
    }
    if (!streams_.empty()) from_ = start::unknown;
}

std::vector<std::string_view> blocking_call::with_ids() const {
    auto words = words_;
    for (const stream& s : streams_) {
        if (!s.last.empty()) words[s.id] = s.last;
    }
    return words;
}

// IDs that an earlier attempt has found are kept: entries may have been added since.
auto blocking_call::ask_for_ids() -> attempt {
    attempt first{.questions = {}, .command = {}, .blocks_for = milliseconds{0}};
    if (asks_ == question::xrevrange_refused) asks_ = question::xread;
    for (const stream& s : streams_) {
        const std::string_view key = words_[s.key];
        first.questions.push_back(
            asks_ == question::xread
                ? request_from(std::array<std::string_view, 8>{"XREAD", "COUNT", "1", "STREAMS", key, key, "+", "0"})
                : request_from(std::array<std::string_view, 6>{"XREVRANGE", key, "+", "-", "COUNT", "1"}));
    }
    auto words = with_ids();
    remove_block_options(words);
    first.command = request_from(words);
    next_answer_ = 0;
    goes_on_from_ = time_point::min();
    return first;
}

auto blocking_call::margin(time_point deadline) const noexcept -> time_point::duration {
    return std::clamp<time_point::duration>((deadline - begun_) / 8, least_slack, most_slack) + round_trip_ / 4;
}

auto blocking_call::time_until(time_point deadline, time_point now) const noexcept -> milliseconds {
    return std::chrono::floor<milliseconds>(deadline - now - margin(deadline) - round_trip_);
}

auto blocking_call::send(time_point now, const time_limit& limit) -> attempt {
    round_trip_ = std::min(round_trip_, limit.round_trip);
    if (from_ == start::unknown) return ask_for_ids();
    has_blocked_ = true;
    has_polled_ = false;
    goes_on_from_.reset();
    milliseconds time = whole_;
    const auto passed = std::chrono::floor<milliseconds>(now - begun_);
    if (whole_ != milliseconds::max() && passed > no_delay) time = std::max(whole_ - passed, milliseconds{1});
    const milliseconds wanted = time;
    const milliseconds fitting = std::max(time_until(limit.deadline, now), milliseconds{1});
    // A slice that ends shortly before the deadline would leave too little time for another one.
    const bool has_several = time > slice_ + slice_ / 4 && fitting >= slice_ + servers_delay;
    if (time_at_ != 0 && slice_.count() != 0 && from_ != start::now && has_several) time = slice_;

    if (time_at_ != 0 && fitting < longest_cut) time = std::min(time, fitting);
    if (time != wanted) {
        reply_due_ = now + time;
        goes_on_from_ = reply_due_ - time / 10;  // the clocks of client and server may run at different speeds
    }
    auto words = with_ids();
    const bool as_written = time == whole_ && time != shortest_block;  // see time_text()
    const std::string text = as_written ? std::string{} : time_text(time);
    if (!as_written) words[time_at_] = text;
    // The PING leaves half of the margin for a command that was late, and half for itself.
    const bool is_urgent = whole_ == shortest_block || (time <= fitting && fitting - time < servers_delay);
    const auto slack = whole_ == shortest_block ? least_slack : margin(limit.deadline);
    return {.questions = {},
            .command = request_from(words),
            .blocks_for = time == milliseconds::max() ? std::nullopt : std::optional{time},
            .wake_at = is_urgent ? std::optional{now + time + slack / 2} : std::nullopt};
}

auto blocking_call::poll() -> attempt {
    has_polled_ = true;
    auto words = words_;
    if (time_at_ != 0 && in_seconds_) words.erase(std::next(words.begin(), static_cast<std::ptrdiff_t>(time_at_)));
    if (time_at_ != 0 && !in_seconds_) remove_block_options(words);
    const std::string keys = std::to_string(words.size() - 1);
    if (const std::string_view end = end_popped_by(id_); !end.empty()) {
        words.front() = id_ == command_id::blpop || id_ == command_id::brpop ? "LMPOP" : "ZMPOP";
        words.insert(std::next(words.begin()), keys);
        words.push_back(end);
    } else if (in_seconds_) {
        words.front().remove_prefix(1);  // the B
    }
    return {.questions = {}, .command = request_from(words), .blocks_for = milliseconds{0}};
}

// LMPOP and ZMPOP return their one element in further arrays.
reply_view blocking_call::result_in(reply_view reply, std::vector<resp::node>& room) const {
    if (!has_polled_ || end_popped_by(id_).empty() || !reply.is_aggregate()) return reply;
    room = {*reply.node()};
    for (const resp::node& each : std::span{reply.node(), reply.node()->span}) {
        if (each.kind < value_kind::array) room.push_back(each);
    }
    room.front().span = static_cast<std::uint32_t>(room.size());
    room.front().size = room.front().span - 1;
    return {reply.bytes(), room.data()};
}

std::string blocking_call::time_text(milliseconds time) const {
    if (!in_seconds_) return std::to_string(time.count());
    if (time == shortest_block) return "0.0011";  // some servers round 0.001 down to 0, which means for ever
    const std::string seconds = std::to_string(time.count() / 1000);
    const auto rest = time.count() % 1000;
    return rest == 0 ? seconds : seconds + '.' + std::to_string(1000 + rest).substr(1);
}

void blocking_call::answered(reply_view reply) {
    if (from_ != start::unknown || next_answer_ == streams_.size()) return;
    stream& s = streams_[next_answer_++];
    if (!s.last.empty()) return;
    if (reply.is_error() && routing::read_rejection(reply.text()) != routing::rejection::none)
        return;  // XREAD gets the same
    if (asks_ != question::xread && is_refusal(reply)) {
        asks_ = question::xrevrange_refused;
        return;
    }
    s.last = asks_ == question::xread ? last_id_by_xread(reply) : last_id_by_xrevrange(reply);
    if (s.last.empty()) {
        from_ = start::now;
    } else if (std::none_of(streams_.begin(), streams_.end(), [](const stream& each) { return each.last.empty(); })) {
        from_ = start::ids;
    }
}

auto blocking_call::after_null(time_point now, time_point deadline) noexcept -> sequel {
    const auto is_over_at = [this](time_point t) { return std::chrono::ceil<milliseconds>(t - begun_) > whole_; };
    if (has_polled_) {
        if (!is_over_at(now) && deadline - now > 2 * between_polls) return sequel::next_poll;
        return is_over_at(now) || is_over_at(deadline) ? sequel::result : sequel::timed_out;
    }
    if (!goes_on_from_ || now < *goes_on_from_) return sequel::result;
    if (!has_blocked_) return sequel::next_slice;
    if (now > reply_due_) round_trip_ = std::min(round_trip_, now - reply_due_);
    if (is_over_at(now)) return sequel::result;
    if (time_until(deadline, now) > milliseconds{0} && from_ != start::now) return sequel::next_slice;
    return is_over_at(deadline) ? sequel::result : sequel::timed_out;
}

}  // namespace valkeyxx::features
