// Runs commands as one atomic unit (MULTI ... EXEC).
//
//   vk::transaction t;
//   auto left = t.add(decrby("{acct}:1", 100));
//   auto right = t.add(incrby("{acct}:2", 100));
//   auto done = cluster.execute(t);
//   std::int64_t now = done[left].value();
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

class transaction;

namespace detail {
class transaction_access;
/// Decodes the reply to EXEC: the result of each command, or the error of the transaction.
result<pipeline_result> read_transaction(const transaction& t, reply_view reply) noexcept;
}  // namespace detail

/// A list of commands for one slot, from MULTI to EXEC. The client sends them to the slot's node in one write, on the
/// connection that ordinary commands share. The whole transaction follows redirects.
///
/// If the connection breaks before EXEC was sent, nothing has run, and the client retries. If it breaks later, the
/// client retries only a transaction that only reads, or that has repeatable() or exactly_once() (docs/errors.md);
/// others fail, and `may_have_run()` is true.
///
/// If the server refuses to queue a command, no command runs. A command that fails when it runs (WRONGTYPE) does not
/// undo the others. Source: https://valkey.io/topics/transactions
///
/// Executing a transaction does not change it. It can be executed again, and by several threads at once.
class transaction {
  public:
    transaction();

    /// Appends a copy of the command, also of a `borrowed` value. Throws `exception` with `invalid_argument` if the
    /// command is not allowed in a transaction (WATCH, SUBSCRIBE). Commands that can block (BLPOP) do not block there.
    ///
    /// exactly_once() and retry() of a command apply to the whole transaction. It is retried only after the failures
    /// that each retry() allows.
    template <class R>
    pipeline::handle<R> add(const command<R>& c) {
        const pipeline::handle<R> added{size(), origins_.for_new(size())};
        append(c.encoded());
        return added;
    }

    /// A limit for the time from the call to the result, instead of `config::command_timeout`; see command::within().
    /// clear() does not change it.
    void within(time_span limit) noexcept { options_.set_within(limit); }
    /// The client may repeat the transaction if its reply is lost: a second run does no harm. clear() does not change
    /// this. If the transaction or one of its commands also has exactly_once(), the call fails with `invalid_argument`.
    void repeatable() noexcept { options_.set_repeatable(); }
    /// The transaction takes effect exactly once, even if its reply is lost; see command::exactly_once(). It cannot
    /// also have repeatable(). clear() does not change this.
    void exactly_once() noexcept { options_.set_once(true); }
    /// The transaction succeeds only when so many replicas have its writes; see command::confirmed_by(). clear() does
    /// not change this.
    void confirmed_by(exact<int> replicas) noexcept { options_.set_replicas(replicas); }
    /// With true, the transaction runs on an exclusive connection; see command::apart(). clear() does not change this.
    void apart(bool own_connection = true) noexcept { options_.set_apart(own_connection); }

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
    [[nodiscard]] bool empty() const noexcept { return entries_.empty(); }
    void clear();

  private:
    friend class detail::transaction_access;
    friend result<pipeline_result> detail::read_transaction(const transaction& t, reply_view reply) noexcept;

    void append(const encoded_command& c);
    void note_slot(const command_facts& facts);

    struct entry {
        const listed_command* info;
        bool sent;                                   // false: it has no keys, so the client answers it
        std::optional<std::span<char>> buffer = {};  // of command::into()
    };

    std::string bytes_;  // from MULTI to EXEC
    command_facts facts_;
    std::vector<entry> entries_;
    detail::command_origins origins_;
    std::uint32_t sent_ = 0;  // how many of them are sent
    detail::call_options options_;
    bool has_writes_ = false;          // to which config::confirmed_by applies
    bool has_once_ = false;            // a command has exactly_once()
    bool needs_primary_ = false;       // a command has at_most_stale() or read(read_from::primary)
    bool guessed_ = false;             // facts_.slot is only inferred
    std::optional<error> impossible_;  // the error that a cluster client returns
};

}  // namespace valkeyxx
