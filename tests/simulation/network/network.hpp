// The simulated network: who listens where, what names resolve to, and how long things take.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include "dice.hpp"
#include "fingerprint.hpp"
#include "network/link.hpp"
#include "network/listener.hpp"

namespace valkeyxx::simulation {

using address = io::stream::address;

enum class segments : std::uint8_t { whole, pieces, bytes };

/// A connection that is being made.
struct dialling {
    task<std::error_code, const std::shared_ptr<link>&> done;
    std::shared_ptr<link>* into = nullptr;  // where the client wants it; null: it has given up
    int tries = 0;
};

class network {
  public:
    struct settings {
        segments split = segments::whole;
        std::size_t window = 65536;    ///< bytes that a connection takes before the server reads them
        duration name_lookup{};        ///< how long a name takes at most
        duration retransmission{};     ///< after a cut is over, what was held up arrives within this
        int abrupt_close_percent = 0;  ///< of the client's closes lose what has not arrived yet
        bool kernel_timeouts = false;  ///< TCP keepalive and TCP_USER_TIMEOUT end dead connections
        bool notes_arrivals = false;   ///< for link::arrival_of()
    };

    network(scheduler& time, dice& random, settings s) : time_{time}, random_{random}, settings_{s} {}

    [[nodiscard]] scheduler& time() noexcept { return time_; }
    [[nodiscard]] dice& random() noexcept { return random_; }
    [[nodiscard]] const settings& how() const noexcept { return settings_; }
    /// Of all that the client has done so far. The checks add the results of its commands.
    [[nodiscard]] fingerprint& observed() noexcept { return observed_; }

    void listen(const address& at, listener& who) { listeners_[at] = &who; }
    void unlisten(const address& at) { listeners_.erase(at); }
    /// From now on a load balancer at this address passes each new connection to one of these.
    void balance(const address& at, std::vector<address> targets) { balancers_[at] = std::move(targets); }
    /// From now on the name resolves to these; none: it does not resolve.
    void name(const std::string& host, std::vector<address> where) { names_[host] = std::move(where); }

    [[nodiscard]] bool resolves(const std::string& host) const {
        const auto found = names_.find(host);
        return found != names_.end() && !found->second.empty();
    }

    void dial(const address& to, const std::shared_ptr<dialling>& d);
    void resolve(const endpoint& at, task<std::error_code, std::vector<address>> done);

    /// The way to this one is free again.
    void resume(const listener& who);
    /// Connections whose both ends are open.
    std::vector<std::shared_ptr<link>> usable_links();
    /// Ends connections that are dead without the client's knowledge.
    void tell_of_dead_links();

    /// If not 0, long replies share one way to the clients, and each of their packets takes so long on it.
    duration time_per_packet{};
    /// When the next packet of such a reply has passed.
    time_point next_packet() noexcept {
        return busy_until_ = std::max(busy_until_, scheduler::now()) + time_per_packet;
    }
    static constexpr std::size_t packet_size = 1500;

    /// For all sockets of the clients together, like `ulimit -n`.
    std::size_t most_descriptors = SIZE_MAX;
    [[nodiscard]] std::size_t descriptors() const noexcept {
        return static_cast<std::size_t>(descriptor_.use_count()) - 1;
    }
    /// It is in use as long as the result exists. nullptr: there is none left.
    [[nodiscard]] std::shared_ptr<void> take_descriptor() const noexcept {
        return descriptors() < most_descriptors ? descriptor_ : nullptr;
    }

    /// If set, it is told of each attempt to connect to a listener, whatever becomes of it.
    std::function<void(const listener&)> on_dial;
    /// If set, it is called for each connection that is made.
    std::function<void(const std::shared_ptr<link>&)> on_connect;

  private:
    void knock(const address& to, const std::shared_ptr<dialling>& d);

    scheduler& time_;
    dice& random_;
    settings settings_;
    std::map<address, listener*> listeners_;
    std::map<address, std::vector<address>> balancers_;
    std::map<std::string, std::vector<address>> names_;
    std::vector<std::weak_ptr<link>> links_;
    std::size_t prune_above_ = 64;  // the size of links_ at which those that are gone are removed
    std::uint64_t links_made_ = 0;
    time_point busy_until_{};
    fingerprint observed_;
    std::shared_ptr<void> descriptor_ = std::make_shared<char>();
};

}  // namespace valkeyxx::simulation
