// A command as a running server describes it (COMMAND INFO): for commands that the table does not contain, such as
// those of modules or newer servers.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/value.hpp>

namespace valkeyxx {

class described_command {
  public:
    /// Reads one entry of the reply to COMMAND or COMMAND INFO, in RESP2 or RESP3. Returns nullptr if the entry is null
    /// or malformed. Flags and tips that the library does not know are ignored.
    /// @param name  the name that was requested: a server may have renamed the command
    static std::unique_ptr<const described_command> read(reply_view entry, std::string_view name);

    described_command(const described_command&) = delete;
    described_command& operator=(const described_command&) = delete;

    /// The entry in the form of a table entry, with the id `raw`. It is repeatable only if it is a read of the server
    /// itself, not of a module. Valid as long as this object.
    [[nodiscard]] const listed_command& info() const noexcept { return info_; }
    /// The subcommand with this name, in any case; nullptr if there is none.
    [[nodiscard]] const described_command* subcommand(std::string_view name) const noexcept;
    /// The command has keys that only the server can find (COMMAND GETKEYS).
    [[nodiscard]] bool hides_keys() const noexcept { return hides_keys_; }

  private:
    described_command() = default;
    bool read_entry(reply_view entry);
    void read_key_range(reply_view entry);
    std::optional<key_spec> read_spec(reply_view spec);

    std::string name_;
    std::deque<std::string> keywords_;  // of the key specs, which refer to these strings
    listed_command info_;
    bool hides_keys_ = false;
    std::vector<std::unique_ptr<const described_command>> subcommands_;
};

}  // namespace valkeyxx
