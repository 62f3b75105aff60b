// The command table, and the lookup of commands by name.
#include "command_core/table.hpp"

#include <algorithm>
#include <cassert>

#include "command_core/module_table.hpp"
#include "command_core/reach_table.hpp"

namespace valkeyxx {

namespace {

// Short names for table.gen.inc.
using flag = command_flags;
using key = key_flags;
constexpr auto at = key_begin::at;
constexpr auto after = key_begin::after;
constexpr auto range = key_extent::range;
constexpr auto counted = key_extent::counted;

#include "command_core/table.gen.inc"

static_assert(std::size(server_entries) == first_module_id, "name the last command_id in module_table.hpp");

// "$8\r\nJSON.GET\r\n", with a zero at the end.
constexpr auto module_heads = [] {
    std::array<std::array<char, 24>, module_commands.size()> heads{};
    for (std::size_t row = 0; row < heads.size(); ++row) {
        const std::string_view name = module_commands[row].name;
        char* out = heads[row].data();
        *out++ = '$';
        if (name.size() >= 10) *out++ = static_cast<char>('0' + name.size() / 10);
        *out++ = static_cast<char>('0' + name.size() % 10);
        for (const std::string_view part : std::array<std::string_view, 3>{"\r\n", name, "\r\n"}) {
            out = std::copy(part.begin(), part.end(), out);
        }
    }
    return heads;
}();

constexpr listed_command module_entry(std::size_t row) {
    const module_command& command = module_commands[row];
    listed_command entry{.id = static_cast<command_id>(first_module_id + row),
                         .name = command.name,
                         .head = module_heads[row].data(),
                         .words = 1,
                         .arity = command.arity,
                         .changes_nothing = has(command.flags, flag::readonly),
                         .flags = command.flags};
    if (!entry.has(flag::module)) {
        entry.keys = {key_spec{at(1), command.keys, entry.has(flag::write) ? key::read_write : key::read_only}};
    }
    if (entry.id == module_id("VRANDMEMBER")) entry.tips = command_tips::nondeterministic_output;
    if (entry.id == module_id("JSON.NUMINCRBY") || entry.id == module_id("JSON.NUMMULTBY"))
        entry.hint = [](std::string_view) { return detail::reply_hint{.rounded_numbers = true}; };
    if (entry.id == module_id("JSON.TYPE"))  // of RedisJSON and Dragonfly, in RESP3
        entry.hint = [](std::string_view) { return detail::reply_hint{.wrapped_matches = true}; };
    return entry;
}

constexpr auto entries = [] {
    std::array<listed_command, first_module_id + module_commands.size()> all{};
    for (std::size_t i = 0; i < all.size(); ++i) {
        all[i] = i < first_module_id ? server_entries[i] : module_entry(i - first_module_id);
        if (i != 0) all[i].reach = usual_reach(all[i]);
    }
    for_each_listed_reach([&all](std::string_view name, command_reach reach) {
        std::size_t row = 0;
        while (all.at(row).name.size() != name.size() || all[row].name != name) ++row;  // no row: does not compile
        all[row].reach = reach;
    });
    return all;
}();

constexpr std::size_t entry_count = std::size(entries);

constexpr bool in_order_of_id() {
    for (std::size_t i = 0; i < entry_count; ++i) {
        if (static_cast<std::size_t>(entries[i].id) != i) return false;
    }
    return true;
}
static_assert(in_order_of_id(), "info_of() takes the id for the index");

constexpr std::size_t longest_word() {
    std::size_t longest = 0;
    for (const listed_command& entry : entries) longest = std::max(longest, entry.name.size());
    return longest;
}

/// FNV-1a over the upper-case word. For a second word, pass the hash of the first one as `start`.
constexpr std::uint32_t hash(std::string_view word, std::uint32_t start = 2166136261u) noexcept {
    for (const char c : word) start = (start ^ static_cast<unsigned char>(ascii_upper(c))) * 16777619u;
    return start;
}

constexpr std::string_view first_word(const listed_command& entry) {
    return entry.name.substr(0, std::min(entry.name.find(' '), entry.name.size()));
}

constexpr std::string_view second_word(const listed_command& entry) {
    return entry.words == 2 ? entry.name.substr(first_word(entry).size() + 1) : std::string_view{};
}

/// Open addressing: the index of an entry is in the first free place from its hash on. Index 0, `raw`, marks a free
/// place.
constexpr std::size_t index_size = 1024;
static_assert(entry_count < index_size / 2, "a fuller index makes the searches long; double it");

constexpr std::size_t place_of(std::uint32_t hash) {
    return (hash ^ (hash >> 16)) % index_size;
}

constexpr auto entry_index = [] {
    std::array<std::uint16_t, index_size> places{};
    for (std::size_t i = 1; i < entry_count; ++i) {
        if (entries[i].has(flag::module)) continue;
        std::size_t place = place_of(hash(second_word(entries[i]), hash(first_word(entries[i]))));
        while (places[place] != 0) place = (place + 1) % index_size;
        places[place] = static_cast<std::uint16_t>(i);
    }
    return places;
}();

const listed_command* search_table(std::uint32_t hash, std::string_view first, std::string_view second) noexcept {
    for (std::size_t place = place_of(hash); entry_index[place] != 0; place = (place + 1) % index_size) {
        const listed_command& entry = entries[entry_index[place]];
        if (same_word(first_word(entry), first) && same_word(second_word(entry), second)) return &entry;
    }
    return nullptr;
}

}  // namespace

constinit const listed_command* const detail::command_entries = entries.data();

const listed_command* find_command(std::string_view name, std::string_view first_arg) noexcept {
    constexpr std::size_t longest = longest_word();
    if (name.empty() || name.size() > longest) return nullptr;
    const std::uint32_t name_hash = hash(name);
    const listed_command* found = search_table(name_hash, name, {});
    if (found == nullptr || !found->has_subcommands || first_arg.empty()) return found;
    if (first_arg.size() > longest) return nullptr;
    return search_table(hash(first_arg, name_hash), name, first_arg);
}

std::span<const listed_command> command_table() noexcept {
    return std::span{entries}.subspan(1, first_module_id - 1);
}

std::string_view table_version() noexcept {
    return server_version;
}

std::string_view newer_table_version() noexcept {
    return newer_server_version;
}

bool reads_only_its_keys(const listed_command& command) noexcept {
    if (command.id == module_id("JSON.MGET")) return false;  // RedisJSON reports changes of its first key only
    // HTTL and HPTTL return the remaining time, which the tips do not show. TOUCH is sent for its effect.
    switch (command.id) {
        case command_id::httl:
        case command_id::hpttl:
        case command_id::touch:
            return false;
        default:
            break;
    }
    const bool all_told = std::ranges::all_of(command.keys, [](const key_spec& spec) {
        return spec.begin.how != key_begin::kind::unknown && !has(spec.flags, key_flags::incomplete);
    });
    return command.has(command_flags::readonly) && !command.has(command_flags::no_mandatory_keys) &&
           !command.has(command_tips::nondeterministic_output) && !command.keys.empty() && all_told;
}

bool changes_are_reported(const listed_command& command) noexcept {
    switch (command.id) {
        case command_id::memory_usage:  // of a stream: includes its groups
        case command_id::xinfo_consumers:
        case command_id::xinfo_groups:
        case command_id::xinfo_stream:
        case command_id::xpending:
            return false;
        default:
            return true;
    }
}

std::string request_name(const listed_command& command, std::string_view bytes) {
    if (&command != &info_of(command_id::raw) || bytes.empty()) return std::string{command.name};
    // *N\r\n$L\r\nNAME\r\n
    const auto start = bytes.find("\r\n", bytes.find('$')) + 2;
    return std::string{bytes.substr(start, bytes.find("\r\n", start) - start)};
}

}  // namespace valkeyxx
