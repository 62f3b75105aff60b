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
#include "routing/request_text.hpp"

namespace valkeyxx::features {
namespace {

constexpr std::size_t time_digits = 16;

once_effect effect_of(const listed_command& command) noexcept {
    if (command.has(command_flags::readonly)) return once_effect::reads;
    if (command.has(command_flags::hash_script)) return once_effect::needs_memory;
    if (!command.has(command_flags::write)) return once_effect::publishes;
    return command.has(command_flags::denyoom) ? once_effect::needs_memory : once_effect::writes;
}

// The script may also get the name of the command as an argument.
bool may_publish(const once_script& script, std::span<const std::string_view> words) noexcept {
    return script.may_publish || std::any_of(words.begin(), words.end(), [](std::string_view word) {
               return same_word(word, "PUBLISH") || same_word(word, "SPUBLISH");
           });
}

std::array<char, time_digits> padded(std::uint64_t n) noexcept {
    std::array<char, time_digits> digits{};
    for (auto digit = digits.rbegin(); digit != digits.rend(); ++digit) {
        *digit = static_cast<char>('0' + n % 10);
        n /= 10;
    }
    return digits;
}

std::string_view text_of(const std::array<char, time_digits>& digits) noexcept {
    return {digits.data(), digits.size()};
}

// Writes the number as a bulk string, after `sign`, and returns the end.
char* put_number(char* out, std::uint64_t n, std::string_view sign = {}) noexcept {
    out = resp::put_count(out, '$', sign.size() + resp::decimal_size(n));
    out = std::copy(sign.begin(), sign.end(), out);
    return resp::put_line_end(resp::put_decimal(out, n));
}

void append_bulk(std::string& out, std::string_view text) {
    const auto before = out.size();
    out.resize(before + resp::bulk_size(text.size()));
    resp::put_bulk(out.data() + before, text);
}

// The keys of the script, among the words of a request.
std::span<const std::string_view> keys_in(std::span<const std::string_view> words) noexcept {
    std::size_t count = 0;
    std::from_chars(words[2].data(), words[2].data() + words[2].size(), count);
    return words.subspan(3, count);
}

}  // namespace

once_request::once_request(once_form how, const once_record& record, std::span<const once_member> commands,
                           std::uint64_t setting, const once_script& script)
    : form_{how} {
    const bool has_setting = how != once_form::one && how != once_form::named;
    std::size_t most = 288 + record.name.size();  // bytes of the request: the 288 are for what precedes the commands
    std::size_t words = has_setting ? 10 : 9;     // from EVALSHA to the setting, without the keys of the commands
    std::vector<std::string_view> keys;
    std::vector<std::string_view> all;  // the words of the last command
    std::vector<std::uint32_t> positions;
    for (const once_member& c : commands) {
        all = routing::words_of(c.bytes);
        if (find_keys(*c.facts->info, all, positions) == key_search::found) {
            for (const auto at : positions) keys.push_back(all[at]);
        }
        words += is_script(how) ? all.size() - 3 - keys.size() : 1 + all.size();
        most += c.bytes.size() + 16;
    }
    for (const std::string_view key : keys) most += resp::bulk_size(key.size());
    if (is_script(how) && may_publish(script, all)) form_ = once_form::publishing;
    // A script of the user goes to the server of its first key, as it does without a record.
    follows_first_key_ =
        !keys.empty() && (is_script(how) || std::ranges::all_of(keys, [&](auto key) { return key == keys.front(); }));

    bytes_.resize(most);
    char* out = resp::put_count(bytes_.data(), '*', words + keys.size());
    out = resp::put_bulk(out, "EVALSHA");
    out = resp::put_bulk(out, script.digest);
    out = put_number(out, keys.size() + 1);
    for (const std::string_view key : keys) out = resp::put_bulk(out, key);
    out = resp::put_bulk(out, record.name);
    out = resp::put_bulk(out, text_of(padded(record.number)));
    terms_at_ = static_cast<std::size_t>(out - bytes_.data()) + resp::count_size(time_digits);
    out = resp::put_bulk(out, text_of(padded(0)));
    out = resp::put_bulk(out, "2");
    out = put_number(out, static_cast<std::uint64_t>(record.kept_for.count()));
    const char form_name = static_cast<char>(form_);
    out = resp::put_bulk(out, {&form_name, 1});
    if (has_setting) out = put_number(out, setting);
    if (is_script(how)) {  // EVAL script numkeys key ... argument ...
        for (std::size_t i = 3 + keys.size(); i < all.size(); ++i) out = resp::put_bulk(out, all[i]);
    } else {
        for (const once_member& c : commands) {
            const counted_words parts = count_words(c.bytes);
            const auto code = parts.count + static_cast<std::size_t>(effect_of(*c.facts->info));
            out = put_number(out, code, runs_with_resp2(c.facts->info->id) ? "-" : "");
            out = std::copy(parts.rest.begin(), parts.rest.end(), out);
        }
    }
    bytes_.resize(static_cast<std::size_t>(out - bytes_.data()));
}

std::string_view once_request::number() const noexcept {
    const std::size_t end = terms_at_ - resp::count_size(time_digits) - 2;
    return std::string_view{bytes_}.substr((after_at_ != 0 ? after_at_ : end) - time_digits, time_digits);
}

std::size_t once_request::arguments_at() const noexcept {
    return static_cast<std::size_t>(number().data() - bytes_.data()) - resp::count_size(time_digits);
}

void once_request::run_after(const once_request& before) {
    const auto words = routing::words_of(bytes_);
    const auto keys = keys_in(words);
    const std::string_view earlier = keys_in(routing::words_of(before.bytes_)).back();
    const std::size_t terms = terms_at_ - resp::count_size(time_digits);

    std::string whole(bytes_.size() + earlier.size() + time_digits + 16, '\0');
    char* out = resp::put_count(whole.data(), '*', words.size() + 1);
    out = resp::put_bulk(out, words[0]);
    out = resp::put_bulk(out, words[1]);
    out = put_number(out, keys.size() + 1);
    for (const std::string_view key : keys.first(keys.size() - 1)) out = resp::put_bulk(out, key);
    out = resp::put_bulk(out, earlier);
    out = resp::put_bulk(out, keys.back());
    out = resp::put_count(out, '$', 2 * time_digits);
    out = std::copy(number().begin(), number().end(), out);
    after_at_ = static_cast<std::size_t>(out - whole.data());
    out = std::copy(before.number().begin(), before.number().end(), out);
    out = resp::put_line_end(out);
    const std::size_t moved = static_cast<std::size_t>(out - whole.data()) - terms;
    out = std::copy(bytes_.data() + terms, bytes_.data() + bytes_.size(), out);
    whole.resize(static_cast<std::size_t>(out - whole.data()));
    terms_at_ += moved;
    bytes_ = std::move(whole);
}

void once_request::set_terms(std::chrono::milliseconds latest, int protocol, bool in_order) noexcept {
    if (after_at_ != 0 && !in_order)
        std::fill_n(bytes_.begin() + static_cast<std::ptrdiff_t>(after_at_), time_digits, '0');
    const auto digits = padded(static_cast<std::uint64_t>(std::max<std::int64_t>(latest.count(), 0)));
    std::copy(digits.begin(), digits.end(), bytes_.begin() + static_cast<std::ptrdiff_t>(terms_at_));
    // "\r\n$1\r\n" stands between them.
    bytes_[terms_at_ + time_digits + 6] = static_cast<char>('0' + protocol);
}

once_request once_request::without_keys() const {
    const auto words = routing::words_of(bytes_);
    const std::size_t records = after_at_ != 0 ? 2 : 1;
    const auto keys = keys_in(words);
    once_request made;
    made.form_ = form_;
    made.bytes_ = '*' + std::to_string(words.size() - keys.size() + records) + "\r\n";
    for (const std::string_view word : {words[0], words[1], std::string_view{records == 2 ? "2" : "1"}}) {
        append_bulk(made.bytes_, word);
    }
    for (const std::string_view record : keys.last(records)) append_bulk(made.bytes_, record);
    const std::size_t removed = arguments_at() - made.bytes_.size();
    made.bytes_.append(bytes_, arguments_at());
    made.terms_at_ = terms_at_ - removed;
    made.after_at_ = after_at_ != 0 ? after_at_ - removed : 0;
    return made;
}

std::string once_request::trimming(bool names_key) const {
    const auto words = routing::words_of(bytes_);
    const auto has_number = [this](std::string_view word) { return word.data() == number().data(); };
    const std::string_view kept_for = std::find_if(words.begin(), words.end(), has_number)[3];
    const auto keys = keys_in(words);
    std::vector<std::string_view> call{"EVAL", the_trimming_script(), "1", keys.back(), number(), kept_for};
    if (names_key) {
        call[2] = "2";
        call.insert(call.begin() + 3, keys.front());
    }
    std::string made;
    resp::append_command(made, call);
    return made;
}

whole_once_request with_script(std::string_view once_request, const once_script& script) {
    const std::size_t count_end = once_request.find('\n') + 1;
    const std::size_t digest_end = count_end + resp::bulk_size(7) + resp::bulk_size(40);
    whole_once_request whole{.head = std::string{once_request.substr(0, count_end)},
                             .tail = once_request.substr(digest_end)};
    append_bulk(whole.head, "EVAL");
    append_bulk(whole.head, script.text);
    return whole;
}

}  // namespace valkeyxx::features
