// Everything that one run consists of, apart from the client.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "dice.hpp"
#include "freshness.hpp"
#include "history.hpp"
#include "machine/machine.hpp"
#include "moves.hpp"
#include "network/network.hpp"
#include "plan.hpp"
#include "scheduler.hpp"
#include "servers/cluster.hpp"
#include "servers/keyspace.hpp"
#include "servers/sentinel_group.hpp"
#include "trace.hpp"

namespace valkeyxx::simulation {

struct call;

/// What all deployments of a run have in common.
struct surroundings {
    surroundings(const plan& p, trace::mode m);

    trace log;
    scheduler time;
    dice random;
    network net;
    machine computer{time, net, random};
    keyspace keys;
};

/// One deployment in its surroundings.
struct world {
    world(plan p, trace::mode m);
    world(plan p, std::shared_ptr<surroundings> existing);
    /// Another deployment of the same kind on the same network, with other names, addresses and IDs.
    explicit world(world* first);
    world(const world&) = delete;
    world& operator=(const world&) = delete;
    ~world() { time.clear(); }

    plan settings;
    std::shared_ptr<surroundings> common;
    int deployment = 0;  ///< 0: the one that the client's URL means
    world* neighbour = nullptr;

    trace& log = common->log;
    scheduler& time = common->time;
    dice& random = common->random;
    network& net = common->net;
    machine& computer = common->computer;
    keyspace& keys = common->keys;
    int odd_answers = 0;  ///< see plan::odd
    verdict judgement;
    history commands{judgement};
    cluster nodes{*this};
    sentinel_group sentinels{*this};
    moves told{*this};
    freshness reads{*this};
    /// If set, it is told of each command that takes effect, also within a transaction or script.
    std::function<void(const call&)> on_run;
    /// If set, it is told of each command that a node has answered, with the reply, which is empty if it has blocked.
    std::function<void(const call&, std::string_view)> on_answer;
};

}  // namespace valkeyxx::simulation
