// Each command of a run: what its caller asked for and was told, and what the servers saw of it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "laws/timeline.hpp"
#include "world.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::simulation::laws {

/// A command carries its number as "@17" in a value, or as the end of a range. Those without room for it are known by
/// their key.
using call_number = std::uint32_t;
inline constexpr std::int64_t range_base = 100'000'000;

enum class verb : std::uint8_t {
    read,         ///< GETRANGE
    cached_read,  ///< GET
    read_many,    ///< MGET, across slots
    set,
    append,
    remove_nothing,  ///< SREM of a member that is not there; in a transaction, DEL of such keys in two slots
    push,            ///< RPUSH
    pop,             ///< BLPOP
    move,            ///< BLMOVE
    publish,
    shard_publish,
    echo,
    ping,  ///< of all primaries
    watch,
    multi,
    exec,
};

enum class way : std::uint8_t { alone, pipeline, transaction, session, queued };
enum class party : std::uint8_t { old_client, new_client, other_client };

/// For commands with a key, and then for those without.
enum class aim : std::uint8_t { none, primary, replica, slot, default_node, random_node, every_node, all_replicas };

struct call_options {
    std::optional<std::chrono::milliseconds> within;
    std::optional<read_from> read;
    std::optional<std::chrono::milliseconds> at_most_stale;
    int confirmed_by = 0;
    bool unconfirmed = false;  ///< confirmed_by(0)
    bool apart = false;
    bool exactly_once = false;
    bool repeatable = false;
    bool no_retry = false;
    std::optional<duration> cancelled_after;
    aim target = aim::none;
};

/// A server has answered the command, or a request that contains it.
struct sighting {
    time_point when;
    std::uint64_t turn = 0;  ///< among all answers and runs; tells the order of those at the same time
    const node* by = nullptr;
    bool foreign = false;     ///< in another deployment
    bool as_primary = false;  ///< by its own belief
    bool in_service = false;  ///< it is the primary that the deployment has for the key, or for any key
    bool has_key = false;     ///< it is that primary, or imports the key
    bool recorded = false;    ///< in a request with an exactly-once record
    bool has_data_of_other_shard = false;
    std::shared_ptr<link> on;
    std::size_t replied = 0;  ///< the bytes of the connection up to the end of the reply
    std::string refusal;
    node_set sent_to = 0;  ///< the node that a MOVED or ASK names
    bool ran = false;
    bool is_late = false;                     ///< the client had closed the connection
    bool ambiguous = false;                   ///< it is known by its key, and may be that of another call
    bool is_subscribed_at_neighbour = false;  ///< of a message
    bool doubled = false;                     ///< it has run on data that has an earlier run of it
    node_set subscribed_at = 0;               ///< of a message: the nodes at which the client had the subscription
    std::optional<stream_place> changed;      ///< where the node's stream was afterwards, if the request has written

    [[nodiscard]] std::optional<time_point> reply_arrived() const { return on ? on->arrival_of(replied) : when; }
};

struct call_record {
    call_number number = 0;
    verb what = verb::read;
    way how = way::alone;
    party by = party::old_client;
    std::size_t key = 0;
    const char* module_command = nullptr;  ///< in the place of APPEND
    call_options options;                  ///< with those that its pipeline or transaction has
    duration blocks_for{};                 ///< pop and move; 0: without end
    call_number batch = 0;                 ///< the first command of its pipeline, transaction or session; or itself
    call_number about = 0;                 ///< of EXEC and remove_nothing: the write before it
    const void* thread = nullptr;          ///< the same for the calls of one thread
    node_set shard = 0;                    ///< of its key, when it started and when it ended
    int followers = 0;                     ///< the fewest replicas of a primary that had its key or has run it
    int primary = nobody;                  ///< of its key when it started

    time_point started;
    time_point deadline;
    std::optional<time_point> done;
    call_number last_started = 0;  ///< the newest call when it ended
    std::optional<error> failure;
    std::string reply;           ///< as text; of a pop, the element
    std::size_t reply_size = 0;  ///< of an array
    int replicas_with_it = 0;    ///< it, or the write that it is `about`, when its caller got the result
    std::vector<sighting> seen;

    [[nodiscard]] bool succeeded() const noexcept { return done && !failure; }
    /// Also tells the order of events at the same time.
    [[nodiscard]] bool ended_before(const call_record& other) const noexcept {
        return done && last_started < other.number;
    }
    [[nodiscard]] bool reads() const noexcept { return what <= verb::read_many; }
    [[nodiscard]] bool writes() const noexcept { return what >= verb::set && what <= verb::move; }
    [[nodiscard]] bool blocks() const noexcept { return what == verb::pop || what == verb::move; }
    [[nodiscard]] bool publishes() const noexcept { return what == verb::publish || what == verb::shard_publish; }
    /// What APPEND and RPUSH leave in the data.
    [[nodiscard]] std::string token() const { return "@" + std::to_string(number) + ";"; }
    /// It may go to any node.
    [[nodiscard]] bool is_keyless() const noexcept {
        return what == verb::read_many || what == verb::publish || what == verb::echo || what == verb::ping;
    }
    /// It has failed with this code, or one of its parts has.
    [[nodiscard]] bool failed_with(errc code) const noexcept;
    [[nodiscard]] std::size_t runs() const noexcept;
    /// The last one in which it ran; null: there is none.
    [[nodiscard]] const sighting* last_run() const noexcept;
    /// Of a call that was given up: when the reply to its last attempt has arrived. A refusal that has arrived
    /// in time belongs to an earlier attempt.
    [[nodiscard]] std::optional<time_point> late_reply() const;
};

/// The numbers in a text such as "@17;@20;".
std::vector<call_number> numbers_in(std::string_view text);
std::string in_ms(time_point t);

class ledger {
  public:
    ledger(world& w, timeline& history);

    call_record& add(call_record r);
    /// Counts the replicas that have a write, too.
    void finish(call_record& r, std::optional<error> failure);

    [[nodiscard]] const std::deque<call_record>& all() const noexcept { return records_; }
    [[nodiscard]] bool knows(call_number n) const noexcept { return n != 0 && n <= records_.size(); }
    [[nodiscard]] const call_record& of(call_number n) const noexcept { return records_[n - 1]; }
    [[nodiscard]] std::string describe(const call_record& r) const;
    /// How many other nodes have applied one of the runs of this write by now.
    [[nodiscard]] int replicas_with(const call_record& write) const;

  private:
    void listen_to(world& deployment);
    void add_calls_in(const call& c, std::vector<call_number>& to) const;
    void note_run(const call& c);
    void answered(const call& c, std::string_view reply);

    world& world_;
    timeline& history_;
    std::deque<call_record> records_;
    std::uint64_t turns_ = 0;
    std::vector<call_number> without_number_;                  // and without a result
    std::map<const link*, std::vector<call_number>> blocked_;  // the calls that the blocked command of each is for
    std::map<call_number, std::uint64_t> running_;             // their turns, in the request that a node is answering
};

}  // namespace valkeyxx::simulation::laws
