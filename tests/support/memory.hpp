// How much memory this program has.
#pragma once

#include <cstddef>
#include <fstream>
#include <string>

#include <unistd.h>

namespace valkeyxx::testing {

/// In memory at the moment, not what was asked for.
inline std::size_t resident_bytes() {
    std::size_t total = 0;
    std::size_t resident = 0;
    std::ifstream{"/proc/self/statm"} >> total >> resident;
    return resident * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

/// The most memory that this program has had at a time, beyond what it had when this object was made.
class memory_peak {
  public:
    memory_peak() {
        std::ofstream{"/proc/self/clear_refs"} << 5;  // VmHWM begins again
        before_ = most();
    }
    [[nodiscard]] std::size_t bytes() const { return most() - before_; }

  private:
    static std::size_t most() {
        std::ifstream status{"/proc/self/status"};
        for (std::string word; status >> word;) {
            if (word != "VmHWM:") continue;
            std::size_t kilobytes = 0;
            status >> kilobytes;
            return kilobytes * 1024;
        }
        return 0;
    }

    std::size_t before_;
};

}  // namespace valkeyxx::testing
