// The calls of a backlog: what they send, how they end, and in which order their writes run.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "backlog/backlog_plan.hpp"
#include "laws/tested_client.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::backlog {

/// All keys of a backlog are in this chunk, which begins at the first shard.
inline constexpr chunk_index busy_chunk = 0;

/// Fails the run if a check does not hold. Each check takes linear time.
class open_calls {
  public:
    /// Stores the keys for so many calls at the servers.
    open_calls(world& w, const backlog_plan& p, std::size_t calls);

    /// So many more, in the pattern of the plan.
    void start(laws::tested_client& client, std::size_t calls);
    /// For a simulated thread.
    void wait_for_all();

    [[nodiscard]] std::size_t open_commands() const noexcept { return open_commands_; }
    [[nodiscard]] std::size_t commands() const noexcept { return commands_.size(); }
    [[nodiscard]] std::size_t failed_commands() const noexcept { return failed_commands_; }
    /// It is in the slot of the first key, and no call of the backlog uses it.
    [[nodiscard]] const std::string& spare_key() const noexcept { return spare_key_; }

    // At the end.
    void check_order() const;
    void check_records() const;

  private:
    struct one_command {
        kind what;
        kind in;  // its call
        std::size_t key;
        bool has_ended = false;
        bool has_succeeded = false;
        std::size_t last_run = 0;  // among all runs
    };

    void name_keys(std::size_t count);
    command<value> next_command(kind what, kind in, std::size_t key);
    [[nodiscard]] std::size_t next_key();
    void start_one(laws::tested_client& client, kind what);
    template <class Batch>
    void start_batch(laws::tested_client& client, kind what);
    void finish(std::size_t number, time_point started, const std::optional<error>& failure);
    void note_run(const call& c);
    [[nodiscard]] bool may_fail(const one_command& c, const error& failure) const;
    [[nodiscard]] std::string describe(std::size_t number) const;

    world& world_;
    const backlog_plan& plan_;
    std::vector<std::string> keys_;
    std::string spare_key_;
    std::vector<one_command> commands_;  // each write carries its index
    std::size_t calls_ = 0;
    std::size_t keys_drawn_ = 0;
    std::size_t script_calls_ = 0;  // that the calls need at most
    std::size_t open_commands_ = 0;
    std::size_t failed_commands_ = 0;
    std::size_t runs_ = 0;
    wakeup all_ended_;
};

}  // namespace valkeyxx::simulation::backlog
