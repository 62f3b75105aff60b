// The keys of the tracked writes in progress. Such a write may still wait in the client, while the reply to an earlier
// read enters the cache. So the cache does not answer later reads of these keys.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "routing/retry/order_key.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::features {

class open_writes {
  public:
    /// The address of a request.
    using write_id = const void*;

    // These two change nothing if they throw, or if the write is there already.
    /// Its keys are looked for only if a read meets it, so the request must stay valid until remove().
    void add(write_id id, const command_facts& facts, std::string_view request, bool one_server);
    /// For a write that is sent in place of these commands.
    void add_group(write_id id, std::span<const std::string_view> commands);
    /// Does nothing if the write is not there.
    void remove(write_id id) noexcept;

    /// Whether one of them may change a key of the read.
    [[nodiscard]] bool reach(const command_facts& read, std::string_view request) {
        return !writes_.empty() && has_key_of(read, request);
    }

  private:
    struct write : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
        std::string_view request;
        command_facts facts;
        bool one_server = false;
        std::vector<routing::key_id> keys;  // those that are counted; an order_key stands for keys without names
    };

    [[nodiscard]] bool has_key_of(const command_facts& read, std::string_view request);
    void count(write& one, std::span<const routing::key_id> keys);

    boost::intrusive::list<write, boost::intrusive::constant_time_size<false>> uncounted_;
    std::unordered_map<write_id, write> writes_;
    std::unordered_map<routing::key_id, std::size_t> counts_;
};

}  // namespace valkeyxx::features
