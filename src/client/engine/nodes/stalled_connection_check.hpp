// Asks a node whether its silent connections are dead, or whether it is busy. A firewall or proxy that forgets a
// connection notifies neither end, and everything that is written to the connection is lost.
//
// One CLIENT LIST ID on another connection covers all of them. This class only asks: protocol::liveness decides what
// follows. Requires the engine's lock.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "io/clock.hpp"
#include "routing/node_id.hpp"

namespace valkeyxx::clients {

class connection;
class engine;

class stalled_connection_check {
  public:
    explicit stalled_connection_check(engine& e) noexcept;
    ~stalled_connection_check();

    /// From now on, the questions to its node include `c`, until its silence ends. Asks now, unless a question is in
    /// progress or has just been asked. Requires c.suspected().
    void ask_about(connection& c, io::time_point now);
    /// For a connection with commands at a cluster node that has lost its slots. False: the node may still answer them.
    /// It is asked then, and unneeded connections are closed again when its time is over.
    [[nodiscard]] bool is_dead_former_primary(connection& c, io::time_point now);
    /// The same for a connection whose command blocks without slices. Its node is not asked: it has its time from the
    /// first of these calls.
    [[nodiscard]] bool is_redirect_overdue(connection& c, io::time_point now);

    /// Whether the node has left a recent question unanswered.
    [[nodiscard]] bool has_no_answer_from(routing::node_id node, io::time_point now) const noexcept;

  private:
    class question;

    [[nodiscard]] question& question_for(const connection& c);

    engine& engine_;
    std::map<std::pair<routing::node_id, bool>, std::unique_ptr<question>> questions_;  // by node and reading()
};

}  // namespace valkeyxx::clients
