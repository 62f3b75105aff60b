// Which writes a primary must have, judged by what their writer was told when it asked replicas to confirm them.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace valkeyxx::chaos {

class ledger {
  public:
    enum class told : std::uint8_t { confirmed, ran, unknown, not_run };

    /// Each write has a number of its own.
    void note(std::int64_t write, told what) { writes_[write] = what; }

    /// @param found  the writes that the primary has
    /// @param lossy  a replica has taken over meanwhile, and may lack what it had not confirmed
    /// @return empty if there is none
    [[nodiscard]] std::string contradiction(const std::multiset<std::int64_t>& found, bool lossy) const {
        const auto of = [](std::int64_t write, const char* what) { return "write " + std::to_string(write) + what; };
        for (const auto write : found) {
            if (!writes_.contains(write)) return of(write, " was never made");
        }
        for (const auto& [write, what] : writes_) {
            const auto times = found.count(write);
            if (times > 1) return of(write, " has run twice");
            if (times == 1 && what == told::not_run) return of(write, " has run, and its error says that it has not");
            if (times == 0 && what == told::confirmed) return of(write, " was confirmed and is lost");
            if (times == 0 && what == told::ran && !lossy)
                return of(write, " is missing, and its error says that it ran");
        }
        return {};
    }

  private:
    std::map<std::int64_t, told> writes_;
};

}  // namespace valkeyxx::chaos
