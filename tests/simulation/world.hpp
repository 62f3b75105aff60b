// Everything that one run consists of, apart from the client.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "dice.hpp"
#include "freshness.hpp"
#include "history.hpp"
#include "moves.hpp"
#include "network/network.hpp"
#include "plan.hpp"
#include "scheduler.hpp"
#include "servers/cluster.hpp"
#include "servers/keyspace.hpp"
#include "trace.hpp"

namespace valkeyxx::simulation {

struct world {
    world(plan p, trace::mode m);
    world(const world&) = delete;
    world& operator=(const world&) = delete;
    ~world() { time.clear(); }

    plan settings;
    trace log;
    scheduler time;
    dice random;
    verdict judgement;
    history commands{judgement};
    network net{time, random, settings.wire};
    keyspace keys;
    cluster nodes{*this};
    moves told{*this};
    freshness reads{*this};
    /// If set, it is told of each command that a node has answered, with the reply.
    std::function<void(const node&, const std::vector<std::string_view>&, std::string_view)> on_answer;
};

}  // namespace valkeyxx::simulation
