// Renews the leases of the jobs of one stream, tells the server their outcomes, and in the end leaves the group.
#pragma once

#include <cstddef>

#include "patterns/consumer/group_commands.hpp"
#include "patterns/consumer/run_state.hpp"
#include "patterns/consumer/shared_ledger.hpp"

namespace valkeyxx::patterns::consuming {

class lease_keeper {
  public:
    lease_keeper(std::size_t stream, const group_commands& commands, run_state& state, shared_ledger& jobs)
        : stream_{stream}, commands_{commands}, state_{state}, jobs_{jobs} {}

    task<> run(event reader_ended);

  private:
    [[nodiscard]] time_point renewal();
    task<result<void>> acknowledge();
    task<result<void>> update(bool (*wanted)(const held_job&));
    task<result<void>> write_dead_letters();
    task<result<void>> send(command<entry_problems> request);

    std::size_t stream_;
    const group_commands& commands_;
    run_state& state_;
    shared_ledger& jobs_;
};

}  // namespace valkeyxx::patterns::consuming
