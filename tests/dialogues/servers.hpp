// What a dialogue needs of its servers, whether they are simulated or real.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace valkeyxx::dialogues {

/// The client's end of a connection. It closes when it is destroyed.
class connection {
  public:
    virtual ~connection() = default;

    virtual void send(std::string_view bytes) = 0;
    /// Appends what has arrived, without waiting. False: the server has closed the connection.
    virtual bool receive(std::string& bytes) = 0;
};

/// A deployment without data, for one dialogue. Its nodes are named by the roles that they have at the start: "primary"
/// has the keys, and "replica" follows it. A cluster also has the primary "other", and a service has "sentinel1" to
/// "sentinel3". Failures are exceptions.
class servers {
  public:
    virtual ~servers() = default;

    /// The texts of the placeholders, by their names without the dollar sign.
    [[nodiscard]] virtual std::map<std::string, std::string> placeholders() = 0;
    virtual std::unique_ptr<connection> connect(const std::string& node) = 0;
    /// Lets time pass until `done` is true. False if that takes far too long.
    virtual bool wait_until(const std::function<bool()>& done) = 0;

    /// "replica" takes over from "primary", with all its data.
    virtual void fail_over() = 0;
    /// Whether "replica" leaves the writes of its primary unapplied.
    virtual void stall_replica(bool stalled) = 0;
    /// The slot of the keys goes from "primary" to "other".
    virtual void move_slot() = 0;
    /// After a failover, the cluster forgets "primary", which is reset and goes on running.
    virtual void remove_primary() = 0;
    /// The process of "primary" is stopped, and "sentinel1" soon counts it as down.
    virtual void stop_primary() = 0;
};

}  // namespace valkeyxx::dialogues
