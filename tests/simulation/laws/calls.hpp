// Starts commands, pipelines and transactions at a client, and writes them and their results into the ledger.
#pragma once

#include <cstddef>
#include <vector>

#include "laws/lent_memory.hpp"
#include "laws/stage.hpp"
#include "laws/tested_client.hpp"

namespace valkeyxx::simulation::laws {

/// For one simulated thread.
class calls {
  public:
    calls(stage& s, tested_client& client, party who) : stage_{s}, client_{client}, party_{who} {}

    /// The records must have what the caller decides: verb, key, options and time to block.
    /// @param in  the session; null: none
    const call_record& start(call_record r, tested_session* in = nullptr);
    void start_on_each_primary(call_record r);
    /// @param whole  `confirmed_by` and `apart` apply
    void start_pipeline(std::vector<call_record> commands, const call_options& whole);
    /// @param whole  `within` and `repeatable` apply, too
    void start_transaction(std::vector<call_record> commands, const call_options& whole, tested_session* in = nullptr);

    /// Returns when all calls have their results.
    void wait();
    void wait_for(const call_record& one);
    /// After the last call.
    void check_lent_memory() { memory_.check_all_but(0); }
    const call_record& run(call_record r, tested_session* in = nullptr) {
        const call_record& started = start(std::move(r), in);
        wait();
        return started;
    }

  private:
    call_record& enter(call_record r);
    [[nodiscard]] command<value> command_for(const call_record& r);
    [[nodiscard]] on_result<value> finisher(call_record& r);
    [[nodiscard]] on_result<pipeline_result> finisher(std::vector<call_record*> batch);
    void finish(call_record& r, reply_view reply);
    void ended();

    stage& stage_;
    tested_client& client_;
    party party_;
    lent_memory memory_{stage_};
    std::size_t under_way_ = 0;
    bool waits_for_one_ = false;
    wakeup ended_;
};

}  // namespace valkeyxx::simulation::laws
