#include "routing/reads/own_writes.hpp"

#include <algorithm>

namespace valkeyxx::routing {

void own_writes::begin(keys of) noexcept {
    ++(of.reach == key_reach::everything ? writing_everything_ : writing_slot_[of.slot]);
    ++writing_any_;
}

void own_writes::end(keys of) noexcept {
    --(of.reach == key_reach::everything ? writing_everything_ : writing_slot_[of.slot]);
    --writing_any_;
}

void own_writes::written(keys of, std::size_t primary, time_point now) noexcept {
    (of.reach == key_reach::everything ? of_everything_ : of_slot_[of.slot]).raise(now);
    if (of.reach == key_reach::shard) of_primary_[primary % places_for_primaries].raise(now);
    of_any_.raise(now);
}

bool own_writes::is_writing(keys read) const noexcept {
    if (read.reach == key_reach::everything) return writing_any_ != 0;
    return writing_slot_[read.slot] != 0 || writing_everything_ != 0;
}

auto own_writes::last_write(keys read, std::size_t primary) const noexcept -> time_point {
    if (read.reach == key_reach::everything) return of_any_.at;
    return std::max({of_slot_[read.slot].at, of_primary_[primary % places_for_primaries].at, of_everything_.at});
}

}  // namespace valkeyxx::routing
