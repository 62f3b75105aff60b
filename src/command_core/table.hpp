// The command table: arity, flags, key positions and routing policies of each command.
//
//   const listed_command* c = find_command("cluster", "info");   // not null; c->id == command_id::cluster_info
//   info_of(command_id::get).has(command_flags::readonly)      // true
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

#include "base/same_word.hpp"

#include <valkeyxx/command_id.hpp>
#include <valkeyxx/detail/handling.hpp>
#include <valkeyxx/detail/reply_hint.hpp>

namespace valkeyxx {

/// The server's command flags, under the names it uses in its `COMMAND` reply. A set of bits.
enum class command_flags : std::uint32_t {
    none = 0,
    write = 1u << 0,
    readonly = 1u << 1,
    denyoom = 1u << 2,
    admin = 1u << 3,
    pubsub = 1u << 4,
    noscript = 1u << 5,
    blocking = 1u << 6,
    loading = 1u << 7,
    stale = 1u << 8,
    skip_monitor = 1u << 9,
    skip_slowlog = 1u << 10,
    asking = 1u << 11,
    fast = 1u << 12,
    no_auth = 1u << 13,
    may_replicate = 1u << 14,
    sentinel = 1u << 15,
    only_sentinel = 1u << 16,
    no_mandatory_keys = 1u << 17,
    protected_ = 1u << 18,
    no_async_loading = 1u << 19,
    no_multi = 1u << 20,
    allow_busy = 1u << 21,
    movablekeys = 1u << 22,
    module = 1u << 23,
    // No server reports these: see library_calls.hpp.
    hash_script = 1u << 30,
    of_pattern = 1u << 31,
};

/// What a command does with the keys of one key spec. A set of bits.
enum class key_flags : std::uint16_t {
    none = 0,
    read_only = 1u << 0,
    read_write = 1u << 1,
    overwrite = 1u << 2,
    remove = 1u << 3,
    access = 1u << 4,  ///< hands the value out or copies it
    update = 1u << 5,
    insert = 1u << 6,
    erase = 1u << 7,
    not_key = 1u << 8,          ///< a shard channel: it has a slot, but no value
    incomplete = 1u << 9,       ///< the spec does not find all keys
    variable_flags = 1u << 10,  ///< the flags depend on the arguments
};

/// Hints of the server that are not policies. A set of bits.
enum class command_tips : std::uint8_t {
    none = 0,
    nondeterministic_output = 1u << 0,        ///< two runs on the same data may return different replies
    nondeterministic_output_order = 1u << 1,  ///< two runs return the same elements, in any order
};

#define VALKEYXX_BIT_SET(set)                                                 \
    constexpr set operator|(set a, set b) noexcept {                          \
        using bits = std::underlying_type_t<set>;                             \
        return static_cast<set>(static_cast<bits>(a) | static_cast<bits>(b)); \
    }                                                                         \
    /** True if `all` contains every bit of `wanted`. */                      \
    constexpr bool has(set all, set wanted) noexcept {                        \
        return (all | wanted) == all;                                         \
    }
VALKEYXX_BIT_SET(command_flags)
VALKEYXX_BIT_SET(key_flags)
VALKEYXX_BIT_SET(command_tips)
#undef VALKEYXX_BIT_SET

/// To which nodes the server advises a cluster client to send a command. `none`: by its keys, or to any node.
enum class request_policy : std::uint8_t { none, all_nodes, all_shards, multi_shard, special };

/// How the replies of several nodes become one. `none`: keys in order, or the elements of all replies if it has no
/// keys.
enum class response_policy : std::uint8_t {
    none,
    one_succeeded,
    all_succeeded,
    agg_logical_and,
    agg_logical_or,
    agg_min,
    agg_max,
    agg_sum,
    special,
};

/// Which nodes a command concerns: see reach_table.hpp. "Outside a cluster" means a single server or Sentinel.
enum class command_reach : std::uint8_t {
    keys,            ///< the primary of its keys; a replica can answer a read
    cursor,          ///< a read whose cursor is valid at one node, so the primary answers it
    unreplicated,    ///< a read of state that a replica does not get, so the primary answers it
    any_node,        ///< every node gives the same reply, or passes the effect on
    own_connection,  ///< the connection that runs it
    reports_node,    ///< it describes the node that runs it
    acts_on_node,    ///< it changes only the node that runs it
    by_arguments,    ///< see slot_arguments.hpp
    shard_channels,  ///< the nodes of the shards whose channels are its arguments
    all_shards,      ///< every primary
    all_nodes,       ///< every node of a cluster; outside a cluster, the primary
    all_servers,     ///< every primary and replica, also outside a cluster
    running_script,  ///< the same, since each of them may run the script that it stops
    undecided,       ///< no command of the table has this
};

/// Where the search for keys begins.
struct key_begin {
    enum class kind : std::uint8_t { unknown, index, keyword };
    kind how = kind::unknown;
    /// index: position of the first key. keyword: where the search starts; if negative, it counts and searches
    /// backwards from the end of the request
    std::int16_t from = 0;
    std::string_view keyword{};  ///< the word before the first key

    static constexpr key_begin at(std::int16_t index) noexcept { return {kind::index, index, {}}; }
    static constexpr key_begin after(std::string_view word, std::int16_t from) noexcept {
        return {kind::keyword, from, word};
    }
};

/// Which arguments are keys, once the beginning is known.
struct key_extent {
    enum class kind : std::uint8_t { unknown, range, counted };
    kind how = kind::unknown;
    std::int16_t last = 0;   ///< range: the last key, relative to the first; < 0 counts from the end of the request
    std::int16_t step = 1;   ///< from one key to the next
    std::int16_t limit = 0;  ///< range with last < 0: the keys are the first 1/limit of the rest (0 and 1: all)
    std::int16_t count = 0;  ///< counted: position of the number of keys, relative to the beginning
    std::int16_t first = 0;  ///< counted: position of the first key, relative to the beginning

    static constexpr key_extent range(std::int16_t last, std::int16_t step, std::int16_t limit) noexcept {
        return {kind::range, last, step, limit, 0, 0};
    }
    static constexpr key_extent counted(std::int16_t count, std::int16_t first, std::int16_t step) noexcept {
        return {kind::counted, 0, step, 0, count, first};
    }
};

struct key_spec {
    key_begin begin;
    key_extent extent;
    key_flags flags = key_flags::none;
};

/// The key specs of one command, in place, so that the whole table is constant data.
class key_spec_list {
  public:
    static constexpr std::size_t capacity = 3;

    constexpr key_spec_list() noexcept = default;
    constexpr key_spec_list(key_spec a) noexcept : items_{a}, size_{1} {}
    constexpr key_spec_list(key_spec a, key_spec b) noexcept : items_{a, b}, size_{2} {}
    constexpr key_spec_list(key_spec a, key_spec b, key_spec c) noexcept : items_{a, b, c}, size_{3} {}

    [[nodiscard]] constexpr std::size_t size() const noexcept { return size_; }
    [[nodiscard]] constexpr bool empty() const noexcept { return size_ == 0; }
    [[nodiscard]] constexpr const key_spec* begin() const noexcept { return items_.data(); }
    [[nodiscard]] constexpr const key_spec* end() const noexcept { return items_.data() + size_; }
    constexpr const key_spec& operator[](std::size_t i) const noexcept { return items_[i]; }

  private:
    std::array<key_spec, capacity> items_{};
    std::uint8_t size_ = 0;
};

/// One command or subcommand.
struct listed_command {
    command_id id = command_id::raw;
    std::string_view name{};       ///< "CLUSTER INFO"
    std::string_view head{};       ///< the words of the name as encoded in a request: "$7\r\nCLUSTER\r\n$4\r\nINFO\r\n"
    std::string_view since{};      ///< the first server version that has the command
    std::uint8_t words = 0;        ///< 1, or 2 for a subcommand
    std::int8_t arity = 0;         ///< number of words of a request, including the name; negative: the minimum
    bool has_subcommands = false;  ///< CLUSTER, CLIENT ...
    bool changes_nothing = false;  ///< GET, but also PING and INFO, which lack the flag `readonly`
    handling how = handling::ordinary;
    command_flags flags = command_flags::none;
    command_tips tips = command_tips::none;
    request_policy request = request_policy::none;
    response_policy response = response_policy::none;
    command_reach reach = command_reach::keys;
    key_spec_list keys{};
    detail::reply_hint (*hint)(std::string_view request) = nullptr;  ///< for the decoder; most commands have none

    [[nodiscard]] constexpr bool has(command_flags wanted) const noexcept { return valkeyxx::has(flags, wanted); }
    [[nodiscard]] constexpr bool has(command_tips wanted) const noexcept { return valkeyxx::has(tips, wanted); }
    /// Whether it is a read that the policy for reads must not send to a replica.
    [[nodiscard]] constexpr bool reads_at_primary() const noexcept {
        return reach == command_reach::cursor || reach == command_reach::unreplicated;
    }
    /// Whether a request with this number of words, including the name, can be valid. There is no upper limit, since a
    /// newer server may have more options than the table knows.
    [[nodiscard]] constexpr bool takes(std::size_t words_sent) const noexcept {
        return words_sent >= static_cast<std::size_t>(arity < 0 ? -arity : arity);
    }
};

/// The entry of a command. The entry of `raw` has no name, no flags and no key specs. O(1).
inline const listed_command& info_of(command_id id) noexcept;

/// The entry for the first two words of a request, in any case; nullptr if the table does not contain the command.
/// @param first_arg  the word after the name, or empty; only used if the command has subcommands
/// For a command with subcommands that is sent without one ("COMMAND"), the result is its own entry. O(1), does not
/// allocate.
const listed_command* find_command(std::string_view name, std::string_view first_arg) noexcept;

namespace detail {
/// The whole table, `raw` first, by id.
extern const listed_command* const command_entries;
}  // namespace detail

inline const listed_command& info_of(command_id id) noexcept {
    return detail::command_entries[static_cast<std::size_t>(id)];
}

/// Every command and subcommand, in the order of `command_id`, without `raw` and those of module_table.hpp.
std::span<const listed_command> command_table() noexcept;

/// The Valkey version from which the table was taken, and the one from which later commands were added.
std::string_view table_version() noexcept;
std::string_view newer_table_version() noexcept;

/// WAIT and WAITAOF. They count for the writes of their connection, which only a session has to itself.
inline bool counts_replicas(const listed_command& command) noexcept {
    return command.id == command_id::wait || command.id == command_id::waitaof;
}

/// Why they are refused anywhere else.
inline constexpr const char* wait_needs_session =
    "it counts only the writes of its own connection: give the writes confirmed_by(), or, for WAITAOF, send it in a "
    "session after making the writes there, in a transaction if they are many";

/// Whether the reply depends only on the contents of the keys that the key specs find. A server tracks these keys for
/// client-side caching. False if the reply also depends on time, chance or a script.
bool reads_only_its_keys(const listed_command& command) noexcept;

/// Whether servers report to a client that caches such a reply whenever it changes. They do not report changes of
/// consumer groups and their pending entries.
bool changes_are_reported(const listed_command& command) noexcept;

/// The name of a request in errors: that of its table entry, or its first word if the table does not contain it.
/// `bytes` must come from the library's encoder, or be empty.
std::string request_name(const listed_command& command, std::string_view bytes);

}  // namespace valkeyxx
