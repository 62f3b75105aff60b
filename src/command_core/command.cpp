#include <valkeyxx/command.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <new>
#include <string>
#include <utility>
#include <vector>

#include "command_core/in_place.hpp"
#include "command_core/keys.hpp"
#include "command_core/longest_expiry.hpp"
#include "command_core/script_request.hpp"
#include "command_core/slot_arguments.hpp"
#include "command_core/table.hpp"
#include "command_core/without_keys.hpp"
#include "resp/encoder.hpp"

#include <valkeyxx/detail/hinted_reply.hpp>

namespace valkeyxx {

request_memory detail::allocate_request(std::size_t size) {
    request_memory memory{static_cast<char*>(std::malloc(size))};
    if (!memory) throw std::bad_alloc{};
    return memory;
}

namespace {

// The properties that are assumed for a command that the table does not contain.
const listed_command& unknown_command() noexcept {
    return info_of(command_id::raw);
}

constexpr std::size_t longest_header = 5;  // "$99\r\n": arguments that are stored inline are shorter than 100 bytes

// The usual commands whose only argument is a key. Heads of two words are longer.
constexpr std::size_t longest_short_head = 16;
constexpr std::size_t longest_short_key = 64;

struct key_header {
    std::array<char, 7> text;  // "$16\r\n"
    std::uint8_t size;
};

constexpr auto key_headers = [] {
    std::array<key_header, longest_short_key + 1> all{};
    for (std::size_t n = 0; n < all.size(); ++n) {
        const auto tens = static_cast<char>('0' + n / 10);
        const auto ones = static_cast<char>('0' + n % 10);
        all[n] = n < 10 ? key_header{{'$', ones, '\r', '\n'}, 4} : key_header{{'$', tens, ones, '\r', '\n'}, 5};
    }
    return all;
}();

bool may_repeat(repeatable r) noexcept {
    return r == repeatable::read_only || r == repeatable::last_write_wins;
}

// Whether the options allow a repeat. `args` does not include the words of the name.
bool may_repeat_with(const listed_command& info, std::span<const std::string_view> args) {
    return !repeat_depends_on_arguments(info) || may_repeat(repeat_class(info, args, info.words));
}

// Whether the reply may be cached. The table decides, since earlier options have changed `how`.
bool can_be_cached(const command_facts& facts) noexcept {
    const bool has_keys = facts.route == key_route::slot || facts.route == key_route::cross_slot;
    return has_keys && facts.info->how == handling::ordinary && reads_only_its_keys(*facts.info);
}

// Like that of every command, the memory has room for a copy of fixed size: see copy_padded().
constexpr std::size_t offset_of_memory(std::size_t request_size) noexcept {
    constexpr std::size_t unit = alignof(detail::caller_memory);
    return (std::max(request_size, detail::padded_size) + unit - 1) / unit * unit;
}

}  // namespace

encoded_command::encoded_command(command_id id, std::span<const std::string_view> args, keys where)
    : facts_{.info = &info_of(id), .how = info_of(id).how} {
    const listed_command& info = *facts_.info;
    // An upper bound is enough to decide whether the request fits inline. The exact size is computed only if it does
    // not.
    std::size_t size = longest_header + info.head.size();
    for (std::string_view arg : args) size += longest_header + arg.size() + 2;
    if (size > inline_bytes) {
        size = resp::count_size(info.words + args.size()) + info.head.size();
        for (std::string_view arg : args) size += resp::bulk_size(arg.size());
    }
    char* const begin = reserve(size);
    char* p = resp::put_count(begin, '*', info.words + args.size());
    detail::copy_bytes(p, info.head.data(), info.head.size());
    p += info.head.size();
    for (std::string_view arg : args) p = resp::put_bulk(p, arg);
    size_ = static_cast<std::size_t>(p - begin);
    if (where == keys::first && !args.empty()) [[likely]] {
        facts_.slot = key_slot(args.front());
        facts_.route = key_route::slot;
    } else {
        set_keys(args, where);
    }
    facts_.repeatable = may_repeat(info.repeat) && may_repeat_with(info, args);
}

encoded_command::encoded_command(command_id id, std::string_view key)
    // The key is the only argument, so there are no options that could forbid a repeat.
    : facts_{.info = &info_of(id), .route = key_route::slot, .repeatable = may_repeat(info_of(id).repeat)} {
    const std::string_view head = facts_.info->head;
    if (head.size() < 8 || head.size() > longest_short_head || key.size() > longest_short_key) [[unlikely]] {
        encode_with_any_key(key);
        return;
    }
    constexpr std::string_view two_words = "*2\r\n";
    static_assert(two_words.size() + longest_short_head + resp::bulk_size(longest_short_key) <= inline_bytes);
    char* const begin = inline_.data();
    std::memcpy(begin, two_words.data(), two_words.size());
    detail::copy_ends<8>(begin + two_words.size(), head.data(), head.size());
    char* p = begin + two_words.size() + head.size();
    const key_header& header = key_headers[key.size()];
    std::memcpy(p, &header, sizeof header);  // the key overwrites what is too much
    p += header.size;
    detail::copy_bytes(p, key.data(), key.size());
    size_ = static_cast<std::size_t>(resp::put_line_end(p + key.size()) - begin);
    facts_.slot = key_slot(key);
}

[[gnu::noinline]] void encoded_command::encode_with_any_key(std::string_view key) {
    const listed_command& info = *facts_.info;
    char* const begin = reserve(resp::count_size(info.words + 1U) + info.head.size() + resp::bulk_size(key.size()));
    char* const p = resp::put_count(begin, '*', info.words + 1U);
    detail::copy_bytes(p, info.head.data(), info.head.size());
    size_ = static_cast<std::size_t>(resp::put_bulk(p + info.head.size(), key) - begin);
    facts_.slot = key_slot(key);
}

void encoded_command::set_keys(std::span<const std::string_view> args, keys where) {
    if (where == keys::none) return;
    if (where == keys::by_table) {
        std::vector<std::string_view> words(facts_.info->words);
        words.insert(words.end(), args.begin(), args.end());
        set_keys_by_table(words);
        return;
    }
    if (args.empty()) {
        const bool any_number = where == keys::all || where == keys::every_other;
        if (any_number && reply_without_keys(facts_.info->id)) facts_.how = handling::without_keys;
        return;
    }
    facts_.slot = key_slot(args.front());
    facts_.route = key_route::slot;
    if (where == keys::first) return;
    const std::size_t stride = where == keys::all ? 1 : 2;
    for (std::size_t i = stride; i < args.size(); i += stride) {
        if (key_slot(args[i]) != facts_.slot) {
            facts_.route = key_route::cross_slot;
            return;
        }
    }
}

encoded_command::encoded_command(std::span<const std::string_view> words) {
    std::size_t size = resp::count_size(words.size());
    for (std::string_view word : words) size += resp::bulk_size(word.size());
    char* const begin = reserve(size);
    char* p = resp::put_count(begin, '*', words.size());
    for (std::string_view word : words) p = resp::put_bulk(p, word);
    size_ = static_cast<std::size_t>(p - begin);
    set_facts(words);
}

encoded_command::encoded_command(request_memory memory, std::span<std::string_view> words)
    : size_{encode_in_place(memory, words)}, heap_{std::move(memory)} {
    set_facts(words);
}

void encoded_command::set_facts(std::span<const std::string_view> words) {
    if (words.empty()) throw exception{error{errc::invalid_argument, "a command needs at least its name"}};
    facts_.info = find_command(words[0], words.size() > 1 ? words[1] : std::string_view{});
    if (facts_.info == nullptr) {
        facts_.info = &unknown_command();
        set_keys(words.subspan(1), keys::first);
        facts_.route = key_route::unlisted;
        return;
    }
    facts_.how = facts_.info->how;
    facts_.repeatable = may_repeat(repeat_class(*facts_.info, words));
    set_keys_by_table(words);
}

// `words` includes the words of the name.
void encoded_command::set_keys_by_table(std::span<const std::string_view> words) {
    std::vector<std::uint32_t> positions;
    // If the keys cannot be found (the request is malformed, or only the server can find them), the command has no
    // slot. The server then replies with its own error, or with a MOVED that names the slot.
    if (find_keys(*facts_.info, words, positions) != key_search::found || positions.empty()) {
        route_by_slot_arguments(facts_, words);
        return;
    }
    std::vector<std::string_view> key_list;
    key_list.reserve(positions.size());
    for (std::uint32_t at : positions) key_list.push_back(words[at]);
    set_keys(key_list, keys::all);
}

// If `with` is set, it and `all` may point into this command.
void encoded_command::set_bytes(std::string_view all, const detail::caller_memory* with) {
    if (with != nullptr) {
        auto both = detail::allocate_request(offset_of_memory(all.size()) + sizeof *with);
        std::memcpy(both.get(), all.data(), all.size());
        new (both.get() + offset_of_memory(all.size())) detail::caller_memory{*with};
        heap_ = std::move(both);
        options_.set_special(true);
    } else {
        if (all.size() <= inline_bytes) heap_.reset();
        std::memcpy(reserve(all.size()), all.data(), all.size());
    }
    size_ = all.size();
    has_memory_ = with != nullptr ? 1 : 0;
}

const detail::caller_memory* encoded_command::stored_memory() const noexcept {
    const void* const stored = heap_.get() + offset_of_memory(size_);
    return std::launder(static_cast<const detail::caller_memory*>(stored));
}

void encoded_command::reply_into(std::span<char> buffer) {
    detail::caller_memory with = has_memory_ != 0 ? *stored_memory() : detail::caller_memory{};
    with.buffer = buffer;
    set_bytes(bytes(), &with);
}

void encoded_command::attach_digest(std::string_view digest) {
    std::string whole{bytes()};
    whole += digest;
    set_bytes(whole, memory());
    facts_.how = handling::script;
}

void encoded_command::take_effect_once(std::string_view name, std::chrono::milliseconds kept_for) {
    const handling how = facts_.how;
    if (how == handling::without_keys || how == handling::moved_from) return;
    // If only the time of cached() is invalid, a later call can correct it. Then the name still counts.
    if (how == handling::uncacheable && !can_be_cached(facts_)) return;
    const std::string time = std::to_string(std::min(kept_for, longest_expiry).count());
    const std::array<std::string_view, 2> words{name, time};
    std::string whole{bytes()};
    if (how == handling::script) whole.resize(whole.size() - script_request::digest_size);
    resp::append_command(whole, words);
    set_bytes(whole, memory());
    if (how != handling::uncacheable) facts_.how = handling::named_once;
    options_.set_once(true);
    options_.set_named();
}

void encoded_command::allow_cache(std::chrono::milliseconds ttl) noexcept {
    if (facts_.how == handling::without_keys || facts_.how == handling::moved_from) return;
    if (!can_be_cached(facts_) || ttl.count() <= 0) {
        facts_.how = handling::uncacheable;
    } else if (options_.named()) {
        facts_.how = handling::named_once;  // is sent each time, as without a cache
    } else {
        facts_.how = changes_are_reported(*facts_.info) ? handling::cached : handling::ordinary;
    }
    const std::chrono::milliseconds bound{facts_.kept_for};
    facts_.kept_for = detail::brief_time{options_.bounded() ? std::min(ttl, bound) : ttl};
    if (facts_.how == handling::cached && facts_.kept_for.is_zero()) facts_.how = handling::ordinary;
    options_.set_special(facts_.how != handling::ordinary || has_memory_ != 0);
}

void encoded_command::limit_staleness(std::chrono::milliseconds bound) noexcept {
    if (facts_.info->has(command_flags::write)) return;
    const bool is_cached = facts_.how == handling::cached;
    const std::chrono::milliseconds ttl{facts_.kept_for};
    facts_.kept_for = detail::brief_time{is_cached ? std::min(ttl, bound) : bound};
    options_.set_bounded();
    if (is_cached && facts_.kept_for.is_zero()) {
        facts_.how = handling::ordinary;
        options_.set_special(has_memory_ != 0);
    }
}

std::string encoded_command::name() const {
    return request_name(*facts_.info, bytes());
}

void encoded_command::copy_from(const encoded_command& other) {
    set_bytes(other.bytes(), other.memory());
    facts_ = other.facts_;
    options_ = other.options_;
}

detail::reply_hint detail::hint_of(const encoded_command& command) noexcept {
    const auto hint = command.facts().info->hint;
    return hint != nullptr ? hint(command.bytes()) : reply_hint{};
}

}  // namespace valkeyxx
