#include "routing/order/sequences.hpp"

#include <cassert>
#include <new>

namespace valkeyxx::routing {

void sequences::join(member& m, std::uint64_t number, std::span<const claim> claims) try {
    assert(!m.has_joined());
    m.number_ = number;
    m.links_.reserve(claims.size());  // The lines point to the links.
    for (const claim& each : claims) {
        sequence& in = all_[each.name];
        in.name = each.name;
        link& added = m.links_.emplace_back();
        added.key = {m.now_.code(), number};
        added.owner = &m;
        added.in = &in;
        added.is_full = each.is_full;
        line& to = line_of(added);
        if (to.empty()) {
            to.push_back(added);
        } else {
            to.insert(to.end(), added);
        }
    }
} catch (const std::bad_alloc&) {
    leave(m);
    throw;
}

void sequences::leave(member& m) noexcept {
    for (link& each : m.links_) {
        line& from = line_of(each);
        const bool is_only_one = &*from.begin() == &*from.rbegin();
        if (is_only_one && (each.is_full ? each.in->partial : each.in->full).empty()) {
            all_.erase(sequence_name{each.in->name});
        } else {
            from.erase(line::s_iterator_to(each));
        }
    }
    m.links_.clear();
}

// In a backlog, it is usually at one end, or next to `own`. A search from the root would miss the processor's cache.
auto sequences::nearest_in(const line& in, const link& first, const link& last, const link& own, nearest which) noexcept
    -> const link* {
    const sort_key place{first.key.first, own.key.second};
    if (which == nearest::before) {
        if (first.key >= place) return nullptr;
        if (last.key < place) return &last;
        const link* const previous =
            &in == &line_of(own) && own.key == place ? &*std::prev(line::s_iterator_to(own)) : nullptr;
        return previous != nullptr && previous->key < place ? previous : &*std::prev(in.lower_bound(place));
    }
    if (last.key <= place) return nullptr;
    return which == nearest::last_after ? &last : first.key > place ? &first : &*in.upper_bound(place);
}

void sequences::set_standing(member& m, const standing& next) noexcept {
    m.now_ = next;
    for (link& each : m.links_) {
        line& in = line_of(each);
        const auto hint = in.erase(line::s_iterator_to(each));
        each.key.first = next.code();
        in.insert(hint, each);
    }
}

}  // namespace valkeyxx::routing
