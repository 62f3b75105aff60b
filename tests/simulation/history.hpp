// What became of each command: what its caller was told, and what the simulated servers did.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "key_order.hpp"
#include "pasts.hpp"
#include "scheduler.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::simulation {

enum class operation : std::uint8_t { get, set, append, incr, del, mget, ping, dbsize, mset };
std::string_view to_string(operation what) noexcept;
constexpr bool changes_its_key(operation what) noexcept {
    return what == operation::set || what == operation::append || what == operation::incr || what == operation::del ||
           what == operation::mset;
}

/// The first violated promise of a run; later ones follow from it.
class verdict {
  public:
    void fail(std::string what) {
        if (!what_) what_ = std::move(what);
    }
    [[nodiscard]] bool good() const noexcept { return !what_; }
    [[nodiscard]] const std::string& what() const { return *what_; }

  private:
    std::optional<std::string> what_;
};

/// Commands are numbered from 1; the number travels in the command and in its reply.
using command_number = std::uint32_t;
/// Redirects in a row that the client follows immediately. After that it waits, and starts again with its map.
inline constexpr std::uint32_t redirects_at_once = 4;
inline constexpr std::uint32_t nobody_waits = 0xFFFFFFFF;  ///< in the place of a caller

struct arrival {
    time_point when;
    int node;
    bool is_accepted = true;
};

struct record {
    operation what = operation::get;
    std::size_t key = 0;
    std::vector<std::size_t> more_keys;  ///< of MGET, MSET and DEL, in any slots
    [[nodiscard]] bool has_key(std::size_t k) const noexcept {
        return key == k || std::find(more_keys.begin(), more_keys.end(), k) != more_keys.end();
    }
    std::uint32_t caller = 0;
    std::uint32_t batch = 0;        ///< the pipeline or burst it is part of; 0: none
    std::uint32_t pipeline = 0;     ///< the first command of its pipeline, or of its stream of pipelines; 0: none
    std::uint32_t transaction = 0;  ///< the first of those between the same MULTI and EXEC; 0: it is in none
    bool several_slots = false;     ///< more_keys are of other slots, too, so that a cluster gets it in parts
    command_number stream = 0;      ///< the first command of its stream of pipelines; 0: it is in none
    bool once = false;              ///< must not take effect twice
    bool exactly_once = false;      ///< and is sent again if its reply is lost
    bool probe = false;             ///< must succeed
    bool cancelled = false;         ///< by its caller, before its call had a result
    // Of a read.
    std::optional<std::chrono::milliseconds> bound;  ///< it must see all writes that are older than this
    bool own_writes = false;                         ///< it must see those of the client
    [[nodiscard]] bool promised() const noexcept { return bound || own_writes; }

    time_point submitted{};
    time_point deadline{};
    time_point done{};
    std::uint32_t completions = 0;
    std::uint64_t disconnects = 0;  ///< of the client, during its call
    std::optional<error> failure;
    std::string reply;

    // At the servers.
    std::vector<arrival> arrivals;
    std::vector<key_run> runs;
    bool recorded = false;  ///< the servers record its replies: if a failover has lost its effect, it may run again
    /// In a request that the server has then refused: nobody gets the reply, and it has changed nothing.
    [[nodiscard]] bool only_read() const noexcept { return recorded && !changes_its_key(what); }
    std::uint32_t effects = 0;    ///< that are left in the end: note_effects()
    std::uint64_t effect = 0;     ///< the execution that had the last one of them
    std::int64_t result = 0;      ///< of the last one
    int sent_on_to = -1;          ///< the node that the last redirect named
    bool asked = false;           ///< by ASK
    std::uint32_t redirects = 0;  ///< each led to a node that gave the next one
    std::uint32_t most_redirects = 0;
    std::uint32_t all_redirects = 0;
    std::uint32_t followed_moved = 0;  ///< it came from one node to the one that this one had named
    std::uint32_t followed_ask = 0;
    std::string refusal;         ///< the last one that its caller is to be told
    std::string own_error = {};  ///< a read in an exactly-once group keeps it if the server refuses the writes
    bool unguarded = false;      ///< of a transaction, and its last run was not by EXEC
};

class history {
  public:
    explicit history(verdict& v) : verdict_{v} {}

    command_number add(record r) {
        records_.push_back(std::move(r));
        return static_cast<command_number>(records_.size());
    }
    [[nodiscard]] record& of(command_number n) noexcept { return records_[n - 1]; }
    [[nodiscard]] const record& of(command_number n) const noexcept { return records_[n - 1]; }
    [[nodiscard]] bool known(command_number n) const noexcept { return n != 0 && n <= records_.size(); }
    [[nodiscard]] const std::vector<record>& all() const noexcept { return records_; }
    [[nodiscard]] std::string describe(command_number n) const;

    // Told by the servers. Commands of others, without a number, are passed over.
    /// @param recorded  in a request whose replies the server records
    void arrived(command_number n, int node, bool recorded);
    void redirected(command_number n, int to_node, bool ask);
    /// It has come to a node that does not have the slot yet, without ASKING. That is right only where the client's map
    /// says that the node has it.
    void unasked(command_number n, int node);
    void refused(command_number n, const std::string& why);
    /// Its caller is to be told this, whether it has run or not.
    void told(command_number n, const std::string& why);
    /// It is to come again at once, in full.
    void asked_for_more(command_number n);
    /// An EXEC runs these: all of one transaction, and nothing else. While the result lives, it does.
    [[nodiscard]] std::shared_ptr<void> run_together(const std::vector<command_number>& all);
    /// Returns the number of the execution; 0: the command is not known.
    /// @param how  without `turn` and `recorded`
    std::uint64_t executed(command_number n, std::int64_t result, key_run how);
    /// A server has answered any command with this error.
    void note_error(std::string_view text);
    /// A server has refused CLIENT LIST or CLIENT KILL with NOPERM.
    void note_lack_of_client_rights() noexcept {
        first_lack_of_rights_ = std::min(first_lack_of_rights_, scheduler::now());
    }

    struct execution {
        command_number of;
        std::int64_t result;
    };
    [[nodiscard]] const execution& run(std::uint64_t number) const noexcept { return executions_[number - 1]; }
    [[nodiscard]] past_store& pasts() noexcept { return pasts_; }

    /// Whether a server has refused the command for good with these words, or its transaction.
    [[nodiscard]] bool was_told(command_number n, const std::string& why) const;
    /// Whether a server has answered any command with the code of this error since then.
    [[nodiscard]] bool was_said(std::string_view text, time_point since) const;
    [[nodiscard]] bool lacked_client_rights(time_point by) const noexcept { return first_lack_of_rights_ <= by; }

  private:
    verdict& verdict_;
    std::vector<record> records_;
    std::vector<execution> executions_;
    past_store pasts_;
    std::map<std::string, time_point, std::less<>> last_errors_;  // by code
    time_point first_lack_of_rights_ = time_point::max();
    std::map<std::pair<std::size_t, int>, time_point> last_moved_;  // by key and target
    bool together_ = false;
    std::set<std::string> told_to_nobody_;  // refusals of what carries no number: MULTI
};

}  // namespace valkeyxx::simulation
