// What to look for among the keys, and what was found.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace valkeyxx::cli::sample {

struct sample_plan {
    bool big = false;
    bool hot = false;
    std::string match = "*";
    int rate = 5000;  ///< keys per second, on each primary
    std::chrono::milliseconds time = std::chrono::milliseconds::max();
};

struct ranked_key {
    std::string name{};
    std::string node{};
    std::int64_t amount = 0;  ///< bytes, the LFU counter, or uses
    std::int64_t among = 0;   ///< for uses: the commands that were watched on its node
};

/// The ten keys with the highest amounts, in falling order.
using ranking = std::vector<ranked_key>;

inline void rank(ranking& best, const ranked_key& key) {
    constexpr std::size_t places = 10;
    if (std::ranges::count(best, key.name, &ranked_key::name) > 0) return;  // SCAN may repeat keys
    best.insert(std::ranges::find_if(best, [&key](const ranked_key& other) { return other.amount < key.amount; }), key);
    if (best.size() > places) best.pop_back();
}

struct keys_of_type {
    std::int64_t count = 0;
    std::int64_t bytes = 0;
    ranking biggest{};
};

struct key_sample {
    std::map<std::string, keys_of_type> types{};
    ranking most_frequent{};                             ///< on nodes with an LFU policy
    ranking most_used{};                                 ///< on the others
    std::multimap<std::string, std::string> failures{};  ///< by node
    std::set<std::string> unfinished{};                  ///< nodes whose scan was stopped

    void add(const key_sample& other) {
        for (const auto& [type, keys] : other.types) {
            keys_of_type& all = types[type];
            all.count += keys.count;
            all.bytes += keys.bytes;
            for (const auto& key : keys.biggest) rank(all.biggest, key);
        }
        for (const auto& key : other.most_frequent) rank(most_frequent, key);
        for (const auto& key : other.most_used) rank(most_used, key);
        failures.insert(other.failures.begin(), other.failures.end());
        unfinished.insert(other.unfinished.begin(), other.unfinished.end());
    }
};

}  // namespace valkeyxx::cli::sample
