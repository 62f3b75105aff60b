// Lets a lane post work to the other lanes of its client. No thread holds the locks of two lanes.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

namespace valkeyxx::clients {

class engine;
class loop_inbox;

class other_lanes {
  public:
    /// Called before the lanes are used.
    static void connect(std::span<const std::shared_ptr<engine>> lanes);

    /// Runs `piece` in the event loop of each other lane that is still open, with its lock. Throws std::bad_alloc.
    void post(const std::function<void(engine&)>& piece) const;
    /// This lane is being closed. When this returns, nothing more is posted to its event loop.
    void leave() const noexcept;

  private:
    struct lane {
        std::weak_ptr<engine> there;
        std::shared_ptr<loop_inbox> inbox;
    };

    std::shared_ptr<loop_inbox> own_;
    std::vector<lane> others_;
};

}  // namespace valkeyxx::clients
