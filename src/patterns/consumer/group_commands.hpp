// The commands of one consumer for one stream. Without I/O. docs/reference/stream-consumer.md has what they store.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "patterns/consumer/job_ledger.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/script.hpp>

namespace valkeyxx::patterns::consuming {

/// IDs of entries, each with what has gone wrong with it, and whether another consumer may run it.
using entry_problems = std::vector<std::tuple<std::string, std::string, bool>>;

struct take_reply {
    held_jobs taken;  ///< without their stream and time
    entry_problems problems;
    std::string last_id;      ///< new entries will come after it
    bool may_have_more_free;  ///< the check has not got through all pending entries
};

/// Waiting, pending, the age of the oldest in milliseconds.
using lag_reply = std::tuple<std::optional<std::int64_t>, std::int64_t, std::int64_t>;

class group_commands {
  public:
    /// @param options  must outlive it
    /// @param token    distinguishes the consumer from all others
    group_commands(std::string stream, std::string group, const consumer_options& options, std::string_view token);

    [[nodiscard]] const std::string& stream() const noexcept { return stream_; }

    /// Creates the group if necessary, and takes up to `count` entries.
    /// @param check  first takes pending entries that are free and not `held`, and removes consumers that are gone
    [[nodiscard]] command<take_reply> take(int count, bool check, bool one_suspect, const held_jobs& held) const;
    /// Blocks until there is a later entry. Takes nothing, so it needs no room, and a lost reply does no harm.
    [[nodiscard]] command<void> await_entry(const std::string& after_id, std::chrono::milliseconds time) const;
    /// Renews the leases of running jobs, and records the outcomes of others. Safe to repeat.
    [[nodiscard]] command<entry_problems> update(const held_jobs& jobs) const;
    /// Frees all entries of the consumer without counting their attempts, and removes it.
    [[nodiscard]] command<entry_problems> leave() const;

    [[nodiscard]] command<lag_reply> lag() const;
    [[nodiscard]] command<std::int64_t> count_dead() const;

  private:
    [[nodiscard]] command<value> call(const script& code, std::vector<std::string> arguments,
                                      bool with_dead_letters = false) const;

    std::string stream_;
    std::string group_;
    const consumer_options& options_;
    std::string name_;
};

}  // namespace valkeyxx::patterns::consuming

template <>
struct valkeyxx::reply_to<valkeyxx::patterns::consuming::take_reply> {
    static result<patterns::consuming::take_reply> from(reply_view v);
};
