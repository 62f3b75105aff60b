// The keys of the tracked writes in progress. Such a write may still wait in the client, while the reply to an earlier
// read enters the cache. So the cache does not answer later reads of these keys. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "client/connection/request.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::clients {

class open_writes {
  public:
    /// Changes nothing if it throws.
    void add(const request& write, bool one_shard);
    /// Does nothing if the request is not there.
    void remove(const request& write) noexcept;

    /// Whether one of them may change a key of the read.
    [[nodiscard]] bool reach(const request& read) { return !writes_.empty() && has_key_of(read); }

  private:
    // Its keys are looked for only when a cached read meets it. The facts of its request may have changed by then.
    struct write : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
        std::string_view bytes;
        command_facts facts;
        bool one_shard = false;
        std::vector<routing::key_id> keys;  // those that are counted; an order_key stands for keys without names
    };

    [[nodiscard]] bool has_key_of(const request& read);
    void count(write& one, std::span<const routing::key_id> keys);

    boost::intrusive::list<write, boost::intrusive::constant_time_size<false>> uncounted_;
    std::unordered_map<const request*, write> writes_;
    std::unordered_map<routing::key_id, std::size_t> counts_;
};

}  // namespace valkeyxx::clients
