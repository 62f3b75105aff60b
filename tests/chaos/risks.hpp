// When servers may lose what they have acknowledged, and of which slots: a replica that takes over from a dead primary
// need not have all of it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>

namespace valkeyxx::chaos {

/// Hash tags of all keys, each in another slot: "{0}" ...
inline constexpr std::size_t tag_count = 24;
inline std::string tag_text(std::size_t tag) {
    return "{" + std::to_string(tag) + "}";
}

/// Thread-safe.
class risks {
  public:
    /// How many times something has begun or ceased to be at risk so far.
    using moment = std::uint64_t;

    [[nodiscard]] moment now() const {
        const std::lock_guard lock{mutex_};
        return changes_;
    }
    void begin(std::size_t tag) {
        const std::lock_guard lock{mutex_};
        of_[tag] = {.last = ++changes_, .active = true};
    }
    void end_all() {
        const std::lock_guard lock{mutex_};
        for (auto& each : of_) {
            if (each.active) each = {.last = ++changes_, .active = false};
        }
    }
    [[nodiscard]] bool active(std::size_t tag) const {
        const std::lock_guard lock{mutex_};
        return of_[tag].active;
    }
    /// Whether writes to the tag's slot may have been lost since `then`.
    [[nodiscard]] bool since(moment then, std::size_t tag) const {
        const std::lock_guard lock{mutex_};
        return of_[tag].active || of_[tag].last > then;
    }
    /// Whether the tag was at risk all the time since `then`.
    [[nodiscard]] bool throughout(moment then, std::size_t tag) const {
        const std::lock_guard lock{mutex_};
        return of_[tag].active && of_[tag].last <= then;
    }

  private:
    struct state {
        moment last = 0;  // when it last began or ceased
        bool active = false;
    };
    mutable std::mutex mutex_;
    moment changes_ = 0;
    std::array<state, tag_count> of_{};
};

}  // namespace valkeyxx::chaos
