// Makes each board from the previous one and the newest answers: rows with their history, and events. No I/O.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>

#include "cli/top/slot_ledger.hpp"

namespace valkeyxx::cli::top {

class model {
  public:
    explicit model(std::string title) : board_{.title = std::move(title)} {}

    /// @param silent  the addresses whose answer is late
    /// @param time    of day
    void update(const membership& nodes, const std::set<endpoint>& silent, std::string time);
    [[nodiscard]] const board& current() const { return board_; }

  private:
    struct remembered {
        row shown{};
        std::string run_id{};
        std::string follows{};  // its primary, or the node that has replaced it
        bool has_answered_as_replica = false;
    };

    void add_event(std::string_view kind, tone weight, std::string text);
    [[nodiscard]] std::string name(const std::string& id) const;
    void update_state(const membership::entry& node, bool is_silent);
    void update_role(const member& node, slot_ledger::moves& moved);
    void report(const slot_ledger::changes& slots);
    void forget_all_but(std::span<const membership::entry> nodes);
    [[nodiscard]] std::string leader_of(const std::string& id) const;
    void arrange_rows();

    std::map<std::string, remembered> known_;  // by ID
    slot_ledger slots_;
    board board_;
};

}  // namespace valkeyxx::cli::top
