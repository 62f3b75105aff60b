// Takes the entries of one stream whenever the consumer has room, until it stops.
#pragma once

#include <cstddef>
#include <string>

#include "patterns/consumer/group_commands.hpp"
#include "patterns/consumer/reading_plan.hpp"
#include "patterns/consumer/worker_pool.hpp"

namespace valkeyxx::patterns::consuming {

class stream_reader {
  public:
    stream_reader(std::size_t stream, const group_commands& commands, run_state& state, shared_ledger& jobs,
                  worker_pool& workers)
        : stream_{stream},
          commands_{commands},
          state_{state},
          jobs_{jobs},
          workers_{workers},
          plan_{state.options.check_interval} {}

    task<> run();

  private:
    /// 0 after a stop.
    task<int> await_room(int most);
    task<result<void>> read(int count);
    task<result<take_reply>> take(take_request wanted);
    /// Until there is a new entry, or a check is due.
    task<result<void>> await_entry(std::string last_id);
    /// Returns whether there was anything to tell.
    bool tell_of(const take_reply& reply);
    [[nodiscard]] error about_group(const char* what) const;
    void hand_out(int reserved, const held_jobs& taken);

    std::size_t stream_;
    const group_commands& commands_;
    run_state& state_;
    shared_ledger& jobs_;
    worker_pool& workers_;
    reading_plan plan_;
    event suspect_ended_ = event::never();  // since the last check has begun
    bool has_told_of_group_ = false;        // since it was as usual
};

}  // namespace valkeyxx::patterns::consuming
