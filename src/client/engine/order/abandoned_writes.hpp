// The writes that were given up after they had been written to a connection that calls share. The server may still run
// them, so a later command for the same keys must not take another way to that server. Requires the engine's lock.
#pragma once

#include <algorithm>
#include <cstdint>
#include <list>
#include <map>

#include "client/connection/connection_mark.hpp"
#include "client/engine/order/requests_by_slot.hpp"
#include "routing/apart/apart_rule.hpp"

namespace valkeyxx::clients {

/// A connection with writes that were given up.
struct doubtful_connection {
    /// The positions behind the last writes for a key.
    struct ends {
        std::uint64_t of_all = 0;
        std::uint64_t of_unwrapped = 0;
    };

    connection_mark on;
    routing::given_up_writes writes{};
    std::map<routing::order_key, ends> named{};  ///< the keys that they name, by mark_of()
    routing::key_marks unnamed{};                ///< the slots of those that name none

    [[nodiscard]] static routing::order_key mark_of(routing::key_id key) noexcept {
        return static_cast<routing::order_key>((key >> 17U) % slot_count);
    }

    [[nodiscard]] bool is_answered() const noexcept {
        const auto c = on.open();
        return c && (writes.are_answered(c->oldest()) || c->in_flight() == 0);
    }
    [[nodiscard]] bool is_open_on(const connection& c) const noexcept { return on.is(c) && !is_answered(); }
};

class abandoned_writes {
  public:
    /// The write has just left its connection. Throws std::bad_alloc; the caller then calls note_gap().
    void add(const request& write) {
        all_.remove_if([](const doubtful_connection& d) { return !d.on.open() || d.is_answered(); });
        auto known = std::ranges::find_if(all_, [&](const auto& d) { return d.on.is(*write.wire.on); });
        if (known == all_.end()) known = all_.insert(known, {.on = connection_mark{*write.wire.on}});
        known->writes.add(routing::keys_reached_by(write.facts()), write.position);
        const auto keys = named_keys_of(write);
        for (const routing::key_id key : keys) {
            doubtful_connection::ends& end = known->named[doubtful_connection::mark_of(key)];
            end.of_all = std::max(end.of_all, write.position + 1);
            if (!write.is_wrapped()) end.of_unwrapped = std::max(end.of_unwrapped, write.position + 1);
        }
        if (keys.empty()) known->unnamed.add(routing::keys_reached_by(write.facts()));
    }
    /// There was no memory to record a write. From now on, every command may follow one.
    void note_gap() noexcept { has_gap_ = true; }

    /// Whether such a write for the keys of the command has no reply yet.
    [[nodiscard]] bool precede(const command_facts& command) const noexcept {
        return has_gap_ || std::ranges::any_of(all_, [&](const doubtful_connection& d) {
                   return d.writes.precede(routing::keys_reached_by(command)) && d.on.open() && !d.is_answered();
               });
    }
    /// The same for one connection.
    [[nodiscard]] bool precede_on(const connection& c, routing::order_key keys) const noexcept {
        return std::ranges::any_of(all_, [&](const auto& d) { return d.is_open_on(c) && d.writes.precede(keys); });
    }

    /// The same for one key. Two keys may be taken for the same.
    [[nodiscard]] bool have_key_on(const connection& c, routing::key_id key, bool also_wrapped) const noexcept {
        return std::ranges::any_of(all_, [&](const doubtful_connection& d) {
            const routing::order_key slot = routing::slot_of(key);
            if (!d.is_open_on(c) || !d.writes.precede(slot)) return false;
            if (d.unnamed.meets(slot)) return true;
            const auto found = d.named.find(doubtful_connection::mark_of(key));
            if (found == d.named.end()) return false;
            return c.oldest() < (also_wrapped ? found->second.of_all : found->second.of_unwrapped);
        });
    }

  private:
    std::list<doubtful_connection> all_;
    bool has_gap_ = false;
};

}  // namespace valkeyxx::clients
