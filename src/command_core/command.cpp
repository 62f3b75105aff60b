#include <valkeyxx/command.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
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

void detail::resize_request(request_memory& memory, std::size_t size) {
    auto* const resized = static_cast<char*>(std::realloc(memory.get(), size));
    if (resized == nullptr) throw std::bad_alloc{};
    static_cast<void>(memory.release());  // realloc() has freed or reused it
    memory.reset(resized);
}

namespace {

// The properties that are assumed for a command that the table does not contain.
const listed_command& unknown_command() noexcept {
    return info_of(command_id::raw);
}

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

// The beginning of a request is its number of words and its name.
[[gnu::always_inline]] inline std::size_t size_of_beginning(const listed_command& info, std::size_t args) noexcept {
    return resp::count_size(info.words + args) + info.head.size();
}

[[gnu::always_inline]] inline char* put_beginning(char* out, const listed_command& info, std::size_t args) noexcept {
    out = resp::put_count(out, '*', info.words + args);
    detail::copy_bytes(out, info.head.data(), info.head.size());
    return out + info.head.size();
}

[[gnu::always_inline]] inline std::size_t size_of_all(std::span<const std::string_view> args) noexcept {
    std::size_t size = 0;
    for (const std::string_view arg : args) size += resp::bulk_size(arg.size());
    return size;
}

[[gnu::flatten]] char* put_all(char* out, std::span<const std::string_view> args) noexcept {
    for (const std::string_view arg : args) out = resp::put_bulk(out, arg);
    return out;
}

// For XREAD, `$` means what is added from now on: a second run would miss what has arrived since the first one.
bool may_repeat(const listed_command& info, std::span<const std::string_view> args) noexcept {
    return info.changes_nothing && (info.id != command_id::xread || std::ranges::find(args, "$") == args.end());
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
    char* const begin = reserve(size_of_beginning(info, args.size()) + size_of_all(args));
    const char* const p = put_all(put_beginning(begin, info, args.size()), args);
    size_ = static_cast<std::size_t>(p - begin);
    if (where == keys::first && !args.empty()) [[likely]] {
        facts_.slot = key_slot(args.front());
        facts_.route = key_route::slot;
    } else {
        set_keys(args, where);
    }
    facts_.repeatable = may_repeat(info, args);
}

encoded_command::encoded_command(command_id id, std::span<const std::string_view> args,
                                 std::span<const std::string_view> its_keys)
    : encoded_command{id, args, keys::none} {
    if (!its_keys.empty()) set_keys(its_keys, keys::all);
}

encoded_command::encoded_command(command_id id, const detail::shared_script& code,
                                 std::span<const std::string_view> its_keys, std::span<const std::string_view> args)
    : facts_{.info = &info_of(id), .repeatable = info_of(id).changes_nothing, .how = handling::script} {
    const listed_command& sent = info_of(id == command_id::eval_ro ? command_id::evalsha_ro : command_id::evalsha);
    std::array<char, resp::max_integer_size> digits;
    const std::array<std::string_view, 2> first{code.digest(),
                                                {digits.data(), resp::put_decimal(digits.data(), its_keys.size())}};
    const std::size_t count = first.size() + its_keys.size() + args.size();
    size_ = size_of_beginning(sent, count) + size_of_all(first) + size_of_all(its_keys) + size_of_all(args);
    heap_ = detail::allocate_request(offset_of_memory(size_) + sizeof(detail::caller_memory));
    put_all(put_all(put_all(put_beginning(heap_.get(), sent, count), first), its_keys), args);
    new (heap_.get() + offset_of_memory(size_)) detail::caller_memory{.added = code.text().size(), .script = code};
    has_memory_ = 1;
    options_.set_special(true);
    if (!its_keys.empty()) set_keys(its_keys, keys::all);
}

encoded_command::encoded_command(command_id id, std::string_view key)
    : facts_{.info = &info_of(id), .route = key_route::slot, .repeatable = info_of(id).changes_nothing} {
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
    char* const begin = reserve(size_of_beginning(info, 1) + resp::bulk_size(key.size()));
    size_ = static_cast<std::size_t>(resp::put_bulk(put_beginning(begin, info, 1), key) - begin);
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
    char* const begin = reserve(resp::count_size(words.size()) + size_of_all(words));
    size_ = static_cast<std::size_t>(put_all(resp::put_count(begin, '*', words.size()), words) - begin);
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
    facts_.repeatable = may_repeat(*facts_.info, words);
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
        destroy_memory();
        heap_ = std::move(both);
        options_.set_special(true);
    } else {
        request_memory larger = all.size() > inline_bytes ? detail::allocate_request(all.size()) : nullptr;
        destroy_memory();
        heap_ = std::move(larger);
        std::memcpy(heap_ ? heap_.get() : inline_.data(), all.data(), all.size());
    }
    size_ = all.size();
    has_memory_ = with != nullptr ? 1 : 0;
}

const detail::caller_memory* encoded_command::stored_memory() const noexcept {
    const void* const stored = heap_.get() + offset_of_memory(size_);
    return std::launder(static_cast<const detail::caller_memory*>(stored));
}

void encoded_command::destroy_stored_memory() noexcept {
    std::destroy_at(stored_memory());
    has_memory_ = 0;
}

void encoded_command::reply_into(std::span<char> buffer) {
    // GETEX changes only the time to live, and LMOVE leaves its element in a list. So their values can be read again.
    constexpr std::array harmless{command_id::getex, command_id::lmove, command_id::blmove, command_id::rpoplpush,
                                  command_id::brpoplpush};
    const listed_command& info = *facts_.info;
    const bool keeps_value =
        info.changes_nothing || info.has(command_flags::readonly) || std::ranges::contains(harmless, info.id);
    if (!keeps_value && facts_.how != handling::moved_from) {
        throw exception{error{errc::invalid_argument,
                              name() + ": into() is only for known reads, since the reply of a write would be lost if "
                                       "the buffer is too small; read it as a std::string"}};
    }
    detail::caller_memory with = has_memory_ != 0 ? *stored_memory() : detail::caller_memory{};
    with.buffer = buffer;
    set_bytes(bytes(), &with);
}

void encoded_command::attach_digest(std::string_view digest) {
    if (facts_.info->id != command_id::eval && facts_.info->id != command_id::eval_ro)
        throw exception{error{errc::invalid_argument, name() + ": only EVAL and EVAL_RO can get a digest"}};
    if (facts_.how == handling::script) return;
    detail::caller_memory with = has_memory_ != 0 ? *stored_memory() : detail::caller_memory{};
    with.script = {std::string{script_named_in(bytes())}, std::string{digest}};
    with.added = with.script.text().size();
    set_bytes(as_evalsha(bytes(), digest), &with);
    facts_.how = handling::script;
}

void encoded_command::take_effect_once(std::string_view name, std::chrono::milliseconds kept_for) {
    const handling how = facts_.how;
    if (how == handling::without_keys || how == handling::moved_from) return;
    // If only the time of cached() is invalid, a later call can correct it. Then the name still counts.
    if (how == handling::uncacheable && !can_be_cached(facts_)) return;
    const std::string time = std::to_string(std::min(kept_for, longest_expiry).count());
    const std::array<std::string_view, 2> words{name, time};
    detail::caller_memory with = has_memory_ != 0 ? *stored_memory() : detail::caller_memory{};
    const detail::shared_script code = std::move(with.script);
    if (code) with.added = 0;
    std::string whole = code ? as_eval(bytes(), code.text()) : std::string{bytes()};
    resp::append_command(whole, words);
    set_bytes(whole, with.buffer || !with.value.empty() ? &with : nullptr);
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
