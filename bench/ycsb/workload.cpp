// How records are named, chosen and checked.
#include "ycsb/workload.hpp"

#include <cmath>

namespace valkeyxx::bench::ycsb {

std::uint64_t scrambled(std::uint64_t number) {
    std::uint64_t hash = 0xCBF2'9CE4'8422'2325U;
    for (unsigned shift = 0; shift < 64; shift += 8) hash = (hash ^ ((number >> shift) & 0xFFU)) * 0x100'0000'01B3U;
    return hash >> 63U == 0 ? hash : 0 - hash;
}

// The approximation that YCSB uses: it is exact for the first two ranks, and treats the others as continuous.
std::uint64_t zipfian_rank(double uniform) {
    constexpr double constant = 0.99;
    constexpr double ranks = 1e10;
    constexpr double all_weights = 26.46902820178302;  // the sum of 1 / n^constant, for n from 1 to `ranks`
    constexpr double first_share = 1 / all_weights;
    static const double share_of_two = (1 + std::pow(2, -constant)) / all_weights;
    static const double lowest_root = std::pow(2 / ranks, 1 - constant);

    if (uniform < share_of_two) return uniform < first_share ? 0 : 1;
    const double root = std::lerp(lowest_root, 1.0, (uniform - share_of_two) / (1 - share_of_two));
    return static_cast<std::uint64_t>(ranks * std::pow(root, 1 / (1 - constant)));
}

records::records() {
    names_.reserve(key_count);
    for (std::uint32_t record = 0; record < key_count; ++record)
        names_.push_back("user" + std::to_string(scrambled(record)));
}

void read_check::add(std::string_view field, std::string_view value) {
    ++added_;
    if (field.empty()) return;
    const auto index = static_cast<std::size_t>(field.back() - '0');
    if (index < fields.size() && field == fields[index] && value == all_.value(record_, index)) right_ |= 1U << index;
}

operation operations::next() {
    // Not the distributions of <random>, whose results differ between standard libraries.
    const double uniform = static_cast<double>(random_() >> 11U) * 0x1p-53;
    return {.record = static_cast<std::uint32_t>(scrambled(zipfian_rank(uniform)) % key_count),
            .is_update = random_() % 100 < updates_,
            .field = random_() % fields.size()};
}

}  // namespace valkeyxx::bench::ycsb
