// The sentinels name a new primary that some clients cannot reach, and the old one returns without data. These clients
// must send it nothing, and their commands must wait for the new one.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "chaos/face.hpp"
#include "chaos/faults.hpp"
#include "chaos/tally.hpp"

namespace valkeyxx::chaos {

class cut_off {
  public:
    cut_off(service_under_test& service, tally& counts);

    /// They refer to this object.
    std::vector<fault> faults();

  private:
    // A client that reaches the servers through the proxies, and the sentinels directly.
    struct witness {
        std::string name;
        bool is_idle = false;  // it makes no call between the old primary's end and its return
        std::unique_ptr<face> way;
    };

    void happen();
    void let_clients_hear();
    void probe(const testing::valkey_server& old);
    void await_new_primary(const testing::valkey_server& next);
    testing::fault_proxy& proxy_of(const testing::valkey_server& server);
    [[nodiscard]] std::string key_of(const witness& one, const char* purpose) const;

    service_under_test& service_;
    testing::sentinel_set& servers_;
    tally& counts_;
    std::deque<testing::fault_proxy> proxies_;  // in the order of the servers
    std::vector<witness> witnesses_;
    std::uint64_t times_ = 0;
};

}  // namespace valkeyxx::chaos
