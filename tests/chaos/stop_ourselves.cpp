#include <string>

#include <unistd.h>

#include "chaos/faults.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {

void stop_ourselves(std::chrono::milliseconds time) {
    const testing::temp_dir folder;
    const auto us = std::to_string(::getpid());
    const auto seconds =
        std::to_string(time.count() / 1000) + "." + std::to_string(1000 + time.count() % 1000).substr(1);
    testing::process other;
    other.start({.argv = {"/bin/sh", "-c", "kill -STOP " + us + "; sleep " + seconds + "; kill -CONT " + us},
                 .output = folder.file("log"),
                 .folder = folder.path()});
    testing::poll_until("the other process to wake this one", [&other] { return !other.running(); });
}

}  // namespace valkeyxx::chaos
