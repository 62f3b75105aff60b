// Scans all members of one large set, hash or sorted set with SSCAN, HSCAN or ZSCAN.
//
// A cursor is valid for one process only. So the same process must answer each step, which is checked by the address of
// the node in each reply, and by its run_id before and after the scan. If the key has moved or the process has changed,
// the scan starts again. If the node does not tell its run_id, all steps must use the same connection instead.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/cursor_watch.hpp"
#include "features/scan/node_snapshot.hpp"
#include "features/scan/unnamed_processes.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx::features {

struct element_settings {
    command_id command{};  ///< SSCAN, HSCAN or ZSCAN
    std::string key{};
    std::string match = "*";
    std::int64_t count = 1000;
    bool from_replicas = false;
    bool no_values = false;  ///< HSCAN: only the fields
};

class element_scan {
  public:
    /// Gets the array of each step. Returns an error if the array has the wrong form.
    using sink = std::function<result<void>(reply_view items)>;

    element_scan(element_settings settings, sink use) : settings_{std::move(settings)}, use_{std::move(use)} {}

    [[nodiscard]] bool finished() const noexcept { return stage_ == stage::end; }
    /// Where it goes if no node is given: a replica that has the key, or its primary.
    [[nodiscard]] bool from_replicas() const noexcept { return settings_.from_replicas; }
    /// The node for the next command; nullopt: the node that has the key. Requires !finished().
    [[nodiscard]] std::optional<endpoint> node() const;
    [[nodiscard]] encoded_command question() const;
    /// Whether that command asks about the node, and not for members.
    [[nodiscard]] bool looks() const noexcept { return stage_ == stage::look || stage_ == stage::look_again; }
    /// Exactly one of these is called for each command.
    /// @param from  the node that has replied
    std::optional<error> on_reply(reply_view reply, const endpoint& from, connection_number on = 0);
    std::optional<error> on_error(const error& why);

  private:
    enum class stage : std::uint8_t { first, look, steps, look_again, end };

    std::optional<error> take_step(reply_view reply, const endpoint& from, connection_number on);
    [[nodiscard]] result<void> deliver(reply_view items) const;
    std::optional<error> take_look(std::string_view info);
    std::optional<error> begin_again();

    element_settings settings_;
    sink use_;
    stage stage_ = stage::first;
    std::string cursor_ = "0";
    base::cursor_watch watch_;
    endpoint node_{};
    std::string process_{};             // empty: the node does not tell it
    connection_number connection_ = 0;  // of the last step
    int restarts_ = 0;
    bool drops_values_ = false;  // the server does not know NOVALUES
};

}  // namespace valkeyxx::features
