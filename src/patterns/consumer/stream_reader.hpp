// Takes the entries of one stream whenever the consumer has room, until it stops.
#pragma once

#include <cstddef>

#include "patterns/consumer/group_commands.hpp"
#include "patterns/consumer/worker_pool.hpp"

namespace valkeyxx::patterns::consuming {

class stream_reader {
  public:
    stream_reader(std::size_t stream, const group_commands& commands, run_state& state, shared_ledger& jobs,
                  worker_pool& workers)
        : stream_{stream}, commands_{commands}, state_{state}, jobs_{jobs}, workers_{workers} {}

    task<> run();

  private:
    /// 0 after a stop.
    task<int> await_room(int most);
    task<result<take_reply>> take(int count, bool check);
    void hand_out(int reserved, const held_jobs& taken);

    std::size_t stream_;
    const group_commands& commands_;
    run_state& state_;
    shared_ledger& jobs_;
    worker_pool& workers_;
};

}  // namespace valkeyxx::patterns::consuming
