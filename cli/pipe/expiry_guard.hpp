// Keeps the keys of an append-only file alive until the command that extends them, and tells where it cannot.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/pipe/expiry_ledger.hpp"

namespace valkeyxx::cli {

class databases;

class expiry_guard {
  public:
    /// Reads the whole input if it is a regular file with ".aof" in its name. Other input is never changed: its author
    /// may mean a passed time to delete the key. Throws std::system_error.
    explicit expiry_guard(const std::string& path);

    /// Call this for each command. Returns `words`, or others to send in their place, valid until the next call.
    std::span<const std::string_view> pass(std::uint64_t line, std::span<const std::string_view> words);
    /// Why the last command must not be sent, nor any after it; empty if it may.
    [[nodiscard]] const std::string& refusal() const noexcept { return refusal_; }
    /// Call this when all commands so far have run.
    void settle();
    /// After the run: keys that were kept only because later commands use them get their own expiry back.
    void restore_last_times(databases& to);
    /// Tells on stderr of keys that have expired. Returns false if the data may differ from that of a server that has
    /// loaded the input as its own file.
    [[nodiscard]] bool report() const;

  private:
    struct tally {
        std::uint64_t count = 0;
        std::uint64_t first = 0;  // a line

        void add(const expiry_ledger::expiry& one);
        void tell(const std::string& consequence) const;
    };

    [[nodiscard]] std::string remedy() const;
    void read_ahead(const std::string& path);
    void postpone(const expiry_ledger::expiry& one);

    bool has_read_ahead_;
    bool is_base_;                 // a server has always another file after this one
    std::vector<bool> postponed_;  // by the line of the command
    std::chrono::milliseconds postponed_until_;
    std::map<int, expiry_ledger::keys> to_restore_;
    std::optional<expiry_ledger::expiry> close_;  // the earliest that a command in flight has to be ahead of
    std::string refusal_;
    tally gone_;
    tally not_restored_;
    tally missed_;
    expiry_ledger sent_;
    std::vector<std::string_view> changed_;
    std::string later_time_;
};

}  // namespace valkeyxx::cli
