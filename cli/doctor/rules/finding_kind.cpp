#include "cli/doctor/rules/finding_kind.hpp"

namespace valkeyxx::cli::doctor {

description describe(finding_kind what) {
    switch (what) {
        case finding_kind::node_down:
            return {.name = "node_down",
                    .title = "A node cannot be reached",
                    .advice =
                        "Read its log and the kernel's (out of memory?), and start it with its old files. If it runs, "
                        "check the firewall and the address that it announces."};
        case finding_kind::node_hung:
            return {
                .name = "node_hung",
                .title = "A node accepts connections, but does not answer",
                .advice =
                    "Its process is stopped, swaps, waits for the disk or runs a very long command; or a proxy before "
                    "it is stuck. Look at it with ps and top. Before you restart a primary, let a replica take over."};
        case finding_kind::clients_paused:
            return {
                .name = "clients_paused",
                .title = "A node holds commands back (CLIENT PAUSE)",
                .advice =
                    "If no failover or shutdown is under way, send it CLIENT UNPAUSE. If all commands are paused, that "
                    "waits too: wait for the end of the pause, or let a replica take over and restart the node."};
        case finding_kind::script_busy:
            return {.name = "script_busy",
                    .title = "A script blocks a node",
                    .advice =
                        "End the script. If it has written, the node refuses that, and only a restart ends it. That "
                        "loses all unsaved writes, also on replicas, which copy what their primary starts with: first "
                        "let a replica take over."};
        case finding_kind::loading:
            return {.name = "loading",
                    .title = "A node is loading its data, and refuses commands",
                    .advice = "Wait. After a restart it would begin again. Its log says why it loads."};
        case finding_kind::clients_full:
            return {.name = "clients_full",
                    .title = "A node has no room for more clients, or nearly none",
                    .advice =
                        "Stop the application that leaks connections, or raise maxclients. CLIENT LIST names the "
                        "clients, and the setting timeout closes idle ones."};
        case finding_kind::login_refused:
            return {.name = "login_refused",
                    .title = "A node refuses the login",
                    .advice =
                        "Give it the same requirepass, ACL users and protected-mode as the other nodes. These are set "
                        "on each node, and are not replicated."};
        case finding_kind::certificate:
            return {.name = "certificate",
                    .title = "A certificate is refused, or expires soon",
                    .advice =
                        "Install a valid certificate, and load it with CONFIG SET tls-cert-file FILE tls-key-file "
                        "FILE, which needs no "
                        "restart. If it is valid, check tls_ca and tls_server_name in the URL."};
        case finding_kind::wrong_address:
            return {.name = "wrong_address",
                    .title = "A node is not at the address that clients are told",
                    .advice =
                        "Correct its cluster-announce-ip, -port, -tls-port or -hostname (with Sentinel: "
                        "replica-announce-ip and -port). If the address is right, check bind and the firewall; or the "
                        "node has failed seconds ago, and the others have not noticed."};
        case finding_kind::node_reset:
            return {.name = "node_reset",
                    .title = "A node has lost its place in the cluster",
                    .advice =
                        "It was reset, or started without its nodes.conf. If that file still exists, start it with the "
                        "file. Otherwise add its address to the URL, and run doctor again."};
        case finding_kind::node_forgotten:
            return {.name = "node_forgotten",
                    .title = "Some nodes do not know another one",
                    .advice =
                        "Unless it was meant to leave, introduce it again, at least a minute after it was forgotten. "
                        "If it was, stop it, and run doctor again."};
        case finding_kind::foreign_node:
            return {.name = "foreign_node",
                    .title = "A server in the URL does not belong to the others",
                    .advice = "Remove it from the URLs of the applications, or make it join."};
        case finding_kind::bus_broken:
            return {
                .name = "bus_broken",
                .title = "A node answers clients, but other nodes cannot reach it",
                .advice =
                    "Check the network and the firewall for the port of the cluster bus, cluster-announce-bus-port, "
                    "and tls-cluster. After a restart, this ends by itself within twice cluster-node-timeout."};
        case finding_kind::client_buffers:
            return {.name = "client_buffers",
                    .title = "Buffers of clients take much memory",
                    .advice =
                        "These clients read too slowly, or send huge requests. Close them with CLIENT KILL ID, and set "
                        "client-output-buffer-limit or maxmemory-clients."};
        case finding_kind::memory_full:
            return {.name = "memory_full",
                    .title = "Memory is full, or nearly full",
                    .advice =
                        "Raise maxmemory if the machine has room, delete keys (valkeyxx sample --big-keys finds large "
                        "ones), or add a shard. For a cache, set maxmemory-policy to allkeys-lru."};
        case finding_kind::save_failed:
            return {.name = "save_failed",
                    .title = "A node cannot write its data to disk",
                    .advice =
                        "Its log has the reason: a full disk, a missing or read-only folder, or no memory for fork. "
                        "Mend that, then send BGSAVE or BGREWRITEAOF. After a failed snapshot, "
                        "stop-writes-on-bgsave-error no allows writes, which are then not saved."};
        case finding_kind::replication_login:
            return {.name = "replication_login",
                    .title = "A replica cannot log in to its primary",
                    .advice =
                        "Set masterauth and masteruser on the replica to a user of the primary who may run PSYNC, "
                        "REPLCONF and PING."};
        case finding_kind::wrong_primary:
            return {.name = "wrong_primary",
                    .title = "A server has the wrong role, or follows the wrong primary",
                    .advice =
                        "A server loses its own data when it follows another. Find out which one has the data to keep, "
                        "before you change any role."};
        case finding_kind::sync_loop:
            return {.name = "sync_loop",
                    .title = "Full copies to a replica begin again and again",
                    .advice =
                        "The writes during a copy do not fit into the replica's output buffer. Raise its limit, if the "
                        "machine of the primary has that much free memory."};
        case finding_kind::replica_unlinked:
            return {.name = "replica_unlinked",
                    .title = "A replica is not connected to its primary",
                    .advice =
                        "Its log has the reason. If full copies begin again and again, raise "
                        "client-output-buffer-limit for replicas and repl-backlog-size on the primary, and "
                        "repl-timeout on both."};
        case finding_kind::replica_behind:
            return {.name = "replica_behind",
                    .title = "A replica is behind its primary",
                    .advice =
                        "Its reads are stale, and a failover would lose writes. Look for a pause, slow commands or a "
                        "slow disk on the replica, and check the network between both."};
        case finding_kind::replica_differs:
            return {.name = "replica_differs",
                    .title = "A replica has other keys than its primary",
                    .advice =
                        "A new copy loses the keys that only the replica has: first check that the primary has the "
                        "data to keep. Then set replica-read-only and replica-ignore-maxmemory to yes, and restart the "
                        "replica without its data files. Until then, do not fail over to it."};
        case finding_kind::too_few_replicas:
            return {
                .name = "too_few_replicas",
                .title = "A primary refuses writes for lack of replicas (NOREPLICAS)",
                .advice =
                    "Bring replicas back, or lower min-replicas-to-write and accept that writes have fewer copies."};
        case finding_kind::failover_disabled:
            return {.name = "failover_disabled",
                    .title = "No replica may replace its primary",
                    .advice =
                        "Unless it is intended, change the setting that is named. A replica whose data is too old "
                        "needs its link back."};
        case finding_kind::promotion_refused:
            return {.name = "promotion_refused",
                    .title = "A server refuses commands with which sentinels change its role",
                    .advice =
                        "Give the user of the sentinels the right. If a command is renamed, tell each sentinel, unless "
                        "it knows: SENTINEL SET SERVICE rename-command OLD NEW."};
        case finding_kind::vote_refused:
            return {.name = "vote_refused",
                    .title = "Sentinels may not ask each other for votes",
                    .advice =
                        "Give their user the right on each sentinel, or set sentinel-user and sentinel-pass to one who "
                        "has it."};
        case finding_kind::sentinel_id_shared:
            return {.name = "sentinel_id_shared",
                    .title = "Sentinels share an ID, and count as one",
                    .advice =
                        "Their configuration file was copied. For all of them but one: stop it, remove the line with "
                        "myid from its file, and start it."};
        case finding_kind::sentinel_blind:
            return {.name = "sentinel_blind",
                    .title = "A sentinel does not see the whole service",
                    .advice =
                        "Check its settings monitor, auth-pass, auth-user and sentinel-pass, and the network from "
                        "there. TILT mode ends 30 s after its clock jumped or its process stalled."};
        case finding_kind::sentinel_quorum:
            return {.name = "sentinel_quorum",
                    .title = "The sentinels cannot agree on a failover",
                    .advice = "Start the missing sentinels. Those that were removed still count: see node_down."};
        case finding_kind::sentinels_disagree:
            return {.name = "sentinels_disagree",
                    .title = "Sentinels name different primaries",
                    .advice =
                        "During a failover this lasts for seconds. Otherwise first mend the roles of the servers, and "
                        "run doctor again."};
        case finding_kind::majority_lost:
            return {.name = "majority_lost",
                    .title = "Too few primaries are left to elect new ones",
                    .advice = "Bring the primaries back. If they are gone for good, see primary_unavailable."};
        case finding_kind::slots_uncovered:
            return {.name = "slots_uncovered",
                    .title = "Slots belong to no node",
                    .advice =
                        "If the node that had them can come back with its files, start it: without it, their keys are "
                        "lost. Otherwise give them to the nodes that have their keys."};
        case finding_kind::slots_disagree:
            return {.name = "slots_disagree",
                    .title = "Nodes disagree about who serves slots",
                    .advice =
                        "A primary that gives up its last slot becomes a replica. During a failover or a move, nodes "
                        "disagree for seconds. If it lasts, tell the primaries who the owner is."};
        case finding_kind::primary_unavailable:
            return {
                .name = "primary_unavailable", .title = "Keys cannot be reached", .advice = "Mend the cause above."};
        case finding_kind::cluster_down:
            return {.name = "cluster_down",
                    .title = "Nodes refuse commands with CLUSTERDOWN",
                    .advice =
                        "This ends when all slots are served and the nodes reach most primaries. With "
                        "cluster-require-full-coverage no, healthy shards go on while another one is down."};
        case finding_kind::slots_open:
            return {.name = "slots_open",
                    .title = "Slots are half moved",
                    .advice =
                        "If no resharding is running, complete the move. Until then, commands with several keys can "
                        "fail with TRYAGAIN."};
        case finding_kind::keys_stranded:
            return {.name = "keys_stranded",
                    .title = "A primary has keys in slots of another, where no client finds them",
                    .advice =
                        "If no resharding is running, one was broken off. Joining the keys can bring back some that "
                        "were deleted since; it stops at a key that has another value at the owner."};
        case finding_kind::users_differ:
            return {.name = "users_differ",
                    .title = "ACL users differ between nodes",
                    .advice =
                        "Compare ACL GETUSER, and repeat ACL SETUSER or requirepass on every node. Otherwise clients "
                        "fail on some shards, or after a failover."};
        case finding_kind::commands_refused:
            return {.name = "commands_refused",
                    .title = "Nodes are refusing commands of clients",
                    .advice =
                        "If no cause stands above, look at the applications. ACL LOG has the clients behind NOPERM and "
                        "WRONGPASS; READONLY means writes to a replica."};
        case finding_kind::evicting:
            return {
                .name = "evicting",
                .title = "Keys are evicted to free memory",
                .advice =
                    "For a cache this may be intended. Otherwise data is being lost: raise maxmemory, or add a shard."};
        case finding_kind::big_keys:
            return {.name = "big_keys",
                    .title = "Some keys are very large",
                    .advice =
                        "To read, move or delete one as a whole blocks its node. Split or trim them, and delete with "
                        "UNLINK. The names are quoted for the prompt of valkeyxx, not for a shell."};
        case finding_kind::hot_keys:
            return {.name = "hot_keys",
                    .title = "A few keys get much of the load",
                    .advice =
                        "More shards do not help. Cache them in the clients, read them from replicas, or split them."};
        case finding_kind::slow_commands:
            return {.name = "slow_commands",
                    .title = "Slow commands have kept other clients waiting",
                    .advice =
                        "SLOWLOG GET on the node shows their arguments. Use SCAN for KEYS and UNLINK for DEL, and read "
                        "large values in parts. Afterwards, SLOWLOG RESET ends this finding."};
        case finding_kind::monitor_running:
            return {.name = "monitor_running",
                    .title = "A client runs MONITOR, which slows its node down",
                    .advice = "If nobody needs it, close it with CLIENT KILL ID."};
        case finding_kind::overloaded:
            return {.name = "overloaded",
                    .title = "A node is busy most of the time",
                    .advice =
                        "Look for hot keys with valkeyxx sample --hot-keys, use cheaper commands, read from replicas, "
                        "or add a shard."};
        case finding_kind::slow_node:
            return {.name = "slow_node",
                    .title = "A node answers slowly",
                    .advice = "Unless it is far away, check the network, and the load and swapping of its machine."};
        case finding_kind::replica_missing:
            return {.name = "replica_missing",
                    .title = "A primary lacks replicas",
                    .advice = "Mend its replicas, or add an empty server as one."};
        case finding_kind::failover_slow:
            return {.name = "failover_slow",
                    .title = "A failover would begin very late",
                    .advice =
                        "Lower the setting on every node or sentinel. The defaults are 15 s for a cluster and 30 s for "
                        "Sentinel."};
        case finding_kind::replica_beside_primary:
            return {.name = "replica_beside_primary",
                    .title = "A primary and all its replicas would fail together",
                    .advice = "Move a replica to another host or zone."};
        case finding_kind::majority_at_risk:
            return {
                .name = "majority_at_risk",
                .title = "After one loss, no failover would be possible",
                .advice = "Spread the primaries (with Sentinel: the sentinels) over at least three hosts or zones."};
        case finding_kind::uneven_shards:
            return {.name = "uneven_shards",
                    .title = "One shard has far more than the others",
                    .advice =
                        "Move slots with valkey-cli --cluster rebalance. If these are even, look for a hash tag that "
                        "many keys share, and run valkeyxx sample --big-keys."};
        case finding_kind::clock_wrong:
            return {.name = "clock_wrong",
                    .title = "Clocks differ",
                    .advice =
                        "Keys expire early or late, above all after a failover. Check NTP there; if all nodes are "
                        "listed, on this machine."};
        case finding_kind::users_unsaved:
            return {
                .name = "users_unsaved",
                .title = "A restart would undo changes of users and passwords",
                .advice =
                    "Run ACL SAVE on a server with an aclfile, and CONFIG REWRITE on one with only a configuration "
                    "file. If an included file has users, CONFIG REWRITE can declare them twice, and the server would "
                    "not start. Or add the users to what the server starts with, and then run CONFIG RESETSTAT."};
        case finding_kind::settings_differ:
            return {
                .name = "settings_differ",
                .title = "Settings differ between nodes",
                .advice =
                    "Unless that is intended, align them with CONFIG SET and CONFIG REWRITE, or with SENTINEL SET."};
        case finding_kind::versions_differ:
            return {.name = "versions_differ",
                    .title = "Versions differ between nodes",
                    .advice =
                        "Complete the upgrade, replicas first. An older replica may be unable to load the data of a "
                        "newer primary."};
    }
    return {};
}

}  // namespace valkeyxx::cli::doctor
