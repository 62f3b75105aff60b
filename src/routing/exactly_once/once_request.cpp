#include "routing/exactly_once/once_request.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "command/keys.hpp"
#include "command/table.hpp"
#include "resp/encoder.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing {
namespace {

constexpr std::size_t time_digits = 16;
constexpr std::size_t most_words = 7900;  // Lua passes at most 8000 arguments to a command

// The number of words of a command, and the rest of it after that header.
struct counted {
    std::size_t words = 0;
    std::string_view rest;
};
counted count_words(std::string_view bytes) noexcept {
    counted c;
    const auto [end, problem] = std::from_chars(bytes.data() + 1, bytes.data() + bytes.size(), c.words);
    c.rest = bytes.substr(static_cast<std::size_t>(end - bytes.data()) + 2);
    return c;
}

// Replies that can be arrays with nulls in them, which Lua cannot hold with RESP3.
bool may_contain_nulls(command_id id) noexcept {
    switch (id) {
        case command_id::geohash:
        case command_id::geopos:
        case command_id::hgetdel:
        case command_id::hgetex:
        case command_id::hmget:
        case command_id::mget:
        case command_id::sort:
        case command_id::sort_ro:
        case command_id::xautoclaim:
        case command_id::xclaim:
        case command_id::xpending:
        case command_id::zmscore:
            return true;
        default:
            return false;
    }
}

bool is_counter(command_id id) noexcept {
    switch (id) {
        case command_id::incr:
        case command_id::incrby:
        case command_id::decr:
        case command_id::decrby:
        case command_id::hincrby:
            return true;
        default:
            return false;
    }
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

}  // namespace

bool harmful_twice(const command_facts& command) noexcept {
    return !command.repeatable && !command.info->has(command_flags::readonly);
}

const char* once_obstacle(const once_member& command) {
    const listed_command& info = *command.facts->info;
    if (info.id == command_id::raw || info.has(command_flags::module)) return "the client does not know the command";
    const counted c = count_words(command.bytes);
    if (c.words > most_words) return "scripts cannot run commands with so many arguments";
    if (!info.takes(c.words)) return "it has the wrong number of arguments";
    if (command.facts->route != key_route::slot || info.keys.empty()) return "it has no key, or keys of several slots";
    if (has_program(*command.facts)) {
        const auto words = words_of(command.bytes);
        return words.size() > 1 && words[1].starts_with("#!") ? "its script has flags (#!)" : nullptr;
    }
    if (info.has(command_flags::noscript) || info.has(command_flags::blocking)) return "scripts cannot run it";
    if (info.id == command_id::bitfield || info.id == command_id::bitfield_ro)
        return "scripts cannot return its integers exactly";
    return nullptr;
}

once_name read_once_name(std::string_view command) {
    for (std::size_t size = 0; (size = request_size(command)) != command.size();) command.remove_prefix(size);
    const auto words = words_of(command);
    std::int64_t kept_for = 0;
    std::from_chars(words[1].data(), words[1].data() + words[1].size(), kept_for);
    return {.text = words[0], .kept_for = std::chrono::milliseconds{kept_for}};
}

std::string_view without_once_name(std::string_view command) {
    return command.substr(0, request_size(command));
}

bool has_program(const command_facts& command) noexcept {
    return command.info->id == command_id::eval;
}

once_request::once_request(form how, const once_record& record, std::span<const once_member> commands,
                           const once_script& script) {
    std::size_t most =
        256 + record.name.size();  // bytes of the request: the 256 are for what precedes keys and commands
    std::size_t words = 9;  // EVALSHA, digest, number of keys, record, and the five arguments before the commands
    std::vector<std::string_view> keys;
    std::vector<std::uint32_t> positions;
    for (const once_member& c : commands) {
        const auto all = words_of(c.bytes);
        if (find_keys(*c.facts->info, all, positions) == key_search::found) {
            for (const auto at : positions) keys.push_back(all[at]);
        }
        words += how == form::script ? all.size() - 3 - keys.size() : 1 + all.size();
        most += c.bytes.size() + 16;
    }
    for (const std::string_view key : keys) most += resp::bulk_size(key.size());

    bytes_.resize(most);
    char* out = resp::put_count(bytes_.data(), '*', words + keys.size());
    out = resp::put_bulk(out, "EVALSHA");
    out = resp::put_bulk(out, script.digest);
    out = put_number(out, keys.size() + 1);
    out = resp::put_bulk(out, record.name);
    for (const std::string_view key : keys) out = resp::put_bulk(out, key);
    out = resp::put_bulk(out, text_of(padded(record.number)));
    terms_at_ = static_cast<std::size_t>(out - bytes_.data()) + resp::count_size(time_digits);
    out = resp::put_bulk(out, text_of(padded(0)));
    out = resp::put_bulk(out, "2");
    out = put_number(out, static_cast<std::uint64_t>(record.kept_for.count()));
    const char form_name = static_cast<char>(how);
    out = resp::put_bulk(out, {&form_name, 1});
    if (how == form::script) {  // EVAL script numkeys key ... argument ...
        const auto all = words_of(commands.front().bytes);
        for (std::size_t i = 3 + keys.size(); i < all.size(); ++i) out = resp::put_bulk(out, all[i]);
    } else {
        for (const once_member& c : commands) {
            const counted parts = count_words(c.bytes);
            out = put_number(out, parts.words, may_contain_nulls(c.facts->info->id) ? "-" : "");
            out = std::copy(parts.rest.begin(), parts.rest.end(), out);
        }
    }
    bytes_.resize(static_cast<std::size_t>(out - bytes_.data()));
}

std::string_view once_request::number() const noexcept {
    const std::size_t end = terms_at_ - resp::count_size(time_digits) - 2;
    return std::string_view{bytes_}.substr((after_at_ != 0 ? after_at_ : end) - time_digits, time_digits);
}

void once_request::run_after(const once_request& before) {
    const auto words = words_of(bytes_);
    const std::string_view record = words[3];
    const std::string_view earlier = words_of(before.bytes_)[3];
    const auto at = [this](std::string_view word) { return static_cast<std::size_t>(word.data() - bytes_.data()); };
    const std::size_t keys_at = at(record) + record.size() + 2;
    const std::size_t numbers_at = at(number()) - resp::count_size(time_digits);
    const std::size_t terms = terms_at_ - resp::count_size(time_digits);
    std::size_t keys = 0;
    std::from_chars(words[2].data(), words[2].data() + words[2].size(), keys);

    std::string whole(bytes_.size() + earlier.size() + time_digits + 16, '\0');
    char* out = resp::put_count(whole.data(), '*', words.size() + 1);
    out = resp::put_bulk(out, words[0]);
    out = resp::put_bulk(out, words[1]);
    out = put_number(out, keys + 1);
    out = resp::put_bulk(out, record);
    out = resp::put_bulk(out, earlier);
    out = std::copy(bytes_.data() + keys_at, bytes_.data() + numbers_at, out);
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
    bytes_[terms_at_ + time_digits + 6] = protocol == 3 ? '3' : '2';
}

reply_view as_counter(const listed_command& command, reply_view reply, resp::node& room) noexcept {
    if (reply.kind() != value_kind::bulk_string || !is_counter(command.id)) return reply;
    room = *reply.node();
    room.kind = value_kind::integer;
    return {reply.bytes(), &room};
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

}  // namespace valkeyxx::routing
