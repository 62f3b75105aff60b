#include "chaos/reused_replica.hpp"

#include <stdexcept>
#include <string>

#include "chaos/face.hpp"

#include <valkeyxx/commands.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {
namespace {

constexpr const char* key = "of this service";

void read_with_new_clients(service_under_test& service) {
    config settings = service.settings();
    settings.reads = read_from::prefer_replica;
    for (const auto kind : {face_kind::waiting_client, face_kind::async_client}) {
        const auto reply = make_face(kind, settings)->run({raw("EXISTS", key)}).front();
        if (reply && reply_view{*reply}.as_integer().value_or(0) != 1)
            throw std::runtime_error{"a new client has read from a replica without the data of its service"};
    }
}

// What running clients read meanwhile is not judged: they notice the change at their next check.
void lend_replica(service_under_test& service, const std::string& sync_delay) {
    testing::valkey_server other{{.extra = {"--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", sync_delay}}};
    other.wait();
    testing::valkey_server& primary = service.servers().primary();
    testing::valkey_server& replica = service.servers().replica();
    primary.insist({"SET", key, "1"});
    service.replace([&] {
        replica.insist({"REPLICAOF", "NO", "ONE"});
        replica.insist({"FLUSHALL"});
        replica.insist({"REPLICAOF", "127.0.0.1", std::to_string(other.port())});
        if (sync_delay == "0") testing::poll_until("the other link", [&] { return replica.replication().is_linked; });
        read_with_new_clients(service);
        replica.insist({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    });
}

}  // namespace

std::vector<fault> reused_replica_faults(service_under_test& service) {
    return {{"service: the replica follows another service", [&] { lend_replica(service, "0"); }},
            {"service: the replica is empty and waits for its copy", [&] { lend_replica(service, "1000"); }}};
}

}  // namespace valkeyxx::chaos
