// The known sentinels: those of the configuration and those that other sentinels name. The most recently useful one is
// first.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/sentinel_commands.hpp>

namespace valkeyxx::topology {

class sentinel_roster {
  public:
    /// The maximum number of sentinels. Others are ignored.
    static constexpr std::size_t most = 32;

    struct seat {
        endpoint at;            ///< as the user or another sentinel wrote it
        std::string id = {};    ///< the sentinel's own ID, once it is known
        bool seed = false;      ///< from the configuration: never forgotten
        bool is_named = false;  ///< other sentinels know one at this address
    };

    explicit sentinel_roster(const std::vector<endpoint>& seeds);

    [[nodiscard]] const std::vector<seat>& seats() const noexcept { return seats_; }
    /// The sentinel has reported its ID. If it was known under two addresses, only one is kept: that of the
    /// configuration, if there is one.
    void identify(const endpoint& at, std::string_view id);
    /// Why the answer from this address does not count; empty: it does. An address that was learned may have passed to
    /// a sentinel of another deployment, so it only counts with the ID under which it was learned. A sentinel that does
    /// not tell its ID must name one of the others instead. An address of the configuration counts with any ID.
    [[nodiscard]] std::string objection(const endpoint& at, std::string_view id,
                                        const std::vector<commands::sentinel_peer>& peers) const;
    /// The identity of a voter: the ID if it is known, else the address. A sentinel has one vote, whatever its
    /// addresses.
    [[nodiscard]] std::string voter(const endpoint& at) const;
    void move_to_front(const endpoint& at);
    /// Adds the sentinels that another one names, and takes over their IDs.
    void learn(const std::vector<commands::sentinel_peer>& peers);
    /// The same, but known sentinels keep their addresses and IDs.
    void add(const std::vector<commands::sentinel_peer>& peers);
    [[nodiscard]] bool is_seed(const endpoint& at) const noexcept;
    [[nodiscard]] bool has_ids() const noexcept;
    /// Whether a sentinel has this ID.
    [[nodiscard]] bool has_id(std::string_view id) const noexcept;
    /// Forgets all that was learned.
    void keep_seeds() noexcept;
    /// Removes a sentinel that does not answer and that no other sentinel names any more. Seeds stay.
    void forget(const endpoint& at);

  private:
    [[nodiscard]] std::vector<seat>::iterator find(const endpoint& at);

    std::vector<seat> seats_;
};

}  // namespace valkeyxx::topology
