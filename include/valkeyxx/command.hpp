// Commands as values: the encoded request, the slot of its keys, and the type of its reply.
//
//   command<std::optional<std::string>> c = get("user:1");
//   auto name = cluster.execute(c);                       // can be executed any number of times, by any client
//   auto n = cluster.execute(raw<std::int64_t>("STRLEN", "user:1"));
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/brief_time.hpp>
#include <valkeyxx/detail/call_options.hpp>
#include <valkeyxx/detail/caller_memory.hpp>
#include <valkeyxx/detail/handling.hpp>
#include <valkeyxx/detail/reply_pairs.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/request_memory.hpp>
#include <valkeyxx/retry_on.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

enum class command_id : std::uint16_t;
struct listed_command;

/// How the keys of a command determine its node.
enum class key_route : std::uint8_t {
    slot,        ///< the primary of `slot`, which is that of the keys or an argument (CLUSTER COUNTKEYSINSLOT)
    any,         ///< no keys: any node
    cross_slot,  ///< keys of several slots: no node can run the command
    unlisted,    ///< not in the command table: the client asks a server for the keys; until then, `slot` is the slot of
                 ///< the first argument
    owners,      ///< slots as arguments (CLUSTER DELSLOTS): each primary that serves some of them
    named_node,  ///< changes the node that runs it (CLUSTER ADDSLOTS): a cluster client requires a target
};

/// The properties of a request that routing needs.
struct command_facts {
    /// the entry of the command table, or a neutral one if the command is not in the table
    const listed_command* info = nullptr;
    std::uint16_t slot = 0;  ///< if `route` is `slot`
    key_route route = key_route::any;
    bool repeatable = false;  ///< may be sent again if its reply is lost: it only reads, or has allow_repeat()
    bool split : 1 = false;   ///< keys of several slots are allowed: see across_slots()
    /// For scripts: if the server rejects one of the script's commands, the script has not changed anything yet and can
    /// be retried.
    bool retry_if_refused : 1 = false;
    bool own_retries : 1 = false;  ///< `retries` counts, not the configuration
    std::uint8_t retries : 5 = 0;  ///< a `retry_on`
    handling how = handling::ordinary;
    detail::brief_time kept_for = {};  ///< how old its reply may be, from the cache or from a replica
};

namespace detail {
/// Whether a command needs nothing but to be sent to the primary of its slot.
[[nodiscard]] inline bool is_plain(const command_facts& facts, const call_options& options) noexcept {
    static_assert(key_route::slot == key_route{} && handling::ordinary == handling{});
    return (static_cast<unsigned>(facts.route) | static_cast<unsigned>(facts.how)) == 0 && !options.any();
}
}  // namespace detail

/// An encoded request with the properties that routing needs. Requests of up to `inline_bytes` bytes are stored inside
/// the object, longer ones on the heap.
class encoded_command {
  public:
    static constexpr std::size_t inline_bytes = 96;

    /// Which arguments are keys.
    enum class keys : std::uint8_t {
        none,
        first,
        all,
        every_other,
        by_table,  ///< those that the command table gives, which has to be searched
    };

    /// A command of the table with its arguments, without the name. Does not check them: the server rejects invalid
    /// ones.
    encoded_command(command_id id, std::span<const std::string_view> args, keys where);

    /// A command of the table whose only argument is its key. The same as the constructor above, but faster.
    encoded_command(command_id id, std::string_view key);

    /// The same for a command whose keys the caller knows, wherever they are among its arguments.
    encoded_command(command_id id, std::span<const std::string_view> args, std::span<const std::string_view> its_keys);

    /// The call of a `script`. `id` is `eval` or `eval_ro`.
    encoded_command(command_id id, const detail::shared_script& code, std::span<const std::string_view> its_keys,
                    std::span<const std::string_view> args);

    /// Any command; args[0] is its name. The command table determines its keys. For a command that is not in the table
    /// (of a module or a newer server), the client asks a server, once.
    explicit encoded_command(std::span<const std::string_view> words);

    /// The same for words that are stored in `memory`, in their order and without overlap. The request is encoded in
    /// place, so a large one does not need twice the memory. Afterwards, `words` refers to their new positions.
    encoded_command(request_memory memory, std::span<std::string_view> words);

    encoded_command(const encoded_command& other) { copy_from(other); }
    encoded_command(encoded_command&& other) noexcept { move_from(other); }
    encoded_command& operator=(const encoded_command& other) {
        if (this != &other) copy_from(other);
        return *this;
    }
    encoded_command& operator=(encoded_command&& other) noexcept {
        if (this == &other) return *this;
        destroy_memory();
        move_from(other);
        return *this;
    }
    ~encoded_command() { destroy_memory(); }

    /// The request in RESP. A `borrowed` argument is empty there. The call of a `script` is an EVALSHA.
    [[nodiscard]] std::string_view bytes() const noexcept { return {heap_ ? heap_.get() : inline_.data(), size_}; }
    /// Whether bytes() are stored inside the object.
    [[nodiscard]] bool is_inline() const noexcept { return !heap_; }
    [[nodiscard]] const command_facts& facts() const noexcept { return facts_; }
    /// Allows keys of several slots; see across_slots().
    void allow_split() noexcept { facts_.split = true; }
    /// Turns an EVAL or EVAL_RO into the call of a `script` with this SHA1 digest.
    void attach_digest(std::string_view digest);
    /// Allows the client to send the command again if its reply is lost. For commands of the table, the table decides.
    void allow_repeat() noexcept { facts_.repeatable = true; }
    /// For a script that changes nothing before a command that the server may reject (READONLY, NOREPLICAS): allows
    /// retries.
    void allow_retry_if_refused() noexcept { facts_.retry_if_refused = true; }
    /// The command takes effect exactly once; see command::exactly_once().
    void take_effect_once() noexcept {
        options_.set_once(true);
        if (facts_.how == handling::ordinary) facts_.how = handling::once;
    }
    /// @param name  identifies the command; must not be empty
    void take_effect_once(std::string_view name, std::chrono::milliseconds kept_for);
    /// For the library's own calls: replaces the entry of the command table. `info` must never be destroyed.
    void describe_by(const listed_command& info) noexcept { facts_.info = &info; }
    /// Makes it the command of find_outcome().
    void ask_for_record() noexcept { facts_.how = handling::once_record; }
    /// Makes it the command of topology_refresh().
    void stand_for_refresh() noexcept {
        facts_.route = key_route::any;
        facts_.how = handling::refreshes;
    }
    /// Allows the client to cache the reply; see command::cached().
    void allow_cache(std::chrono::milliseconds ttl) noexcept;
    /// See command::at_most_stale().
    void limit_staleness(std::chrono::milliseconds bound) noexcept;
    /// The failures after which the client tries it again, whatever the configuration says.
    void set_retries(retry_on what) noexcept {
        facts_.own_retries = true;
        facts_.retries = static_cast<std::uint8_t>(what) & 31U;
    }
    /// What the command says about its own execution: see command::within(), read() and repeatable().
    [[nodiscard]] const detail::call_options& options() const noexcept { return options_; }
    [[nodiscard]] detail::call_options& options() noexcept { return options_; }
    /// Sends `bytes` in place of the empty word with this index; see `borrowed`.
    void borrow(std::size_t word, std::string_view bytes);
    /// See command::into().
    void reply_into(std::span<char> buffer);
    /// nullptr without borrow(), reply_into() and a script. Valid as long as bytes().
    [[nodiscard]] const detail::caller_memory* memory() const noexcept {
        return has_memory_ != 0 ? stored_memory() : nullptr;
    }
    /// The command's name as in Valkey's documentation ("CLUSTER INFO"), or as given if it is not in the table.
    [[nodiscard]] std::string name() const;

  private:
    char* reserve(std::size_t size) {
        if (size <= inline_bytes) [[likely]]
            return inline_.data();
        heap_ = detail::allocate_request(size);
        return heap_.get();
    }
    // For a command whose only argument is its key, of any length.
    void encode_with_any_key(std::string_view key);
    // If an allocation fails, the command stays as it is.
    void set_bytes(std::string_view all, const detail::caller_memory* with);
    [[nodiscard]] const detail::caller_memory* stored_memory() const noexcept;
    void destroy_memory() noexcept {
        if (heap_ && has_memory_ != 0) [[unlikely]]
            destroy_stored_memory();
    }
    void destroy_stored_memory() noexcept;
    void set_facts(std::span<const std::string_view> words);
    void set_keys(std::span<const std::string_view> args, keys where);
    void set_keys_by_table(std::span<const std::string_view> words);
    void copy_from(const encoded_command& other);
    void move_from(encoded_command& other) noexcept {
        facts_ = other.facts_;
        options_ = other.options_;
        has_memory_ = other.has_memory_;
        size_ = other.size_;
        heap_ = std::move(other.heap_);
        if (heap_) {
            other.size_ = 0;
            other.has_memory_ = 0;
            other.facts_.route = key_route::any;
            other.facts_.how = handling::moved_from;
        } else {  // fixed sizes need no call
            constexpr std::size_t half = inline_bytes / 2;
            std::memcpy(inline_.data(), other.inline_.data(), half);
            if (size_ > half) std::memcpy(inline_.data() + half, other.inline_.data() + half, half);
        }
    }

    std::size_t size_ = 0;
    command_facts facts_;
    request_memory heap_;
    std::array<char, inline_bytes> inline_;  // only the first size_ bytes have a meaning
    detail::call_options options_;
    // Not 0: a caller_memory follows the request in `heap_`. It is no bool, so that one instruction copies
    // it and `options_`.
    std::uint32_t has_memory_ = 0;
};

namespace detail {
/// Throws `exception` with `invalid_argument` if the reply is known to have no such pairs.
void refuse_missing_pairs(const encoded_command& sent, pairing wanted);

template <class T>
void check_pairs([[maybe_unused]] const encoded_command& sent) {
    if constexpr (pairing_of<T>() != pairing::none) refuse_missing_pairs(sent, pairing_of<T>());
}

/// Refuses a `T` that would misread the reply to a command. The decoder cannot do that: in RESP2, names and values look
/// like any other array. aggregates.hpp and structures.hpp specialize it.
/// @tparam Usual  the type of the command's reply
template <class T, class Usual>
struct reply_check {
    static void run(const encoded_command& sent) { check_pairs<T>(sent); }
};
}  // namespace detail

/// A command whose reply is decoded into an `R`; convert.hpp lists the possible types. A value. Thread-safe to read.
template <class R>
class [[nodiscard]] command {
  public:
    using reply_type = R;

    explicit command(const encoded_command& encoded) : encoded_{encoded} {}
    explicit command(encoded_command&& encoded) noexcept : encoded_{std::move(encoded)} {}
    /// Encodes the command in place; takes the arguments of the constructors of `encoded_command`.
    template <class... Args>
    explicit command(std::in_place_t, const Args&... args) : encoded_{args...} {}

    [[nodiscard]] const encoded_command& encoded() const& noexcept { return encoded_; }
    [[nodiscard]] encoded_command encoded() && noexcept { return std::move(encoded_); }

    /// The same command, with its reply decoded into a `T`. Throws `exception` with `invalid_argument` if a `T` would
    /// misread the reply, as pairs would that of ZRANGE without scores.
    template <class T>
    [[nodiscard]] command<T> as() const& {
        detail::reply_check<T, R>::run(encoded_);
        return command<T>{encoded_};
    }
    template <class T>
    [[nodiscard]] command<T> as() && {
        detail::reply_check<T, R>::run(encoded_);
        return command<T>{std::move(encoded_)};
    }

    /// The same command, but the string that it returns is read into `buffer`. The result is its size, or nullopt if
    /// there is none. Example: `get("weights").into(bytes)`
    ///
    /// The buffer must exist, and must not be used otherwise, from the start of each call to its result. After that the
    /// client never touches it. Only the bytes that the result counts have a meaning: a call that fails may have
    /// written a part. If the buffer is too small, the call fails with `unexpected_reply` and error::needed_size().
    /// docs/commands.md says which replies are copied nevertheless.
    ///
    /// Throws `exception` with `invalid_argument` unless the client knows that the value stays at the server: for
    /// writes such as GETDEL and LPOP (except GETEX), for scripts that may write, and for unknown commands.
    ///
    /// execute_each() refuses such a command, and so does a session in which you have sent MULTI yourself.
    [[nodiscard]] command<std::optional<std::size_t>> into(std::span<char> buffer) const
        requires(std::is_same_v<R, std::string> || std::is_same_v<R, std::optional<std::string>> ||
                 std::is_same_v<R, value>)
    {
        encoded_command filling{encoded_};
        filling.reply_into(buffer);
        return command<std::optional<std::size_t>>{std::move(filling)};
    }
    [[nodiscard]] auto into(std::span<std::byte> buffer) const {
        return into(std::span{reinterpret_cast<char*>(buffer.data()), buffer.size()});
    }
    [[nodiscard]] auto into(std::span<std::uint8_t> buffer) const { return into(std::as_writable_bytes(buffer)); }

    /// The same command, but its reply may come from the client-side cache (`config::cache`), unless it is older than
    /// `ttl` or a server has reported that one of its keys has changed. Example: `get("user:1").cached(30s)`
    ///
    /// Only commands whose reply depends on nothing but their keys can be cached. Others (TTL, SRANDMEMBER, scripts)
    /// fail with `invalid_argument`, and so do all if `ttl` is not positive. Without a cache, in sessions and
    /// transactions, with a target that names nodes, and for XINFO STREAM, XINFO GROUPS and MEMORY USAGE, the server
    /// always answers. See docs/cache.md.
    [[nodiscard]] command cached(time_span ttl) const& { return command{*this}.cached_for(ttl); }
    [[nodiscard]] command cached(time_span ttl) && { return std::move(cached_for(ttl)); }

    /// The same command, but the client tries it again only after these failures, whatever `config::retries` says.
    /// Example: `get("user:1").retry(retry_on::nothing)`
    [[nodiscard]] command retry(retry_on what) const& { return command{*this}.retried_on(what); }
    [[nodiscard]] command retry(retry_on what) && { return std::move(retried_on(what)); }

    /// The same command, but with its own limit for the time from the call to the result, instead of
    /// `config::command_timeout`. It may be shorter or longer. Example: `get("user:1").within(50ms)`
    ///
    /// For a command that blocks, the limit includes the time for which it may block. A limit that is not positive
    /// fails with `invalid_argument`. Limits above four seconds may be shorter by up to a thousandth.
    [[nodiscard]] command within(time_span limit) const& { return command{*this}.limited_to(limit); }
    [[nodiscard]] command within(time_span limit) && { return std::move(limited_to(limit)); }

    /// The same read, but answered by these nodes, whatever `config::reads` says. Each value allows the primary to
    /// answer. It does so for commands that write, with cached() or a named exactly_once(), and in a session that is
    /// connected to it. If a target or session contradicts the value, the read fails with `invalid_argument`. Example:
    /// `get("user:1").read(read_from::prefer_replica)`
    [[nodiscard]] command read(read_from how) const& { return command{*this}.read_by(how); }
    [[nodiscard]] command read(read_from how) && { return std::move(read_by(how)); }

    /// The same read, but a replica answers it only if it is known to have every write that the primary had
    /// acknowledged `bound` before the call. Otherwise the primary answers, as it always does if `bound` is not
    /// positive. Example: `get("user:1").at_most_stale(500ms)`
    ///
    /// It replaces `config::max_staleness`. If `config::reads` is `primary` and the command has no read(), it implies
    /// `read_from::prefer_replica`. With cached(), the shorter of the two times applies to both. Has no effect on
    /// commands that write. As the first command of a session, it selects the primary. See docs/replicas.md.
    [[nodiscard]] command at_most_stale(time_span bound) const& { return command{*this}.bounded_by(bound); }
    [[nodiscard]] command at_most_stale(time_span bound) && { return std::move(bounded_by(bound)); }

    /// The same command, but the client may repeat it if its reply is lost: a second run does no harm. Without this,
    /// the client by default repeats only reads (docs/errors.md). A session repeats only its first command. Example:
    /// `zadd("scores", 7, "ada").repeatable()`
    ///
    /// If the command also has exactly_once(), with or without a name, it fails with `invalid_argument`.
    [[nodiscard]] command repeatable() const& { return command{*this}.made_repeatable(); }
    [[nodiscard]] command repeatable() && { return std::move(made_repeatable()); }

    /// The same command, but it takes effect exactly once, even if its reply is lost: the client repeats it until its
    /// deadline, and the server ignores repeated attempts. It needs a key, and a server with Lua scripts. Writes that
    /// cannot have this fail with `invalid_argument`. If the server refuses the record, the write fails and has not
    /// run. See docs/durable-writes.md. Example: `incr("orders").exactly_once()`
    [[nodiscard]] command exactly_once() const& { return command{*this}.effective_once(); }
    [[nodiscard]] command exactly_once() && { return std::move(effective_once()); }

    /// The same, under a name: whoever runs a command with this name in the same slot within `kept_for`, in any
    /// process, gets the reply of the first run, and the command does not run again. Example:
    /// `decrby("stock:7", 2).exactly_once("order-4711", 24h)`
    [[nodiscard]] command exactly_once(std::string_view name, time_span kept_for) const& {
        return command{*this}.effective_once(name, kept_for);
    }
    [[nodiscard]] command exactly_once(std::string_view name, time_span kept_for) && {
        return std::move(effective_once(name, kept_for));
    }

    /// The same write, but it succeeds only when so many replicas (at most 30) have it, so that a failover to one of
    /// them does not lose it. Example: `set("user:1", "Ada").confirmed_by(1)`
    ///
    /// It replaces `config::confirmed_by`; 0 does not wait. If too few confirm it within the deadline, it fails with
    /// `timed_out`; `executed()` is `yes`, and `may_have_run()` is true. A run that changes nothing (SADD of a member
    /// that exists) waits until the replicas have what it has found. Has no effect on reads, except find_outcome().
    /// Other commands that replicas do not get (PUBLISH, CONFIG SET), and commands after MULTI in a session, fail with
    /// `invalid_argument`.
    [[nodiscard]] command confirmed_by(exact<int> replicas) const& { return command{*this}.replicated_to(replicas); }
    [[nodiscard]] command confirmed_by(exact<int> replicas) && { return std::move(replicated_to(replicas)); }

    /// The same command, but on an exclusive connection, so that other calls do not wait behind a large request or
    /// reply. It has no defined order relative to them. Example: `get("video:7").apart()`
    ///
    /// In a pipeline, it applies to the whole pipeline. In a command stream, it fails with `invalid_argument` if the
    /// client is synchronous, and otherwise applies to the whole chunk. The reply is not stored in the cache.
    /// See docs/commands.md#keep-a-large-transfer-from-delaying-other-calls.
    [[nodiscard]] command apart() const& { return command{*this}.kept_apart(); }
    [[nodiscard]] command apart() && { return std::move(kept_apart()); }

  private:
    command& kept_apart() noexcept {
        encoded_.options().set_apart();
        return *this;
    }
    command& replicated_to(int replicas) noexcept {
        encoded_.options().set_replicas(replicas);
        return *this;
    }
    command& limited_to(std::chrono::milliseconds limit) noexcept {
        encoded_.options().set_within(limit);
        return *this;
    }
    command& read_by(read_from how) noexcept {
        encoded_.options().set_reads(how);
        return *this;
    }
    command& bounded_by(std::chrono::milliseconds bound) noexcept {
        encoded_.limit_staleness(bound);
        return *this;
    }
    command& made_repeatable() noexcept {
        encoded_.options().set_repeatable();
        return *this;
    }
    command& effective_once() noexcept {
        encoded_.take_effect_once();
        return *this;
    }
    command& effective_once(std::string_view name, std::chrono::milliseconds kept_for) {
        encoded_.take_effect_once(name, kept_for);
        return *this;
    }
    command& retried_on(retry_on what) noexcept {
        encoded_.set_retries(what);
        return *this;
    }
    command& cached_for(std::chrono::milliseconds ttl) noexcept {
        encoded_.allow_cache(ttl);
        return *this;
    }

    encoded_command encoded_;
};

/// Allows keys of several slots for MGET and MSET. The client splits the command by slots, runs each part on its own
/// node, and combines the replies in the order of the keys. Example: `across_slots(mget("a", "b", "c"))`
///
/// The command is then not atomic: other clients can see a part of its effects, and if it fails with `partly_failed`, a
/// part may have run. DEL, UNLINK, EXISTS and TOUCH are split in the same way without this function.
template <class R>
[[nodiscard]] command<R> across_slots(command<R> c) {
    encoded_command whole = std::move(c).encoded();
    whole.allow_split();
    return command<R>{std::move(whole)};
}

/// Any command, given by its name and arguments. The reply is decoded into an `R`; `value` can hold any reply. Throws
/// `exception` with `invalid_argument` if there are no words.
template <class R = value>
[[nodiscard]] command<R> raw(std::span<const std::string_view> words) {
    command<R> made{std::in_place, words};
    detail::reply_check<R, value>::run(made.encoded());
    return made;
}

/// The same for any other list of texts, such as a `std::vector<std::string>`.
template <class R = value, detail::range Words>
    requires(detail::lasting_text<detail::element_of<const Words>> &&
             !std::convertible_to<const Words&, std::span<const std::string_view>>)
[[nodiscard]] command<R> raw(const Words& words) {
    return valkeyxx::raw<R>(strings{words}.view());
}

/// The same with each word as an argument. Example: `raw<std::vector<std::string>>("KEYS", "user:*")`
template <class R = value, std::convertible_to<std::string_view> Name, class... Words>
[[nodiscard]] command<R> raw(const Name& name, const Words&... words) {
    if constexpr (argument_types<Words...>) {
        const std::array<argument, sizeof...(Words)> rest{argument{words}...};
        std::array<std::string_view, 1 + sizeof...(Words)> all{std::string_view{name}};
        std::size_t next = 1;
        for (const argument& one : rest) all[next++] = one.text();
        return valkeyxx::raw<R>(std::span<const std::string_view>{all});
    } else {
        static_assert(argument_types<Words...>,
                      "a word has no codec: pass text or a number, write in_milliseconds{t} for a time, or specialize "
                      "codec<T> (valkeyxx/codec.hpp)");
        return valkeyxx::raw<R>(name);
    }
}

}  // namespace valkeyxx
