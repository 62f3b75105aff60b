// The commands of a lock, and the meaning of their replies.
#include <valkeyxx/detail/lock_terms.hpp>

#include <algorithm>
#include <array>
#include <random>
#include <string_view>

#include "base/immortal.hpp"
#include "base/later.hpp"
#include "client/api/locking/jitter.hpp"
#include "command/longest_expiry.hpp"
#include "routing/retry/not_offered.hpp"

#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/script.hpp>

namespace valkeyxx::detail {
namespace {

using std::chrono::milliseconds;

// Each script writes in its last command: if that is refused, nothing has changed.
const script& release_script() {
    static const base::immortal<script> text{
        "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end\n"
        "return redis.call('DEL', KEYS[1])"};
    return *text;
}

// SET with NX and GET, for servers before version 7. ARGV[2]: the lease; 0: no limit.
const script& acquire_script() {
    static const base::immortal<script> text{
        "local holder = redis.call('GET', KEYS[1])\n"
        "if holder then return holder end\n"
        "if ARGV[2] == '0' then redis.call('SET', KEYS[1], ARGV[1])\n"
        "else redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) end\n"
        "return false"};
    return *text;
}

const script& extend_script() {
    static const base::immortal<script> text{
        "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end\n"
        "local time = tonumber(ARGV[2])\n"
        "if ARGV[3] == '1' then\n"
        "  local left = redis.call('PTTL', KEYS[1])\n"
        "  if left < 0 then return 0 end\n"
        "  time = time + left\n"
        "end\n"
        "return redis.call('PEXPIRE', KEYS[1], time)"};
    return *text;
}

// ARGV[2]: the lease; 0: no limit.
const script& renew_script() {
    static const base::immortal<script> text{
        "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end\n"
        "local left, lease = redis.call('PTTL', KEYS[1]), tonumber(ARGV[2])\n"
        "if left < 0 or (lease > 0 and left >= lease) then return 1 end\n"
        "if lease == 0 then return redis.call('SET', KEYS[1], ARGV[1]) end\n"
        "return redis.call('PEXPIRE', KEYS[1], lease)"};
    return *text;
}

std::string in_milliseconds(milliseconds time) {
    return std::to_string(std::min(time, longest_expiry).count());
}

template <class R>
command<R> retried_if_refused(command<R> c) {
    encoded_command encoded = std::move(c).encoded();
    encoded.allow_retry_if_refused();
    return command<R>{std::move(encoded)};
}

// For commands that have the same result if they run again with the same token.
template <class R>
command<R> safe_to_repeat(command<R> c) {
    encoded_command encoded = std::move(c).encoded();
    encoded.allow_repeat();
    return command<R>{std::move(encoded)};
}

// Throws the `exception` if the lock was moved from.
const std::string& key_of(const lock_terms& terms) {
    if (terms.token().empty()) throw_moved_from();
    return terms.key();
}

}  // namespace

std::string new_lock_token() {
    std::random_device source;
    std::string token;
    constexpr std::string_view hex = "0123456789abcdef";
    for (int i = 0; i < 4; ++i) {
        auto bits = std::uint32_t{source()};
        for (int digit = 0; digit < 8; ++digit, bits >>= 4U) token += hex[bits & 0xFU];
    }
    return token;
}

command<std::optional<std::string>> lock_terms::acquire() const {
    if (by_script_) {
        return safe_to_repeat(acquire_script().call({key_of(*this)}, {token_, in_milliseconds(lease_)}))
            .as<std::optional<std::string>>();
    }
    commands::set_options options{.condition = commands::set_if::does_not_exist};
    if (lease_ != milliseconds{0}) options.expiry = std::min(lease_, longest_expiry);
    return safe_to_repeat(commands::set_get(key_of(*this), token_, options));
}

bool lock_terms::falls_back(const result<std::optional<std::string>>& holder) noexcept {
    if (holder || !routing::is_syntax_error(holder.error())) return false;
    return !std::exchange(by_script_, true);
}

command<std::optional<std::string>> lock_terms::holder() const {
    return commands::get(key_of(*this));
}

command<bool> lock_terms::locked() const {
    return command<bool>{std::in_place, command_id::exists, std::string_view{key_of(*this)}};
}

std::optional<bool> lock_hold::answered(const result<std::optional<std::string>>& holder, const lock_terms& terms) {
    if (!holder) {
        if (now_ == state::none && holder.error().executed() != executed::no) now_ = state::unknown;
        throw exception{holder.error()};
    }
    if (*holder == terms.token()) return std::nullopt;
    now_ = *holder ? state::none : state::held;
    return held();
}

bool lock_hold::renewed(const result<void>& outcome) {
    if (outcome) {
        now_ = state::held;
        return true;
    }
    if (outcome.error() != errc::lock_lost) {
        if (now_ == state::none) now_ = state::unknown;
        throw exception{outcome.error()};
    }
    now_ = state::none;
    return false;
}

bool lock_hold::begin_release() noexcept {
    const bool was_possible = possible();
    if (was_possible) now_ = state::unknown;
    return was_possible;
}

void lock_hold::released(const result<void>& outcome) noexcept {
    if (outcome || outcome.error() == errc::lock_lost) now_ = state::none;
}

std::optional<error> lock_change::refusal(bool held) const {
    if (terms_->token().empty()) return moved_from();
    const auto refuse = [&](const std::string& why) {
        return error{errc::invalid_argument, "the lock \"" + terms_->key() + "\" " + why};
    };
    const bool sets_time = what_ == kind::extend || what_ == kind::prolong;
    if (sets_time && (time_ < milliseconds{0} || (what_ == kind::extend && time_ == milliseconds{0}))) {
        return refuse("cannot be extended by " + std::to_string(time_.count()) + " ms: to end it, call release()");
    }
    if (!held) return refuse("is not held: call acquire() first");
    return std::nullopt;
}

command<value> lock_change::question() const {
    switch (step_) {
        case step::script:
            return by_script();
        case step::time_left:
            return commands::pttl(terms_->key()).as<value>().read(read_from::primary);
        case step::plain:
            break;
    }
    return without_script();
}

command<value> lock_change::by_script() const {
    const std::string& key = terms_->key();
    const std::string& token = terms_->token();
    if (what_ == kind::release) return retried_if_refused(release_script().call({key}, {token}));
    if (what_ == kind::renew) {
        return safe_to_repeat(renew_script().call({key}, {token, in_milliseconds(time_)}));
    }
    const bool add = what_ == kind::prolong;
    auto c = extend_script().call({key}, {token, in_milliseconds(time_), add ? "1" : "0"});
    return add ? retried_if_refused(std::move(c)) : safe_to_repeat(std::move(c));
}

command<value> lock_change::without_script() const {
    const std::string& token = terms_->token();
    if (what_ == kind::release) return commands::delifeq(terms_->key(), token).as<value>();
    commands::set_options options{.if_equal = token};
    if (time_ != milliseconds{0}) options.expiry = std::min(time_, longest_expiry);
    return safe_to_repeat(commands::set(terms_->key(), token, options)).as<value>();
}

std::optional<result<void>> lock_change::answered(result<value> answer) {
    switch (step_) {
        case step::script:
            if (answer || !routing::runs_no_scripts(answer.error())) break;
            no_scripts_ = answer.error();
            step_ = what_ == kind::prolong || what_ == kind::renew ? step::time_left : step::plain;
            return std::nullopt;
        case step::time_left: {
            if (!answer) return answer.error();
            const auto left = answer->view().as_integer();
            if (!left) return left.error();
            const bool has_no_limit = *left == -1;
            if (*left < 0 && !(has_no_limit && what_ == kind::renew)) return outcome(false);
            set_time(milliseconds{*left});
            step_ = step::plain;
            return std::nullopt;
        }
        case step::plain:
            if (!answer && routing::is_not_offered(answer.error())) return *no_scripts_;
            break;
    }
    if (!answer) return answer.error();
    return outcome(answer->view().as_boolean());
}

// @param left  of the lease; -1 ms: it has no limit
void lock_change::set_time(milliseconds left) noexcept {
    if (what_ == kind::prolong) {
        time_ = std::min(time_, milliseconds::max() - left) + left;
    } else if (time_ != milliseconds{0}) {
        time_ = left < milliseconds{0} ? milliseconds{0} : std::max(time_, left);
    }
}

result<void> lock_change::outcome(result<bool> ours) const {
    if (!ours) return ours.error();
    if (*ours) return {};
    return error{errc::lock_lost, "the lock \"" + terms_->key() + "\" is not held any more: its lease has ended"};
}

lock_course::lock_course(milliseconds patience, milliseconds every) noexcept
    : end_{base::later(std::chrono::steady_clock::now(), patience)},
      every_{std::min<milliseconds>(every, std::chrono::hours{24 * 365})} {}  // next() multiplies it

std::optional<milliseconds> lock_course::next() const {
    // Between half of `every_` and one and a half times as long, so that callers that wait for the same lock do not
    // retry together.
    const auto shortest = std::max(every_ / 2, milliseconds{1});
    const auto pause = clients::jitter(shortest, shortest * 3);
    // The last attempt is made at the end of the time, not before.
    const auto left = std::chrono::ceil<milliseconds>(end_ - std::chrono::steady_clock::now());
    if (left <= milliseconds{0}) return std::nullopt;
    return std::min(pause, left);
}

}  // namespace valkeyxx::detail
