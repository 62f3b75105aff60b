// The table of features.
#include "support/features.hpp"

#include <array>
#include <stdexcept>

namespace valkeyxx::testing {

namespace {

constexpr std::optional<version_number> no_version;

constexpr std::optional<version_number> since(int major, int minor) {
    return version_number{major, minor};
}

// The name, Valkey, Redis. The first version of Valkey is 7.2.
constexpr auto feature_table = std::to_array<server_feature>({
    {"ACL DRYRUN", since(7, 2), since(7, 0)},
    {"ACL rules that deny a subcommand", since(7, 2), since(7, 0)},
    {"ACL selectors and key permissions", since(7, 2), since(7, 0)},
    {"appendonlydir", since(7, 2), since(7, 0)},
    {"BIT in BITCOUNT and BITPOS", since(7, 2), since(7, 0)},
    {"CLIENT NO-EVICT", since(7, 2), since(7, 0)},
    {"client-side caching", since(7, 2), since(7, 0)},
    {"CLUSTER ADDSLOTSRANGE", since(7, 2), since(7, 0)},
    {"CLUSTER FAILOVER that keeps paused clients connected", since(7, 2), since(7, 0)},
    {"CLUSTER LINKS", since(7, 2), since(7, 0)},
    {"CLUSTER SHARDS", since(7, 2), since(7, 0)},
    {"cluster-announce-hostname", since(7, 2), since(7, 0)},
    {"cluster-port", since(7, 2), since(7, 0)},
    {"cluster-preferred-endpoint-type", since(7, 2), since(7, 0)},
    {"COMMAND DOCS", since(7, 2), since(7, 0)},
    {"COMMAND GETKEYSANDFLAGS", since(7, 2), since(7, 0)},
    {"COMMAND LIST", since(7, 2), since(7, 0)},
    {"conditions of EXPIRE", since(7, 2), since(7, 0)},
    {"counters of streams and groups", since(7, 2), since(7, 0)},
    {"deleted entries in XAUTOCLAIM", since(7, 2), since(7, 0)},
    {"enable-debug-command", since(7, 2), since(7, 0)},
    {"EVAL_RO", since(7, 2), since(7, 0)},
    {"exactly-once transactions", since(7, 2), since(7, 0)},
    {"EXPIRETIME", since(7, 2), since(7, 0)},
    {"FUNCTION", since(7, 2), since(7, 0)},
    {"LATENCY HISTOGRAM", since(7, 2), since(7, 0)},
    {"LCS", since(7, 2), since(7, 0)},
    {"LMPOP and ZMPOP", since(7, 2), since(7, 0)},
    {"loading-process-events-interval-bytes", since(7, 2), since(7, 0)},
    {"LPOP with a count of 0", since(7, 2), since(7, 0)},
    {"NOREPLICAS in scripts", since(7, 2), since(7, 0)},
    {"redis.acl_check_cmd in scripts", since(7, 2), since(7, 0)},
    {"resp in CLIENT LIST", since(7, 2), since(7, 0)},
    {"SENTINEL DEBUG", since(7, 2), since(7, 0)},
    {"SET NX GET", since(7, 2), since(7, 0)},
    {"several parameters in CONFIG GET and SET", since(7, 2), since(7, 0)},
    {"several sections in INFO", since(7, 2), since(7, 0)},
    {"sharded Pub/Sub", since(7, 2), since(7, 0)},
    {"shortened names of unknown commands", since(7, 2), since(7, 0)},
    {"SINTERCARD and ZINTERCARD", since(7, 2), since(7, 0)},
    {"SORT_RO", since(7, 2), since(7, 0)},
    {"subcommands in COMMAND and in statistics", since(7, 2), since(7, 0)},
    {"tips in COMMAND", since(7, 2), since(7, 0)},
    {"TRYAGAIN from the source of a slot", since(7, 2), since(7, 0)},
    {"XADD with a partial ID", since(7, 2), since(7, 0)},
    {"CLIENT NO-TOUCH", since(7, 2), since(7, 2)},
    {"CLIENT SETINFO", since(7, 2), since(7, 2)},
    {"CLUSTER MYSHARDID", since(7, 2), since(7, 2)},
    {"cluster-ping-interval", since(7, 2), since(7, 2)},
    {"IDs and times in ACL LOG", since(7, 2), since(7, 2)},
    {"inactive times of consumers", since(7, 2), since(7, 2)},
    {"TLS ports in a cluster without tls-cluster", since(7, 2), since(7, 2)},
    {"WAITAOF", since(7, 2), since(7, 2)},
    {"ZRANK WITHSCORE", since(7, 2), since(7, 2)},
    {"CLIENT KILL MAXAGE", since(8, 0), since(7, 4)},
    {"HSCAN NOVALUES", since(8, 0), since(7, 4)},
    {"os.clock in scripts", since(8, 0), since(7, 4)},
    {"SORT with patterns in a cluster", since(8, 0), since(7, 4)},
    {"XREAD with the ID +", since(8, 0), since(7, 4)},
    {"the flag blocking for WAIT", since(8, 0), since(8, 0)},
    {"CLUSTER SLOT-STATS", since(8, 0), since(8, 2)},
    {"traffic in CLIENT LIST", since(8, 0), since(8, 2)},
    {"availability-zone", since(8, 0), no_version},
    {"CLIENT CAPA redirect", since(8, 0), no_version},
    {"CLUSTER SETSLOT TIMEOUT", since(8, 0), no_version},
    {"migrations that replicas know of", since(8, 0), no_version},
    {"refusal of an unknown type in SCAN", since(8, 0), no_version},
    {"SCRIPT SHOW", since(8, 0), no_version},
    {"ZSCAN NOSCORES", since(8, 0), no_version},
    {"SET IFEQ", since(8, 1), since(8, 4)},
    {"BGSAVE CANCEL", since(8, 1), no_version},
    {"atomic slot migration", since(9, 0), since(8, 4)},
    {"CLIENT LIST NAME", since(9, 0), no_version},
    {"CLUSTER REPLICATE NO ONE", since(9, 0), no_version},
    {"cluster-databases", since(9, 0), no_version},
    {"commands newer than Valkey 8.0", since(9, 0), no_version},
    {"GEOSEARCH BYPOLYGON", since(9, 0), no_version},
    {"HSETEX NX and XX", since(9, 0), no_version},
    {"min-string-size-avoid-copy-reply", since(9, 0), no_version},
    {"ACL rules for databases", since(9, 1), no_version},
    {"Lua as a module", since(9, 1), no_version},
});

const server_feature& feature_named(std::string_view name) {
    for (const auto& feature : feature_table) {
        if (feature.name == name) return feature;
    }
    throw std::invalid_argument("the table of features has no \"" + std::string{name} + "\"");
}

std::string server_text(const std::string& server, version_number number) {
    return server + " " + std::to_string(number.major) + "." + std::to_string(number.minor);
}

}  // namespace

std::span<const server_feature> server_features() {
    return feature_table;
}

bool server_has(std::string_view feature, const std::string& program) {
    const auto& row = feature_named(feature);
    const auto release = release_of(program);
    const auto& first = release.is_redis ? row.redis : row.valkey;
    return first && release.number >= *first;
}

std::vector<std::string> setting_if_known(const std::string& name, const std::string& value) {
    if (!server_has(name)) return {};
    return {"--" + name, value};
}

bool is_redis() {
    return release_of(server_binary()).is_redis;
}

bool is_redis_6() {
    return is_redis() && release_of(server_binary()).number.major == 6;
}

std::optional<std::string> server_with(std::string_view feature) {
    if (server_has(feature)) return server_binary();
    if (auto newer = newer_server_binary(); newer && server_has(feature, *newer)) return newer;
    return std::nullopt;
}

std::string needs_text(std::string_view feature) {
    const auto& row = feature_named(feature);
    std::string servers = row.valkey ? server_text("Valkey", *row.valkey) : "";
    if (row.redis) servers += (servers.empty() ? "" : ", ") + server_text("Redis", *row.redis);
    return "needs " + std::string{feature} + " (" + servers + ")";
}

}  // namespace valkeyxx::testing
