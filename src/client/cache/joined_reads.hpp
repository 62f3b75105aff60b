// Cached reads that miss the same reply at once. The first one is sent. The others wait here with their own deadlines,
// and then look into the cache again: they never get the result of the first one itself. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <boost/intrusive/list.hpp>

#include "client/connection/request.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::clients {

class joined_reads final : private request_holder {
  public:
    explicit joined_reads(engine& e) noexcept : engine_{e} {}

    /// For a prepared read that has missed. True: it waits. Otherwise it is sent, and others may wait for it.
    [[nodiscard]] bool joins(request& r);
    /// For on_end::tell_cache of a read.
    void ended(const request& first, const error* why) noexcept;

    [[nodiscard]] bool empty() const noexcept { return groups_.empty(); }
    /// Whether before_write() would do anything.
    [[nodiscard]] bool is_reached_by(const command_facts& write) noexcept;
    /// Sends the reads that wait and may have a key of this write, so that it does not overtake them. Later reads do
    /// not wait for one from before the write.
    void before_write(const request& write) noexcept;

    /// Whether reads wait for one that has ended.
    [[nodiscard]] bool has_ended() const noexcept { return !ended_.empty(); }
    [[nodiscard]] bool can_resume() const noexcept;
    /// Answers them from the cache, or sends them. Must not be called while a reply is handled.
    void resume() noexcept;
    /// No read waits for another one any more.
    void send_all() noexcept;
    void close(const error& why) noexcept;

  private:
    using queue = boost::intrusive::list<request>;
    // Linked while it is in `ended_`.
    struct group : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
        const request* first = nullptr;  // nullptr: it has ended, and `waiting` is not empty
        bool was_given_up = false;       // the first one
        bool is_dissolving = false;      // only dissolve() removes it
        queue waiting;
    };
    using name = std::pair<routing::order_key, std::string_view>;
    struct by_name {
        using is_transparent = void;
        bool operator()(name a, name b) const noexcept { return a < b; }
    };
    using group_map = std::map<std::pair<routing::order_key, std::string>, group, by_name>;

    [[nodiscard]] static name name_of(const request& r) noexcept;
    [[nodiscard]] bool may_share(const request& r) const noexcept;
    [[nodiscard]] bool has_room_for(const request& r) const noexcept;
    [[nodiscard]] bool is_ready(const group& g) const noexcept;
    [[nodiscard]] group_map::iterator first_reached_by(const command_facts& write, bool for_group) noexcept;
    // Removes the group if nothing is left of it.
    void remove(group_map::iterator from, request& r) noexcept;
    // Removes the group, and passes each request that waits in it to `next`.
    template <class Next>
    void dissolve(group_map::iterator which, Next next) noexcept;
    void send(request& r) noexcept;
    void remove(request& r) noexcept override { remove(groups_.find(name_of(r)), r); }
    void give_up(engine& e, request& r, giving_up why) override;

    engine& engine_;
    group_map groups_;
    boost::intrusive::list<group, boost::intrusive::constant_time_size<false>> ended_;
    std::size_t waiting_ = 0;  // requests
    std::size_t waiting_bytes_ = 0;
};

}  // namespace valkeyxx::clients
