// Notices a scan that cannot end, since the server returns cursors that it has returned before. Valkey and Redis never
// do so, but a faulty proxy may.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::base {

/// For the cursors of one node. Its memory does not grow with the scan.
class cursor_watch {
  public:
    /// Another server may keep the cursor if it runs out of time in a step.
    static constexpr int most_stalls = 100;
    static constexpr int most_cycles = 3;

    /// The node has answered the cursor `sent` with `next`. An error: the scan is to be given up.
    [[nodiscard]] std::optional<error> after_step(std::string_view sent, std::string_view next, const endpoint& node) {
        if (sent != last_ || next == "0") *this = {};  // the scan has begun again, has gone back, or has ended
        last_ = next;
        if (next == "0") return std::nullopt;
        stalls_ = next == sent ? stalls_ + 1 : 0;
        if (stalls_ == 0) look_for_cycle(next);
        if (stalls_ < most_stalls && cycles_ < most_cycles) return std::nullopt;
        return error{errc::unexpected_reply,
                     "the scan would never end, since " + node.text() +
                         " returns the same cursors again and again: if it is a proxy, scan the servers behind it"};
    }

  private:
    // Brent's method: the mark stays for twice as many steps each time, and so in the end for a whole cycle.
    void look_for_cycle(std::string_view next) {
        if (next == mark_) {
            ++cycles_;
            steps_ = 0;
        } else if (++steps_ >= window_) {
            mark_ = next;
            steps_ = 0;
            window_ *= 2;
        }
    }

    std::string last_;
    std::string mark_ = "0";   // an earlier cursor
    std::uint64_t steps_ = 0;  // since the mark
    std::uint64_t window_ = 1;
    int stalls_ = 0;  // steps in a row that have returned their own cursor
    int cycles_ = 0;
};

}  // namespace valkeyxx::base
