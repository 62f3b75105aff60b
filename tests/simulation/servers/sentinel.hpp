// One simulated sentinel: what it believes about its service, and how it answers.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "network/listener.hpp"
#include "network/place.hpp"
#include "servers/node.hpp"

namespace valkeyxx::simulation {

inline constexpr const char* service_name = "orders";

/// Which server is the primary, and by which failover.
struct configuration {
    int primary = 0;
    place at;
    std::uint32_t epoch = 0;
};

class sentinel final : public listener {
  public:
    sentinel(world& w, int number, place at, configuration known);

    [[nodiscard]] std::string name() const { return "sentinel" + std::to_string(number_); }
    [[nodiscard]] place at() const noexcept { return at_; }
    [[nodiscard]] process state() const noexcept { return state_; }
    [[nodiscard]] bool runs() const noexcept { return state_ == process::up; }
    [[nodiscard]] const configuration& known() const noexcept { return known_; }
    /// The primary has not answered for the time after which it counts as down.
    [[nodiscard]] bool misses_primary() const noexcept { return misses_primary_; }
    /// How often it was asked for the address of the primary.
    [[nodiscard]] int questions() const noexcept { return questions_; }

    /// @param p  up, stopped or down
    void become(process p);
    /// Pings the servers, and announces changes.
    void look();
    /// From now on it reports that it leads a failover, until that ends or it gets a newer configuration.
    void announce_election();
    void announce_abort();
    void end_failover_unannounced() noexcept { leads_ = false; }
    /// Users may not run SENTINEL MASTER.
    void hide_state() noexcept { tells_state_ = false; }
    /// Announces the failover that it leads; the configuration changes with adopt().
    void announce_promotion(const node& replica);
    void adopt(const configuration& newer);
    /// The same without the announcement.
    void believe(const configuration& newer);

    [[nodiscard]] door at_the_door() const noexcept override {
        return state_ == process::down ? door::refused : door::open;
    }
    [[nodiscard]] bool cut_off() const noexcept override { return false; }
    duration latency() noexcept override;
    void accepted(const std::shared_ptr<link>& from) override;
    void heard(link& from) override;

  private:
    void answer(server_session& s, const std::vector<std::string_view>& words, std::string& out) const;
    void answer_sentinel(int protocol, const std::vector<std::string_view>& words, std::string& out) const;
    void describe_primary(int protocol, std::string& out) const;
    void describe_replicas(int protocol, std::string& out) const;
    void describe_peers(int protocol, std::string& out) const;
    void announce(std::string_view channel, const std::string& text);
    [[nodiscard]] std::string id() const;
    [[nodiscard]] std::string host_of(int server, place at) const;
    [[nodiscard]] std::string primary_address() const;
    /// How an announcement names the server.
    [[nodiscard]] std::string subject_of(const node& server) const;

    world& world_;
    int number_;
    place at_;
    process state_ = process::up;
    configuration known_;
    std::vector<time_point> answered_;  // by server
    std::vector<bool> down_;
    bool misses_primary_ = false;
    bool leads_ = false;
    bool tells_state_ = true;
    mutable int questions_ = 0;
    std::vector<std::shared_ptr<link>> links_;
};

}  // namespace valkeyxx::simulation
