// MONITOR: the commands that servers run for all their clients, as a stream.
//
//   vk::command_monitor feed = cluster.command_monitor();         // of every node
//   for (;;) {
//       vk::monitored_command c = feed.next();
//       if (c.is_command()) std::cout << c.node.text() << ' ' << c.client << ' ' << c.words[0] << '\n';
//   }
//
// MONITOR slows a server down, and shows the arguments of all commands except passwords. See
// docs/pubsub.md#monitor-commands.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/message.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/subscriber.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// The meaning of a `monitored_command`.
enum class monitor_event : std::uint8_t {
    command,    ///< the node has run `words` for `client`
    started,    ///< the node reports its commands from now on
    refused,    ///< the node rejects MONITOR, or is not in the topology; see `reason`. The client retries
    gap_began,  ///< the connection to the node was lost; the client restores it
    gap,        ///< the node reports again: the commands that it ran between `from` and `to` are missing
    stopped,    ///< the node is not monitored any more: it has left the topology, or has another role
    ended,      ///< nothing more will arrive: the client was closed, or the queue was full (overflow::fail)
};

std::string_view to_string(monitor_event what) noexcept;

/// A command that a node has run, or an event. Owns its strings.
struct monitored_command {
    monitor_event what = monitor_event::command;
    endpoint node = {};  ///< the node that reports it; the host is empty if no node is involved
    /// When the node ran the command, by its own clock, in microseconds.
    std::chrono::system_clock::time_point time{};
    int database = 0;  ///< the number of the database that was selected
    /// Who sent the command: "10.0.0.5:52100", "unix:/run/valkey.sock", or "lua" for the commands of a script.
    std::string client = {};
    /// The name of the command as it was sent, and its arguments, which may contain any bytes. Servers replace
    /// passwords by "(redacted)". A line that is not in the format of MONITOR is a single word.
    std::vector<std::string> words = {};
    std::string reason = {};  ///< for `refused` and `ended`
    /// For gap and gap_began: when the client sent the last PING that the node has answered.
    std::chrono::steady_clock::time_point from{};
    std::chrono::steady_clock::time_point to{};  ///< gap: when the node accepted MONITOR again
    /// For gap and gap_began: the connection was not lost, but the monitor's queue has dropped commands.
    bool queue_was_full = false;

    /// False for events, such as a gap.
    [[nodiscard]] bool is_command() const noexcept { return what == monitor_event::command; }
};

namespace detail {
/// What a subscriber has received for a monitor.
monitored_command read_monitored(message received);
}  // namespace detail

/// A stream of the commands that servers run, created by client::command_monitor(). It has a connection of its own to
/// each node, and follows changes of the topology. Commands that arrive while the queue is full are handled as
/// `subscriber_options::when_full` says. Reads only while a thread is in one of its calls or in another call of the
/// same client; a server buffers what is not read.
///
/// As its target, on_primary() means all primaries, and on_replica() all replicas. It also reports the commands of its
/// own client. To follow a cluster, it asks for the topology every few seconds, unless `auto_refresh` is off.
///
/// Any number of threads can wait; each command goes to one of them.
class command_monitor {
  public:
    command_monitor(command_monitor&&) noexcept = default;
    command_monitor& operator=(command_monitor&&) noexcept = default;
    ~command_monitor() = default;

    /// Waits for the next command or event. Throws as subscriber::next().
    monitored_command next() { return detail::read_monitored(feed_.next()); }
    /// Waits up to `timeout`; nullopt if nothing has arrived by then.
    [[nodiscard]] std::optional<monitored_command> next(time_span timeout) { return read(feed_.next(timeout)); }
    /// Returns what has already arrived, or nullopt. Does not wait.
    [[nodiscard]] std::optional<monitored_command> try_next() { return read(feed_.try_next()); }

    /// Waits up to `timeout` until all selected nodes report their commands. Errors: `timed_out`, with the last problem
    /// in its text (the client continues to retry); `server_error` or `access_denied` if a node rejects MONITOR;
    /// `unknown_node` if a selected node is not in the topology; `client_closed`; `queue_full`.
    result<void> ready(time_span timeout = std::chrono::seconds{5}) { return feed_.ready(timeout); }

    /// `messages` counts commands; `subscriptions` and `live` count nodes.
    [[nodiscard]] subscriber_stats statistics() const { return feed_.statistics(); }
    /// Ends the stream; waiting calls fail with `client_closed`. May be called more than once.
    void close() { feed_.close(); }

  private:
    friend class client;
    explicit command_monitor(subscriber feed) noexcept : feed_{std::move(feed)} {}

    static std::optional<monitored_command> read(std::optional<message> received) {
        if (!received) return std::nullopt;
        return detail::read_monitored(*std::move(received));
    }

    subscriber feed_;
};

}  // namespace valkeyxx
