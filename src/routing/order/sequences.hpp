// Calls in the order of their numbers, for each key, slot or caller. A call can be in several sequences.
//
// A sequence is sorted by standing first. So a search looks at each standing once, however many calls have it, and
// takes logarithmic time. Only join() allocates.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <limits>
#include <span>
#include <unordered_map>
#include <utility>

#include <boost/container/small_vector.hpp>
#include <boost/intrusive/set.hpp>

#include "routing/order/standing.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::routing {

struct sequence_name {
    const void* caller = nullptr;  ///< nullptr: a sequence of the whole client
    key_id of = 0;                 ///< a key, or an order_key
    bool operator==(const sequence_name&) const = default;
    [[nodiscard]] bool is_of_key() const noexcept { return of > every_slot; }
};

/// A call's claim to a place in a sequence.
struct claim {
    sequence_name name;
    /// It keeps its order with all members. Otherwise only with those for which this is true.
    bool is_full = true;
};

class sequences {
    struct sequence;

  public:
    class member;

  private:
    using sort_key = std::pair<std::uint64_t, std::uint64_t>;  // standing::code(), and the number

    struct link : boost::intrusive::set_base_hook<boost::intrusive::link_mode<boost::intrusive::normal_link>> {
        sort_key key;
        member* owner = nullptr;
        sequence* in = nullptr;
        bool is_full = false;
    };
    struct key_of_link {
        using type = sort_key;
        const sort_key& operator()(const link& l) const noexcept { return l.key; }
    };
    using line = boost::intrusive::multiset<link, boost::intrusive::key_of_value<key_of_link>,
                                            boost::intrusive::constant_time_size<false>>;

  public:
    /// Lives in a call. It must leave() before it is destroyed.
    class member {
      public:
        member() = default;
        member(const member&) = delete;
        member& operator=(const member&) = delete;
        ~member() = default;

        [[nodiscard]] bool has_joined() const noexcept { return !links_.empty(); }
        [[nodiscard]] std::uint64_t number() const noexcept { return number_; }
        [[nodiscard]] const standing& now() const noexcept { return now_; }

      private:
        friend class sequences;
        boost::container::small_vector<link, 1> links_;
        std::uint64_t number_ = 0;
        standing now_;
    };

    [[nodiscard]] bool empty() const noexcept { return all_.empty(); }
    [[nodiscard]] bool has(const sequence_name& name) const noexcept { return all_.contains(name); }

    /// Requires that it is in no sequence, which is still so if this throws.
    /// @param claims  for different sequences
    void join(member& m, std::uint64_t number, std::span<const claim> claims);
    void leave(member& m) noexcept;
    static void set_standing(member& m, const standing& next) noexcept;

    /// Calls `use` with the member directly before `m` in each of its sequences. Requires that all have one standing,
    /// and full claims.
    template <class Use>
    static void for_each_previous(const member& m, Use use) {
        for (const link& own : m.links_) {
            if (const auto at = line::s_iterator_to(own); at != own.in->full.begin()) use(*std::prev(at)->owner);
        }
    }

    enum class nearest : std::uint8_t { before, after, last_after };

    /// Among the members of the sequences of `m` for which `test(standing, name)` holds, the one that `which` names;
    /// nullptr: there is none.
    template <class Test>
    [[nodiscard]] static member* find(const member& m, nearest which, Test test) noexcept {
        member* best = nullptr;
        const auto use = [&](member& other) {
            if (best == nullptr || (which == nearest::after) == (other.number_ < best->number_)) best = &other;
        };
        for (const link& own : m.links_) {
            const auto in_line = [&](const standing& s) { return test(s, own.in->name); };
            search(own.in->full, own, which, in_line, use);
            if (own.is_full) search(own.in->partial, own, which, in_line, use);
        }
        return best;
    }

  private:
    struct sequence {
        sequence_name name;
        line full;
        line partial;
    };
    struct hash {
        std::size_t operator()(const sequence_name& s) const noexcept {
            return (std::hash<const void*>{}(s.caller) * 31) + static_cast<std::size_t>((s.of >> 16U) ^ s.of);
        }
    };

    template <class Test, class Use>
    static void search(const line& in, const link& own, nearest which, Test& test, Use& use) {
        constexpr auto highest = std::numeric_limits<std::uint64_t>::max();
        for (auto first = in.begin(); first != in.end();) {
            const std::uint64_t code = first->key.first;
            const auto end = in.rbegin()->key.first == code ? in.end() : in.upper_bound({code, highest});
            if (test(standing::of(code))) {
                if (const link* const found = nearest_in(in, *first, *std::prev(end), own, which)) use(*found->owner);
            }
            first = end;
        }
    }
    /// Among the links from `first` to `last`, which are all those with one standing.
    static const link* nearest_in(const line& in, const link& first, const link& last, const link& own,
                                  nearest which) noexcept;

    static line& line_of(const link& l) noexcept { return l.is_full ? l.in->full : l.in->partial; }

    std::unordered_map<sequence_name, sequence, hash> all_;
};

}  // namespace valkeyxx::routing
