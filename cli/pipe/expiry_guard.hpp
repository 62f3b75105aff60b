// Keeps the keys of an append-only file alive until the command that extends them, and warns where it cannot.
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
    expiry_guard(const expiry_guard&) = delete;  // the ledger points to it
    expiry_guard& operator=(const expiry_guard&) = delete;

    /// Call this for each command. Returns `words`, or others to send in their place, valid until the next call.
    std::span<const std::string_view> pass(std::uint64_t number, std::span<const std::string_view> words);
    /// After the run: keys that were kept only because later commands use them get their own expiry back.
    void restore_last_times(databases& to);
    /// Sentences about keys that may differ from those of a server that has loaded the input as its own file.
    [[nodiscard]] std::vector<std::string> warnings() const;

  private:
    struct tally {
        std::uint64_t count = 0;
        std::uint64_t first = 0;  // the number of a command

        void add(const expiry_ledger::expiry& one);
    };

    void read_ahead(const std::string& path);
    void postpone(const expiry_ledger::expiry& one);

    std::vector<bool> postponed_;  // by the number of the command
    std::chrono::milliseconds postponed_until_;
    std::map<int, expiry_ledger::keys> to_restore_;
    tally restored_;
    tally not_restored_;
    tally too_early_;
    expiry_ledger sent_;
    std::vector<std::string_view> changed_;
    std::string later_time_;
};

}  // namespace valkeyxx::cli
