#include "routing/fanout/fanout.hpp"

#include <algorithm>
#include <cstddef>

#include "resp/encoder.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {
namespace {

// These commands concern the connection on which they run, which only the client itself can choose.
bool is_bound_to_connection(command_id id) noexcept {
    return id == command_id::client_setname || id == command_id::client_setinfo;
}

// A key and its value, if there is one, as in the request: "$1\r\nk\r\n", for MSET "$1\r\nk\r\n$5\r\nvalue\r\n".
struct entry {
    std::string_view bytes;
    std::uint16_t fragment;
};

}  // namespace

spread spread_without_slot(const command_facts& facts) noexcept {
    const listed_command& info = *facts.info;
    if (facts.route == key_route::owners) return spread::owners;
    if (facts.route == key_route::cross_slot) {
        // Commands that return a count (DEL, EXISTS) can always be split. For others, the caller must have allowed it.
        const bool allowed = facts.split || info.response == response_policy::agg_sum;
        return allowed && info.request == request_policy::multi_shard ? spread::slots : spread::one;
    }
    if (info.response == response_policy::special || is_bound_to_connection(info.id)) return spread::one;
    switch (info.request) {
        case request_policy::all_shards:
            return spread::primaries;
        case request_policy::all_nodes:
            return spread::nodes;
        case request_policy::none:
        case request_policy::multi_shard:
        case request_policy::special:
            break;
    }
    return spread::one;
}

bool concerns_later_commands(const command_facts& facts) noexcept {
    const command_id id = facts.info->id;
    return facts.info->has(command_flags::write) || id == command_id::script_load || id == command_id::script_flush ||
           id == command_id::config_set;
}

std::vector<fragment> split_by_slot(std::string_view request, const command_facts& facts) {
    constexpr std::uint16_t none = 0xFFFF;
    static_assert(slot_count < none, "there are at most as many fragments as slots");
    // The keys of all these commands start here and are evenly spaced up to the end.
    const key_spec& spec = facts.info->keys[0];
    const auto first = static_cast<std::size_t>(spec.begin.from);
    const auto step = static_cast<std::size_t>(spec.extent.step);

    const std::vector<std::string_view> words = words_of(request);
    std::vector<fragment> fragments;
    std::vector<entry> entries;
    entries.reserve((words.size() - first) / step + 1);
    struct extent {
        std::size_t words;
        std::size_t bytes;
    };
    std::vector<extent> extents;  // of each fragment's entries
    std::vector<std::uint16_t> fragment_of(slot_count, none);
    for (std::size_t i = first; i < words.size(); i += step) {
        const std::uint16_t slot = key_slot(words[i]);
        if (fragment_of[slot] == none) {
            fragment_of[slot] = static_cast<std::uint16_t>(fragments.size());
            fragment& added = fragments.emplace_back();
            added.facts = facts;
            added.facts.slot = slot;
            added.facts.route = key_route::slot;
            added.facts.split = false;
            extents.push_back({.words = 0, .bytes = 0});
        }
        const std::uint16_t index = fragment_of[slot];
        // A word is followed by a line end, so the entry lies between the ends of two words.
        const std::string_view before = words[i - 1];
        const std::size_t next = std::min(i + step, words.size());  // the last key may lack its value
        const std::string_view last = words[next - 1];
        const char* const begin = before.data() + before.size() + 2;
        const char* const end = last.data() + last.size() + 2;
        fragments[index].places.push_back(static_cast<std::uint32_t>(entries.size()));
        entries.push_back({{begin, static_cast<std::size_t>(end - begin)}, index});
        extents[index].words += next - i;
        extents[index].bytes += static_cast<std::size_t>(end - begin);
    }

    for (std::size_t i = 0; i < fragments.size(); ++i) {
        const std::size_t count = facts.info->words + extents[i].words;
        std::string& bytes = fragments[i].bytes;
        bytes.reserve(resp::count_size(count) + facts.info->head.size() + extents[i].bytes);
        bytes.resize(resp::count_size(count));
        resp::put_count(bytes.data(), '*', count);
        bytes += facts.info->head;
    }
    for (const entry& e : entries) fragments[e.fragment].bytes += e.bytes;
    return fragments;
}

}  // namespace valkeyxx::routing
