// Decides when the client of a single server changes to another primary: see decision 051.
//
// A sign, such as a REDIRECT or silence, only starts a search. The search asks the URL and the addresses that servers
// name, each on a new connection. The primary changes when one of them answers as a primary, and is another server than
// the one that gave the sign. Until then, the client keeps its working connections.
//
//   search.doubt({.what = sign::redirect, .run_id = id, .named = address}, now);
//   if (now >= search.due()) for (address a : search.begin(where)) ask(a);
//   for (address a : search.answered({.at = asked, .role = role::primary})) ask(a);
//   if (search.is_over()) perform(search.finish(now, random));
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "topology/outage_pace.hpp"

namespace valkeyxx::topology {

class primary_search {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    /// The addresses of the URL have the first numbers, and those of the listed replicas follow.
    using address = std::uint32_t;
    static constexpr address no_address = 0xFFFFFFFF;
    /// In place of an address: the server that gets the commands, on the connection that is open.
    static constexpr address present_server = no_address - 1;

    /// In the order of their strength. A stronger sign replaces a weaker one.
    enum class sign : std::uint8_t {
        listeners_behind,  ///< subscriptions are still at a former primary. This is no doubt about the present one
        silence,           ///< a connection is silent
        lost,              ///< a connection has ended
        unreachable,       ///< no connection can be made
        read_only,         ///< the server has refused a write with READONLY
        replica,           ///< it has told a check that it is a replica
        redirect,          ///< it has refused a command with REDIRECT
    };
    struct evidence {
        sign what = sign::lost;
        std::string run_id = {};  ///< of the server that it is about; empty: unknown
        address named = no_address;
    };
    /// Where the client is when a search begins.
    struct position {
        address primary = 0;
        bool is_connected =
            false;             ///< it has connections to the primary. Otherwise its next one is as good as a search
        bool can_ask = false;  ///< the shared one is ready, or is being opened for the question
        bool means_replica = false;     ///< the URL has led to a replica from the start, and the client is still there
        bool follows_redirects = true;  ///< otherwise only the URL leads to another server
    };

    enum class role : std::uint8_t {
        no_answer,
        primary,  ///< or it does not tell
        replica,
    };
    struct answer {
        address at = no_address;
        enum role role = role::no_answer;
        std::string run_id = {};
        address follows = no_address;  ///< the primary of a replica, if it tells
        bool redirects = false;        ///< it sends writes there, with REDIRECT
    };
    struct outcome {
        sign cause = sign::lost;
        address successor = no_address;
        bool url_has_primary = false;  ///< the URL has led to a primary, so subscriptions need not stay at a former one
        /// There is no successor. But the server refuses writes, and a new connection may reach another one behind it.
        bool renews = false;
    };

    primary_search(std::size_t in_url, std::size_t listed_replicas) noexcept
        : in_url_{in_url}, listed_{in_url + listed_replicas} {}

    /// Whether only a server has named the address. Any server may get it when the connection to it has ended.
    [[nodiscard]] bool is_learned(address at) const noexcept { return at >= listed_; }

    // --- signs ---

    /// Returns what a search in progress has to ask in addition.
    [[nodiscard]] std::vector<address> doubt(evidence found, time_point now);
    /// When begin() is to be called; max(): there is no sign, or a search is in progress.
    [[nodiscard]] time_point due() const noexcept;
    /// Whether recent searches have reached no successor, and not the one that a REDIRECT now names either. Refused
    /// calls then do not wait for the next search.
    [[nodiscard]] bool has_failed(address named, time_point now) const noexcept;

    // --- a search ---

    /// Returns whom to ask.
    [[nodiscard]] std::vector<address> begin(const position& where);
    [[nodiscard]] bool is_running() const noexcept { return is_running_; }
    /// Whether new calls should wait for this search, since they could fail or succeed at a wrong server.
    [[nodiscard]] bool holds_calls() const noexcept;
    /// Returns whom to ask in addition.
    [[nodiscard]] std::vector<address> answered(answer said);
    /// Only the answer of an address is missing that the last search has not reached either. No call should wait for
    /// it.
    [[nodiscard]] bool waits_in_vain() const noexcept;
    [[nodiscard]] bool has_successor() const noexcept { return is_running_ && successor() != no_address; }
    [[nodiscard]] bool is_over() const noexcept;
    /// Requires is_over().
    outcome finish(time_point now, base::random& random);
    /// The search could make no progress, as between the calls of a synchronous client. It is due again.
    void interrupt() noexcept { is_running_ = false; }

    // --- subscriptions at a former primary ---

    /// They have stayed there at this time.
    void listeners_stay(time_point now) noexcept;
    /// The result of a check of that server. False: they leave it.
    [[nodiscard]] bool keeps_listeners(bool follows_primary, time_point now) noexcept;
    static constexpr std::chrono::seconds between_listener_checks{1};

  private:
    [[nodiscard]] std::vector<address> next_questions();
    [[nodiscard]] const answer* answer_of(address at) const noexcept;
    [[nodiscard]] bool is_successor(const answer& said) const noexcept;
    [[nodiscard]] address successor() const noexcept;
    [[nodiscard]] address replica_in_url() const noexcept;
    [[nodiscard]] bool follows_names() const noexcept;
    void remember(address former);

    std::size_t in_url_;
    std::size_t listed_;
    std::vector<address> earlier_;  // learned addresses of primaries, the latest first

    std::optional<evidence> doubt_;
    position where_;
    std::vector<address> asked_;
    std::vector<answer> answers_;
    bool is_running_ = false;

    // The searches in a row that have found nothing.
    outage_clock outage_;
    int failures_ = 0;
    evidence last_;
    address silent_ = no_address;    // a learned one
    bool has_just_changed_ = false;  // by the last search
    time_point doubted_at_{};
    time_point pause_until_{};
    time_point failed_until_{};

    time_point listeners_since_{};
    time_point listeners_due_{};
    std::optional<time_point> unlinked_since_;
};

}  // namespace valkeyxx::topology
