// One process that uses a pattern until it gets SIGTERM.
#pragma once

#include <memory>
#include <string>

#include "patterns_faults/workload.hpp"

namespace valkeyxx::patterns_faults {

/// In the working folder of the workers.
inline constexpr auto journal_file = "journal";

struct servers_address {
    bool is_cluster = true;
    std::string url = {};

    [[nodiscard]] int replicas() const { return is_cluster ? 1 : 2; }
    [[nodiscard]] std::shared_ptr<client> connect() const;
};

void run_worker(const workload& load, const servers_address& servers, int number);

}  // namespace valkeyxx::patterns_faults
