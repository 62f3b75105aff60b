// The replies that the proxies of a deployment are to lose.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "testing/protocol/request_unwrapper.hpp"
#include "testing/proxy/link_filter.hpp"

#include <valkeyxx/testing/command_pattern.hpp>

namespace valkeyxx::testing {

/// Thread-safe. It must outlive the proxies that have its filters.
class reply_losses {
  public:
    /// Runs on the thread of the proxy with this port, and must not wait for a proxy.
    using consequence = std::function<void(std::uint16_t proxy_port)>;

    link_filters filters();

    /// Loses one reply. Its connection is closed; with a consequence, it stays open and silent.
    void add(command_pattern of, consequence then = {});
    /// Removes those that still wait, and describes them. No consequence runs after this has returned.
    std::vector<std::string> cancel();

    /// How many replies have been lost.
    int count() const;
    /// How many commands it has seen answered, without those for upkeep.
    std::uint64_t commands() const;
    /// As deployment::take_used_keys().
    std::vector<std::string> take_keys();
    void reset_counts();

  private:
    class filter;
    enum class outcome : std::uint8_t { passes, closes, stays_silent };

    struct loss {
        command_pattern of;
        consequence then;
    };

    void note_command(const command_words& words);
    outcome decide(std::vector<command_words> requests, std::uint16_t proxy_port);

    mutable std::mutex mutex_;
    request_unwrapper unwrapper_;
    std::vector<loss> waiting_;
    int count_ = 0;
    std::uint64_t commands_ = 0;
    bool records_keys_ = false;
    std::map<std::uint16_t, std::string> keys_;  // by slot
};

}  // namespace valkeyxx::testing
