// What the servers do to a backlog: they hold it with a pause of writes, and repeat one fault.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "backlog/backlog_plan.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::backlog {

/// For a simulated thread. No time in it depends on the number of calls.
class backlog_faults {
  public:
    /// @param spare_key   is in a slot of the backlog, and no call of that uses it
    /// @param read_spare  is called while a GET of that key must succeed although the fault lasts
    backlog_faults(world& w, const backlog_plan& p, std::string spare_key, std::function<void()> read_spare)
        : world_{w}, plan_{p}, spare_key_{std::move(spare_key)}, read_spare_{std::move(read_spare)} {}

    void hold() { pause(owner()); }
    /// Afterwards the node that has the keys holds the calls again.
    void strike();
    void release();

  private:
    [[nodiscard]] node& owner() const;
    static void pause(node& n) { n.paused_until = time_point::max(); }
    void resume(node& n) const;
    void let_time_pass(duration length) const;
    void wait_until_settled() const;

    void silence(node& n) const;
    void restart(node& n) const;
    void refuse(node& n) const;
    void fail_over(node& n) const;
    void migrate(node& from) const;

    world& world_;
    const backlog_plan& plan_;
    std::string spare_key_;
    std::function<void()> read_spare_;
};

}  // namespace valkeyxx::simulation::backlog
