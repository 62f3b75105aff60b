#include "servers/keyspace.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

namespace valkeyxx::simulation {
namespace {

// For each slot a text whose hash is in it, found once for all runs.
const std::vector<std::string>& tags() {
    static const std::vector<std::string> all = [] {
        std::vector<std::string> found(slot_count);
        std::size_t missing = slot_count;
        for (std::uint32_t n = 0; missing != 0; ++n) {
            std::string text = std::to_string(n);
            std::string& place = found[key_slot(text)];
            if (place.empty()) {
                place = std::move(text);
                --missing;
            }
        }
        return found;
    }();
    return all;
}

}  // namespace

keyspace::keyspace(dice& random, std::size_t chunks, std::size_t keys, std::size_t queues) {
    std::set<std::uint16_t> firsts{0};
    while (firsts.size() < chunks) {
        const auto slot = random.between<std::uint16_t>(0, slot_count - 2);
        firsts.insert(slot);
        if (random.percent(25)) firsts.insert(static_cast<std::uint16_t>(slot + 1));  // a chunk of a single slot
    }
    for (auto it = firsts.begin(); it != firsts.end(); ++it) {
        const auto next = std::next(it);
        const auto last = static_cast<std::uint16_t>((next == firsts.end() ? slot_count : *next) - 1);
        std::fill(chunk_of_.begin() + *it, chunk_of_.begin() + last + 1, static_cast<chunk_index>(chunks_.size()));
        chunks_.push_back({.first = *it, .last = last, .keys = {}, .records = {}});
    }
    keys_.reserve(std::max(keys, chunks_.size()));
    const auto some_content = [&] { return static_cast<content>(random.below(3)); };
    for (const chunk& c : chunks_) {
        const auto slot = random.between(c.first, c.last);  // not an argument: compilers differ in their order
        add_key(slot, some_content());
    }
    while (keys_.size() < keys) {
        // Some share a slot with another one.
        const std::uint16_t slot =
            random.percent(50) ? random.one_of(keys_).slot : random.between<std::uint16_t>(0, slot_count - 1);
        add_key(slot, some_content());
    }
    for (std::size_t i = 0; i < queues; ++i) {
        const auto slot = random.between<std::uint16_t>(0, slot_count - 1);
        add_key(slot, content::queue);
        add_key(slot, content::queue);
    }
    for (std::size_t i = 0; i < keys_.size(); ++i) by_name_[keys_[i].name] = i;
}

keyspace::keyspace(std::size_t chunks, std::size_t unnamed_keys) : keys_(unnamed_keys), takes_names_{true} {
    for (std::size_t i = 0; i < chunks; ++i) {
        const auto first = static_cast<std::uint16_t>(i * slot_count / chunks);
        const auto last = static_cast<std::uint16_t>((i + 1) * slot_count / chunks - 1);
        std::fill(chunk_of_.begin() + first, chunk_of_.begin() + last + 1, static_cast<chunk_index>(i));
        chunks_.push_back({.first = first, .last = last, .keys = {}, .records = {}});
    }
}

void keyspace::add_key(std::uint16_t slot, content holds) {
    static constexpr std::array<const char*, 4> prefix{"text", "list", "count", "queue"};
    std::string tag = "{" + tags()[slot] + "}";
    const std::size_t number = keys_.size();
    keys_.push_back({.name = prefix[static_cast<std::size_t>(holds)] + tag + std::to_string(number),
                     .tag = std::move(tag),
                     .holds = holds,
                     .slot = slot,
                     .chunk = chunk_of_[slot]});
    chunks_[chunk_of_[slot]].keys.push_back(number);
}

std::size_t keyspace::find(std::string_view name) const {
    const auto found = by_name_.find(name.substr(0, name.rfind('#')));
    return found == by_name_.end() ? none : found->second;
}

std::size_t keyspace::find_or_name(std::string_view name) {
    if (const std::size_t known = find(name); known != none || !takes_names_) return known;
    const std::size_t number = by_name_.size();
    if (number == keys_.size()) throw std::length_error{"the simulated servers have no room for more keys"};
    key& named = keys_[number];
    named.name = name.substr(0, name.rfind('#'));
    named.slot = key_slot(name);
    named.chunk = chunk_of_[named.slot];
    chunks_[named.chunk].keys.push_back(number);
    return by_name_[named.name] = number;
}

std::size_t keyspace::record(std::string_view name) {
    if (const auto known = records_by_name_.find(name); known != records_by_name_.end()) return known->second;
    const chunk_index c = chunk_of(key_slot(name));
    const std::size_t number = keys_.size() + records_.size();
    records_.push_back(c);
    chunks_[c].records.push_back(number);
    records_by_name_.emplace(name, number);
    return number;
}

}  // namespace valkeyxx::simulation
