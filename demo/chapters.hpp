// The demo's story, in order. Each chapter throws std::runtime_error when something is not as promised.
#pragma once

#include <string>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/testing/deployment.hpp>

#include "demo/narrator.hpp"
#include "demo/traces.hpp"

namespace valkeyxx::demo {

/// The seed of the clients is the primary of this key.
inline constexpr auto key_at_seed = "seed";

/// From one seed the client finds the whole cluster.
void find_topology(narrator& out, const std::string& seed, cluster& client);

/// Keys spread over all shards, written and read by the synchronous client, by callbacks and by coroutines.
void spread_keys(narrator& out, const std::string& seed, cluster& client);

/// A slot moves behind the client's back; the next command heals the client's map.
void heal_stale_map(narrator& out, testing::deployment& servers, const std::string& seed);

/// Transfers by several threads, while their connections are cut.
void move_money_once(narrator& out, testing::deployment& servers, const std::string& seed);

/// A replica stops applying writes: reads from it are stale, unless they must see own writes or have a bound.
void read_fresh_values(narrator& out, testing::deployment& servers, const std::string& seed);

/// The primary that is also the seed is killed while its replica lags and two other clients write, one of them with
/// confirmation. `client` looks afterwards what is there. The primary is started again.
void survive_failover(narrator& out, testing::deployment& servers, const std::string& seed, cluster& client);

/// Other servers, watched by sentinels, lose their primary; they are noted in `left`.
void follow_sentinels(narrator& out, traces& left);

}  // namespace valkeyxx::demo
