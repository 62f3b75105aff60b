// YCSB with our client: the threads share a synchronous one with the default options.
#include <string>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/hashes.hpp>

#include "ycsb/load.hpp"

namespace valkeyxx::bench::ycsb {
namespace {

struct own_session {
    cluster& client;

    bool read(const records& all, std::uint32_t record) {
        return is_record(all, record, client.execute(commands::hgetall(all.name(record))));
    }
    bool update(std::string_view key, std::string_view field, std::string_view value) {
        return client.execute(commands::hset(key, field, value)) == 0;
    }
};

void run_own(job& j) {
    config defaults;
    defaults.seeds = {{.host = "127.0.0.1", .port = j.ports().front()}};
    cluster client{defaults};
    load<own_session>{j}.run(client);
}

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration with_valkeyxx{"valkeyxx", scenarios, run_own};

}  // namespace
}  // namespace valkeyxx::bench::ycsb
