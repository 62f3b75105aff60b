// A cluster with libvalkey and with valkeyxx, for
// docs/porting.md. hiredis.cpp has the code for a
// single server, which is the same for libvalkey except for
// the names.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this
// code, and the compiler would warn of that
#include <iostream>

#include <valkeyxx/valkeyxx.hpp>

#if __has_include(<valkey/cluster.h>)
#    include <valkey/cluster.h>

namespace from_libvalkey {

void cluster() {
    valkeyClusterContext* c = valkeyClusterConnect(
        "127.0.0.1:7000,127.0.0.1:7001");
    auto* r =
        (valkeyReply*)valkeyClusterCommand(c, "GET user:1");
    if (r && r->type == VALKEY_REPLY_STRING) {
        std::cout << r->str << '\n';
    }
    freeReplyObject(r);
    valkeyClusterFree(c);
}

void each_node(valkeyClusterContext* c) {
    valkeyClusterNodeIterator nodes;
    valkeyClusterInitNodeIterator(&nodes, c);
    while (auto* node = valkeyClusterNodeNext(&nodes)) {
        auto* r = (valkeyReply*)valkeyClusterCommandToNode(
            c, node, "DBSIZE");
        if (r) std::cout << r->integer << '\n';
        freeReplyObject(r);
    }
}

}  // namespace from_libvalkey
#endif

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace to_valkeyxx {

void cluster() {
    vk::cluster cluster{
        "valkey://127.0.0.1:7000,127.0.0.1:7001"};
    const auto name = cluster.execute(cmd::get("user:1"));
    if (name) std::cout << *name << '\n';
}

void each_node(vk::cluster& cluster) {
    const auto sizes = cluster.execute_each(
        cmd::dbsize(), vk::on_all_primaries());
    for (const auto& [node, size] : sizes) {
        std::cout << size.value() << '\n';
    }
}

}  // namespace to_valkeyxx
// NOLINTEND(misc-use-internal-linkage)
