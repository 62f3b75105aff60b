#include "routing/fanout/fanout.hpp"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <utility>

#include "resp/encoder.hpp"
#include "resp/request_words.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {
namespace {

// A key and its value, if there is one, as in the request: "$1\r\nk\r\n", for MSET "$1\r\nk\r\n$5\r\nvalue\r\n".
struct entry {
    std::string_view bytes;
    std::uint32_t next;   // the next entry for its slot; 0: none
    std::uint32_t last;   // in the first entry for a slot: the last one
    std::uint32_t words;  // in the first entry for a slot: of all of them; otherwise 0
    std::uint16_t slot;
};

// The keys of all these commands follow the name, and are evenly spaced up to the end.
std::vector<entry> entries_of(std::string_view request, const listed_command& info) {
    const auto step = static_cast<std::size_t>(info.keys[0].extent.step);
    std::size_t at = 0;
    std::size_t left = resp::read_header(request, at) - info.words;
    for (std::size_t i = 0; i < info.words; ++i) resp::read_word(request, at);
    std::vector<entry> entries((left + step - 1) / step);
    for (entry& e : entries) {
        const std::size_t begin = at;
        const std::size_t words = std::min(step, left);  // the last key may lack its value
        e.slot = key_slot(resp::read_word(request, at));
        for (std::size_t i = 1; i < words; ++i) resp::read_word(request, at);
        e.bytes = {request.data() + begin, at - begin};
        e.words = static_cast<std::uint32_t>(words);
        left -= words;
    }
    return entries;
}

// Links the entries for each slot, and returns the number of slots.
std::size_t link_by_slot(std::span<entry> entries) {
    // A hash table. It is at most half full, or has a place for each slot.
    std::vector<entry*> first_of(std::min<std::size_t>(std::bit_ceil(2 * entries.size()), slot_count));
    const std::size_t mask = first_of.size() - 1;
    std::size_t slots = 0;
    for (std::uint32_t i = 0; i < entries.size(); ++i) {
        entry& e = entries[i];
        std::size_t at = e.slot & mask;
        while (first_of[at] != nullptr && first_of[at]->slot != e.slot) at = (at + 1) & mask;
        if (entry* const first = first_of[at]) {
            entries[std::exchange(first->last, i)].next = i;
            first->words += std::exchange(e.words, 0);
        } else {
            first_of[at] = &e;
            e.last = i;
            ++slots;
        }
    }
    return slots;
}

[[gnu::always_inline]] inline char* put_bytes(char* out, std::string_view bytes) noexcept {
    detail::copy_bytes(out, bytes.data(), bytes.size());
    return out + bytes.size();
}

}  // namespace

spread spread_without_slot(const command_facts& facts) noexcept {
    const listed_command& info = *facts.info;
    if (facts.route == key_route::owners) return spread::owners;
    if (facts.route == key_route::cross_slot) {
        // Commands that return a count (DEL, EXISTS) can always be split. For others, the caller must have allowed it.
        const bool allowed = facts.split || info.response == response_policy::agg_sum;
        return allowed && info.request == request_policy::multi_shard ? spread::slots : spread::one;
    }
    switch (info.reach) {
        case command_reach::all_shards:
            return spread::primaries;
        case command_reach::all_nodes:
        case command_reach::all_servers:
            return spread::nodes;
        case command_reach::running_script:
            return spread::running;
        case command_reach::shard_channels:
            return spread::channels;
        default:
            return spread::one;
    }
}

std::vector<std::uint16_t> slots_of_channels(std::string_view request, const command_facts& facts) {
    const auto words = words_of(request);
    std::vector<std::uint16_t> slots;
    for (std::size_t i = facts.info->words; i < words.size(); ++i) slots.push_back(key_slot(words[i]));
    return slots;
}

bool concerns_later_commands(const command_facts& facts) noexcept {
    const command_id id = facts.info->id;
    return facts.info->has(command_flags::write) || id == command_id::script_load || id == command_id::script_flush ||
           id == command_id::config_set;
}

bool concerns_all_keys(const command_facts& facts) noexcept {
    const command_id id = facts.info->id;
    return removes_all_keys(facts) || id == command_id::dbsize || id == command_id::keys;
}

bool removes_all_keys(const command_facts& facts) noexcept {
    return facts.info->id == command_id::flushall || facts.info->id == command_id::flushdb;
}

split_command split_by_slot(std::string_view request, const command_facts& facts) {
    std::vector<entry> entries = entries_of(request, *facts.info);
    const std::size_t slots = link_by_slot(entries);
    const std::string_view name = facts.info->head;
    const std::size_t longest_start = resp::count_size(request.size()) + name.size();
    split_command split{
        .fragments = {},
        .bytes = std::unique_ptr<char[]>{new char[slots * longest_start + request.size() + detail::padded_size]},
        .places = std::vector<std::uint32_t>(entries.size())};
    command_facts of_part = facts;
    of_part.route = key_route::slot;
    of_part.split = false;
    split.fragments.assign(slots, {.bytes = {}, .facts = of_part, .places = {}});

    auto part = split.fragments.begin();
    char* out = split.bytes.get();
    std::uint32_t* place = split.places.data();
    for (std::uint32_t first = 0; first < entries.size(); ++first) {
        if (entries[first].words == 0) continue;
        const char* const begin = out;
        const std::uint32_t* const places = place;
        out = put_bytes(resp::put_count(out, '*', of_part.info->words + entries[first].words), name);
        for (std::uint32_t i = first;; i = entries[i].next) {
            *place++ = i;
            out = put_bytes(out, entries[i].bytes);
            if (entries[i].next == 0) break;
        }
        part->bytes = {begin, static_cast<std::size_t>(out - begin)};
        part->facts.slot = entries[first].slot;
        part->places = {places, static_cast<std::size_t>(place - places)};
        ++part;
    }
    return split;
}

}  // namespace valkeyxx::routing
