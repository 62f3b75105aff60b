// The callers: each starts a command, a pipeline or a burst, waits for its outcome, thinks, and starts the next.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>

#include "driven_client.hpp"
#include "world.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::simulation {

class workload {
  public:
    workload(world& w, driven_client& client) : world_{w}, client_{client} {}

    void start();
    /// Every caller has had all its commands.
    [[nodiscard]] bool finished() const noexcept { return left_ == 0 && under_way_ == 0; }
    [[nodiscard]] std::size_t under_way() const noexcept { return under_way_; }
    /// No more new commands.
    void stop() noexcept { left_ = 0; }

    enum class touch : std::uint8_t { try_to_write, try_all, promise, together };
    /// A command each for the next `count` chunks, at once. Those that are a promise must succeed.
    void touch_chunks(std::size_t count, touch how);

  private:
    struct burst;
    using burst_owner = std::shared_ptr<burst>;

    void next(std::uint32_t caller);
    /// @param of  the burst that it is part of; null: none
    void start_one(std::uint32_t caller, std::size_t key, touch how, const burst_owner& of = {});
    void start_pipeline(std::uint32_t caller, const burst_owner& of = {});
    void start_burst(std::uint32_t caller);
    void start_stream(std::uint32_t caller);
    void start_transaction(std::uint32_t caller);
    void go_on(const burst_owner& b);
    /// A command for the key, noted in the history.
    encoded_command make(std::uint32_t caller, std::size_t key, std::uint32_t batch, touch how);
    /// The same, never marked with exactly_once().
    encoded_command make_plain(std::uint32_t caller, std::size_t key, std::uint32_t batch, touch how);
    /// Perhaps gives a read a bound or a choice of nodes, and notes in its record what it is promised.
    void add_promises(encoded_command& read, record& r, bool in_transaction);
    /// Now, and again as long as callers start commands.
    void write_as_another_client();
    void ended(std::uint32_t caller, const burst_owner& of);
    void done(std::uint32_t caller);
    /// Counts a call that is about to start, and perhaps plans to cancel it.
    driven_client::call_options begin_call(command_number first, std::uint32_t caller, const burst_owner& of);
    /// The limit for within() of the next command or transaction, if it gets one.
    std::optional<std::chrono::milliseconds> own_limit(std::uint32_t caller);

    world& world_;
    driven_client& client_;
    std::size_t left_ = 0;
    std::size_t under_way_ = 0;
    std::size_t next_chunk_ = 0;
    std::uint32_t batches_ = 0;
};

}  // namespace valkeyxx::simulation
