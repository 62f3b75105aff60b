// The client under test: an engine that is driven by its loop, as `async_cluster` and `async_client` do it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "checks.hpp"
#include "io/context.hpp"
#include "world.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/stats.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx::clients {
class engine;
}

namespace valkeyxx::simulation {

/// The only part of a run that uses src/client. It passes each result to the checks. A call is known by the number of
/// its first command, which must be in the history.
class driven_client {
  public:
    /// Pipelines that keep their order among each other, as those of a command stream.
    struct stream;
    [[nodiscard]] static std::shared_ptr<stream> make_stream();

    struct call_options {
        std::function<void()> done;            ///< runs where a callback would
        std::shared_ptr<stream> part_of = {};  ///< only for a pipeline
    };

    explicit driven_client(world& w);

    void start(command_number n, encoded_command c, call_options how);
    void start(command_number first, pipeline commands, call_options how);
    void start(command_number first, transaction commands, call_options how);
    /// Does nothing if the call has its result.
    void cancel(command_number first);
    /// Of single commands, so far.
    [[nodiscard]] std::size_t failures() const noexcept { return failures_; }

    /// Lets `moves` compare the client's map with what MOVED has said.
    void show_map_to(moves& told) const;
    void show_map_to(freshness& reads) const;
    [[nodiscard]] stats statistics() const;
    [[nodiscard]] std::vector<node_stats> node_statistics() const;
    [[nodiscard]] std::shared_ptr<const shard_map> current_map() const;

    /// The commands that the client counts fit the calls without a result.
    void check_limits() const;
    /// If no call is in progress and nothing waits to be sent, no bytes count for the client's limit.
    void check_bytes() const;

    void close();
    /// Drops the reference to the engine. Afterwards only is_gone(), cancel() and check_limits() may be called.
    void let_go() noexcept { engine_.reset(); }
    [[nodiscard]] bool is_gone() const noexcept { return remains_.expired(); }

  private:
    class call;
    class command_call;
    class pipeline_call;
    class transaction_call;

    void launch(call& c);

    world& world_;
    io::context loop_;
    std::shared_ptr<clients::engine> engine_;
    std::weak_ptr<clients::engine> remains_;
    std::map<command_number, call*> open_;  // the calls that have no result yet
    expected_counts expected_;              // for those
    std::size_t failures_ = 0;
    std::uint32_t calls_ = 0;
    bool closed_ = false;
};

}  // namespace valkeyxx::simulation
