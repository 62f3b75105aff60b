// Reports events to the client's observer. If the observer throws, the event is lost, and the exception is counted.
// Requires the engine's lock.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <type_traits>

#include "client/connection/catching.hpp"
#include "client/connection/request.hpp"
#include "routing/router.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/observer.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::clients {

class reporter {
  public:
    /// The arguments must outlive the reporter.
    reporter(const config& settings, const routing::router& router, exception_count::element_type& thrown);

    /// Whether there is an observer.
    [[nodiscard]] bool active() const noexcept { return to_ != nullptr; }
    /// Whether it gets the end of each command.
    [[nodiscard]] bool wants_commands() const noexcept { return wants_commands_; }
    /// Whether it also gets the start of each command, on the thread that starts it.
    [[nodiscard]] bool wants_starts() const noexcept { return wants_starts_; }

    /// Calls a function of the observer, if there is one: `tell(&observer::closed, node)`.
    template <class Result, class... Parameters>
    Result tell(Result (observer::*event)(Parameters...),
                std::type_identity_t<Parameters>... arguments) const noexcept {
        try {
            if (to_ != nullptr) return (to_->*event)(arguments...);
        } catch (...) {
            ++thrown_;
        }
        return Result();
    }

    [[nodiscard]] bool needs_monitor() const noexcept { return active() && !attached_; }
    /// Also warns of mistakes in the settings.
    void attach(const monitor& client) noexcept;

    /// Warnings that a client gives only once.
    enum class once : std::uint8_t { no_cache, no_offsets };
    /// True for the first caller, if there is an observer.
    [[nodiscard]] bool is_first(once what) const noexcept;
    void warn(std::string_view event, errc kind, std::string_view text, const endpoint* node = nullptr) const noexcept;

    // Each command has one start and one end. These require wants_commands().

    /// The request starts, unless it has started before.
    void started(request& r) const noexcept;
    /// @param why  nullptr: there is a reply
    void ended(request& r, const error* why) const noexcept;
    /// The request fails before it has been routed.
    void refused(request& r, const error& why) const noexcept;
    /// A command starts that is not tracked, and runs no script or function. Requires wants_starts().
    [[nodiscard]] void* started_plain(const command_facts& facts, void* whole) const noexcept;
    /// The cache has answered a command that is not tracked. This is its start and its end.
    void found_in_cache(const command_facts& facts, io::time_point called) const noexcept;
    /// Plain requests with the same name were answered together.
    /// @param started  of started_plain(), if there is only one
    void answered(const command_facts& each, std::size_t count, routing::node_id by, std::chrono::nanoseconds took,
                  void* started, ended_command::scope of = ended_command::scope::one) const noexcept;

    /// Whether the observer is told when the request is sent or repeated.
    [[nodiscard]] bool follows(const request& r) const noexcept {
        return wants_starts_ && r.at_end.has(on_end::tell_observer);
    }
    /// Requires wants_starts().
    void sent(const request& r, const endpoint& peer) const noexcept;
    void retried(const request& r, const error& why) const;
    void redirected(const request& r, const routing::step& next, routing::node_id from) const noexcept;
    /// Requires active().
    void topology_changed(std::shared_ptr<const shard_map> now);
    /// If none was reported yet, the next topology is compared with this one. For a single server.
    void assume_topology(std::shared_ptr<const shard_map> present) noexcept {
        if (!topology_) topology_ = std::move(present);
    }

    /// In a forked child: the observer belongs to the parent, and gets nothing more.
    void inherit() noexcept {
        to_ = nullptr;
        wants_commands_ = wants_starts_ = false;
    }

  private:
    void repeated(const request& r, repeated_command what) const noexcept;

    observer* to_;
    const config& settings_;
    const routing::router& router_;
    exception_count::element_type& thrown_;
    std::shared_ptr<const shard_map> topology_;  // the last one that the observer got
    bool attached_ = false;
    bool wants_commands_;
    bool wants_starts_;
    bool takes_groups_;            // it can get the ends of several commands at once
    mutable unsigned warned_ = 0;  // a bit for each `once`
};

}  // namespace valkeyxx::clients
