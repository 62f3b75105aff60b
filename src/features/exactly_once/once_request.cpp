#include "features/exactly_once/once_request.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "command_core/keys.hpp"
#include "command_core/table.hpp"
#include "features/exactly_once/once_replies.hpp"
#include "resp/encoder.hpp"
#include "resp/request_words.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::features {
namespace {

constexpr std::size_t time_digits = 16;

once_effect effect_of(const listed_command& command) noexcept {
    if (command.has(command_flags::readonly)) return once_effect::reads;
    if (!command.has(command_flags::write) && !command.has(command_flags::hash_script)) return once_effect::publishes;
    return needs_memory(command) ? once_effect::needs_memory : once_effect::writes;
}

std::size_t words_in_code(std::string_view code) noexcept {
    if (code.starts_with('-')) code.remove_prefix(1);
    std::size_t number = 0;
    std::from_chars(code.data(), code.data() + code.size(), number);
    return number % static_cast<std::size_t>(once_effect::reads);
}

// The script may also get the name of the command as an argument.
bool may_publish(const once_script& script, std::span<const std::string_view> words) noexcept {
    return script.may_publish || std::any_of(words.begin(), words.end(), [](std::string_view word) {
               return same_word(word, "PUBLISH") || same_word(word, "SPUBLISH");
           });
}

// Computes two digits at a time, and no leading zeros.
std::array<char, time_digits> padded(std::uint64_t n) noexcept {
    std::array<char, time_digits> digits{};
    digits.fill('0');
    for (std::size_t end = time_digits; n != 0 && end != 0; n /= 100, end -= 2) {
        const auto pair = static_cast<std::uint8_t>(n % 100);
        digits[end - 2] = static_cast<char>('0' + pair / 10);
        digits[end - 1] = static_cast<char>('0' + pair % 10);
    }
    return digits;
}

std::string_view text_of(const std::array<char, time_digits>& digits) noexcept {
    return {digits.data(), digits.size()};
}

// Writes the number as a bulk string, and returns the end.
char* put_number(char* out, std::uint64_t n, bool is_negative = false) noexcept {
    out = resp::put_count(out, '$', (is_negative ? 1 : 0) + resp::decimal_size(n));
    if (is_negative) *out++ = '-';
    return resp::put_line_end(resp::put_decimal(out, n));
}

char* put_text(char* out, std::string_view encoded) noexcept {
    return std::ranges::copy(encoded, out).out;
}

void append_bulk(std::string& out, std::string_view text) {
    const auto before = out.size();
    out.resize(before + resp::bulk_size(text.size()));
    resp::put_bulk(out.data() + before, text);
}

void append_count(std::string& out, char kind, std::size_t count) {
    const auto before = out.size();
    out.resize(before + resp::count_size(count));
    resp::put_count(out.data() + before, kind, count);
}

}  // namespace

once_request::once_request(once_form how, once_record record, std::span<const once_member> commands,
                           std::uint64_t setting, const once_script& script)
    : record_{std::move(record)}, first_{commands.front().facts->info}, form_{how} {
    const bool has_setting = how != once_form::one && how != once_form::named;
    std::size_t most = 288 + record_.name.size();  // bytes of the request: the 288 are for what precedes the commands
    std::size_t words = has_setting ? 10 : 9;      // from EVALSHA to the setting, without the keys of the commands
    boost::container::small_vector<std::string_view, 1> keys;
    std::vector<std::string_view> all;  // the words of the last command
    std::vector<std::uint32_t> positions;
    keys.reserve(commands.size());
    keys_.reserve(commands.size());
    for (const once_member& c : commands) {
        // The commands of a transaction have the slot of its first key.
        const bool has_own_slot = c.facts->route == key_route::slot && how != once_form::transaction;
        const auto add = [&](std::string_view key) {
            keys.push_back(key);
            keys_.push_back(routing::id_of_key(key, has_own_slot ? c.facts->slot : key_slot(key)));
        };
        if (const auto only = routing::only_key_of(*c.facts->info, c.bytes)) {
            add(*only);
        } else {
            all = routing::words_of(c.bytes);
            if (find_keys(*c.facts->info, all, positions) == key_search::found) {
                for (const auto at : positions) add(all[at]);
            }
        }
        words += is_script(how) ? all.size() - 3 - keys.size() : 1 + count_words(c.bytes).count;
        most += c.bytes.size() + 16;
    }
    for (const std::string_view key : keys) most += resp::bulk_size(key.size());
    if (is_script(how) && may_publish(script, all)) form_ = once_form::publishing;
    // A script of the user goes to the server of its first key, as it does without a record.
    follows_first_key_ =
        !keys.empty() && (is_script(how) || std::ranges::all_of(keys, [&](auto key) { return key == keys.front(); }));
    joins_keys_ = is_group(how) && commands.size() > 1 && !follows_first_key_;

    other_words_ = words;
    key_words_ = keys.size();
    if (keys_.size() > 1) {
        std::sort(keys_.begin(), keys_.end());
        keys_.erase(std::unique(keys_.begin(), keys_.end()), keys_.end());
    }
    bytes_.resize(most);
    char* out = resp::put_count(bytes_.data(), '*', words + keys.size());
    out = put_text(out, "$7\r\nEVALSHA\r\n");
    out = resp::put_bulk(out, script.digest);
    out = put_number(out, keys.size() + 1);
    keys_at_ = static_cast<std::size_t>(out - bytes_.data());
    for (const std::string_view key : keys) out = resp::put_bulk(out, key);
    record_at_ = static_cast<std::size_t>(out - bytes_.data());
    out = resp::put_bulk(out, record_.name);
    out = resp::put_bulk(out, text_of(padded(record_.number)));
    tail_at_ = static_cast<std::size_t>(out - bytes_.data());
    out = put_text(out, "$16\r\n0000000000000000\r\n$1\r\n2\r\n");  // for set_terms()
    out = put_number(out, static_cast<std::uint64_t>(record_.kept_for.count()));
    const char form_name = static_cast<char>(form_);
    out = resp::put_bulk(out, {&form_name, 1});
    if (has_setting) out = put_number(out, setting);
    if (is_script(how)) {  // EVAL script numkeys key ... argument ...
        for (std::size_t i = 3 + keys.size(); i < all.size(); ++i) out = resp::put_bulk(out, all[i]);
    } else {
        for (const once_member& c : commands) {
            const counted_words parts = count_words(c.bytes);
            const auto code = parts.count + static_cast<std::size_t>(effect_of(*c.facts->info));
            out = put_number(out, code, runs_with_resp2(c.facts->info->id));
            out = put_text(out, parts.rest);
        }
    }
    bytes_.resize(static_cast<std::size_t>(out - bytes_.data()));
}

// bytes() stay as they are, since the engine has counted them.
void once_request::leave_out(std::size_t nth) {
    constexpr int words_before_commands = 5;
    const std::string_view before = tail();
    std::size_t at = 0;
    for (int i = 0; i < words_before_commands; ++i) resp::read_word(before, at);
    std::size_t begin = at;
    std::size_t words = 0;
    for (std::size_t i = 0; i <= nth; ++i) {
        begin = at;
        words = words_in_code(resp::read_word(before, at));
        for (std::size_t word = 0; word < words; ++word) resp::read_word(before, at);
    }
    std::string after{before.substr(0, begin)};
    append_bulk(after, "0");
    shorter_tail_ = std::move(after.append(before.substr(at)));
    other_words_ -= words;
}

void once_request::set_terms(std::chrono::milliseconds latest, int protocol) noexcept {
    const std::size_t terms_at = resp::count_size(time_digits);
    const auto digits = padded(static_cast<std::uint64_t>(std::max<std::int64_t>(latest.count(), 0)));
    char* const terms = (shorter_tail_.empty() ? bytes_.data() + tail_at_ : shorter_tail_.data()) + terms_at;
    std::copy(digits.begin(), digits.end(), terms);
    // "\r\n$1\r\n" stands between them.
    terms[time_digits + 6] = static_cast<char>('0' + protocol);
}

std::string_view once_request::head(const once_head& how, const once_script& script, std::string& room) const {
    const std::size_t marks = how.mark != nullptr ? 1 : 0;
    const std::size_t others = how.earlier.size() + marks;
    if (others == 0 && how.has_keys && !how.is_whole && shorter_tail_.empty()) return bytes().substr(0, tail_at_);
    const std::size_t keys = (how.has_keys ? key_words_ : 0) + others;
    room.clear();
    room.reserve(tail_at_ + others * (record_.name.size() + 2 * time_digits));
    append_count(room, '*', other_words_ + keys);
    append_bulk(room, how.is_whole ? "EVAL" : "EVALSHA");
    append_bulk(room, how.is_whole ? script.text : script.digest);
    append_bulk(room, std::to_string(keys + 1));
    if (how.has_keys) room.append(bytes_, keys_at_, record_at_ - keys_at_);
    for (const once_record* const other : how.earlier) append_bulk(room, other->name);
    if (marks != 0) append_bulk(room, how.mark->name);
    append_bulk(room, record_.name);
    append_count(room, '$', (1 + others) * time_digits + marks);
    room.append(text_of(padded(record_.number)));
    for (const once_record* const other : how.earlier) room.append(text_of(padded(other->number)));
    if (marks != 0) room.append(text_of(padded(how.mark->number))).append("+");
    return room.append("\r\n");
}

std::string once_request::trimming(bool names_key) const {
    const auto number = padded(record_.number);
    const std::string kept_for = std::to_string(record_.kept_for.count());
    std::vector<std::string_view> call{"EVAL", the_trimming_script(), "1", record_.name, text_of(number), kept_for};
    if (names_key) {
        call[2] = "2";
        call.insert(call.begin() + 3, routing::words_of(bytes_)[3]);
    }
    std::string made;
    resp::append_command(made, call);
    return made;
}

}  // namespace valkeyxx::features
