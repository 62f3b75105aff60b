// The URL says which deployment is meant. All else that the client has learned can expire: addresses, what a name has
// led to, node IDs, epochs, redirects. This decides when it does. See decision 042.
//
//   url_rule rule;
//   if (rule.starts_again({.addresses = 3, .other = 3, .learned = standing::silent}, now)) follow_the_url();
//   else if (rule.is_in_doubt()) ask_again_soon();
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "topology/outage_pace.hpp"

namespace valkeyxx::topology {

/// How the deployment that the client knows is doing.
enum class standing : std::uint8_t {
    works,
    fails,   ///< some of its servers answer, but cannot serve
    silent,  ///< none answers
};

/// The result of one round of questions. Addresses that are not counted in `same` or `other` have not answered.
struct url_findings {
    std::size_t addresses = 0;  ///< of the URL
    std::size_t same = 0;       ///< those that lead to the known deployment
    std::size_t other = 0;      ///< those that lead to another one
    std::size_t former = 0;     ///< those of `other` that lead to the one that was left: see url_rule::is_provisional()
    std::size_t members = 0;    ///< those of servers of the known deployment, whether they have answered or not
    /// The URL has an address that no known server has had as its own: that of a load balancer, or a name for several
    /// servers. An address of a server can pass to any other by chance.
    bool has_entry_point = false;
    standing learned = standing::works;
};

class url_rule {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// For how long the URL must lead elsewhere: see patience_for().
    static constexpr std::chrono::seconds short_doubt{1};
    static constexpr std::chrono::seconds long_doubt{5};
    static constexpr std::chrono::seconds longest_doubt{60};

    /// Whether the client forgets the known deployment, and uses the one that the URL leads to.
    [[nodiscard]] bool starts_again(const url_findings& found, time_point now) noexcept {
        if (2 * found.members > found.addresses) is_provisional_ = false;
        const auto patience = patience_for(found);
        if (!patience) {
            // A known server may just have answered sooner than the URL.
            const bool says_nothing = found.same + found.other == 0 && found.learned == standing::works;
            if (!says_nothing || now - last_ >= long_doubt) since_.reset();
            return false;
        }
        if (!since_) since_ = now;
        last_ = now;
        if (now - *since_ < *patience) return false;
        since_.reset();
        is_provisional_ = !most_lead_elsewhere(found) && !leads_back(found);
        return true;
    }
    /// The known deployment works, and the URL was not asked.
    void end_doubt() noexcept { since_.reset(); }
    /// Whether the client has followed half of the addresses or fewer. The former deployment may return at the others,
    /// so it goes on asking them.
    [[nodiscard]] bool is_provisional() const noexcept { return is_provisional_; }
    /// Whether starts_again() would mean the former deployment.
    [[nodiscard]] bool leads_back(const url_findings& found) const noexcept {
        return is_provisional_ && 2 * found.former >= found.addresses;
    }
    /// Whether the last round has contradicted the known deployment. Then the next one asks all addresses of the URL.
    [[nodiscard]] bool is_in_doubt() const noexcept { return since_.has_value(); }

  private:
    [[nodiscard]] static bool most_lead_elsewhere(const url_findings& found) noexcept {
        return 2 * found.other > found.addresses;
    }
    // nullopt: the client stays, however long this lasts.
    [[nodiscard]] std::optional<std::chrono::seconds> patience_for(const url_findings& found) const noexcept {
        const bool all_do = found.other == found.addresses;
        const bool most_do = most_lead_elsewhere(found);
        if (found.same == 0 && found.other != 0 && found.learned == standing::silent) {
            if (all_do) return short_doubt;
            return most_do ? long_doubt : longest_doubt;
        }
        if (leads_back(found)) return long_doubt;
        if (found.same != 0 || found.other == 0) return std::nullopt;
        const bool may_be_chance = found.addresses == 1 && !found.has_entry_point;
        if (may_be_chance || !(found.learned == standing::works ? all_do : most_do)) return std::nullopt;
        return long_doubt;
    }

    std::optional<time_point> since_;
    time_point last_{};  // of the last contradiction
    bool is_provisional_ = false;
};

/// DNS or a load balancer may be outdated, and lead to an address that another deployment has got. So after the client
/// has taken a deployment from such an entry point, it asks again, until that has led there a minute later.
class entry_check {
  public:
    /// The client has left another deployment for this one, which may have been a mistake.
    void replaced(url_rule::time_point now) noexcept {
        began_ = now;
        gap_ = first_gap;
        due_ = now + gap_;
    }
    /// It is the client's first one. Many clients may start together, so each asks once, at a time of its own.
    /// @param wait  at least url_rule::longest_doubt
    void started(url_rule::time_point now, url_rule::time_point::duration wait) noexcept {
        began_ = now;
        gap_ = url_rule::longest_doubt;
        due_ = now + wait;
    }
    /// max(): never.
    [[nodiscard]] url_rule::time_point due() const noexcept { return due_; }
    /// @param confirmed  the URL has led to the known deployment
    void asked(bool confirmed, url_rule::time_point now) noexcept {
        const bool is_late = now - began_ >= url_rule::longest_doubt;
        if (confirmed || is_late) gap_ = std::min(2 * gap_, url_rule::longest_doubt);
        due_ = confirmed && is_late ? url_rule::time_point::max() : now + gap_;
    }

  private:
    static constexpr std::chrono::seconds first_gap{4};

    url_rule::time_point began_{};
    url_rule::time_point due_ = url_rule::time_point::max();
    std::chrono::seconds gap_ = first_gap;
};

/// A connection stays with the server that its address has led to once. If that server is of no use, whether a new
/// connection is due, which may reach another one.
[[nodiscard]] inline bool has_expired(url_rule::time_point connected_at, url_rule::time_point now) noexcept {
    return now - connected_at >= between_connects.least;
}

/// Publishing and listening succeed at a wrong node, too. So the node is checked while it is used for them.
enum class reliance : std::uint8_t { publishing, listening };

/// When such a check is due.
class check_pace {
  public:
    /// @param began  when the node was first used
    explicit check_pace(url_rule::time_point began) noexcept : last_{began} {}

    /// True: the caller checks the node now. Subscribers ask at intervals of their own, so this only limits their sum.
    [[nodiscard]] bool takes(reliance how, url_rule::time_point now) noexcept {
        constexpr std::chrono::milliseconds for_publishing{5000};
        constexpr std::chrono::milliseconds for_listening{2000};
        const bool is_first_of_listener = how == reliance::listening && !has_checked_ && now >= last_;
        if (!is_first_of_listener && now - last_ < (how == reliance::publishing ? for_publishing : for_listening))
            return false;
        has_checked_ = true;
        last_ = now;
        return true;
    }

  private:
    url_rule::time_point last_;
    bool has_checked_ = false;
};

}  // namespace valkeyxx::topology
