// Writes plain requests: see request.hpp. It takes a run of them, which is a pipeline, the staged commands, or a single
// command, and checks the limits and the connection once for each node. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "client/connection/plain_io.hpp"
#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/engine/requests/plain_features.hpp"
#include "routing/router.hpp"

#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::clients {

class plain_writer final : private timed {
  public:
    /// Learns where the requests of a run were written.
    class listener {
      public:
        virtual void written(connection& on, std::size_t requests) noexcept = 0;

      protected:
        ~listener() = default;
    };
    /// The commands that are to be written. The limits must have room for all of them.
    struct run {
        protocol::entry_kind kind;
        std::size_t commands;
        std::size_t bytes;
        listener* tells = nullptr;
        bool is_mixed = false;  ///< detail::is_plain() may not hold for all
    };

    explicit plain_writer(engine& e) noexcept;

    /// Writes single commands, for which request::may_be_plain() holds. Returns how many: the next must be tracked.
    [[nodiscard]] std::size_t write(std::span<request* const> requests) noexcept;
    /// Requires request::may_be_plain().
    [[nodiscard]] bool write(request& r) noexcept;

    /// Writes commands, and returns the cursor at the first one that must be tracked.
    /// @param next  has `is_plain()`, which is false at the end; `facts()`, `bytes()`, `memory()` and `owner()` of the
    ///              next command; and `advance(number, connection)`, which is called when that was written
    template <class Cursor>
    [[nodiscard, gnu::always_inline]] Cursor write(Cursor next, run rest) noexcept {
        if (features_.any() || rest.is_mixed) [[unlikely]]
            return write_with_features(next, rest);
        return write_run<false>(next, rest);
    }

  private:
    template <class Cursor>
    [[nodiscard, gnu::noinline]] Cursor write_with_features(Cursor next, run rest) noexcept {
        return write_run<true>(next, rest);
    }
    // Nearly all commands take this loop. It has its own copies of all pointers, since the compiler must assume that
    // each byte written changes the originals.
    template <bool HasFeatures, class Cursor>
    [[nodiscard, gnu::always_inline]] Cursor write_run(Cursor next, run rest) noexcept {
        const routing::router& router = router_;
        std::span<node_sink> sinks;
        std::uint64_t number = 0;
        for (bool has_publisher = false; next.is_plain(); ++number) {
            if (HasFeatures && !has_publisher && routing::goes_to_publisher(next.facts())) [[unlikely]] {
                close_sinks(rest);
                features_.choose_publisher();
                has_publisher = true;
                sinks = sinks_;
            }
            const std::size_t place = HasFeatures
                                          ? features_.choose(*next.owner(), next.facts(), next.memory())
                                          : node_connections::place_of(router.primary(next.facts().slot), false);
            if (place >= sinks.size() || !sinks[place].sink.add(next.owner(), next.bytes())) [[unlikely]] {
                number = open_sink(place, rest, number);
                sinks = sinks_;
                if (number == 0 || !sinks[place].sink.add(next.owner(), next.bytes())) {
                    if constexpr (HasFeatures) features_.not_written(*next.owner(), next.facts(), place);
                    break;
                }
            }
            if (!HasFeatures || next.facts().route != key_route::any) sinks[place].sink.note(next.facts());
            if constexpr (HasFeatures) features_.written(*next.owner(), next.facts(), next.bytes(), *sinks[place].on);
            next.advance(number, *sinks[place].on);
        }
        close_sinks(rest);
        return next;
    }
    [[nodiscard]] bool write_with_features(request& r) noexcept;
    [[nodiscard]] bool write_to(std::size_t place, request& r) noexcept;

    // While a sink is open, its connection and the engine do not know of the requests in it. So all sinks are closed
    // before other code of the engine runs.
    struct node_sink {
        plain_sink sink;           // without room, unless it is open
        connection* on = nullptr;  // while it is open
        node_sink* opened_before = nullptr;
    };

    // The connection at this place, if all these commands may be written to it as plain requests; otherwise nullptr.
    [[nodiscard]] connection* connection_for(std::size_t place, std::size_t commands, std::size_t bytes) const noexcept;
    // Returns the number of the next command, which was `number` so far; 0: the command must be tracked.
    [[nodiscard]] std::uint64_t open_sink(std::size_t place, run& rest, std::uint64_t number) noexcept;
    void close_sinks(run& rest) noexcept;
    void close_sink(node_sink& open, run& rest) noexcept;
    void count(std::size_t commands, std::size_t bytes) noexcept;
    void watch_deadline(io::time_point deadline) noexcept;
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    const routing::router& router_;
    plain_features& features_;
    std::vector<node_sink> sinks_;  // by node_connections::place_of()
    node_sink* opened_ = nullptr;   // the last one that was opened
};

}  // namespace valkeyxx::clients
