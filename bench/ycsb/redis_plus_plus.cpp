// YCSB with redis-plus-plus: the threads share a client, which has as many connections to each node as there are
// threads.
#include <sw/redis++/redis++.h>

#include <iterator>
#include <string>
#include <unordered_map>

#include "ycsb/load.hpp"

namespace valkeyxx::bench::ycsb {
namespace {

struct pooled_session {
    sw::redis::RedisCluster& client;

    bool read(const records& all, std::uint32_t record) {
        std::unordered_map<std::string, std::string> map;
        client.hgetall(all.name(record), std::inserter(map, map.end()));
        return is_record(all, record, map);
    }
    bool update(std::string_view key, std::string_view field, std::string_view value) {
        return client.hset(key, field, value) == 0;
    }
};

void run_pooled(job& j) {
    sw::redis::ConnectionOptions seed;
    seed.host = "127.0.0.1";
    seed.port = j.ports().front();
    sw::redis::ConnectionPoolOptions pool;
    pool.size = j.what.width;
    sw::redis::RedisCluster client{seed, pool};
    load<pooled_session>{j}.run(client);
}

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration with_redis_plus_plus{"redis++", scenarios, run_pooled};

}  // namespace
}  // namespace valkeyxx::bench::ycsb
