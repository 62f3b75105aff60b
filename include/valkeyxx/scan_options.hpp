// Options of scans.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include <valkeyxx/detail/requirements.hpp>
#include <valkeyxx/exact.hpp>

namespace valkeyxx {

/// Options of scan(). The views have to remain valid until scan() has returned.
struct key_scan_options {
    /// Return only keys that match this glob pattern; "*" matches all. If a hash tag precedes the first special
    /// character ("{user:1}:*"), only the node of its slot is scanned.
    std::string_view match = "*";
    /// Return only keys of this type: "string", "list", "set", "zset", "hash", "stream" or a type of a module. Empty:
    /// all types.
    std::string_view type = {};
    /// About how many keys a server examines in one step, at least 1. It serves no other clients during a step, about
    /// 0.1 ms for 1000 keys. Smaller steps make the scan slower, and others wait less.
    exact<std::int64_t> count = 1000;
    /// How many nodes are scanned at the same time, at least 1. Each round of steps waits for the slowest node.
    std::size_t parallel = 1;
    /// Return each key only once. The client then keeps the keys of all slots that are being scanned in memory, each
    /// with about 60 additional bytes. Since Valkey 8.0 these are some slots of each node that is being scanned;
    /// before that, all keys of these nodes; for a single server, always all keys. Keys that another process returned
    /// before it stored `cursor` may be returned again.
    bool unique = false;
    /// Use CLUSTERSCAN if a node supports it (Valkey 9.1). The result is the same without it.
    bool clusterscan = true;
    /// Scan a replica of each shard instead of its primary; the primary if no replica answers. The scan can then miss
    /// keys that the replica has not received yet, and keys of slots that migrate.
    bool from_replicas = false;
    /// Continue another scan: the result of its cursor(). `match`, `type` and the database have to be the same; the
    /// other options may differ. Empty or "0": start at the beginning.
    std::string_view cursor = {};
};

/// Options of sscan(), hscan() and zscan(). The views have to remain valid until the call has returned.
struct member_scan_options {
    /// Return only members that match this glob pattern; for a hash, it applies to the fields. "*" matches all.
    std::string_view match = "*";
    /// About how many members a server examines in one step, at least 1.
    exact<std::int64_t> count = 1000;
    /// Read from a replica, which may not have received the latest changes; from the primary if no replica answers.
    bool from_replicas = false;
};

}  // namespace valkeyxx
