// One thread of the program: it pauses, does one of the activities of its scenario, and waits for the results.
#pragma once

#include <cstddef>
#include <vector>

#include "laws/calls.hpp"

namespace valkeyxx::simulation::laws {

class caller {
  public:
    caller(stage& s, tested_client& client, std::size_t index) noexcept
        : stage_{s}, random_{s.servers.random}, client_{client}, calls_{s, client, party::old_client}, index_{index} {}

    /// For a simulated thread.
    void run_until(const bool& stop);

  private:
    void perform(activity what);
    void overwrite_failed_write(call_number first);
    void command();
    void burst();
    void pipeline();
    void transaction(std::size_t key, tested_session* in, call_number session);
    void session();
    void own_transaction(std::size_t key, tested_session& in, call_number session);
    void cached_reads();
    void several_nodes();
    void upkeep();

    call_options draw_options();
    /// With options.
    call_record draw(verb what, std::size_t key);
    call_record draw_data_command(std::size_t key);
    call_record draw_blocking();
    verb any_read();
    std::size_t any_key() { return random_.below(stage_.data_keys()); }
    static verb write_for(std::size_t key) noexcept { return stage::holds_tokens(key) ? verb::append : verb::set; }

    stage& stage_;
    dice& random_;
    tested_client& client_;
    calls calls_;
    std::size_t index_;
};

}  // namespace valkeyxx::simulation::laws
