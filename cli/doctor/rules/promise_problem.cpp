#include "cli/doctor/rules/promise_problem.hpp"

namespace valkeyxx::cli::doctor {

description describe(promise_problem what) {
    using enum promise_problem;
    switch (what) {
        case cannot_confirm:
            return {.name = "cannot_confirm",
                    .title = "Too few replicas can confirm a write",
                    .advice = "Each write runs, and then fails at its deadline."};
        case rights_missing:
            return {.name = "rights_missing",
                    .title = "The user who writes lacks rights",
                    .advice = "Give the user these rights on each server, also in its ACL file or configuration file."};
        case not_confirmed:
            return {.name = "not_confirmed",
                    .title = "Writes wait for no replica by default",
                    .advice = "A failover can lose a write after it has succeeded."};
        case follower_barred:
            return {
                .name = "follower_barred",
                .title = "A follower that cannot be promoted can confirm writes",
                .advice =
                    "The next primary may lack the writes that only this follower has confirmed. Let it be promoted, "
                    "also in its configuration file, or disconnect it."};
        case priorities_differ:
            return {
                .name = "priorities_differ",
                .title = "Sentinels prefer a replica that may lack confirmed writes",
                .advice =
                    "They compare priorities before data. Give all replicas the same replica-priority, also in their "
                    "configuration files."};
        case replica_unsynced:
            return {
                .name = "replica_unsynced",
                .title = "A replica that has never synchronized would be promoted",
                .advice =
                    "A failover now deletes all data that it lacks. Start none, and do not stop the primary, until the "
                    "replica has master_link_status:up. If that does not happen, see the findings replica_unlinked and "
                    "replication_login."};
        case slot_moving:
            return {
                .name = "slot_moving",
                .title = "A slot is moving",
                .advice =
                    "If one of its two primaries fails now, even old keys of the slot can be lost. Let the move end. "
                    "If no resharding is running, see the finding slots_open."};
        case not_persistent:
            return {
                .name = "not_persistent",
                .title = "A primary can restart without its last writes",
                .advice =
                    "If it is back before a failover, its replicas copy what it has. Run the steps, and only then put "
                    "the same settings into the configuration files: a server that first gets appendonly yes at its "
                    "start ignores its snapshot. Each write then waits for the disk. Or make sure that a failed "
                    "primary starts only after it has been replaced, and give doctor the option --late-restart."};
        case writes_dropped_at_start:
            return {
                .name = "writes_dropped_at_start",
                .title = "A server would drop writes when it loads its append-only file",
                .advice =
                    "This version loads transactions, scripts and exactly-once writes with the rights of the user "
                    "default, and its replicas then copy the loss. Upgrade the server. Or turn that user off and give "
                    "it all rights, also in the ACL file or configuration file: user default off ~* &* +@all"};
        case keys_evictable:
            return {
                .name = "keys_evictable",
                .title = "A full server evicts keys",
                .advice =
                    "It can delete confirmed writes, and the records that keep a write from counting twice. Set "
                    "maxmemory-policy noeviction, also in the configuration files. A full server then refuses writes."};
        case no_failover:
            return {.name = "no_failover",
                    .title = "Nothing would replace a primary",
                    .advice = "Writes stop until it is back."};
        case more_replicas_required:
            return {
                .name = "more_replicas_required",
                .title = "The servers require more replicas than the URL does",
                .advice =
                    "They refuse writes that enough replicas could confirm. Lower min-replicas-to-write, also in the "
                    "configuration files."};
        case replica_migration:
            return {
                .name = "replica_migration",
                .title = "A replica can leave for another shard",
                .advice =
                    "It does so when that shard has no working replica, and does not return. Its own shard may then "
                    "have too few to confirm writes. Set cluster-allow-replica-migration no, also in the configuration "
                    "files."};
    }
    return {};
}

}  // namespace valkeyxx::cli::doctor
